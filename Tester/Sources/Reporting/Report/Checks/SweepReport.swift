import EddyHistory
package import EddyVerdicts

/// The result of a sweep for people: the last lines on the console, and the HTML report.
package struct SweepReport {
  private static let limits = (verdictLines: 4, failures: 10, causes: 5)

  let table: CheckTable
  let verdict: Validity
  /// The sentence after the verdict's label. An unknown verdict may have several lines.
  let reason: String
  /// The counts, such as `20 seeds, 3 failing`.
  package var summary = ""
  /// What it calls a seed.
  package var noun: String = "seed"
  /// The first seed whose verdict is unknown, if that of the sweep is too.
  package var unknown: (seed: UInt64, command: String)?
  /// The unclear results of `--suite`.
  package var suspicions: [FailureGroup] = []
  package var neverVaried: [String] = []
  package var suite: SuiteTable = SuiteTable()
  package var sites: SiteTable = SiteTable()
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
  package func blindSpots(isVerbose: Bool) -> [String] {
    let unseen: [String] = table.rows.filter(\.isMissed).map {
      "\"\($0.tally.name.onOneLine.shortened(to: 60))\""
    }
    var lines: [String] = unseen.isEmpty ? [] : ["Never seen: \(unseen.enumerated(limit: 4))."]
    if neverVaried == [Evidence.everyOrder] {
      lines.append(
        "Nothing varied but random numbers and clock readings: no threads or processes ran side by side, and no timer was late."
      )
    } else if isVerbose, !neverVaried.isEmpty {
      lines.append("Never varied: \(neverVaried.joined(separator: ", ")).")
    }
    return lines + suite.lines + sites.lines
  }

  package var verdictLines: [String] {
    let sentences: [Substring] = "\(label): \(reason)".split(whereSeparator: \.isNewline)
    return sentences.prefix(isUnclearSuite ? .max : Self.limits.verdictLines).map {
      String($0).shortened(to: 500)
    }
  }

  /// The lines that name the failures of a seed, before its replay. A single failure needs none, unless it has several parts.
  package func headings(of seed: UInt64) -> [String] {
    guard table.failures.count > 1 || table.failures.contains(where: { $0.harm != nil && $0.seeds.count > 1 })
    else { return [] }
    return shownFailures.filter { !$0.isKnown && $0.seeds[0] == seed }.map {
      $0.line(among: table.failures, noun: noun)
    }
  }

  /// Each distinct failure with its cause and its command.
  ///
  /// - Parameters:
  ///   - replayed: The seed whose replay has printed those.
  ///   - hasEvidence: Whether to show the failures in full, because no sweep has printed them.
  ///   - rest: Where the failures are for which the console has no room.
  package func failureLines(besides replayed: UInt64? = nil, hasEvidence: Bool = false, rest: String)
    -> [String]
  {
    let groups: [FailureGroup] = shownFailures.filter { $0.isKnown || $0.seeds[0] != replayed }
    var (lines, causeCount): ([String], Int) = ([], 0)
    // Failures that began in the same seed share its command.
    for seed in groups.filter({ !$0.isKnown }).map({ $0.seeds[0] }).uniqued() {
      let own: [FailureGroup] = groups.filter { !$0.isKnown && $0.seeds[0] == seed }
      lines += own.map { $0.line(among: table.failures, noun: noun) }
      let texts: [String] = hasEvidence ? own.compactMap(table.evidence(of:)).uniqued() : []
      lines += texts.map { FailureEvidence(of: [], text: $0).consoleText }
      let causes: [String] = own.compactMap(\.cause).uniqued()
      if causeCount < Self.limits.causes { lines += causes.flatMap(\.causeLines) }
      causeCount += causes.count
      lines += (own[0].command.isEmpty ? [] : ["replay: \(own[0].command)"]) + [""]
    }
    lines += groups.filter(\.isKnown).map { "\($0.line(among: table.failures, noun: noun)): \($0.command)" }
    let hidden: Int = table.failures.count - Self.limits.failures
    if hidden > 0 { lines.append("… and \(hidden.counted("more failure")). See \(rest).") }
    if let unknown, unknown.seed != replayed { lines.append("replay: \(unknown.command)") }
    return lines + suspicionLines(rest: rest)
  }

  /// The unclear results of `--suite` to list. A single one is left out if the verdict already describes it.
  var listedSuspicions: [FailureGroup] { suspicions.count == 1 && isQuoted(suspicions[0]) ? [] : suspicions }

  func isQuoted(_ suspicion: FailureGroup) -> Bool { suspicion.evidence.map(reason.contains) ?? false }

  private func suspicionLines(rest: String) -> [String] {
    let lines: [String] = listedSuspicions.prefix(Self.limits.failures).map(\.lineOfSuspicion)
    let hidden: Int = suspicions.count - Self.limits.failures
    return lines + (hidden > 0 ? ["… and \(hidden.counted("more unclear result")). See \(rest)."] : [])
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
