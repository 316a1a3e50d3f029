/// A state of the search up to an event: the register's value, and which pending operations have taken
/// effect.
///
/// A pending write may take effect unseen, just before another write overwrites it, or later, where its value
/// can be seen. Until it completes, this is left open: the write is not `done` but `hidden`.
struct Configuration<Slots: SlotSet>: Hashable {
  /// The position in the trace of the next completion of an operation that has not taken effect.
  var position = 0
  /// The register's value.
  var value: Int32
  /// The slots of pending operations that have taken effect.
  var done: Slots
  /// The slots of pending writes that could have taken effect unseen. Disjoint from `done`.
  var hidden: Slots
  /// The effects of operations of unknown outcome that were used.
  var uses = EffectUses.none

  init(value: Int32, slotCount: Int) {
    self.value = value
    done = Slots(capacity: slotCount)
    hidden = done
  }
}

/// A step from one configuration to the next: an operation takes effect.
enum SearchMove: Equatable {
  /// The pending operation of known outcome in this slot.
  case operation(slot: Int)
  /// The write that completes takes effect unseen.
  case hiddenWrite
  /// An operation of unknown outcome, of this kind.
  case effect(kind: Int)
}

/// The steps that a search has taken, each after an earlier one.
struct SearchTree {
  struct Step {
    /// The number of the step before; -1 for none.
    var parent: Int32
    var move: SearchMove

    /// The step to the first configuration. Its move means nothing.
    static let first = Step(parent: -1, move: .hiddenWrite)
  }

  enum Outcome {
    /// These moves lead to the end of the trace.
    case end([SearchMove])
    /// No path leads past the completion at this position.
    case impossible(position: Int)
    /// More configurations than the limit, or too many comparisons of them, or a narrow search has failed.
    case undecided
  }

  /// The number of comparisons between configurations that cost as much as one configuration.
  static let comparisonsPerStep = 4

  private var steps: [Step] = []

  var count: Int { steps.count }

  /// Returns the step's number, from 0.
  mutating func add(_ step: Step) -> Int32 {
    steps.append(step)
    return Int32(steps.count - 1)
  }

  /// The moves from the first configuration up to a step.
  func path(to last: Int) -> [SearchMove] {
    sequence(first: steps[last]) { $0.parent < 0 ? nil : steps[Int($0.parent)] }.dropLast().map(\.move)
      .reversed()
  }
}

extension TraceCursor {
  /// The parts in which two configurations must agree for one to make the other superfluous.
  struct RivalKey: Hashable {
    var position: Int
    var value: Int32
    var doneSwaps: Slots
  }

  func key(of configuration: Configuration<Slots>) -> RivalKey {
    RivalKey(
      position: configuration.position, value: configuration.value,
      doneSwaps: configuration.done.intersection(swappers))
  }

  /// Whether `a` can do all that `b` can. Their keys are equal.
  func covers(
    _ a: Configuration<Slots>, _ b: Configuration<Slots>, _ uses: inout EffectUses
  ) -> Bool {
    // More reads done are better; a write that is hidden may still count as done or as not done.
    guard b.done.intersection(readers).subtracting(a.done).isEmpty else { return false }
    let differing = a.done.symmetricDifference(b.done).union(b.hidden).intersection(writers)
    guard differing.subtracting(a.hidden).isEmpty else { return false }
    return uses.leaves(a.uses, asMuchAs: b.uses)
  }
}
