import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

/// Programs that talk to each other by sockets, and whole servers, in virtual time.
@Suite(.threaded, .needsNamespaces, .serialized) struct ServerSimulationTests {
  private let directory: URL

  init() throws {
    directory = TestPath.temporary()
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
  }

  private func remove() { try? FileManager.default.removeItem(at: directory) }

  /// To answer an echo, a node asks all nodes by TCP, and compares what they say.
  private static let ring = """
    #!/usr/bin/python3
    import json, os, socket, subprocess, sys, threading

    def serve(listener):
        while True:
            connection, _ = listener.accept()
            text = b"".join(iter(lambda: connection.recv(1000), b""))
            connection.sendall(socket.gethostname().encode() + b" " + text)
            connection.close()

    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "init":
            name, nodes = body["node_id"], body["node_ids"]
            if "DAEMON" in os.environ:
                subprocess.Popen(os.environ["DAEMON"].split(), start_new_session=True)
            # Others may ask as soon as this node has answered.
            listener = socket.create_server(("", 7000))
            threading.Thread(target=serve, args=(listener,), daemon=True).start()
        else:
            for node in nodes:
                with socket.create_connection((node, 7000)) as peer:
                    peer.sendall(body["echo"].encode())
                    peer.shutdown(socket.SHUT_WR)
                    answer = b"".join(iter(lambda: peer.recv(1000), b""))
                assert answer.decode() == node + " " + body["echo"], answer
            reply["echo"] = body["echo"]
        print(json.dumps({"src": name, "dest": message["src"], "body": reply}), flush=True)
    """

  private func simulate(
    _ workload: String, _ program: String, _ flags: [String], _ arguments: [String] = []
  ) throws -> (code: Int32, text: String) {
    try eddy(
      ["simulate", "-w", workload, "--bin", program, "--store", directory.path, "--node-count", "3"] + flags
        + (arguments.isEmpty ? [] : ["--"] + arguments))
  }

  /// n0 sends 40 MB to n1, and both log a digest of them.
  private static let transfer = """
    #!/usr/bin/python3
    import hashlib, json, socket, sys, threading

    digest = hashlib.sha256()

    def receive(listener):
        connection, _ = listener.accept()
        while data := connection.recv(1 << 16):
            digest.update(data)
        print("digest", digest.hexdigest(), file=sys.stderr, flush=True)

    def send():
        with socket.create_connection(("n1", 5000)) as connection:
            for number in range(400):
                data = number.to_bytes(4, "big") * 25000
                digest.update(data)
                connection.sendall(data)
        print("digest", digest.hexdigest(), file=sys.stderr, flush=True)

    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init" and body["node_id"] == "n1":
            listener = socket.create_server(("", 5000))
            threading.Thread(target=receive, args=(listener,), daemon=True).start()
        elif body["type"] == "init" and body["node_id"] == "n0":
            threading.Timer(0.5, send).start()
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
    """

  /// A file as Java's virtual machines leave it, and what is beside it.
  private static let virtualMachine = """
    #!/usr/bin/python3
    import json, os, pwd, sys

    directory = "/tmp/hsperfdata_" + pwd.getpwuid(os.geteuid()).pw_name
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init":
            open(f"{directory}/{body['node_id']}", "w").close()
            print("files", os.listdir(directory), file=sys.stderr, flush=True)
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
    """

  @Test func virtualMachinesOfJavaDoNotSeeThoseOfOtherNodes() throws {
    defer { remove() }
    let run = try simulate(
      "echo", script("java.py", Self.virtualMachine), ["--rate", "2", "--time-limit", "1"])
    expectEqual(run.code, 0, "\(run.text)")
    for node in ["n0", "n1", "n2"] {
      let log = directory.appending(path: "latest/node-logs/\(node).log")
      try expectEqual(String(contentsOf: log, encoding: .utf8), "files ['\(node)']\n")
    }
  }

  /// It shows where it is and what is there, and leaves a file.
  private static let explorer = """
    #!/usr/bin/python3
    import json, os, sys

    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init":
            print(os.getcwd(), os.listdir(), file=sys.stderr, flush=True)
            open(body["node_id"], "w").close()
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
    """

  /// Erlang, for one, lists its working directory, and a run differed with what other programs had left there.
  @Test func theWorkingDirectoryIsTheNodesOwnAndOutlivesItsKills() throws {
    defer { remove() }
    let program = try script("explorer.py", Self.explorer)
    for _ in 0..<2 {
      let run = try simulate(
        "echo", program, ["--rate", "2", "--time-limit", "3", "--fault", "kill n1 1..2"])
      expectEqual(run.code, 0, "\(run.text)")
      let logs = try ["n0", "n1"].map { node in
        try String(contentsOf: directory.appending(path: "latest/node-logs/\(node).log"), encoding: .utf8)
          .split(separator: "\n")
      }
      expectEqual(logs, [["/tmp/eddy-node []"], ["/tmp/eddy-node []", "/tmp/eddy-node ['n1']"]])
    }
  }

