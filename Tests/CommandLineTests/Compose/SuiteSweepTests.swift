import Expectations
import Foundation
import Skipping
import TestThreads
import Testing

@Suite(.threaded) struct SuiteSweepTests {
  /// `api` passes requests on to `db`. Without `FIXED`, it claims success for a write that failed.
  private static let program: String = #"""
    import _socket, posix, sys
    def call(host, method):
        peer = _socket.socket()
        peer.settimeout(2 if host == b"db" else 5)
        peer.connect((host, 8000))
        peer.send(method + b" /note HTTP/1.1\r\nContent-Length: 0\r\n\r\n")
        return int(peer.recv(999)[9:12])
    if sys.argv[1] == "tests":
        assert not (call(b"api", b"PUT") != 201 or call(b"api", b"GET") != 200), "<b>lost"
        sys.exit()
    server = _socket.socket()
    server.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    server.bind(("", 8000))
    server.listen()
    stored = False
    def answer(method):
        global stored
        if sys.argv[1] == "db":
            stored = stored or method == b"PUT"
            return 201 if method == b"PUT" else 200 if stored else 404
        try:
            return call(b"db", method)
        except (OSError, ValueError):
            return 201 if method == b"PUT" and b"FIXED" not in posix.environ else 503
    while True:
        try:
            client = _socket.socket(fileno=server._accept()[0])
            client.send(b"HTTP/1.1 %d -\r\nContent-Length: 0\r\n\r\n" % answer(client.recv(999)[:3]))
            client.close()
        except OSError:
            pass
    """#

  private let simulate: String = "simulate --suite 'tests: python3 -S /p/app.py tests' --jobs 1"

  private func makeProject() throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        db: {command: python3 -S /p/app.py db, volumes: ['./p:/p:ro']}
        api: {command: python3 -S /p/app.py api, volumes: ['./p:/p:ro']}
        tests: {command: sleep infinity, volumes: ['./p:/p:ro']}
        """)
    try project.write("p/app.py", Self.program)
    return project
  }

  @Test(.needsNamespaces, .needs("python3")) func aFindingSurvivesAReplayAndACheck() throws {
    let project = try makeProject()
    let message: String = "| p/app.py:9: AssertionError: <b>lost"
    let files: String = "--junit out.xml --sarif out.sarif --findings f.jsonl"
    for command in ["\(simulate) --until-failure \(files)", "replay", "check store/latest"] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, 1, "\(text)")
      expectContains(text, "FAILED  wrong-answer api>db PUT")
      expectContains(text, message)
      #expect(command != "replay" || text.contains("The replay matches the stored run."), "\(text)")
      for words in [
        "Never varied", "No faults were requested", "singleton_driver", "Rerunning", "Replaying",
        "--suite-cache",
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
    let (code, text) = try project.eddy("\(simulate) --known-failure 'wrong-answer api>db PUT /note'")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "with known failures")
  }

  @Test(.needsNamespaces, .needs("python3"), arguments: [false, true])
  func aSeedGetsTheBaselinesBytecodeUnlessThatChangesItsMessages(_ changes: Bool) throws {
    let project = try ProjectFolder(
      services: """
        api: {command: python3 -S /p/app.py db, volumes: ['./p:/p']}
        tests: {command: sleep infinity, working_dir: /p, volumes: ['./p:/p']}
        """)
    try project.write("p/app.py", Self.program)
    try project.write(
      "p/run.sh",
      "if [ -d __pycache__ ]; then sleep \(changes ? 1 : 0); else echo compiling; sleep 0; fi; python3 -ESm app tests"
    )
    let text: String = try project.eddy("simulate --suite 'tests: sh run.sh' --seed 2 --log-stderr").text
    expectContains(text, "digest:")
    expectEqual(text.contains("compiling"), changes, "\(text)")
    expectEqual(text.contains("Starting again without it"), changes, "\(text)")
  }

  @Test(.needsNamespaces, .needs("python3")) func aNamedFaultOutlivesAnEdit() throws {
    let (project, name) = (try makeProject(), "lose-request api>db PUT /note for PUT /note")
    expectContains(try project.eddy("\(simulate) --list-faults").text, "2     \(name)")
    let (code, text) = try project.eddy("\(simulate) --suite-fault '\(name)'")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "tests' --suite-fault '\(name)'\n")
    let handler = "        return call(b\"db\", method)"
    // Seed 2 is now a harmless fault in another call.
    let audit = "        try: call(b'db', b'POST')\n        except OSError: pass\n\(handler)"
    try project.write("p/app.py", Self.program.replacing(handler, with: audit))
    expectEqual(try project.eddy("replay").code, 1)
    let (_, advice) = try project.eddy(
      "\(simulate) --suite-fault '\(name.components(separatedBy: " for ")[0])'")
    expectContains(advice, "A similar one is '\(name)'")
    try project.write("p/app.py", Self.program.replacing("/note", with: "/memo"))
    for command in ["replay", "\(simulate) --suite-fault '\(name)'"] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, 2, "\(text)")
      expectContains(text, "cannot be injected")
    }
  }

  @Test(.needsNamespaces, .needs("python3")) func aReplayFindsItsCallAfterTheTestsAreReordered() throws {
    let project = try makeProject()
    // Only the loss of a write that is read back fails the suite.
    func arrange(_ verbs: String) throws {
      let calls: String = "sys.exit(404 in [call(b'api', verb) for verb in b'\(verbs)'.split()]) #"
      try project.write(
        "p/app.py",
        Self.program.replacing("assert ", with: calls).replacing(
          "= stored or", with: "= stored and method != b'DEL' or"))
    }
    try arrange("PUT DEL PUT GET DEL")
    let name: String = "lose-request api>db PUT /note for PUT /note (2 of 2)"
    expectEqual(try project.eddy("\(simulate) --suite-fault '\(name)'").code, 1)
    try arrange("PUT GET DEL PUT DEL")
    let (code, text) = try project.eddy("replay")
    expectEqual(code, 1, "\(text)")
    expectLacks(text, "did not occur")
  }

  @Test(.needsNamespaces, .needs("python3")) func laterSeedsDoNotSeeAStoredRun() throws {
    let project = try makeProject()
    let check: String = "assert 'out' not in posix.listdir('/p') and "
    try project.write("p/app.py", Self.program.replacing("assert ", with: check))
    let text: String = try project.eddy("\(simulate) --seeds 2..3 --store p/out").text
    for words in ["2 seeds, 1 failing\n", "FAILED  wrong-answer", "\nSeed 2:"] { expectContains(text, words) }
  }

  @Test(.needsNamespaces, .needs("python3")) func scoutingPutsTheLastEndpointFirst() throws {
    let project = try makeProject()
    let honest = #"assert all(call(b"api", verb) != 503 for verb in b"ADD DEL SET".split()) and "#
    try project.write("p/app.py", Self.program.replacing("assert ", with: honest))
    let (code, text) = try project.eddy("\(simulate) --until-failure --jobs 2 --findings f.jsonl")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "Tried 1 fault,")
    _ = try project.eddy("summary f.jsonl --html new/out.html")
    let page = try project.text(of: "new/out.html")
    for words in ["db DEL /note for DEL /note", "failed: ", "not tried: "] { expectContains(page, words) }
  }

  @Test(.needsNamespaces, .needs("python3")) func theFixPassesAndTheSweepEndsWithTheFaults() throws {
    let project = try makeProject()
    for command in ["\(simulate) --env FIXED=1 --seeds 1..999 --findings f.jsonl", "summary f.jsonl"] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, 0, "\(text)")
      expectContains(text, "tested only recovery.")
      expectLacks(text, "Left out")
    }
    let (code, text) = try project.eddy("\(simulate) --seed 999")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "there is no seed 999")
  }

  @Test(.needsNamespaces, .needs("python3")) func theSummarySaysWhatWasLeftOut() throws {
    let project = try makeProject()
    // The second shard gets no fault.
    for part in 1...2 {
      let shard = try project.eddy(
        "\(simulate) --env FIXED=1 --seeds 2 --part \(part)/2 --findings \(part).jsonl")
      expectEqual(shard.code, 0, "\(shard.text)")
    }
    let (code, text) = try project.eddy("summary 2.jsonl 1.jsonl")
    expectEqual(code, 0, "\(text)")
    for words in ["Tried 1 fault,", "Skipped 1 fault", "--seeds 3.."] {
      expectContains(text, words)
    }
  }

  @Test(.needsNamespaces) func theBudgetBoundsTheBaseline() throws {
    let project = try ProjectFolder(services: "tests: {command: sleep infinity}")
    let (code, text) = try project.eddy("simulate --suite 'tests: while sleep 0.01; do :; done' --budget 1ms")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "Unknown: --budget ran out before the first seed.")
  }

  @Test(.needsNamespaces, arguments: ["false", "true"])
  func aSuiteThatFailsOrCallsNobodyStopsAtOnce(suite: String) throws {
    let project = try ProjectFolder(services: "tests: {command: sleep infinity}")
    let expected: Int32 = suite == "false" ? 1 : 2
    for command in ["simulate --suite 'tests: \(suite)'", "replay", "check store/latest"] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, expected, "\(text)")
      expectContains(text, "no fault was tried")
    }
  }

  @Test(.needsNamespaces, .needs("python3")) func aHiddenExitCodeIsNotValid() throws {
    let suite: String = "tests: python3 -S /p/app.py tests | cat"
    let (code, text) = try makeProject().eddy("simulate --suite '\(suite)' --seeds 1..2 --jobs 1")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "hides its exit code")
  }

  @Test(.needsNamespaces, .needs("python3")) func anUnclearFailureHasANameInEveryMode() throws {
    let project = try makeProject()
    // The fixture ignores the answer, so only the lost request fails the suite.
    try project.write(
      "p/app.py",
      Self.program.replacing("return 201 if method == b\"PUT\" and", with: "return 202 if").replacing(
        "!= 201", with: "< 0"))
    let known = "--known-failure 'unclear-answer api>db PUT /note'"
    for command in ["\(simulate) --seeds 2 --findings f.jsonl", "summary f.jsonl", "check store/latest"] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, 2, "\(text)")
      for words in ["PUT /note got HTTP 202 instead of HTTP 201", known] { expectContains(text, words) }
    }
    for flags in ["--seeds 2 \(known)", "--seed 2 \(known.replacing("unclear", with: "wrong"))"] {
      let (code, text) = try project.eddy("\(simulate) \(flags) --junit out.xml")
      expectEqual(code, 0, "\(text)")
      expectLacks(text, "did not occur")
      expectContains(try project.text(of: "out.xml"), #"failures="0" errors="0""#)
    }
  }

  @Test(.needsNamespaces, .needs("python3")) func anExcusedFailureIsCountedAndListed() throws {
    let project = try makeProject()
    try project.write("p/app.py", Self.program.replacing(#"call(b"api""#, with: #"call(b"db""#))
    for command in ["\(simulate) --findings f.jsonl", "summary f.jsonl --html out.html"] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, 0, "\(text)")
      expectContains(text, "Excused 6 failures")
    }
    expectContains(try project.text(of: "out.html"), "lost the reply to PUT /note from db to tests")
  }

  @Test(.needsNamespaces, .needs("python3")) func aKnownCrashDoesNotMakeTheSweepUnknown() throws {
    let project = try makeProject()
    let crash: String = Self.program.replacing(#"b"FIXED" not in posix.environ"#, with: "sys.exit(3)")
    try project.write("p/app.py", crash)
    let (code, text) = try project.eddy("\(simulate) --known-failure 'service api'")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "with known failures")
  }

  @Test(.needsNamespaces, .needs("python3")) func oneHangOfTheSuiteMakesTheSweepUnknown() throws {
    let project = try makeProject()
    let wait = #"call(b"api", b"GET") == 404 and __import__("time").sleep(1e6)"#
    try project.write("p/app.py", Self.program.replacing(#"call(b"api", b"GET") != 200"#, with: wait))
    let (code, text) = try project.eddy(simulate)
    expectEqual(code, 2, "\(text)")
    expectContains(text, "the suite did not end")
  }

  @Test(.needsNamespaces, arguments: ["Connection refused", "wrong sum"])
  func onlyAConnectionErrorSuggestsTheFlag(output: String) throws {
    let project = try ProjectFolder(
      services: "db: {command: sleep infinity}\ntests: {command: sleep infinity}")
    let (code, text) = try project.eddy(
      "simulate --run 'tests: sleep 1; echo \(output); false' --fault 'kill db 0..2' --no-reruns")
    let isSuggested: Bool = text.contains("use --suite instead")
    expectEqual(code, 1, "\(text)")
    expectEqual(isSuggested, output.hasSuffix("refused"), "\(text)")
  }

  @Test(arguments: ["--swarm", "--nemesis kill", "--time-limit 5", "--latency 0"])
  func otherFaultsAndLoadAreRejected(flag: String) throws {
    let (code, text) = try makeProject().eddy("\(simulate) \(flag)")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "cannot be combined with --suite")
  }
}
