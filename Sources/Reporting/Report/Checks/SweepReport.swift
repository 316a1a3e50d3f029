import EddyHistory
package import EddyVerdicts

/// The result of a sweep for people: the last lines on the console, and the HTML report.
package struct SweepReport {
  /// With these limits, the result has at most 24 lines, or 26 for a suite.
  private static let limits = (verdictLines: 4, failures: 10, causes: 5)

  let table: CheckTable
  let verdict: Validity
  /// The sentence after the verdict's label. An unknown verdict may have several lines.
  let reason: String
  /// The counts, such as `20 seeds, 3 failing`.
  package var summary = ""
  /// The first seed whose verdict is unknown, if that of the sweep is too.
  package var unknown: (seed: UInt64, command: String)?
  package var neverVaried: [String] = []
  package var suite: SuiteTable = SuiteTable()
  /// The number of seeds in which each kind of fault took effect; nil if some seeds have not recorded that.
  package var faults: [String: Int]?
  /// The relative addresses of the reports of stored runs, by seed.
  package var links: [UInt64: String] = [:]

  package init(_ table: CheckTable, verdict: Validity, because reason: String) {
    self.table = table
    self.verdict = verdict
    self.reason = reason
  }

  var label: String {
    switch verdict {
    case .valid: "Valid"
    case .invalid: "Invalid"
    case .unknown: "Unknown"
    }
  }

  /// Whether the reason may have evidence, which ends with advice and must not be cut.
  var isUnclearSuite: Bool { unknown != nil && !suite.lines.isEmpty }

  /// What the sweep says nothing about.
  var blindSpots: [String] {
    let unseen: [String] = table.rows.filter(\.isMissed).map {
      "\"\($0.tally.name.onOneLine.shortened(to: 60))\""
    }
    var lines: [String] = unseen.isEmpty ? [] : ["Never seen: \(unseen.enumerated(limit: 4))."]
    if !neverVaried.isEmpty { lines.append("Never varied: \(neverVaried.joined(separator: ", ")).") }
    return lines + suite.lines
  }

  /// The verdict, the distinct failures and what was not tested.
  ///
  /// - Parameter rest: Where the failures are for which the console has no room.
  package func lines(rest: String) -> [String] {
    let sentences: [Substring] = "\(label): \(reason)".split(whereSeparator: \.isNewline)
    var lines: [String] = sentences.prefix(isUnclearSuite ? .max : Self.limits.verdictLines).map {
      String($0).shortened(to: 500)
    }
    if let unknown { lines.append("  To replay seed \(unknown.seed): \(unknown.command)") }
    var causes = 0
    for group in shownFailures {
      lines.append("  " + group.line(among: table.failures))
      guard let cause = group.cause, causes < Self.limits.causes else { continue }
      lines.append("    " + cause.firstUnquotedLine.shortened(to: 240))
      causes += 1
    }
    let hidden: Int = table.failures.count - Self.limits.failures
    if hidden > 0 { lines.append("  … and \(hidden.counted("more failure")). See \(rest).") }
    return lines + blindSpots
  }

  /// The names take turns, so that the many failures of one test command do not crowd out another name.
  private var shownFailures: [FailureGroup] {
    var turns: [String: Int] = [:]
    var ranks: [(Int, Int, Int)] = []
    for (index, group) in table.failures.enumerated() {
      ranks.append((group.isKnown ? 1 : 0, turns[group.signature.name] ?? 0, index))
      turns[group.signature.name, default: 0] += 1
    }
    ranks.sort { $0 < $1 }
    let indices: [Int] = ranks.prefix(Self.limits.failures).map { $0.2 }
    return indices.sorted().map { table.failures[$0] }
  }
}
