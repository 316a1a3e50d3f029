import Expectations
import Skipping
import TestThreads
import Testing

@testable import CommandLineTests

extension RerunSentenceTests {
  @Suite(.long) struct Long {
    private let suite = RerunSentenceTests()

    @Test func `discarded writes that do not matter are left out`() throws {
      let project = try suite.project(first: "seq 9 > busy", afterRestart: "false")
      let text = try suite.check(project, RerunSentenceTests.powerLoss, sentences: 2)
      expectContains(text, "also occurs")
      expectLacks(text, "busy")
    }

    @Test func `a new container among other faults and conditions`() throws {
      let project = try suite.project(first: ": > /state", afterRestart: "[ -e /state ]")
      let flags = "--time-limit 5 --clock-skew 100 --fault 'pause cache 0.5..1; recreate app 2..3'"
      try expectContains(suite.check(project, "compose.yaml \(flags)", sentences: 3), "--keep-containers")
    }

    @Test(arguments: [("3", "The failure disappears"), ("10", "Only other values")])
    func `a message that is delivered`(operations: String, words: String) throws {
      let project = try ProjectFolder(services: "")
      try project.shell("rm compose.yaml")
      let flags =
        "--node-count 2 --time-limit 4 --fault 'partition n0|n1 0..4' --rate 10 --operations \(operations)"
      try expectContains(
        suite.check(
          project, "-w broadcast --bin \(Files.example("BuggyNodes/flood.py")) \(flags)", sentences: 1), words
      )
    }
  }
}
