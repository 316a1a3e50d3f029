/// Looks for a linearization of the operations on one register, or proves that there is none, if operations
/// of unknown outcome could be used in too many combinations.
///
/// The search first relaxes the problem: an operation of unknown outcome may be used more often than it was
/// invoked. A trace that has a linearization also has one under this relaxation. So configurations need not
/// remember which kinds of operations they have used, only how many in all, which is limited by the number of
/// invocations. There are three results:
///
/// 1. No path leads past a completion: the trace has no linearization.
/// 2. The path with the fewest uses overuses no kind: it is a linearization.
/// 3. Otherwise the uses of the overused kinds are counted too, and the search starts again. Once all kinds
///    are counted, it is exact.
///
/// This is decremental state space relaxation (Righini and Salani, "New dynamic programming algorithms for
/// the resource constrained elementary shortest path problem", 2008).
///
/// The search is breadth first, from completion to completion, so that only configurations are extended that
/// no other makes superfluous. A narrow search extends a limited number of configurations per completion (beam
/// search), and tries only the likely effects. It takes linear time, and may miss a linearization.
///
/// - Complexity: O(events × configurations per completion). Their number grows exponentially with the number of
///   different compare-and-sets that overlap, and with the kinds that are counted.
struct FrontierSearch<Slots: SlotSet> {
  /// A configuration that was reached, and how.
  private struct Arrival {
    var configuration: Configuration<Slots>
    /// The step that led there.
    var step: SearchTree.Step
    /// The number of operations of unknown outcome that were used, of all kinds.
    var useCount: Int
  }

  private var cursor: TraceCursor<Slots>
  private var uses: EffectUses
  private var tree = SearchTree()
  /// The number of configurations reached, with repetitions.
  private(set) var count = 0
  /// By position: the configurations reached there.
  private var arrivals: [[Arrival]]
  /// The configurations reached at the current completion; nil for those that others make superfluous.
  private var frontier: [(arrival: Arrival, step: Int32)?] = []
  /// Indices in `frontier`.
  private var rivals: [TraceCursor<Slots>.RivalKey: [Int]] = [:]
  /// The number of comparisons of configurations.
  private var comparisons = 0
  private let slotCount: Int
  private let limit: Int
  /// The maximum number of configurations extended per completion, and whether there were more.
  private let width: Int
  private var isNarrowed = false

  /// A search that counts the same kinds as `start`, and gives up after this number of configurations.
  init(_ start: TraceCursor<Slots>, slotCount: Int, limit: Int, width: Int = .max) {
    cursor = start
    self.width = width
    self.slotCount = slotCount
    uses = EffectUses(cursor.effects, isExact: width == .max)
    arrivals = Array(repeating: [], count: cursor.trace.events.count + 1)
    self.limit = limit
  }

  /// Searches from the beginning of the trace. A path to its end has the fewest uses.
  mutating func run() -> SearchTree.Outcome {
    let start = cursor.start(slotCount: slotCount)
    reach(Arrival(configuration: start, step: .first, useCount: 0))
    var furthest = start.position
    for position in start.position..<arrivals.count where !arrivals[position].isEmpty {
      guard !isExhausted else { return .undecided }
      cursor.move(to: position)
      enter(position)
      if position == cursor.trace.events.count { return .end(tree.path(to: best())) }
      furthest = position
      extend(position)
    }
    // The limit may have cut the last extension short.
    return isNarrowed || isExhausted ? .undecided : .impossible(position: furthest)
  }

  /// The width limits the time of a narrow search, so only the configurations that it keeps count.
  private var isExhausted: Bool {
    width < .max
      ? tree.count >= limit : count >= limit || comparisons >= SearchTree.comparisonsPerStep * limit
  }

  /// Makes the configurations reached at a position the frontier.
  private mutating func enter(_ position: Int) {
    frontier.removeAll(keepingCapacity: true)
    rivals.removeAll(keepingCapacity: true)
    if arrivals[position].count > width {
      isNarrowed = true
      let ranked = arrivals[position].map { (rank: rank($0), arrival: $0) }
      arrivals[position] = ranked.sorted { $0.rank > $1.rank }.prefix(width).map(\.arrival)
    }
    for arrival in arrivals[position] { admit(arrival) }
    arrivals[position] = []
  }

  /// A score for the chance that a configuration leads to a linearization. A pending write can still provide the value
  /// that another operation needs, and so can an unused effect; a pending compare-and-set needs one.
  private func rank(_ arrival: Arrival) -> Int {
    let done: Slots = arrival.configuration.done
    return 2 * cursor.writers.subtracting(done).count - cursor.swappers.subtracting(done).count - 2
      * arrival.useCount
  }

  /// The last step of the path to the frontier with the fewest uses.
  private func best() -> Int {
    let best = frontier.compactMap { $0 }.min { $0.arrival.useCount < $1.arrival.useCount }
    return Int(best?.step ?? -1)
  }

  /// Takes all steps from the frontier. Configurations that do not get past the completion are added to the
  /// frontier.
  private mutating func extend(_ position: Int) {
    let useLimit: Int = uses.isExact ? cursor.invokedEffects.reduce(0, +) : .max
    var index = 0
    while index < frontier.count, !isExhausted {
      if index >= width {
        isNarrowed = true
        return
      }
      defer { index += 1 }
      guard let (parent, step) = frontier[index] else { continue }
      var moves: [SearchMove] = []
      cursor.moves(from: parent.configuration, &uses) { moves.append($0) }
      cursor.effectMoves(from: parent.configuration, &uses) { moves.append($0) }
      for move in moves {
        var next = parent
        next.step = SearchTree.Step(parent: step, move: move)
        if case .effect = move { next.useCount += 1 }
        guard next.useCount <= useLimit else { continue }
        cursor.take(move, &next.configuration, &uses)
        cursor.proceed(&next.configuration)
        let isPast = next.configuration.position > position
        if isPast { cursor.move(to: position) }
        if isPast { reach(next) } else { admit(next) }
      }
    }
  }

  private mutating func reach(_ arrival: Arrival) {
    count += 1
    arrivals[arrival.configuration.position].append(arrival)
  }

  /// Adds a configuration at the cursor's position to the frontier, unless another makes it superfluous.
  private mutating func admit(_ arrival: Arrival) {
    count += 1
    let configuration = arrival.configuration
    let key = cursor.key(of: configuration)
    var places = rivals[key] ?? []
    for (index, place) in places.enumerated().reversed() {
      guard let rival = frontier[place]?.arrival else { continue }
      comparisons += 1
      if rival.useCount <= arrival.useCount, cursor.covers(rival.configuration, configuration, &uses) {
        return
      }
      if arrival.useCount <= rival.useCount, cursor.covers(configuration, rival.configuration, &uses) {
        frontier[place] = nil
        places.remove(at: index)
      }
    }
    places.append(frontier.count)
    rivals[key] = places
    frontier.append((arrival, tree.add(arrival.step)))
  }
}
