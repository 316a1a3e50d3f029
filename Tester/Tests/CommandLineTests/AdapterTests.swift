import Foundation
import TesterSupport
import Testing

/// What the adapters of `Examples/Servers` ask of their servers. No server needs to be installed.
@Suite(.threaded) struct AdapterTests {
  private static let adapters = TestPath.root.appending(path: "Examples/Servers")

  /// Runs Python code that may import the adapters. Returns what it printed.
  private func python(_ parts: String...) throws -> String {
    let code = parts.joined(separator: "\n")
    return try output(of: "/usr/bin/python3", ["-B", "-c", code], in: Self.adapters).text
  }

  /// Where `localhost` leads depends on the machine's settings.
  @Test func noAdapterAsksAResolverForItsOwnServer() throws {
    let names = try FileManager.default.contentsOfDirectory(atPath: Self.adapters.path)
    expectContains(names, "server.py")
    for name in names where name.hasSuffix(".py") {
      let text = try String(contentsOf: Self.adapters.appending(path: name), encoding: .utf8)
      expectLacks(text, "localhost", "\(name)")
    }
  }

  @Test func aStreamOfNATSHasAtMostFiveReplicas() throws {
    let code = """
      import nats
      nats.call = lambda subject, stream: print(stream["num_replicas"])
      node = nats.Nats()
      for count in 3, 5, 7:
          node.names = [f"n{number}" for number in range(count)]
          node.check()
      """
    try expectEqual(python(code), "3\n5\n5\n")
  }

  @Test func aRequestWithoutAMethodIsNotSupported() throws {
    let code = """
      import server
      server.Adapter()._answer({"src": "c1", "dest": "n0", "body": {"type": "cas", "msg_id": 1}})
      """
    try expectContains(python(code), #""code": 10, "text": "the adapter has no method cas""#)
  }

  /// Eddy's limit counts from the start of the process.
  @Test func anAdapterWaitsForItsServerLessLongThanEddyWaitsForIt() throws {
    let code = """
      import os, threading, time
      os.environ["EDDY_INIT_TIMEOUT"] = "600"
      time.sleep(0.1)
      import server
      threading.Thread.start = lambda thread: None
      threading.Event.wait = lambda event, seconds: print(500 < seconds <= 598.9) or True
      server.Adapter().init({"node_id": "n0", "node_ids": ["n0"]})
      """
    try expectEqual(python(code), "True\n")
  }

  @Test(.needsPtrace, arguments: ["test", "simulate"])
  func programsAreToldTheLimitOfInit(command: String) throws {
    let store = TestPath.temporary().path
    defer { try? FileManager.default.removeItem(atPath: store) }
    let flags = ["-w", "echo", "--node-count", "1", "--init-timeout", "60", "--store", store]
    let run = try eddy(
      [command] + flags + ["--bin", "/bin/sh", "--", "-c", "echo $EDDY_INIT_TIMEOUT s left >&2; exit 1"])
    expectContains(run.text, "60 s left")
  }

  /// PostgreSQL's adapter on the primary, with shell scripts as its programs. A second attempt ends Python.
  private static let postgreSQL = """
    import glob, os, sys, tempfile, time
    folder = tempfile.TemporaryDirectory()
    glob.glob = lambda pattern: [folder.name]
    time.sleep = lambda seconds: sys.exit("a second attempt")
    import postgresql

    def program(name, text):
        with open(f"{folder.name}/{name}", "w") as file:
            print("#!/bin/sh", text, sep=os.linesep, file=file)
        os.chmod(file.name, 0o755)

    node = postgresql.PostgreSQL()
    node.name, node.names, node.directory = "n0", ["n0", "n1"], folder.name
    node.leave_root = lambda user: None
    """

  @Test func psqlSpeaksEnglishAndReadsNoSettingsOfTheUser() throws {
    let code = """
      os.environ["LC_ALL"] = "de_DE.UTF-8"
      program("psql", 'echo "$LC_ALL" "$@"')
      print(postgresql.query("n0"))
      """
    let text = try python(Self.postgreSQL, code)
    expectPrefix(text, "C ")
    expectContains(text, " -X")
  }

  @Test func aDatabaseThatCannotBeCreatedEndsTheStartWithTheReason() throws {
    let code = """
      program("initdb", "echo No space left >&2; exit 1")
      node.start()
      """
    let text = try python(Self.postgreSQL, code)
    expectContains(text, "ChildProcessError: No space left")
  }

  /// A socket's lock would be copied to the replicas, and files in `/dev/shm` would outlive the run.
  @Test func postgreSQLHasNoSocketFileAndMapsItsOwnFiles() throws {
    let code = """
      program("initdb", 'for data; do :; done; mkdir "$data"; touch "$data/PG_VERSION"')
      node.run = lambda *command: print(command)
      node.start()
      """
    let text = try python(Self.postgreSQL, code)
    expectContains(text, "'-k', ''")
    expectContains(text, "dynamic_shared_memory_type=mmap")
  }

  @Test func aReplicaThatEndedWhileItCopiedCopiesAnew() throws {
    let code = """
      node.name = "n1"
      node.run = lambda *command: print(sorted(os.listdir(command[2])))
      half = 'while [ "$1" != -D ]; do shift; done; mkdir "$2" && touch "$2/PG_VERSION"'
      program("pg_basebackup", half + " && false")
      try:
          node.start()
      except SystemExit:
          program("pg_basebackup", half + ' && touch "$2/rest"')
          node.start()
      """
    try expectSuffix(python(Self.postgreSQL, code), "['PG_VERSION', 'rest']\n")
  }
}
