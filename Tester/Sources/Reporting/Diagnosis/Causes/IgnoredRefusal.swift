import EddyHistory

/// An add that a node acknowledged although the service had refused its compare-and-set.
struct IgnoredRefusal {
  /// The entry of the add's invocation.
  var add: Int
  /// The number added.
  var amount: Int
  /// The refused compare-and-set of this amount.
  var call: Int

  private struct Change: Hashable {
    var node: String
    var amount: Int
  }

  /// All in a run. Of several compare-and-sets of an add's amount, the one that was answered last before the node
  /// acknowledged the add is taken for that add's.
  ///
  /// - Complexity: O(n log n) in the events of the run.
  static func all(in trace: Trace, _ store: ServiceCalls) -> [IgnoredRefusal] {
    var attempts: [Change: [Int]] = [:]
    for (index, call) in store.calls.enumerated() where call.type == "cas" && call.reply != nil {
      guard let from = call.from?.integer, let to = call.value?.integer else { continue }
      attempts[Change(node: call.node, amount: to &- from), default: []].append(index)
    }
    guard !attempts.isEmpty else { return [] }
    let history = trace.recording.history
    let adds = history.clientEntries.compactMap { add -> (add: Int, change: Change, span: Range<Int>)? in
      guard add.kind == .invoke, add.function == "add", history.span(at: add.index).outcome == .ok,
        let amount = add.value?.integer, amount != 0, let exchange = trace.exchange(of: add.index),
        let answer = exchange.answer
      else { return nil }
      return (add.index, Change(node: exchange.node, amount: amount), exchange.invocation..<answer)
    }
    var used: Set<Int> = []
    var found: [IgnoredRefusal] = []
    for (add, change, span) in adds.sorted(by: { $0.span.upperBound < $1.span.upperBound }) {
      let own = store.calls(attempts[change] ?? [], during: span, of: trace).filter { !used.contains($0) }
      func arrival(_ call: Int) -> Int { store.calls[call].reply.flatMap(trace.arrival) ?? 0 }
      /// A node may also acknowledge an add before it has the answer.
      func isLater(_ call: Int) -> Bool {
        !used.contains(call) && trace.sends[store.calls[call].request] > span.lowerBound
      }
      guard
        let last = own.max(by: { arrival($0) < arrival($1) }) ?? attempts[change]?.first(where: isLater)
      else { continue }
      used.insert(last)
      if case .refused? = store.calls[last].answer {
        found.append(IgnoredRefusal(add: add, amount: change.amount, call: last))
      }
    }
    return found.sorted { $0.add < $1.add }
  }
}
