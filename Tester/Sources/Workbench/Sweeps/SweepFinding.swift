import EddyReport
package import EddySimulatedRuns
package import EddyVerdicts

/// What a sweep has found out about a seed: a line for people, and an object in the file of `--findings`.
package struct SweepFinding: Hashable, Sendable {
  package enum Kind: String, Sendable {
    /// The run fails.
    case failing
    /// The run fails, but only in ways that the user has listed as known failures.
    case known
    /// The verdict is unknown, such as that on nodes that had stopped answering.
    case undecided
    /// The verdict is unknown only because the run lacks evidence that other seeds may have. Warnings say which.
    case incomplete
    /// The run may not be reproducible.
    case doubtful
    /// The process that ran the seed ended before the run did, as when it was killed for its memory.
    case ended

    var isUnknown: Bool { self == .undecided || self == .incomplete }
  }

  package var seed: UInt64
  package var kind: Kind
  /// What is wrong, for people. No verdict or grade depends on it.
  var text: String
  /// The command that repeats the run; empty if the text says it all.
  var command: String
  /// The anomalies of a failing run, or how it was aborted. Nil for other findings, and in files of earlier versions.
  var symptom: Symptom?
  /// What sets a checker's reason for an unknown verdict apart from others. Nil for other findings, and in old files.
  package var cause: String?
  /// The name of an unclear result of `--suite`. Nil for other findings, and in files of earlier versions.
  var suspicion: String?
  /// The known failures that the run has.
  package var known: [String] = []
  /// The failures that are neither known nor part of the symptom, such as an assertion that failed before a crash.
  package var further: [String] = []
  /// The failures that are not known, and the known ones. Without them, ``symptom`` or ``text`` names the failure.
  package var signatures: [FailureSignature]?
  package var knownSignatures: [FailureSignature]?
  /// The command for people, usually the sweep's own with `--seed`; nil if it is ``command``.
  package var shortCommand: String?
  /// The digest of a failing run. Nil for other findings, and in files of earlier versions.
  package var digest: String?

  /// What shows the failures that are not known. Empty in files of earlier versions.
  package var evidence: [FailureEvidence] = []

  /// A group for each of its failures.
  var failures: [FailureGroup] {
    guard kind == .failing || kind == .known || kind == .ended else { return [] }
    func groups(_ all: [FailureSignature], isKnown: Bool) -> [FailureGroup] {
      return all.map { (signature: FailureSignature) -> FailureGroup in
        var group = FailureGroup(signature, isKnown: isKnown, seed: seed, command: shortCommand ?? command)
        group.evidence = evidence.first { $0.signatures.contains(signature) }?.text
        return group
      }
    }
    let named: [FailureSignature] = kind == .known ? [] : names.map { FailureSignature(name: $0) }
    return groups(signatures ?? named, isKnown: false) + groups(knownSignatures ?? [], isKnown: true)
  }

  /// The names of its failures.
  var names: [String] { symptom?.names ?? [kind == .ended ? "a process exited early" : text] }

  package init(seed: UInt64, kind: Kind, text: String, command: String = "", symptom: Symptom? = nil) {
    assert(symptom == nil || kind == .failing || kind == .known, "only a failing run has a symptom")
    self.seed = seed
    self.kind = kind
    self.text = text
    self.command = command
    self.symptom = symptom
  }

  /// The line for people.
  package var line: String {
    let (text, command): (String, String) = (
      self.text.replacing("\n  ", with: " ").onOneLine, shortCommand ?? self.command
    )
    return switch kind {
    case .failing: "seed \(seed): \(text): \(command)"
    case .known: "known failure in seed \(seed): \(text): \(command)"
    case .undecided, .incomplete:
      "unknown seed \(seed): \(text)" + (command.isEmpty ? "" : " Replay: \(command)")
    case .doubtful: "not reproducible: seed \(seed): \(text)"
    case .ended: text
    }
  }
}

extension [SweepFinding] {
  /// Each finding once, in the order of the seeds. A process that ended does not count if its seed was run later.
  func merged(done: SeedRanges) -> [SweepFinding] {
    var known: Set<SweepFinding> = []
    let kept: [SweepFinding] = reversed().filter { (finding: SweepFinding) -> Bool in
      // A seed that was run again may have the same finding in other words, so the last one counts.
      let key = SweepFinding(seed: finding.seed, kind: finding.kind, text: "")
      return (finding.kind != .ended || !done.contains(finding.seed)) && known.insert(key).inserted
    }
    return kept.reversed().sorted { $0.seed < $1.seed }
  }
}
