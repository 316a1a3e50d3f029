import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

/// A run has one verdict, whoever asks: the run alone, a sweep, the command that repeats it, and `eddy check`.
///
/// Workloads, programs and flags are drawn. `EDDY_VERDICTS` is the number of draws.
@Suite(.threaded, .needsPtrace) enum OneVerdictTests {
  @Suite(.long) final class Long {
    private static let drawCount =
      ProcessInfo.processInfo.environment["EDDY_VERDICTS"].flatMap { Int($0) } ?? 24

    private let directory = TestPath.temporary()

    init() throws {
      try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(at: directory) }

    /// What is known of a program before it runs.
    private enum Promise { case right, wrong, refuses }

    private static let root = TestPath.root

    /// Answers nothing but `init`.
    private func refuser() throws -> String {
      let path = directory.appending(path: "refuser.py").path
      let text = """
        #!/usr/bin/env python3
        import json, sys
        for line in sys.stdin:
            message = json.loads(line)
            body = message["body"]
            reply = {"type": "init_ok"} if body["type"] in ("init", "topology") else {"type": "error", "code": 10, "text": "no"}
            if body["type"] == "topology":
                reply["type"] = "topology_ok"
            reply["in_reply_to"] = body["msg_id"]
            print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
        """
      _ = FileManager.default.createFile(
        atPath: path, contents: Data(text.utf8), attributes: [.posixPermissions: 0o755])
      return path
    }

    private func draw(_ random: inout SeededGenerator) throws -> (promise: Promise, arguments: [String]) {
      func pick<T>(_ values: [T]) -> T { values[random.below(values.count)] }
      let workload = pick([
        "echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka", "txn-rw-register",
        "lin-kv",
        "txn-list-append",
      ])
      var programs: [(Promise, String?)] = [(.right, nil), (.refuses, try refuser())]
      let example = Self.root.appending(path: "Examples/Nodes/Python/\(workload).py").path
      // In a transaction over registers it promises less than the flags demand here.
      if workload != "txn-rw-register", FileManager.default.fileExists(atPath: example) {
        programs.append((.right, example))
      }
      let mistakes = ["g-counter": "counter", "kafka": "kafka", "lin-kv": "linkv", "txn-list-append": "txn"]
      if let name = mistakes[workload] {
        programs.append((.wrong, Self.root.appending(path: "Examples/BuggyNodes/\(name).py").path))
      }
      let (promise, program) = pick(programs)
      var arguments = [
        "-w", workload, "--node-count", pick(["1", "2", "3"]), "--concurrency", pick(["1n", "2n"]),
        "--rate", pick(["0.5", "5", "50"]), "--time-limit", pick(["0.1", "1", "3", "12"]),
        "--latency", pick(["0", "5", "50", "500"]), "--latency-dist", pick(["constant", "exponential"]),
      ]
      if random.chance(0.4) {
        arguments += [
          "--nemesis", pick(["partition", "pause", "loss"]), "--nemesis-interval", pick(["0.5", "2"]),
        ]
      }
      if let program { arguments += ["--bin", program] }
      return (promise, arguments)
    }

    @Test func everyWayToJudgeARunGivesTheSameVerdict() throws {
      var random = SeededGenerator(seed: 1)
      for number in 0..<Self.drawCount {
        let (promise, flags) = try draw(&random)
        let seed = random.below(1_000)
        let store = ["--store", directory.appending(path: "\(number)").path]
        let other = ["--store", directory.appending(path: "\(number)-other").path]
        let alone = try eddy(["simulate"] + flags + ["--seed", "\(seed)"] + store)
        let title = Comment(rawValue: "\(flags.joined(separator: " ")) --seed \(seed)\n\(alone.text)")
        if promise == .right { expectNotEqual(alone.code, 1, title) }
        if promise == .refuses { expectNotEqual(alone.code, 0, title) }
        let sweep = try eddy(["simulate"] + flags + ["--seeds", "\(seed)..\(seed)"] + other)
        expectEqual(sweep.code, alone.code, title)
        let replay = try require(alone.text.firstMatch(of: /\nreplay: eddy (.*)\n|^replay: eddy (.*)\n/))
        let words = String(replay.1 ?? replay.2 ?? "").split(separator: " ").map {
          $0.trimmingCharacters(in: CharacterSet(charactersIn: "'"))
        }
        try expectEqual(eddy(words + other).code, alone.code, title)
        let check = try eddy(["check", store[1] + "/latest"] + store)
        expectEqual(check.code, alone.code, "\(title) \(check.text)")
        try? FileManager.default.removeItem(atPath: store[1])
        try? FileManager.default.removeItem(atPath: other[1])
      }
    }
  }
}