  private func script(_ name: String, _ text: String) throws -> String {
    let program = directory.appending(path: name)
    try writeProgram(text, to: program)
    return program.path
  }

  private static let servers = ["etcd": "/usr/bin/etcd", "redis": "/usr/bin/redis-sentinel"]

  private static let etcdVersion = try? output(of: "/usr/bin/etcd", ["--version"]).text

  private static func adapter(_ name: String) -> String {
    TestPath.root.appending(path: "Examples/Servers/\(name).py").path
  }

  /// Runs an adapter whose server ends by itself.
  private func simulateMortal(_ variables: [String]) throws -> (code: Int32, text: String) {
    let library = URL(filePath: Self.adapter("server")).deletingLastPathComponent().path
    let flags = ["--rate", "5", "--time-limit", "6", "--seed", "1", "--env", "PYTHONPATH=\(library)"]
    return try simulate("echo", Files.node("mortal"), flags + variables.flatMap { ["--env", $0] }, ["{dir}"])
  }

  @Test func aServerThatEndsIsStartedAgainASecondLaterIfItsAdapterSaysSo() throws {
    defer { remove() }
    let run = try simulateMortal(["RESTARTS=yes"])
    expectEqual(run.code, 0, "\(run.text)")
    expectContains(run.text, "reproducible: yes")
    let log = try String(contentsOf: directory.appending(path: "latest/node-logs/n0.log"), encoding: .utf8)
    let starts = log.split(separator: "\n").filter { $0.hasPrefix("start") }
    expectEqual(starts, ["start at 0 s", "start at 2 s", "start at 4 s"])
  }

  @Test func aServerThatCannotBeStartedAgainEndsTheRun() throws {
    defer { remove() }
    let run = try simulateMortal(["RESTARTS=yes", "VANISHES=yes"])
    expectEqual(run.code, 255, "\(run.text)")
    expectContains(run.text, "cannot be started again")
  }

  @Test func aServerThatEndsEndsTheRunAndItsFilesAreKept() throws {
    defer { remove() }
    let run = try simulateMortal([])
    expectEqual(run.code, 255, "\(run.text)")
    expectContains(run.text, "has ended with status 7")
    let data = try require(run.text.firstMatch(of: /\ndata: (\S+\/node-data)\s/)?.1, "\(run.text)")
    expectFile("\(data)/n0/server")
  }

  /// In real time too, what nodes send each other passes through Eddy's network.
  @Test(.needs("/usr/bin/pgrep"), .enabled(if: hasHosts, withoutHosts))
  func nodesOfRealRunsHaveHostsToo() throws {
    defer { remove() }
    let program = try script("ring.py", Self.ring)
    // Another checkout may be running this test too.
    let daemon = "sleep 917.\(getpid())s"
    // The partition lasts until the first request has timed out, and the run until all nodes have answered.
    let run = try eddy([
      "test", "--hosts", "-w", "echo", "--bin", program, "--store", directory.path, "--node-count", "3",
      "--rate", "10", "--time-limit", "0.3", "--latency", "20", "--fault", "partition n0|n1,n2 0..",
      "--init-timeout", "\(hangLimit)", "--liveness", "\(hangLimit)", "--quiet",
      "--env", "DAEMON=\(daemon)",
    ])
    expectEqual(run.code, 0, "\(run.text)")
    let messages = try String(
      contentsOf: directory.appending(path: "latest/messages.jsonl"), encoding: .utf8)
    expectContains(messages, "\"partition\"")
    expectContains(messages, "\"tcp\":\"data\"")
    // What has left its node's process group ends with the host.
    try expectEqual(output(of: "/usr/bin/pgrep", ["-f", daemon]).text, "")
  }

  @Suite(.long) struct Long {
    private let suite: ServerSimulationTests

    init() throws { suite = try ServerSimulationTests() }

    @Test func nodesReachEachOtherByTheirNames() throws {
      defer { suite.remove() }
      let program = try suite.script("ring.py", ServerSimulationTests.ring)
      let flags = ["--rate", "5", "--time-limit", "5", "--latency", "10", "--seed", "2", "--verify"]
      let calm = try suite.simulate("echo", program, flags)
      expectEqual(calm.code, 0, "\(calm.text)")
      expectContains(calm.text, "reproducible: yes")
      // Programs notice no more of a partition than that their data is late.
      let cut = try suite.simulate("echo", program, flags + ["--fault", "partition n0|n1,n2 1..2.5"])
      expectEqual(cut.code, 0, "\(cut.text)")
      expectContains(cut.text, "reproducible: yes")
      let messages = try String(
        contentsOf: suite.directory.appending(path: "latest/messages.jsonl"), encoding: .utf8)
      expectContains(messages, "\"partition\"")
      expectContains(messages, "\"tcp\":\"data\"")
    }

