import EddyHistory
package import EddyReport
import EddyRun
package import EddySimulatedRuns
package import EddyVerdicts

/// Turns the verdict on a seed's run into the messages that a sweep adds up.
package struct SeedReport {
  private let outcome: SimulationOutcome
  package let verdict: RunVerdict
  /// The seed from which the run's plan was drawn; see ``SweepGuide``.
  package var planSeed: UInt64
  /// The command for people; nil if it is the run's whole command.
  package var shortCommand: String?
  package var evidence: [FailureEvidence] = []

  private var seed: UInt64 { outcome.plan.seed }

  package init(_ outcome: SimulationOutcome, known: [String]) {
    self.outcome = outcome
    verdict = outcome.verdict(known: known)
    planSeed = outcome.plan.seed
  }

  package var needsCommand: Bool {
    verdict.validity != .valid || !verdict.knownFailures.isEmpty || !outcome.results.checks.isEmpty
  }

  /// - Parameter requested: The evidence on what the flags of the sweep ask for.
  package func messages(with requested: SeedEvidence) -> [JobMessage] {
    var all: [JobMessage] = []
    if !outcome.results.checks.isEmpty {
      all.append(
        .checks(
          SeedChecks(
            seed: seed, planSeed: planSeed, command: shortCommand ?? outcome.command, checks: verdict.checks))
      )
    }
    var evidence: SeedEvidence = requested
    evidence.evidence.items += verdict.hiddenChecks
    if !evidence.isEmpty { all.append(.evidence(evidence)) }
    if let doubts = outcome.reproducibility?.doubts {
      all.append(.finding(SweepFinding(seed: seed, kind: .doubtful, text: doubts.replacing("\n", with: " "))))
    }
    for case var finding? in [gapFinding, failureFinding] {
      finding.shortCommand = shortCommand
      all.append(.finding(finding))
    }
    return all
  }

  private var gapFinding: SweepFinding? {
    guard let gap = verdict.gap, gap.weight != .excusable else { return nil }
    let kind: SweepFinding.Kind = gap.weight == .incomplete || isStarvedRaftRun ? .incomplete : .undecided
    var finding = SweepFinding(seed: seed, kind: kind, text: gap.text, command: outcome.command)
    (finding.cause, finding.suspicion) = (gap.cause, gap.suspicion)
    return finding
  }

  private var failureFinding: SweepFinding? {
    guard let symptom = outcome.symptom else {
      guard let suspicion = verdict.knownFailures.first else { return nil }
      return SweepFinding(verdict, seed: seed, text: suspicion.title, command: outcome.command)
    }
    let run: TestRun = outcome.run
    var parts: [String] = [title(of: symptom)]
    if outcome.failure != nil {
      // A program may have crashed because a system call was rejected.
      parts += outcome.reproducibility?.remarks ?? []
    } else if let cause = outcome.results.briefCause(
      in: run.disks.since(run.origin), run.history, nodes: run.options.nodes)
    {
      parts.append(cause)
    }
    if outcome.failure == nil, let unread = UnreadOutput(run.history).periods.first {
      parts.append("Eddy stopped reading \(unread.node) after an invalid line")
    }
    if outcome.plan.crashesInFirstStart { parts.append("in the first start, when no data was at stake yet") }
    var finding = SweepFinding(
      verdict, seed: seed, text: parts.joined(separator: "; "), command: outcome.command)
    finding.symptom = symptom
    finding.evidence = evidence.compactMap { (one: FailureEvidence) -> FailureEvidence? in
      let new: [FailureSignature] = one.signatures.filter(verdict.newFailures.contains)
      return new.isEmpty ? nil : FailureEvidence(of: new, text: one.text)
    }
    finding.further = verdict.newNames.filter { !symptom.contains($0) }
    if !run.hasNotStarted { finding.digest = String(outcome.digest) }
    return finding
  }

  /// Whether faults have left a correct Raft cluster hardly any operation but the final ones. Another seed can make up for that.
  private var isStarvedRaftRun: Bool {
    let (results, history) = (outcome.results, outcome.run.history)
    guard results.raft?.validity == .valid, results.workload.validity == .unknown, !history.faults.isEmpty,
      !results.evidence.items.contains(where: { $0.leavesRunUnknown && $0.need == .everyRun })
    else { return false }
    return history.count(where: { $0.isClient && $0.kind == .ok }) <= 4 * outcome.plan.options.nodes.count
  }

  /// What a seed's line says of its failures. Known failures are left out if there are others.
  private func title(of symptom: Symptom) -> String {
    var shown: [FailureSignature] =
      verdict.areAllKnown ? verdict.knownFailures : verdict.newFailures
    if verdict.areAllKnown || verdict.knownFailures.isEmpty {
      shown.removeAll { !symptom.contains($0.name) }
      guard let message = shown.first?.message else { return "\(symptom)" }
      if case .failure = symptom {
        return outcome.run.hasPrograms && !message.isEmpty ? "\(symptom): \(message)" : "\(symptom)"
      }
    }
    let names: [String] = shown.map(\.name).uniqued().sorted()
    let titles: [String] = names.map { (name: String) -> String in
      let same: [FailureSignature] = shown.filter { $0.name == name }
      return same.count > 1 ? "\(same[0].title) (and \(same.count - 1) more)" : same[0].title
    }
    return titles.joined(separator: ", ")
  }
}

extension SweepFinding {
  fileprivate init(_ verdict: RunVerdict, seed: UInt64, text: String, command: String) {
    self.init(seed: seed, kind: verdict.areAllKnown ? .known : .failing, text: text, command: command)
    (known, signatures, knownSignatures) = (verdict.knownNames, verdict.newFailures, verdict.knownFailures)
  }
}

extension RunVerdict {
  /// The findings of a single run: its gap and its failures, if it has any.
  package func findings(seed: UInt64, command: String) -> [SweepFinding] {
    let titles: [String] = (areAllKnown ? knownFailures : newFailures).map(\.title)
    let ofGap: SweepFinding? = gap.map {
      SweepFinding(seed: seed, kind: .undecided, text: $0.text, command: command)
    }
    let ofFailures = SweepFinding(self, seed: seed, text: titles.joined(separator: ", "), command: command)
    return [ofGap, titles.isEmpty ? nil : ofFailures].compactMap(\.self)
  }

  /// The table of a single run, which is that of a sweep of its seed.
  package func table(seed: UInt64, command: String, causes: [FailureExplanation] = []) -> CheckTable {
    var tally = SweepTally()
    for (failure, text) in causes { tally.add(.explained(seed: seed, failure: failure, cause: text)) }
    tally.add(.checks(SeedChecks(seed: seed, planSeed: seed, command: command, checks: checks)))
    tally.add(.finding(SweepFinding(self, seed: seed, text: "", command: command)))
    var table: CheckTable = tally.table(of: 1, verdict: validity, isComplete: true)
    (table.title, table.doubt) = (command, gap?.text)
    return table
  }
}
