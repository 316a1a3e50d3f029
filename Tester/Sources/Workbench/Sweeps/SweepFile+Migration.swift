package import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddyVerdicts
import EddyWire

// Reads the findings files of earlier versions. Each record is upgraded to today's form as it is read.

extension JSONFields {
  /// A title with the fields that can be derived from its printed command.
  var upgradedTitle: JSONFields {
    let printed: [String] = text("sweep").flatMap { CommandWords($0)?.words } ?? []
    let arguments: [String] = value("arguments")?.strings ?? Array(printed.dropFirst())
    var title: JSONFields = self
    title.set("arguments", to: JSONValue(strings: arguments))
    if !has("swarm") {
      title.set("swarm", to: .bool(arguments.contains { $0 == "--swarm" || $0 == "--search" }))
    }
    return title
  }
}

extension JobMessage {
  /// Reads a line of a findings file of any version.
  init?(stored fields: JSONFields) {
    var fields: JSONFields = fields
    if fields.text("kind") == "silent" { fields.set("kind", to: "undecided") }
    self.init(fields)
    guard case .finding(var finding) = self else { return }
    // Findings had only the names of their failures.
    if finding.signatures == nil, finding.kind == .failing {
      let new: [String] = finding.names.filter { !finding.known.contains($0) } + finding.further
      finding.signatures = new.map { FailureSignature(name: $0) }
    }
    finding.knownSignatures = finding.knownSignatures ?? finding.known.map { FailureSignature(name: $0) }
    self = .finding(finding)
  }
}

// MARK: - Files without inputs and evidence

extension SweepFile {
  /// What can be recovered of the evidence of such a file: whether its test commands ever ran to their end.
  var derivedEvidence: [SeedEvidence] {
    guard title.inputs == nil else { return [] }
    return runs.map { (run: SeedChecks) -> SeedEvidence in
      var evidence = Evidence()
      for command in run.checks where command.kind == .command && command.count > 0 {
        evidence.add(
          Evidence.Item(
            .command, command.name, count: command.passes + command.failures, need: .run,
            ifNever: "\(command.name) was killed before it finished."))
      }
      return SeedEvidence(seed: run.seed, evidence: evidence, notes: [])
    }
  }

  /// Nil for any other file.
  package var warningOnAge: Diagnostic? {
    guard title.inputs == nil else { return nil }
    return Diagnostic.warning(
      .oldFindings,
      "\(path) is from an earlier version of Eddy. It does not record which files were tested, or whether "
        + "all checks ran and all faults took effect.")
  }
}

// MARK: - Files without an identity

extension SweepFile {
  func mergesWithoutIdentity(with other: SweepFile) -> Bool {
    guard title.command == other.title.command, title.version == other.title.version else { return false }
    return !title.part.overlaps(other.title.part)
      || title.differences(from: other.title).isEmpty && (title.inputs == nil) == (other.title.inputs == nil)
  }
}

extension SweepFile.Title {
  func differencesWithoutIdentity(from other: Self) -> [String] {
    let names: [String] = command == other.command ? [] : [SweepIdentity.command]
    guard let inputs, let theirs = other.inputs else { return names }
    return names + inputs.differences(from: theirs)
  }
}
