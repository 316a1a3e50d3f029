import Foundation
import TesterSupport
import Testing

/// Programs that talk to each other by sockets, and whole servers, in virtual time.
@Suite(.threaded, .needsNamespaces, .serialized) struct ServerSimulationTests {
  let directory: URL

  init() throws {
    directory = TestPath.temporary()
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
  }

  func remove() { try? FileManager.default.removeItem(at: directory) }

  /// To answer an echo, a node asks all nodes by TCP, and compares what they say.
  static let ring = """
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

  func simulate(
    _ workload: String, _ program: String, _ flags: [String], _ arguments: [String] = []
  ) throws -> (code: Int32, text: String) {
    try eddy(
      ["simulate", "-w", workload, "--bin", program, "--store", directory.path, "--node-count", "3"] + flags
        + (arguments.isEmpty ? [] : ["--"] + arguments))
  }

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

  func script(_ name: String, _ text: String) throws -> String {
    let program = directory.appending(path: name)
    try writeProgram(text, to: program)
    return program.path
  }

  static func adapter(_ name: String) -> String {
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
}
