/// Decides one register with several searches, the cheapest first:
///
/// 1. depth first with only the likely effects of unknown outcome, which finds most linearizations;
/// 2. a short depth-first search;
/// 3. narrow breadth-first searches, for many overlapping operations or scarce effects;
/// 4. a breadth-first search that counts only those effects that it must;
/// 5. a long depth-first search.
struct LinearizationSearch<Slots: SlotSet> {
  enum Outcome {
    /// The steps of a linearization.
    case linearizable([SearchMove])
    /// No linearization gets past the completion at this position; all ways there were tried.
    case exhausted(position: Int)
    /// No linearization gets past the completion at this position, and perhaps none gets there.
    case impossible(position: Int)
    /// More configurations than the limit.
    case undecided
  }

  /// The number of configurations of the short search, beside one for each event.
  private static var shortLimit: Int { 10_000 }

  /// The number of slots up to which the breadth-first search may reach as many configurations as the limit
  /// allows.
  private static var fewSlots: Int { 16 }

  /// The number of configurations that each narrow search extends per completion.
  private static var narrowWidths: [Int] { [64, 256] }

  private let slotCount: Int
  /// The maximum number of configurations of the long search. The breadth-first search may reach twice as
  /// many.
  private let limit: Int

  init(slotCount: Int, limit: Int) {
    self.slotCount = slotCount
    self.limit = limit
  }

  /// The verdict on a trace.
  func verdict(_ trace: RegisterTrace) -> RegisterVerdict {
    // The completion up to which there may be a linearization; nil while there may be one of the whole trace.
    var end: Int?
    while true {
      switch (decide(trace.prefix(end ?? trace.events.count)), end) {
      case (.impossible(let position), _): end = position
      case (.exhausted(let position), _), (_, let position?):
        return .impossible(operation: trace.events[position].operation)
      case (.linearizable, nil): return .linearizable
      case (.undecided, nil): return .undecided(configurations: limit)
      }
    }
  }

  func decide(_ trace: RegisterTrace) -> Outcome {
    let cursor = TraceCursor<Slots>(trace, IndefiniteEffects(trace), slotCount: slotCount)
    let hasEffects: Bool = !cursor.effects.kinds.isEmpty
    if hasEffects {
      var likely: ConfigurationSearch<Slots> = .init(
        cursor, slotCount: slotCount, limit: limit, isExact: false)
      if case .end(let path) = likely.run() { return .linearizable(path) }
    }
    let short = min(limit, Self.shortLimit + trace.events.count)
    let first = searchInDepth(cursor, short)
    guard case .undecided = first else { return first }
    if let position = trace.firstObservationOfAnUnwrittenValue { return .impossible(position: position) }
    if slotCount > Self.fewSlots || hasEffects, let outcome = searchNarrowly(cursor) { return outcome }
    // If no effect has an unknown outcome, the breadth-first search has no advantage.
    if hasEffects, let outcome = searchInBreadth(cursor) { return outcome }
    return limit > short ? searchInDepth(cursor, limit) : first
  }

  private func searchInDepth(_ cursor: TraceCursor<Slots>, _ limit: Int) -> Outcome {
    var search = ConfigurationSearch(cursor, slotCount: slotCount, limit: limit)
    switch search.run() {
    case .end(let path): return .linearizable(path)
    case .impossible(let position): return .exhausted(position: position)
    case .undecided: return .undecided
    }
  }

  /// The outcome; nil if the searches may have missed a linearization.
  private func searchNarrowly(_ cursor: TraceCursor<Slots>) -> Outcome? {
    for width in Self.narrowWidths {
      var search: FrontierSearch<Slots> = .init(cursor, slotCount: slotCount, limit: limit, width: width)
      switch search.run() {
      case .end(let path): return .linearizable(path)
      case .impossible(let position):
        return cursor.effects.kinds.isEmpty ? .impossible(position: position) : nil
      case .undecided: continue
      }
    }
    return nil
  }

  /// The outcome; nil if the limit is too low.
  func searchInBreadth(_ start: TraceCursor<Slots>) -> Outcome? {
    var cursor = start
    cursor.isCounted = cursor.isCounted.map { _ in false }
    // The more operations overlap, the less the search pays.
    var left = 2 * limit * Self.fewSlots / max(slotCount, Self.fewSlots)
    while true {
      var search = FrontierSearch(cursor, slotCount: slotCount, limit: left)
      switch search.run() {
      case .undecided: return nil
      case .impossible(let position): return .impossible(position: position)
      case .end(let path):
        let overused = start.overusedKinds(on: path, slotCount: slotCount)
        if overused.isEmpty { return .linearizable(path) }
        for kind in overused { cursor.isCounted[kind] = true }
        left -= search.count
      }
    }
  }
}

extension RegisterTrace {
  /// The position of the first completion of an operation that observes a value that no operation invoked by
  /// then writes; nil if there is none.
  ///
  /// - Complexity: O(events).
  fileprivate var firstObservationOfAnUnwrittenValue: Int? {
    var written: Set<Int32> = [initial]
    return events.indices.first { position in
      let operation = operations[events[position].operation]
      if events[position].isCompletion { return operation.observes && !written.contains(operation.expected) }
      if !operation.changesNothing { written.insert(operation.written) }
      return false
    }
  }
}

extension TraceCursor {
  /// The kinds of effects that a way through the trace uses before enough of them were invoked.
  fileprivate func overusedKinds(on path: [SearchMove], slotCount: Int) -> Set<Int> {
    var (cursor, uses) = (self, EffectUses(effects))
    var used = Array(repeating: 0, count: effects.kinds.count)
    var overused: Set<Int> = []
    var configuration = cursor.start(slotCount: slotCount)
    for move in path {
      if case .effect(let kind) = move {
        used[kind] += 1
        if used[kind] > cursor.invokedEffects[kind] { overused.insert(kind) }
      }
      cursor.take(move, &configuration, &uses)
      cursor.proceed(&configuration)
    }
    return overused
  }
}
