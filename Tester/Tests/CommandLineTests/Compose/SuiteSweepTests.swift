import TesterSupport
import Testing

@Suite(.threaded) struct SuiteSweepTests {
  /// `api` passes requests on to `db`. Without `FIXED`, it claims success for a write that failed.
  static let program: String = #"""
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

  let simulate: String = "simulate --suite 'tests: python3 -S /p/app.py tests' --jobs 1"

  func makeProject() throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        db: {command: python3 -S /p/app.py db, volumes: ['./p:/p:ro']}
        api: {command: python3 -S /p/app.py api, volumes: ['./p:/p:ro']}
        tests: {command: sleep infinity, volumes: ['./p:/p:ro']}
        """)
    try project.write("p/app.py", Self.program)
    return project
  }

  @Test(.needsNamespaces, .needs("python3"), arguments: [false])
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

  @Test(.needsNamespaces, .needs("python3")) func anIncompleteFaultNameLeadsToTheWholeName() throws {
    let name: String = "lose-request api>db PUT /note"
    let (code, text) = try makeProject().eddy("\(simulate) --suite-fault '\(name)'")
    expectEqual(code, 2, "\(text)")
    for words in ["cannot be injected", "A similar one is '\(name) for PUT /note'"] {
      expectContains(text, words)
    }
  }

  /// `api` exits if it cannot reach `db` for a write.
  private static let crashing: String = program.replacing(
    #"b"FIXED" not in posix.environ"#, with: "sys.exit(3)")

  @Test(.needsNamespaces, .needs("python3")) func theNextSeedDoesNotSeeAStoredCrash() throws {
    let project = try makeProject()
    let check: String = "assert 'out' not in posix.listdir('/p') and "
    try project.write("p/app.py", Self.crashing.replacing("assert ", with: check))
    try expectContains(project.eddy("\(simulate) --seeds 2,6 --store p/out").text, "2 seeds, 1 failing\n")
  }

  @Test(.needsNamespaces, .needs("python3")) func aSweepOfTheLastFaultSaysWhatItLeftOut() throws {
    let project = try makeProject()
    for (command, omission) in [
      ("\(simulate) --env FIXED=1 --seeds 11..999 --findings f.jsonl", "Left out 10 of 11 faults"),
      ("summary f.jsonl", "Skipped 10 faults"),
    ] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, 0, "\(text)")
      for words in ["Tried 1 fault,", "tested only recovery.", omission] { expectContains(text, words) }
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

  @Test(.needsNamespaces, .needs("python3"), arguments: [("--seeds 2", "1 failure")])
  func anExcusedFailureIsCountedAndListed(seeds: String, count: String) throws {
    let project = try makeProject()
    // `api` reports an error with status 200.
    try project.write(
      "p/app.py",
      Self.program.replacing(
        "return 201 if method == b\"PUT\" and", with: "return 299 if method == b\"PUT\" and"
      ).replacing(
        "[:3]))", with: #"[:3])).replace(b"299 -", b"200 -\r\nError: 1"))"#
      ).replacing("client.send(b", with: "client.send((b"))
    for command in ["\(simulate) \(seeds) --findings f.jsonl", "summary f.jsonl --html out.html"] {
      let (code, text) = try project.eddy(command)
      expectEqual(code, 0, "\(text)")
      expectContains(text, "Excused \(count)")
    }
    expectContains(try project.text(of: "out.html"), "lost PUT /note from api to db")
  }

  @Test(.needsNamespaces, .needs("python3")) func aSuiteThatCannotRunTwiceIsUnknownAndSaysSoFirst() throws {
    let project = try makeProject()
    try project.write(
      "p/app.py",
      Self.program.replacing(
        "        stored = stored or",
        with: "        if stored and method == b'PUT': return 500\n        stored = stored or"))
    let (code, text) = try project.eddy("\(simulate) --env FIXED=1 --seeds 2,3")
    expectEqual(code, 2, "\(text)")
    #expect(
      text.contains(/(?s)cannot run twice: the second time, PUT \/note got HTTP 500.*Trying 2 faults/),
      "\(text)")
    expectContains(text, "2 seeds, 0 failing, 2 unknown\n")
    try expectEqual(project.eddy("\(simulate) --env FIXED=1 --seed 2").code, 2)
  }

  @Test(.needsNamespaces, .needs("python3"), arguments: ["--seeds 2,6"])
  func aKnownCrashDoesNotMakeTheSweepUnknown(seeds: String) throws {
    let project = try makeProject()
    try project.write("p/app.py", Self.crashing)
    let (code, text) = try project.eddy("\(simulate) \(seeds) --known-failure 'service api'")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "with known failures")
  }

  @Test(.needsNamespaces, .needs("python3"), arguments: ["--seeds 2"])
  func oneHangOfTheSuiteMakesTheSweepUnknown(seeds: String) throws {
    let project = try makeProject()
    let wait = #"call(b"api", b"GET") == 404 and __import__("time").sleep(1e6)"#
    try project.write("p/app.py", Self.program.replacing(#"call(b"api", b"GET") != 200"#, with: wait))
    let (code, text) = try project.eddy("\(simulate) \(seeds)")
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
