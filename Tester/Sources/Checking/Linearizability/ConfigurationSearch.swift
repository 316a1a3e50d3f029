/// Looks for a linearization of the operations on one register.
///
/// A search of Wing and Gong's ("Testing and verifying concurrent objects", 1993) with the just-in-time
/// linearization of Lowe ("Testing for linearizability", 2017): when an operation completes, it must have
/// taken effect, and only operations that it needs take effect before it. The search keeps the configurations
/// that it has visited at each completion, and skips one if a visited configuration can do everything that it
/// can:
///
/// - Operations that change nothing take effect as soon as the register has their value.
/// - A write that nobody has seen when another write takes effect is `hidden`. This leaves open whether it
///   took effect then or will later, so pending writes do not multiply configurations.
/// - Operations of unknown outcome take effect only if a pending operation observes it, and count by kind;
///   see ``IndefiniteEffects``.
///
/// The search is depth first: a history that has a linearization is decided on the way to it. The problem is
/// NP-complete (Gibbons and Korach, "Testing shared memories", 1997), so the number of configurations is
/// limited. Registers are judged key by key: linearizability is local (Herlihy and Wing, 1990).
///
/// - Complexity: O(operations × concurrency) if few operations overlap; exponential in the number of
///   different compare-and-sets that overlap, and of indefinite operations that are needed.
struct ConfigurationSearch<Slots: SlotSet> {
  /// The number of comparisons without progress after which a search that is not exact gives up.
  private static var patience: Int { 400_000 }

  var cursor: TraceCursor<Slots>
  var uses: EffectUses
  private(set) var tree = SearchTree()
  /// By step: the configuration that it reached.
  private(set) var reached: [Configuration<Slots>] = []
  /// Steps to take, the next one last. One without a move stands for the effects, which most configurations never need.
  private var agenda: [(parent: Int32, move: SearchMove?)] = []
  /// By key: the last step to a configuration with it. By step: the one before with the same key; -1 for none.
  private var last: [TraceCursor<Slots>.RivalKey: Int32] = [:]
  private var previous: [Int32] = []
  private var comparisons = 0
  private let limit: Int
  let slotCount: Int

  /// A search that gives up after this number of configurations.
  ///
  /// - Parameter isExact: See ``EffectUses/isExact``. Otherwise it also gives up soon where it is stuck.
  init(_ start: TraceCursor<Slots>, slotCount: Int, limit: Int, isExact: Bool = true) {
    cursor = start
    uses = EffectUses(start.effects, isExact: isExact)
    self.slotCount = slotCount
    self.limit = limit
  }

  mutating func run() -> SearchTree.Outcome {
    let start = cursor.start(slotCount: slotCount)
    if start.position == cursor.trace.events.count { return .end([]) }
    visit(start, by: .first)
    var furthest = start.position
    var comparisonLimit: Int = uses.isExact ? SearchTree.comparisonsPerStep * limit : Self.patience
    while let (parent, move) = agenda.popLast() {
      guard reached.count < limit, comparisons < comparisonLimit else { return .undecided }
      var configuration = reached[Int(parent)]
      cursor.move(to: configuration.position)
      guard let move else {
        let first: Int = agenda.count
        cursor.effectMoves(from: configuration, &uses) { agenda.append((parent, $0)) }
        agenda[first...].reverse()
        continue
      }
      let step: SearchTree.Step = .init(parent: parent, move: move)
      cursor.take(step.move, &configuration, &uses)
      cursor.proceed(&configuration)
      if configuration.position > furthest {
        furthest = configuration.position
        if !uses.isExact { comparisonLimit = comparisons + Self.patience }
      }
      if configuration.position == cursor.trace.events.count {
        return .end(tree.path(to: Int(step.parent)) + [step.move])
      }
      visit(configuration, by: step)
    }
    return .impossible(position: furthest)
  }

  /// Puts the moves from a configuration on the agenda, unless a visited one can do everything that it can.
  private mutating func visit(_ configuration: Configuration<Slots>, by step: SearchTree.Step) {
    let key = cursor.key(of: configuration)
    let newest = last[key] ?? -1
    var rival = newest
    while rival >= 0 {
      comparisons += 1
      if cursor.covers(reached[Int(rival)], configuration, &uses) { return }
      rival = previous[Int(rival)]
    }
    let number = tree.add(step)
    reached.append(configuration)
    previous.append(newest)
    last[key] = number
    if !cursor.effects.kinds.isEmpty { agenda.append((number, nil)) }
    let first = agenda.count
    cursor.moves(from: configuration, &uses) { agenda.append((number, $0)) }
    agenda[first...].reverse()
  }
}
