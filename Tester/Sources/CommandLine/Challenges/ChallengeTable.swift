import EddyCheckers
import EddyHistory
import EddyStore

/// A table of the challenges' runs, one per line, each figure beside its limit.
///
///     challenge             verdict  msgs/op      median        longest       ok          limits
///     3d   broadcast-3d     valid    1.15 < 30    376 < 400 ms  581 < 600 ms  1.0000      met
///     6a   txn-6a           not run
package struct ChallengeTable: Sendable {
  /// A line of the table.
  package struct Row: Sendable {
    /// The challenge.
    package let challenge: Challenge
    /// The figures of its run; nil if it was not run.
    package let figures: RunFigures?

    /// Creates the line of a challenge.
    package init(_ challenge: Challenge, _ figures: RunFigures?) {
      (self.challenge, self.figures) = (challenge, figures)
    }

    /// Whether every limit is met. True without limits.
    var meetsLimits: Bool { challenge.limits.allSatisfy { $0.value.isMet(by: figures?[$0.key]) } }

    /// Whether it was run, is valid and meets every limit.
    package var isSolved: Bool { figures?.validity == .valid && meetsLimits }
  }

  /// The lines in order.
  package let rows: [Row]

  /// Creates a table of these lines.
  package init(_ rows: [Row]) { self.rows = rows }

  /// Reads the runs of all challenges. Each is in the directory under the challenge's name.
  init(readingRunsIn directory: String) throws {
    func row(_ challenge: Challenge) throws -> Row {
      let results = try ResultsReader.read("\(directory)/\(challenge.name)")
      return Row(challenge, results.map(RunFigures.init))
    }
    rows = try Challenge.all.map(row) + Challenge.further.map(row).filter { $0.figures != nil }
  }

  /// Whether every challenge was run, is valid and meets its limits.
  package var isSolved: Bool { rows.allSatisfy(\.isSolved) }

  /// The table and a summary, as text for people.
  package var text: String {
    let heading = ["challenge", "", "verdict", "msgs/op", "median", "maximum", "ok", "limits"]
    let cells = [heading] + rows.map(\.cells)
    let widths = heading.indices.map { column in cells.map { $0[column].count }.max() ?? 0 }
    let lines = cells.map { cells in
      let line = zip(cells, widths).map { cell, width in cell.padded(to: width) }.joined(separator: "  ")
      return String(line.reversed().drop { $0 == " " }.reversed())
    }
    return (lines + ["", summary]).joined(separator: "\n") + "\n"
  }

  private var summary: String {
    guard !isSolved else { return "All \(rows.count) runs are valid and meet their limits." }
    let run = rows.filter { $0.figures != nil }
    let problems = [
      (rows.count - run.count, "not run"),
      (run.count { $0.figures?.validity != .valid }, "not valid"),
      (run.count { !$0.meetsLimits }, "missed a limit"),
    ].filter { $0.0 > 0 }
    return "Of \(rows.count) runs: " + problems.map { "\($0.0) \($0.1)" }.joined(separator: ", ") + "."
  }
}

// MARK: - Cells

extension ChallengeTable.Row {
  fileprivate var cells: [String] {
    guard let figures else {
      return [challenge.number, challenge.name, "not run", "", "", "", "", ""]
    }
    let verdict =
      switch figures.validity {
      case .valid: "valid"
      case .invalid: "invalid"
      case .unknown: "unknown"
      }
    let limits = challenge.limits.isEmpty ? "-" : meetsLimits ? "met" : "missed"
    return [challenge.number, challenge.name, verdict]
      + Challenge.Figure.allCases.map { cell($0, figures[$0]) } + [limits]
  }

  /// Such as "1.15 < 30", or "31.20 ≥ 30" when the limit is missed.
  private func cell(_ figure: Challenge.Figure, _ value: Double?) -> String {
    let text = value.map { figure.text($0) } ?? "-"
    guard let limit = challenge.limits[figure] else { return text + (value == nil ? "" : figure.unit) }
    let isMet = limit.isMet(by: value)
    return switch limit {
    case .below(let bound): "\(text) \(isMet ? "<" : "≥") \(figure.text(ofLimit: bound))"
    case .atLeast(let bound): "\(text) \(isMet ? "≥" : "<") \(figure.text(ofLimit: bound))"
    }
  }
}

extension Challenge.Figure {
  var unit: String {
    switch self {
    case .messagesPerOperation: ""
    case .okFraction: " %"
    case .medianLatency, .longestLatency: " ms"
    }
  }

  /// Truncated, not rounded, so that no figure appears to meet a limit that it misses.
  func text(_ value: Double) -> String {
    switch self {
    case .messagesPerOperation: value.cut(to: 2)
    case .medianLatency, .longestLatency: value.shortest
    case .okFraction: (100 * value).cut(to: 2)
    }
  }

  /// A limit with its unit.
  func text(ofLimit bound: Double) -> String {
    (self == .okFraction ? (100 * bound).short(6) : bound.shortest) + unit
  }
}

extension Double {
  /// The number with `digits` digits after the point; the others are truncated.
  fileprivate func cut(to digits: Int) -> String {
    guard magnitude < 1e9 else { return "\(self)" }
    let scale = (0..<digits).reduce(1) { scale, _ in scale * 10 }
    // Compensates rounding errors in the sixteenth digit.
    let units = Int((magnitude * Double(scale) + 1e-6).rounded(.down))
    let fraction = String(units % Int(scale))
    let zeros = String(repeating: "0", count: digits - fraction.count)
    return "\(self < 0 ? "-" : "")\(units / Int(scale)).\(zeros)\(fraction)"
  }
}
