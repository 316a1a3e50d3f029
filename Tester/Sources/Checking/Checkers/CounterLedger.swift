import EddyHistory
import EddyVerdicts
import EddyWire

/// The adds that a counter's sum rests on, in a form that a reader can add up: each of them if they are few, else a subtotal
/// for each client or, if these are many, for each node.
struct CounterLedger {
  /// A line for each add or subtotal.
  private(set) var sentences: [String] = []
  /// The entries of the adds that are listed one by one.
  private(set) var cited: [Int] = []
  private let history: History
  /// The invocations of the adds that did not fail and that change the sum.
  private let adds: [Operation]

  /// The greatest numbers of adds, of clients, and of nodes that have a line each.
  private static let limit = (adds: 10, clients: 6, nodes: 25)

  /// - Parameter read: The completion of a read that can count only the adds invoked before it; nil for all adds.
  /// - Complexity: O(length of the history).
  init(_ history: History, function: String, before read: Operation? = nil) {
    self.history = history
    adds = history.entries(of: function, .invoke).filter {
      $0.index < read?.index ?? .max && $0.integer ?? 0 != 0 && history.span(at: $0.index).outcome != .fail
    }
    guard adds.count > Self.limit.adds else {
      let ends = adds.map { isAcknowledged($0) ? history.completion(of: $0) ?? $0 : $0 }
      cited = ends.map(\.index)
      sentences = zip(adds, ends).map { add, end in
        "A client \(isAcknowledged(add) ? "added" : "may have added") \(add.shortValue) \(end.whereAndWhen)."
      }
      return
    }
    let byClient = groups { add in
      "P\(history.clientName(of: add.index).dropFirst())\(add.node.map { " on \($0)" } ?? "")"
    }
    var groups =
      byClient.count <= Self.limit.clients
      ? byClient : groups { "The clients\($0.node.map { " of \($0)" } ?? "")" }
    if groups.count > Self.limit.nodes {
      let rest = groups[(Self.limit.nodes - 1)...].flatMap(\.adds).sorted { $0.index < $1.index }
      groups[(Self.limit.nodes - 1)...] = [("The clients of the other nodes", rest)]
    }
    sentences = groups.map { "\($0.name): \(subtotal($0.adds))." }
  }

  /// A sentence on a read that returned just what was added on its own node, or that lacks all decrements; empty for any other.
  func remark(on read: Operation) -> String {
    let parts = [
      ("the adds on \(read.node ?? "")", adds.filter { $0.node == read.node }),
      ("the positive adds", adds.filter { $0.integer ?? 0 > 0 }),
    ]
    // With fewer adds left out it may be a coincidence.
    let part = parts.first {
      !$1.isEmpty && $1.count + 3 <= adds.count && Self.sum($1) == Int128(read.integer ?? 0)
    }
    return part.map { " The returned value equals the sum of only \($0.0)." } ?? ""
  }

  private func isAcknowledged(_ add: Operation) -> Bool { history.span(at: add.index).outcome == .ok }

  private static func sum(_ adds: [Operation]) -> Int128 { adds.reduce(0) { $0 + Int128($1.integer ?? 0) } }

  /// The adds by a name, in the order in which the names occur first.
  private func groups(by name: (Operation) -> String) -> [(name: String, adds: [Operation])] {
    Dictionary(grouping: adds, by: name).map { ($0.key, $0.value) }.sorted { $0.1[0].index < $1.1[0].index }
  }

  /// Such as "acknowledged adds total 25 (4 × 1, 3 × 2, 5 × 3), from operation 4 to operation 80".
  private func subtotal(_ adds: [Operation]) -> String {
    let kinds = [
      ("acknowledged adds", adds.filter(isAcknowledged)),
      ("adds with unknown outcome", adds.filter { !isAcknowledged($0) }),
    ]
    let parts = kinds.filter { !$0.1.isEmpty }.map { kind, adds in
      let byAmount = Dictionary(grouping: adds) { $0.integer ?? 0 }
      let counts = byAmount.sorted { $0.key < $1.key }
      let terms = counts.map { "\($0.value.count.grouped) × \($0.key)" }.joined(separator: ", ")
      return
        "\(kind) total \(Self.sum(adds)) (\(counts.count <= Self.limit.adds ? terms : adds.count.counted("add")))"
    }
    let (first, last) = (adds[0].index, adds[adds.count - 1].index)
    return parts.joined(separator: " and ")
      + (first == last ? ", in operation \(first)" : ", from operation \(first) to operation \(last)")
  }
}
