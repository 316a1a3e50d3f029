/// The edges that cycles of one kind consist of.
///
/// A search visits positions. A position is a vertex and a mark on the last edge, which matters only where it
/// decides whether an anti-dependency may follow.
struct CyclePattern {
  typealias Relations = DependencyGraph.Relations

  /// Which edges an anti-dependency must not or must follow.
  private enum Rule {
    case none
    /// No two anti-dependencies are adjacent. Marked are positions after one.
    case nonadjacent
    /// Each follows a read dependency. Marked are positions after one.
    case afterRead
  }

  /// The relations allowed for the first edge.
  let first: Relations
  /// The relations allowed for all other edges.
  let rest: Relations
  /// The bases allowed for the first edge, and for all others.
  let firstBasis: OrderBasis
  private let restBasis: OrderBasis
  private let rule: Rule
  /// By transaction: whether an edge other than the first may leave it; nil if any may.
  private let passable: [Bool]?

  init(_ kind: CycleKind, _ order: CycleOrder, _ graph: DependencyGraph) {
    let given: Relations =
      switch order {
      case .data: []
      case .process: .process
      case .realtime: .realtime
      }
    (first, rest) =
      switch kind {
      case .g0: (.ww, given.union(.ww))
      case .g1c: (.wr, given.union([.ww, .wr]))
      case .vanishedWrites, .fracturedRead: (.ww, [.ww, .wr])
      case .causalityViolation: (.rw, .wr)
      case .gSingleItem: (.rw, given.union([.ww, .wr]))
      case .prefixViolation, .gUpdate, .gNonadjacentItem, .g2Item: (.rw, given.union([.ww, .wr, .rw]))
      }
    (firstBasis, restBasis) = Self.bases(kind, order)
    rule =
      switch kind {
      case .gNonadjacentItem: .nonadjacent
      case .prefixViolation: .afterRead
      default: .none
      }
    passable = kind == .gUpdate ? graph.updates : nil
  }

  /// The bases allowed for the first edge and for all others: those that every model demands that forbids the cycle.
  private static func bases(_ kind: CycleKind, _ order: CycleOrder) -> (OrderBasis, OrderBasis) {
    let visible: OrderBasis = [.data, .laterReads, .allReads]
    let single = visible.union(.rereads)
    return switch (kind, order) {
    case (.g0, _), (.g1c, _): (.data, .data)
    case (.vanishedWrites, _): (.laterReads, [.data, .laterReads])
    case (.fracturedRead, _): ([.laterReads, .allReads], visible)
    case (_, .data): (single, single)
    case (_, .process): (single.union(.process), single.union(.process))
    case (_, .realtime): (single.union([.process, .realtime]), single.union([.process, .realtime]))
    }
  }

  /// Whether the search for the first edge leaves only one anti-dependency, or only some transactions to pass.
  var needsReachability: Bool { !rest.contains(first) || passable != nil }

  /// The position of a vertex before the first edge.
  func start(at vertex: Int) -> Int { vertex * 2 + (rule == .afterRead ? 1 : 0) }

  static func vertex(of position: Int) -> Int { position / 2 }

  func mayBeFirst(_ edge: DependencyGraph.Edge) -> Bool {
    first.contains(edge.relation) && !firstBasis.isDisjoint(with: edge.basis)
  }

  /// Whether an edge out of a vertex may follow another one.
  func mayFollow(_ edge: DependencyGraph.Edge, from vertex: Int) -> Bool {
    if edge.relation == .through { return true }
    if let passable, !passable[vertex] { return false }
    return rest.contains(edge.relation) && !restBasis.isDisjoint(with: edge.basis)
  }

  /// The position that an edge leads to; nil if the pattern does not allow the edge.
  func step(from position: Int, along edge: DependencyGraph.Edge, isFirst: Bool = false) -> Int? {
    let mark = position % 2
    if edge.relation == .through { return edge.target * 2 + mark }
    guard isFirst ? mayBeFirst(edge) : mayFollow(edge, from: Self.vertex(of: position)) else { return nil }
    let next = edge.target * 2
    switch rule {
    case .none: return next
    case .nonadjacent: return edge.relation != .rw ? next : mark == 1 ? nil : next + 1
    case .afterRead: return edge.relation == .wr ? next + 1 : edge.relation == .rw && mark == 0 ? nil : next
    }
  }
}
