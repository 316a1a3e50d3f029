import TesterSupport
import Testing

@testable import CommandLineTests

extension RerunSentenceTests {
  @Suite(.long) struct Long {
    private let suite = RerunSentenceTests()

    /// Returns the explanation, after running the command of each sentence.
    private func check(_ project: ProjectFolder, _ arguments: String, sentences count: Int) throws -> String {
      let text = try project.eddy("simulate \(arguments) --seed 1").text
      let replay = try require(text.firstMatch(of: /\nreplay: \S+ (.*)/), "\(text)").1
      let sentences = text.matches(of: /\n(.*) \(`(--.*)`\)/)
      expectEqual(sentences.count, count, "\(text)")
      for sentence in sentences {
        let rerun = try project.eddy("\(replay) \(sentence.2) --no-reruns")
        // A project that has no test commands checks nothing without its fault.
        let codes: [Int32] = sentence.1.contains("disappears") ? [0, 2] : [1]
        expectContains(codes, rerun.code, "\(sentence.0)\n\(rerun.text)")
      }
      return text
    }

    @Test func `discarded writes that do not matter are left out`() throws {
      let project = try suite.project(first: "seq 9 > busy", afterRestart: "false")
      let text = try check(project, RerunSentenceTests.powerLoss, sentences: 2)
      expectContains(text, "also occurs")
      expectLacks(text, "busy")
    }

    @Test func `a new container among other faults and conditions`() throws {
      let project = try suite.project(first: ": > /state", afterRestart: "[ -e /state ]")
      let flags = "--time-limit 5 --clock-skew 100 --fault 'pause cache 0.5..1; recreate app 2..3'"
      try expectContains(check(project, "compose.yaml \(flags)", sentences: 3), "--keep-containers")
    }

    @Test(arguments: [("3", "The failure disappears"), ("10", "but not this one")])
    func `a message that is delivered`(operations: String, words: String) throws {
      let project = try ProjectFolder(services: "")
      try project.shell("rm compose.yaml")
      let flags =
        "--node-count 2 --time-limit 4 --fault 'partition n0|n1 0..4' --rate 10 --operations \(operations)"
      try expectContains(
        check(
          project, "-w broadcast --bin \(Files.example("BuggyNodes/flood.py")) \(flags)", sentences: 1), words
      )
    }

    @Test func `the file that a rerun must keep is accused`() throws {
      let project = try suite.project(
        first: "seq 9 > busy; mkdir d; echo 1 > d/new; mv d/new 'd/a b'", afterRestart: "[ -s 'd/a b' ]")
      let text = try check(project, RerunSentenceTests.powerLoss, sentences: 2)
      expectContains(text, "\nCause: app did not fsync `/data/d/a b`")
      try expectLacks(
        project.eddy("simulate \(RerunSentenceTests.powerLoss) --no-reruns").text, "did not fsync")
    }

    @Test(arguments: [
      ("app:", "must be all"),
      ("app@2", "app had only 1 power loss"),
    ])
    func `wrong entries of --keep-writes are reported`(entry: String, message: String) throws {
      try suite.`wrong entries of --keep-writes are reported`(entry: entry, message: message)
    }
  }
}
