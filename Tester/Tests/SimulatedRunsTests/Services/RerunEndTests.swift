import EddyCheckers
import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// A rerun of a self-driven test ends when it has shown all failures of the original run.
@Suite(.threaded) struct RerunEndTests {
  private func asserting(_ lines: (seconds: Double, name: String, holds: Bool)...) -> FakeProject {
    let texts = lines.map { seconds, name, holds in
      let fields = #""assert_type": "always", "message": "\#(name)", "hit": true, "condition": \#(holds)"#
      return (seconds: seconds, text: #"{"antithesis_assert": {\#(fields)}}"#)
    }
    return FakeProject(["singleton_driver_a": [FakeProgram(seconds: 9, lines: texts)]])
  }

  private func rerun(of original: FakeProject, as changed: FakeProject? = nil) throws -> (
    commands: [CommandRun], failures: [String]
  ) {
    var commands: [CommandRun] = []
    let trials = FaultTrials(of: try original.run()) { plan in
      let outcome = (changed ?? original).run(plan)
      commands = outcome.run.testRecord.commands
      return outcome
    }
    let rerun = trials.rerun(RunVariant(faults: []), next: [])
    return (commands, try require(rerun).signatures.map(\.title))
  }

  @Test func itEndsAtTheLastOfTheFailedAssertions() throws {
    let (commands, failures) = try rerun(of: asserting((1, "a", false), (2, "b", true), (3, "b", false)))
    expectEqual(commands.map { $0.end - $0.start }, [.seconds(3)])
    expectEqual(failures.count, 2)
  }

  @Test func anotherAssertionDoesNotEndIt() throws {
    let (commands, _) = try rerun(of: asserting((1, "a", false)), as: asserting((1, "b", false)))
    expectEqual(commands.map { $0.end - $0.start }, [.seconds(9)])
  }

  @Test func aCommandEndsItOnlyWithTheSameMessage() throws {
    let original = FakeProject(["serial_driver_a": [.exits(1, "too late"), .exits()]])
    let changed = FakeProject(["serial_driver_a": [.exits(1, "lost"), .exits(1, "too late"), .exits()]])
    let (commands, failures) = try rerun(of: original, as: changed)
    try expectGreater(changed.run().run.testRecord.commands.count, 3)
    expectEqual(commands.count { $0.ending != .killed }, 2)
    expectSuffix(failures.last, "too late")
  }
}