    /// A lost packet comes again, and the receiver never has too much at a time.
    @Test func aLongTransferArrivesWholeInALossyNetwork() throws {
      defer { suite.remove() }
      let program = try suite.script("transfer.py", ServerSimulationTests.transfer)
      let run = try suite.simulate(
        "echo", program, ["--rate", "2", "--time-limit", "8", "--latency", "2", "--fault", "loss 5% 1..2"])
      expectEqual(run.code, 0, "\(run.text)")
      expectContains(run.text, "reproducible: yes")
      let digests = try ["n0", "n1"].map { node in
        try String(
          contentsOf: suite.directory.appending(path: "latest/node-logs/\(node).log"), encoding: .utf8)
      }
      expectPrefix(digests[0], "digest ", "\(digests)")
      expectEqual(digests[0], digests[1], "\(digests)")
    }

    /// Servers of Debian's packages, where they are installed.
    @Test(arguments: ["etcd", "redis"]) func aServerKeepsItsPromisesWithoutFaults(_ name: String) throws {
      defer { suite.remove() }
      guard let path = ServerSimulationTests.servers[name], FileManager.default.isExecutableFile(atPath: path)
      else {
        return try skip("\(name) is not installed")
      }
      let flags = ["--rate", "20", "--time-limit", "4", "--latency", "5", "--seed", "1", "--verify"]
      let run = try suite.simulate("lin-kv", ServerSimulationTests.adapter(name), flags, ["{dir}"])
      expectEqual(run.code, 0, "\(run.text)")
      expectContains(run.text, "reproducible: yes")
    }

    /// The adapter's start takes another course with each environment, and etcd's garbage collector would run at other times
    /// if it got the variables.
    @Test(.enabled(if: etcdVersion != nil, "etcd is not installed"))
    func aServersRunDoesNotDependOnVariablesAndFilesOfTheUser() throws {
      defer { suite.remove() }
      let environments = [
        [], ["PYTHONDONTWRITEBYTECODE=1", "NVM_DIR=/nowhere", "HOME=\(suite.directory.path)"],
      ]
      let digests = try environments.map { variables in
        let run = try output(
          of: "/usr/bin/env",
          variables + [
            Files.executable("eddy"), "simulate", "-w", "txn-list-append", "--bin",
            ServerSimulationTests.adapter("etcd_proxy"),
            "--store", suite.directory.path, "--node-count", "3", "--concurrency", "10n", "--rate", "50",
            "--latency",
            "5", "--time-limit", "3", "--seed", "1", "--", "{dir}",
          ])
        expectEqual(run.code, 0, "\(run.text)")
        return run.text.split(separator: "\n").first { $0.hasPrefix("digest") }
      }
      try require(digests[0], "\(digests)")
      expectEqual(digests[0], digests[1], "\(digests)")
    }

    @Test(.enabled(if: etcdVersion != nil, "etcd is not installed"))
    func etcdGrowsAndReplacesAMemberWithAWipedDisk() throws {
      defer { suite.remove() }
      let project: String = TestPath.root.appending(path: "Examples/Membership").path
      let arguments: [String] = [
        "simulate", project, "--run", "client: /usr/bin/python3 /app/membership.py", "--check", "lin-kv",
        "--time-limit", "60", "--seed", "1", "--verify", "--store", suite.directory.path,
      ]
      let run = try output(of: Files.executable("eddy"), arguments)
      expectEqual(run.code, 0, "\(run.text)")
      expectContains(run.text, "reproducible: yes")
    }

    /// A run of docs/explanation/real-server-bugs.md: the leader was paused, and answers a read as if nobody had written meanwhile.
    /// Versions of etcd from 3.4.37 on do not have the fault.
    @Test(.enabled(if: etcdVersion?.contains("Version: 3.4.23") == true, "etcd 3.4.23 is not installed"))
    func aStaleReadOfEtcdIsFound() throws {
      defer { suite.remove() }
      let flags = [
        "--concurrency", "40n", "--rate", "100", "--latency", "10", "--time-limit", "4", "--key-count", "3",
        "--max-txn-length", "1", "--max-writes-per-key", "1000", "--fault",
        "pause n0 1.97..3.055; partition n1>n0 1.977..3.4085; partition n2>n0 2.27..3.079; partition n2>n0 3.0798..3.5",
        "--seeds", "4..4",
      ]
      let run = try suite.simulate(
        "txn-list-append", ServerSimulationTests.adapter("etcd_proxy"), flags, ["{dir}"])
      expectEqual(run.code, 1, "\(run.text)")
      expectContains(run.text, "G-single-item-realtime")
    }
  }
}
