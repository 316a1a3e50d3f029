import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension SuiteSweepTests {
  @Suite(.long) struct Long {
    private let suite = SuiteSweepTests()

    @Test(.needsNamespaces, .needs("python3")) func aFindingSurvivesAReplayAndACheck() throws {
      let project = try suite.makeProject()
      let message: String = "| p/app.py:9: AssertionError: <b>lost"
      let files: String = "--junit out.xml --sarif out.sarif --findings f.jsonl"
      for command in ["\(suite.simulate) --until-failure \(files)", "replay", "check store/latest"] {
        let (code, text) = try project.eddy(command)
        expectEqual(code, 1, "\(text)")
        expectContains(text, "FAILED  wrong-answer api>db PUT")
        expectContains(text, message)
        #expect(command != "replay" || text.contains("The replay matches the stored run."), "\(text)")
        for words in [
          "Never varied", "No faults were requested", "singleton_driver", "Rerunning", "Replaying",
        ] {
          expectLacks(text, words)
        }
      }
      let page: String = try project.text(of: "store/latest/index.html")
      let header: String = page.components(separatedBy: "</header>")[0]
      expectContains(header, "and reported no error")
      expectEqual(page.components(separatedBy: "and reported no error").count, 2)
      expectLacks(page, "<b>lost")
      expectContains(try project.eddy("summary f.jsonl").text, message)
      expectContains(try project.eddy("logs").text, "Eddy holds the suite for 30 s")
      for words in [message, #"p/app.py""#, #""startLine": 9"#] {
        expectContains(try project.text(of: "out.sarif"), words)
      }
      let report: String = try project.text(of: "out.xml")
      expectContains(report, #"failures="1""#)
      expectContains(report, "Missing: db gets PUT /note")
      let (code, text) = try project.eddy("\(suite.simulate) --known-failure 'wrong-answer api>db PUT /note'")
      expectEqual(code, 0, "\(text)")
      expectContains(text, "with known failures")
    }

    @Test(.needsNamespaces, .needs("python3"), arguments: [true])
    func aSeedGetsTheBaselinesBytecodeUnlessThatChangesItsMessages(_ changes: Bool) throws {
      try suite.aSeedGetsTheBaselinesBytecodeUnlessThatChangesItsMessages(changes)
    }

    @Test(.needsNamespaces, .needs("python3")) func aNamedFaultOutlivesAnEdit() throws {
      let (project, name) = (try suite.makeProject(), "lose-request api>db PUT /note for PUT /note")
      expectContains(try project.eddy("\(suite.simulate) --list-faults").text, "2     \(name)")
      let (code, text) = try project.eddy("\(suite.simulate) --suite-fault '\(name)'")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "tests' --suite-fault '\(name)'\n")
      let handler = "        return call(b\"db\", method)"
      // Seed 2 is now a harmless fault in another call.
      let audit = "        try: call(b'db', b'POST')\n        except OSError: pass\n\(handler)"
      try project.write("p/app.py", SuiteSweepTests.program.replacing(handler, with: audit))
      expectEqual(try project.eddy("replay").code, 1)
      let (_, advice) = try project.eddy(
        "\(suite.simulate) --suite-fault '\(name.components(separatedBy: " for ")[0])'")
      expectContains(advice, "A similar one is '\(name)'")
      try project.write("p/app.py", SuiteSweepTests.program.replacing("/note", with: "/memo"))
      for command in ["replay", "\(suite.simulate) --suite-fault '\(name)'"] {
        let (code, text) = try project.eddy(command)
        expectEqual(code, 2, "\(text)")
        expectContains(text, "cannot be injected")
      }
    }

    @Test(.needsNamespaces, .needs("python3")) func aReplayFindsItsCallAfterTheTestsAreReordered() throws {
      let project = try suite.makeProject()
      // Only the loss of a write that is read back fails the suite.
      func arrange(_ verbs: String) throws {
        let calls: String =
          "sys.exit((b'GET', 404) in [(verb, call(b'api', verb)) for verb in b'\(verbs)'.split()]) #"
        try project.write(
          "p/app.py",
          SuiteSweepTests.program.replacing("assert ", with: calls).replacing(
            "= stored or", with: "= stored and method != b'DEL' or"))
      }
      try arrange("PUT DEL PUT GET DEL")
      let name: String = "lose-request api>db PUT /note for PUT /note (2 of 2)"
      expectEqual(try project.eddy("\(suite.simulate) --suite-fault '\(name)'").code, 1)
      try arrange("PUT GET DEL PUT DEL")
      let (code, text) = try project.eddy("replay")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "wrong-answer")
      expectLacks(text, "did not occur")
    }

    @Test(.needsNamespaces, .needs("python3")) func laterSeedsDoNotSeeAStoredRun() throws {
      let project = try suite.makeProject()
      let check: String = "assert 'out' not in posix.listdir('/p') and "
      try project.write("p/app.py", SuiteSweepTests.program.replacing("assert ", with: check))
      let text: String = try project.eddy("\(suite.simulate) --seeds 2..3 --store p/out").text
      for words in ["2 seeds, 1 failing\n", "FAILED  wrong-answer", "\nseed 2: wrong-answer"] {
        expectContains(text, words)
      }
    }

    @Test(.needsNamespaces, .needs("python3"))
    func aSuiteThatStopsAtItsFirstErrorGetsItsSeedsBeforeALongScoutingRun() throws {
      let project = try suite.makeProject()
      let honest = #"assert all(call(b"api", verb) != 503 for verb in b"ADD DEL SET".split()) and "#
      try project.write("p/app.py", SuiteSweepTests.program.replacing("assert ", with: honest))
      let (code, text) = try project.eddy("\(suite.simulate) --until-failure --jobs 2 --findings f.jsonl")
      expectEqual(code, 1, "\(text)")
      // The other job may find a second failure meanwhile.
      expectContains(text, text.contains(", 1 failing") ? "stopped at the first" : "stopped after a failure")
      _ = try project.eddy("summary f.jsonl --html new/out.html")
      let page = try project.text(of: "new/out.html")
      for words in ["db DEL /note for DEL /note", "failed: ", "not tried: "] { expectContains(page, words) }
    }

    /// The second write swallows its error. No test reads it, so only scouting can notice that.
    @Test(.needsNamespaces, .needs("python3")) func scoutingGoesOnAfterTheFirstSeeds() throws {
      let project = try suite.makeProject()
      let verbs = #"[b"ADD", b"PUT"] + [bytes([a, b, 88]) for a in b"JKLMN" for b in b"QRSTUV"]"#
      let test = #"assert all(call(b"api", verb) != 503 for verb in \#(verbs))"#
      try project.write(
        "p/app.py", SuiteSweepTests.program.replacing(/assert not .*"<b>lost"/, with: test))
      let (code, text) = try project.eddy("\(suite.simulate) --findings f.jsonl")
      expectEqual(code, 0, "\(text)")
      let lines = try project.text(of: "f.jsonl").split(separator: "\n")
      let suspects = try require(lines.firstIndex { $0.contains(#""urgent":true"#) }, "\(text)")
      expectEqual(lines[..<suspects].count { $0.hasPrefix(#"{"done""#) }, 9)
    }

    @Test(.needsNamespaces, .needs("python3")) func theFixPassesAndTheSweepEndsWithTheFaults() throws {
      let project = try suite.makeProject()
      for command in ["\(suite.simulate) --env FIXED=1 --seeds 1..999 --findings f.jsonl", "summary f.jsonl"]
      {
        let (code, text) = try project.eddy(command)
        expectEqual(code, 0, "\(text)")
        expectContains(text, "tested only recovery.")
        expectLacks(text, "Left out")
      }
      let (code, text) = try project.eddy("\(suite.simulate) --seed 999")
      expectEqual(code, 254, "\(text)")
      expectContains(text, "there is no seed 999")
    }

    @Test(.needsNamespaces, .needs("python3")) func theSummarySaysWhatWasLeftOut() throws {
      let project = try suite.makeProject()
      // The second shard gets no fault.
      for part in 1...2 {
        let shard = try project.eddy(
          "\(suite.simulate) --env FIXED=1 --seeds 2 --part \(part)/2 --findings \(part).jsonl")
        expectEqual(shard.code, 0, "\(shard.text)")
      }
      let (code, text) = try project.eddy("summary 2.jsonl 1.jsonl")
      expectEqual(code, 0, "\(text)")
      for words in ["Tried 1 fault,", "Skipped 1 fault", "--seeds 3.."] {
        expectContains(text, words)
      }
    }

    @Test(.needsNamespaces, .needs("python3")) func aHiddenExitCodeIsNotValid() throws {
      let command: String = "tests: python3 -S /p/app.py tests | cat"
      let (code, text) = try suite.makeProject().eddy("simulate --suite '\(command)' --seeds 1..2 --jobs 1")
      expectEqual(code, 2, "\(text)")
      expectContains(text, "hides its exit code")
    }

    @Test(.needsNamespaces, .needs("python3"), arguments: ["| cat", "; true"])
    func aFailedTestCountsWhateverTheExitCode(rest: String) throws {
      let project = try suite.makeProject()
      try project.write(
        "p/test_note.py",
        """
        import subprocess, unittest
        class Note(unittest.TestCase):
            def test_note(self): self.assertEqual(subprocess.call(["python3", "-S", "/p/app.py", "tests"]), 0)
        unittest.main()
        """)
      let command = "simulate --suite 'tests: python3 -S /p/test_note.py \(rest)' --jobs 1 --until-failure"
      let (code, text) = try project.eddy("\(command) --no-reruns")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "wrong-answer")
    }

    @Test(.needsNamespaces) func debugSaysThatNoCommandRunsAfterTheSuite() throws {
      let project = try ProjectFolder(services: "db: {command: sleep 999}")
      _ = try project.eddy("simulate --suite true --seed 0")
      try expectContains(
        project.eddy("debug --at 1 --node host --stacks").text, "no command is running in host")
    }

    @Test(.needsNamespaces, .needs("python3")) func anUnclearFailureHasANameInEveryMode() throws {
      let project = try suite.makeProject()
      // The fixture ignores the answer, so only the lost request fails the suite.
      try project.write(
        "p/app.py",
        SuiteSweepTests.program.replacing("return 201 if method == b\"PUT\" and", with: "return 202 if")
          .replacing(
            "!= 201", with: "< 0"))
      let known = "--known-failure 'unclear-answer api>db PUT /note'"
      for command in [
        "\(suite.simulate) --seeds 2 --findings f.jsonl", "summary f.jsonl", "check store/latest",
      ] {
        let (code, text) = try project.eddy(command)
        expectEqual(code, 2, "\(text)")
        for words in ["PUT /note got HTTP 202 instead of HTTP 201", known] { expectContains(text, words) }
        expectLacks(text, "(unknown): ")
      }
      expectContains(try project.text(of: "f.jsonl"), #""suspicion":"unclear-answer api>db PUT /note""#)
      for flags in ["--seeds 2 \(known)", "--seed 2 \(known.replacing("unclear", with: "wrong"))"] {
        let (code, text) = try project.eddy("\(suite.simulate) \(flags) --junit out.xml")
        expectEqual(code, 0, "\(text)")
        expectLacks(text, "did not occur")
        expectContains(try project.text(of: "out.xml"), #"failures="0" errors="0""#)
      }
    }

    @Test(.needsNamespaces, .needs("python3"), arguments: [("", "4 failures")])
    func anExcusedFailureIsCountedAndListed(seeds: String, count: String) throws {
      try suite.anExcusedFailureIsCountedAndListed(seeds: seeds, count: count)
    }

    @Test(.needsNamespaces, .needs("python3"), arguments: [""])
    func aKnownCrashDoesNotMakeTheSweepUnknown(seeds: String) throws {
      try suite.aKnownCrashDoesNotMakeTheSweepUnknown(seeds: seeds)
    }

    @Test(.needsNamespaces, .needs("python3"), arguments: [""])
    func oneHangOfTheSuiteMakesTheSweepUnknown(seeds: String) throws {
      try suite.oneHangOfTheSuiteMakesTheSweepUnknown(seeds: seeds)
    }
  }
}
