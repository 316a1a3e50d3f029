import EddyCheckers
import EddyHistory
import EddySimulatedRuns
import TesterSupport
import Testing

@testable import EddySweeps

@Suite(.threaded) struct DiagnosticTests {
  /// Adds up lines of a findings file, the last one first.
  private func merged(_ lines: [String]) throws -> [EvidenceSum.Line] {
    var sum = EvidenceSum()
    for line in lines.reversed() {
      let fields = try require(JSONFields(line.utf8))
      guard case .evidence(let run)? = JobMessage(fields) else { continue }
      sum.add(run.evidence, notes: run.notes, seed: run.seed)
    }
    return sum.lines
  }

  private func line(_ seed: UInt64, _ warning: Diagnostic) -> String {
    var evidence = Evidence()
    evidence.warnings = [warning, warning]
    return JobMessage.evidence(SeedEvidence(seed: seed, evidence: evidence, notes: [])).json
  }

  @Test func aLineBeginsWithTheSeverity() {
    expectEqual(Diagnostic.error(.badArguments, "no").line, "error: no")
    expectEqual(Diagnostic.warning(.earlyExit, "no").line(scope: "2 seeds"), "warning (2 seeds): no")
    expectEqual(Diagnostic.note(.remark, "One. Two.").block, ["note: One.", "  Two."])
  }

  @Test func warningsMergeByCodeAndSubjectWhateverTheirWording() throws {
    let lines = try merged([
      line(1, .warning(.earlyExit, "some words", about: "n0")),
      line(2, .warning(.earlyExit, "another wording", about: "n0")),
      line(3, .warning(.earlyExit, "some words", about: "n1")),
      line(4, .warning(.lateSetup, "some words", about: "n0")),
    ])
    expectEqual(lines.map(\.firstSeed), [1, 3, 4])
    expectEqual(lines.map(\.seedCount), [2, 1, 1])
    expectEqual(lines.first?.text, "some words")
  }

  @Test func oldAndNewFindingsMergeInAnyOrder() throws {
    let note = Diagnostic.note(.networkQueue, "waited 2 s")
    let reworded = Diagnostic.note(.networkQueue, "another wording")
    let file: [String] = [
      #"{"seed":1,"evidence":{"items":[],"warnings":["n0 exited at 1 s"]},"notes":["waited 5 ms"]}"#,
      line(2, .warning(.earlyExit, "n0 exited at 2 s", about: "n0")),
      line(3, .warning(.earlyExit, "n1 exited at 1 s", about: "n1")),
      JobMessage.evidence(SeedEvidence(seed: 4, evidence: Evidence(), notes: [note])).json,
      JobMessage.evidence(SeedEvidence(seed: 5, evidence: Evidence(), notes: [reworded])).json,
    ]
    let lines = try merged(file)
    let backwards = try merged(file.reversed())
    expectEqual(lines.map(\.text), ["n0 exited at 1 s", "n1 exited at 1 s", "waited 5 ms"])
    expectEqual(lines.map(\.seedCount), [2, 1, 3])
    expectEqual(backwards, lines)
  }

  @Test func warningsOfOldFilesMergeIfOnlyTheirNumbersDiffer() throws {
    let texts = ["n0 lost 3 writes in 1.5 s", "n0 lost 1 write in 20 ms", "n1 lost 3 writes in 1.5 s"]
    let file = texts.indices.map { #"{"seed":\#($0),"evidence":{"items":[],"warnings":["\#(texts[$0])"]}}"# }
    let lines = try merged(file)
    expectEqual(lines.map(\.text), [texts[0], texts[2]])
    expectEqual(lines.map(\.seedCount), [2, 1])
  }

  @Test func theKeyOfAGapDoesNotDependOnItsWording() {
    func key(_ gap: String, cause: String? = nil) -> Diagnostic.Key? {
      Evidence.Item(.command, "a", count: 0, need: .run, gap: gap, cause: cause).warning?.key
    }
    expectEqual(key("some words"), key("another wording"))
    expectNotEqual(key("some words"), key("some words", cause: "killed"))
  }

  @Test func theKeyOfANoteOnVirtualTimeIsItsSubject() {
    var audit = Reproducibility()
    audit.add(remark: "option 1", about: "a")
    audit.add(remark: "another wording", about: "a")
    audit.add(remark: "option 2", about: "b")
    expectEqual(audit.notes[0].key, audit.notes[1].key)
    expectNotEqual(audit.notes[0].key, audit.notes[2].key)
  }
}
