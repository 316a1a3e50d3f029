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
      let ends = [invocation] + (history.partner(of: invocation).map { [$0] } ?? [])
      let lines = ends.compactMap { index in
        history.place(of: index).map {
          "\(history.outline(of: index).kind.rawValue) at \($0) (operation \(index))"
        }
      }
      guard !lines.isEmpty else { return nil }
      return
        "Source: `\(history[invocation].function)` by \(history.clientName(of: invocation)), \(lines.joined(separator: ", "))."
    }
    let hidden = invocations.count - sourceLimit
    return sentences
      + (hidden > 0
        ? ["The lines of \(hidden.counted("more operation")) are not listed."]
        : [])
  }
}
