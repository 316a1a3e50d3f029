import EddyCheckers

/// What checkers say about several histories, each under a title, for a golden file.
struct TitledExplanations {
  private(set) var text = ""

  /// Adds each anomaly's summary and examples, the reason for an unknown verdict, and the remark.
  mutating func add(_ title: String, _ result: CheckResult?) {
    var lines: [String] = []
    for anomaly in result?.anomalies ?? [] {
      lines.append("\(anomaly.name): \(anomaly.explanation)")
      if anomaly.isOneCase { continue }
      for example in anomaly.examples { lines.append("  \(example.explanation)") }
    }
    if let reason = result?.reason { lines.append("Unknown: \(reason)") }
    if let remark = result?.remark { lines.append("Remark: \(remark)") }
    add(title, text: lines.joined(separator: "\n"))
  }

  mutating func add(_ title: String, text: String?) {
    self.text += "## \(title)\n\(text ?? "")\n\n"
  }
}

extension CheckResult {
  /// The number of occurrences of each anomaly.
  var countsOfAnomalies: [Int] { anomalies.map(\.count) }

  /// The operations that each example cites, for all anomalies in their order.
  var operationsOfExamples: [[Int]] { anomalies.flatMap(\.examples).map(\.operations) }
}
