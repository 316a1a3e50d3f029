package import EddyHistory

extension Results {
  /// The maximum number of operations of one example whose lines are listed.
  private static let sourceLimit = 16

  /// The same results, in which each example lists the client, the file and the lines of its operations.
  package func citingSources(in history: History) -> Results {
    guard !history.source.places.isEmpty else { return self }
    return mapAnomalies { anomaly in
      var anomaly = anomaly
      for index in anomaly.examples.indices {
        anomaly.examples[index].circumstances += Self.sources(
          of: anomaly.examples[index].operations, in: history)
      }
      return anomaly
    }
  }

  private static func sources(of entries: [Int], in history: History) -> [String] {
    let cited = entries.filter { history.indices.contains($0) && history.outline(of: $0).isClient }
    let invocations = cited.map(history.invocationIndex).uniqued()
    let sentences = invocations.prefix(sourceLimit).sorted().compactMap { invocation -> String? in
      guard let start = history.place(of: invocation) else { return nil }
      let call: String = "the `\(history[invocation].function)` by \(history.clientName(of: invocation))"
      guard let completion = history.partner(of: invocation), let end = history.place(of: completion) else {
        return "Operation \(invocation) is \(call) at \(start)."
      }
      return "Operation \(completion) is \(call) at \(end), invoked \(start == end ? "" : "at \(start) ")"
        + "as operation \(invocation)."
    }
    let hidden = invocations.count - sourceLimit
    return sentences
      + (hidden > 0
        ? ["The lines of \(hidden.counted("more operation")) are not listed."]
        : [])
  }
}
