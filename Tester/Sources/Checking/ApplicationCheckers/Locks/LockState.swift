import EddyHistory

/// A state in which a lock can be after some of its operations. Operations are places in the lock's steps.
struct LockState {
  /// A release or a short renewal with an unknown outcome that began before the hold that it ends.
  struct DelayedEnding {
    let hold, ending: Int
  }

  /// The acquire or renewal whose owner holds the lock; nil if the lock is free.
  var hold: Int?
  /// The duration that the holder's acquire asked for, in nanoseconds.
  var granted = 0
  /// The acquire with the greatest token.
  var fence: Int?
  /// The index in the history at which the lock was last free, if it is held now.
  var lastFree = -1
  /// The running operations that have already taken effect, ascending.
  var early: [Int] = []
  /// The operations with an unknown outcome that have taken effect, as ascending indices of their pools.
  var spent: [Int] = []
  var delayedCount = 0
  var firstDelayed: DelayedEnding?
  /// The last operation of the order that leads here, in a ``LockOrders``; nil if orders are not recorded.
  var move: Int?

  /// Whether this state allows everything that the other allows, given the same holder, fence and early operations.
  func dominates(_ other: LockState) -> Bool {
    lastFree >= other.lastFree && granted <= other.granted && delayedCount <= other.delayedCount
      && spent.count <= other.spent.count && spent.subtracting(other.spent).isEmpty
  }
}

/// The orders that a search has tried, as a tree. Only a search that is repeated for an explanation records them.
final class LockOrders {
  struct Move {
    let previous: Int?
    /// The successful operation that takes effect.
    let step: Int
    /// The pools of the operations with an unknown outcome that it needs.
    let spent: [Int]
    /// Whether it takes effect back when the lock was last free.
    let isInserted: Bool
  }

  var moves: [Move] = []

  /// The moves that lead to a state, the last one first.
  func leading(to state: LockState) -> some Sequence<Move> {
    sequence(state: state.move) { [self] next in
      guard let move = next.map({ moves[$0] }) else { return nil }
      next = move.previous
      return move
    }
  }
}

extension [Int] {
  /// The difference of two multisets, both ascending. O(n).
  func subtracting(_ other: [Int]) -> [Int] {
    var index = 0
    return filter { element in
      while index < other.count, other[index] < element { index += 1 }
      guard index < other.count, other[index] == element else { return true }
      index += 1
      return false
    }
  }

  mutating func insertSorted(_ element: Int) { insert(element, at: partitioningIndex { $0 > element }) }
}
