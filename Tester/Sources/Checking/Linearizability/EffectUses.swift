/// The multisets of effects that configurations have used, as a tree in which each has one use more than its parent.
///
/// A search compares and visits configurations with a long common past, so it pays only for the uses since then.
struct EffectUses {
  /// An index of a multiset of kinds.
  typealias ID = Int32

  private struct Node {
    let parent: ID
    let kind: Int32
    let total: Int32
  }

  /// Nothing was used.
  static let none: ID = 0

  /// Otherwise a search tries only the likely effects, and compares only the total numbers of uses. It is then much faster,
  /// and proves nothing if it finds no linearization.
  let isExact: Bool
  private let kinds: [IndefiniteEffects.Kind]
  private var nodes: [Node] = [Node(parent: none, kind: -1, total: 0)]
  /// By kind: its uses in the multiset ``current``.
  private var counts: [Int32]
  private var current: ID = none
  /// The kinds in which two multisets differ, each with 1 for a use by the first and -1 for one by the second.
  private var differences: [(kind: Int32, sign: Int32)] = []

  init(_ effects: IndefiniteEffects, isExact: Bool = true) {
    self.isExact = isExact
    kinds = effects.kinds
    counts = Array(repeating: 0, count: kinds.count)
  }

  /// The number of effects of a kind that were used.
  mutating func count(of kind: Int, in uses: ID) -> Int {
    if uses != current {
      findDifferences(uses, current)
      for (kind, sign) in differences { counts[Int(kind)] += sign }
      current = uses
    }
    return Int(counts[kind])
  }

  /// The uses after one more of a kind.
  mutating func adding(_ kind: Int, to uses: ID) -> ID {
    nodes.append(Node(parent: uses, kind: Int32(kind), total: nodes[Int(uses)].total + 1))
    return ID(nodes.count - 1)
  }

  private mutating func findDifferences(_ a: ID, _ b: ID) {
    differences.removeAll(keepingCapacity: true)
    var (a, b): (ID, ID) = (a, b)
    while a != b {
      // A parent has a lower index than its children.
      differences.append((nodes[Int(max(a, b))].kind, a > b ? 1 : -1))
      if a > b { a = nodes[Int(a)].parent } else { b = nodes[Int(b)].parent }
    }
  }

  /// Whether the operations that remain after `a` can do everything that those after `b` can.
  ///
  /// A remaining write can do whatever a compare-and-set to the same value can. So for each value, the
  /// additional writes of `a` must make up for the compare-and-sets that it lacks.
  mutating func leaves(_ a: ID, asMuchAs b: ID) -> Bool {
    guard nodes[Int(a)].total <= nodes[Int(b)].total else { return false }
    if a == b || a == Self.none || !isExact { return true }
    findDifferences(a, b)
    differences.sort { $0.kind < $1.kind }
    var (missing, surplus): (Int32, Int32) = (0, 0)
    for (index, (kind, sign)) in differences.enumerated() {
      missing += sign
      let next: Int32? = index + 1 < differences.count ? differences[index + 1].kind : nil
      guard next != kind else { continue }
      surplus -= kinds[Int(kind)].isWrite ? missing : max(0, missing)
      missing = 0
      guard next.map({ kinds[Int($0)].written }) != kinds[Int(kind)].written else { continue }
      if surplus < 0 { return false }
      surplus = 0
    }
    return true
  }
}
