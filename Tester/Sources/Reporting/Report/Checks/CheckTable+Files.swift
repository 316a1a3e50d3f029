import EddyHistory
import EddyVerdicts

// The tables of sweeps and runs for other tools.

extension CheckTable {
  /// A row, or one of its failures if it has several.
  struct Case {
    let row: Row
    var name: String
    var seed: UInt64
    var command: String
    /// Nil if it has passed.
    var problem: (kind: JUnitFile.Case.Problem, text: String)?

    var finding: CheckTally? { row.findings[seed] }

    /// The first line of a finding, with the whole message of its test.
    fileprivate var headline: String? {
      guard finding != nil, let text = problem?.text,
        let quote = TextBlock.all(in: text).first(where: \.isQuote)
      else { return nil }
      return "\(text.firstUnquotedLine) \(quote.text.onOneLine)"
    }

    fileprivate mutating func fail(_ account: String, cause: String?, seedCount: Int, isKnown: Bool) {
      let count: String? = row.failed + row.passed > 1 ? "Failed in \(seedCount.counted("seed"))." : nil
      let lines: [String?] = [account, cause, count, "replay: \(command)"]
      let text: String = lines.compactMap(\.self).joined(separator: "\n")
      problem = isKnown ? (.skipped, "Known failure. " + text) : (.failure, text)
    }
  }

  var cases: [Case] { testedRows.flatMap { (row: Row) -> [Case] in makeCases(of: row) } }

  private func makeCases(of row: Row) -> [Case] {
    var whole = Case(row: row, name: row.tally.uniqueName, seed: row.seed, command: row.command)
    if row.tally.kind == .judge, !fails(row), let doubt {
      whole.problem = (.error, doubt)
    } else if row.outcome == .neverSeen {
      whole.problem = (fails(row) ? .failure : .skipped, "Never seen. \(row.account)")
    } else if row.outcome == .failed {
      let found: [FailureGroup] = failureGroups(of: row)
      // A crash that several rows share is a case of only the first.
      let name: String = row.tally.failureName ?? ""
      let sharesCrash: Bool = failures.contains {
        $0.names.count > 1 && ($0.names.contains(name) || found.map(\.signature).contains($0.signature))
      }
      guard found.count < 2, !sharesCrash else { return split(whole, by: found) }
      let group: FailureGroup? = found.first { $0.seeds[0] == row.seed }
      // A sweep of a workload has no rows of its own.
      let evidence: String? = hasChecks || whole.finding != nil ? nil : group?.evidence
      whole.fail(
        [row.account, evidence, found.first?.harm.map { "In all, \($0)." }].compactMap(\.self).joined(
          separator: "\n"), cause: group?.cause,
        seedCount: row.failed, isKnown: row.tally.isKnown)
    }
    return [whole]
  }

  private func split(_ whole: Case, by found: [FailureGroup]) -> [Case] {
    let row: Row = whole.row
    var uses: [String: Int] = [:]
    return found.map { (group: FailureGroup) -> Case in
      let signature: FailureSignature = group.signature
      let detail: String = row.tally.failureName == nil ? signature.title : signature.message
      var part = Case(
        row: row, name: detail.isEmpty ? whole.name : "\(whole.name): \(detail)", seed: group.seeds[0],
        command: group.command)
      // Failures may differ only in their exit codes.
      uses[detail, default: 0] += 1
      if let number = uses[detail], number > 1 { part.name += " (\(number))" }
      var account = "Seed \(part.seed): \(part.finding?.failure ?? group.evidence ?? signature.title)"
      if let others = group.otherNames { account += "\n(\(others))" }
      // The row has the details of only one seed.
      if part.seed == row.seed, part.finding == nil, group.evidence == nil {
        account += "\nIn this seed: \(row.tally.failure)"
      }
      part.fail(account, cause: group.cause, seedCount: group.seeds.count, isKnown: group.isKnown)
      return part
    }
  }
}

extension CheckTally {
  /// A name that no other of its kind has.
  fileprivate var uniqueName: String { id == name ? name : "\(name) (\(id))" }
}

extension [CheckTable] {
  /// A file of JUnit's form: a suite for each table, a case for each assertion, command and service, and for the checker.
  package var junit: String {
    let suites = map { table in
      let cases = table.cases.map {
        JUnitFile.Case(
          name: $0.name, className: $0.row.tally.kind.rawValue, problem: $0.problem, headline: $0.headline)
      }
      return (table.title, cases)
    }
    return JUnitFile(name: "eddy", suites: suites, output: map(\.warnings)).text
  }
}
