package import EddyCheckers

/// An anomaly without its wording, which the golden files cover.
package struct ProofOutline: Equatable {
  package var name: String
  package var count: Int
  /// The operations that each example cites.
  package var operations: [[Int]]

  package init(_ name: String, count: Int = 1, citing operations: [Int]...) {
    self.name = name
    self.count = count
    self.operations = operations
  }

  package init(_ anomaly: Anomaly) {
    name = anomaly.name
    count = anomaly.count
    operations = anomaly.examples.map { $0.operations }
  }
}

extension CheckResult {
  package var proofOutlines: [ProofOutline] { anomalies.map { ProofOutline($0) } }
}

/// The text of a golden file: everything that a checker says about some histories.
package struct ProofTranscript {
  private var lines: [String] = []

  package init() {}

  package var text: String { lines.joined(separator: "\n") }

  package mutating func add(_ title: String, _ result: CheckResult) {
    lines.append("# \(title)")
    for anomaly in result.anomalies {
      lines.append(anomaly.isOneCase ? "\(anomaly.name):" : "\(anomaly.name): \(anomaly.explanation)")
      for example in anomaly.examples {
        let parts = example.parts
        lines.append("  \(parts.claim)")
        for (place, step) in parts.steps.enumerated() { lines.append("    \(place + 1). \(step)") }
        if !parts.rest.isEmpty { lines.append("    \(parts.rest)") }
      }
    }
    if let reason = result.reason { lines.append("Unknown: \(reason)") }
    if let remark = result.remark { lines.append("Remark: \(remark)") }
    lines.append("")
  }
}
