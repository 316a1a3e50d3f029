import EddyWire

/// The order in which threads run: first in first out, or drawn from a seed.
package struct RunQueue {
  /// The rule by which the next thread is chosen.
  package enum Order: Hashable, Sendable {
    /// The thread that has waited longest.
    case fair
    /// A thread drawn from the seed, so that other seeds show other schedules.
    case random
    /// The thread of the highest priority; see ``ThreadPriorities``.
    case priorities
  }

  private var entries: [VirtualThread] = []
  private var first = 0
  package let order: Order
  private var random: SeededGenerator
  /// Nil in any other order.
  private var priorities: ThreadPriorities?

  package init(_ order: Order, seed: UInt64) {
    self.order = order
    random = SeededGenerator(seed: seed)
    if order == .priorities { priorities = ThreadPriorities(seed: seed) }
  }

  package var isEmpty: Bool { first == entries.count }

  package mutating func add(_ thread: VirtualThread) {
    priorities?.assign(to: thread)
    entries.append(thread)
  }

  /// Takes the next thread; nil if there is none.
  package mutating func next() -> VirtualThread? {
    guard !isEmpty else { return nil }
    switch order {
    case .fair: break
    // A thread that is alone draws nothing: how many turns a program's start takes must not matter.
    case .random where entries.count - first > 1:
      entries.swapAt(first, first + random.below(entries.count - first))
    case .random: break
    case .priorities: entries.swapAt(first, highest)
    }
    let thread = entries[first]
    first += 1
    // Removes taken entries once they are half of the array, so that a thread costs O(1) on average.
    if first * 2 >= entries.count {
      entries.removeFirst(first)
      first = 0
    }
    return thread
  }

  /// The place of the thread of the highest priority; of several, the one that came first.
  private var highest: Int {
    var best = first
    for place in entries.indices[first...] where entries[place].outranks(entries[best]) { best = place }
    return best
  }

  /// The number of stops after which a thread lets others run. Drawn ones are short as often as long: a race shows when
  /// several threads in a row are interrupted within a few calls. By priority, the same one may go on.
  package mutating func quantum() -> Int {
    order == .random ? 1 + random.below(1 << random.below(7)) : Self.stops
  }

  /// Notes that the thread that runs has stopped. Returns whether one of higher priority waits.
  package mutating func isOutranked(atStopOf thread: VirtualThread) -> Bool {
    guard priorities != nil, !isEmpty else { return false }
    priorities?.countStop(of: thread)
    return entries[first...].contains { $0.outranks(thread) }
  }

  /// Notes that a thread offers its turn to others: they come first, whatever their priorities.
  package mutating func yielded(_ thread: VirtualThread) { priorities?.demote(thread) }

  package static let stops = 32

  /// Takes out all threads. Returns them in their order.
  package mutating func removeAll() -> [VirtualThread] {
    defer { (entries, first) = ([], 0) }
    return Array(entries[first...])
  }

  /// Takes out the threads of a process, which ends.
  package mutating func remove(_ process: VirtualProcess) {
    entries = entries[first...].filter { $0.process !== process }
    first = 0
  }
}
