import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ServerSimulationTests {
  private static let etcdVersion = try? output(of: "/usr/bin/etcd", ["--version"]).text

  private static let servers = ["etcd": "/usr/bin/etcd", "redis": "/usr/bin/redis-sentinel"]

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
        "echo", program, ["--rate", "2", "--time-limit", "8", "--latency", "2", "--fault", "loss 5% 0.4..2"])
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
      // n0 must win the first election. That depends on etcd's clock, and so on how the host's Python starts.
      let runs = (1_767_225_600..<1_767_225_640).lazy.map { date in
        Result {
          try suite.simulate(
            "txn-list-append", ServerSimulationTests.adapter("etcd_proxy"), flags + ["--date", "\(date)"],
            ["{dir}"])
        }
      }
      let run = try require(runs.first { (try? $0.get().code) ?? 1 == 1 }).get()
      expectEqual(run.code, 1, "\(run.text)")
      expectContains(run.text, "G-single-item-realtime")
    }
  }
}
