import Foundation
import TesterSupport
import Testing

/// `eddy compare`, and the flags of `eddy simulate` whose runs one compares.
@Suite(.threaded) final class CompareCommandTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  private func simulate(_ flags: [String]) throws -> (code: Int32, text: String) {
    try eddy(
      [
        "simulate", "-w", "broadcast", "--node-count", "3", "--rate", "10", "--time-limit", "2", "--latency",
        "50",
        "--seed", "1", "--store", store.path,
      ] + flags)
  }

  private func runs() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: store.appending(path: "broadcast").path).filter {
      $0 != "latest"
    }
    .sorted()
  }

  /// The number of a message between nodes that arrives.
  private func gossip() throws -> Int {
    let text = try String(contentsOf: store.appending(path: "latest/messages.jsonl"), encoding: .utf8)
    let lines = text.split(separator: "\n").filter {
      $0.contains(#""type":"gossip""#) && !$0.contains(#""received":[]"#)
    }
    let line = try require(lines.dropFirst(lines.count / 2).first)
    return try require(line.firstMatch(of: /"id":(\d+)/).flatMap { Int($0.1) })
  }

  @Test func aRunIsComparedWithTheSameRunWithoutAMessage() throws {
    try expectEqual(simulate([]).code, 0)
    let number = try gossip()
    try expectContains(simulate(["--drop", "\(number)"]).text, "--drop \(number)")
    let names = try runs()
    let result = try eddy(["compare", names[0], names[1], "--store", store.path])
    expectEqual(result.code, 0, "\(result.text)")
    expectContains(result.text, "receives gossip (message \(number)) from")
    expectContains(result.text, "is dropped (requested with --drop).")
    let page = try String(contentsOf: store.appending(path: "compare.html"), encoding: .utf8)
    expectEqual(page.matches(of: /class="difference"/).count, 2)
    let same = try eddy([
      "compare", names[0], names[0], "--store", store.path, "-o", store.appending(path: "x.html").path,
    ])
    expectEqual(same.code, 0)
    expectContains(same.text, "The runs are identical (")
  }

  @Test func aNumberOfNoMessageGetsAWarning() throws {
    let result = try simulate([
      "--drop", "999999", "--deliver", "999997", "--delay", "999998:5", "--without-faults", "3", "--without",
      "1,5000",
    ])
    expectEqual(result.code, 0)
    expectContains(result.text, "warning: --drop 999999 has no effect: the run has ")
    expectContains(result.text, "warning: --deliver 999997 has no effect: the run has ")
    expectContains(result.text, "warning: --delay 999998 has no effect: the run has ")
    expectContains(result.text, "warning: --without 5000 has no effect: only ")
    expectContains(result.text, "warning: --without-faults 3 has no effect: 0 faults would have started")
  }

  @Test(arguments: [
    (["compare", "latest", "none"], "cannot find the run none"),
    (["compare", "latest"], "Missing expected argument"),
    (
      ["simulate", "-w", "echo", "--fault", "kill n9 1..2"],
      "--fault \"kill n9 1..2\": there is no node or service n9"
    ),
    (["simulate", "-w", "echo", "--fault", "burn n9 1..2"], "\"burn\" in \"burn n9 1..2\" is not a fault"),
    (
      ["test", "-w", "echo", "--bin", "/bin/cat", "--fault", "pause n0 1..2"],
      "no node or service n0. Choose from n1, n2"
    ),
    (["simulate", "-w", "echo", "--delay", "5"], "such as 1042:250"),
  ])
  func badInputIsToldInWords(arguments: [String], reason: String) throws {
    if arguments[0] == "compare" { _ = try simulate([]) }
    let result = try eddy(arguments + ["--store", store.path])
    // As for other commands: what cannot be read is not a bad argument.
    expectEqual(result.code, arguments.contains("none") ? 255 : 254)
    expectContains(result.text, reason)
  }

  @Test func faultsOfAScriptAreInTheFilesAndInTheCommand() throws {
    let result = try simulate([
      "--fault", "partition n0,n1|n2 0.5..1", "--fault", "kill n2 at 1, restart at 1.5", "--nemesis", "loss",
      "--verbose",
    ])
    expectContains(result.text, " --fault 'partition n0,n1|n2 0.5..1; kill n2 1..1.5'")
    let options = try String(contentsOf: store.appending(path: "latest/options.json"), encoding: .utf8)
    expectContains(options, #""partition n0,n1|n2 0.5..1""#)
    expectContains(options, #""kill n2 1..1.5""#)
    let history = try String(contentsOf: store.appending(path: "latest/history.jsonl"), encoding: .utf8)
    expectContains(history, #""kind":"scripted","isolated":{"n0":["n2"],"n1":["n2"],"n2":["n0","n1"]}"#)
    try expectContains(
      String(contentsOf: store.appending(path: "latest/index.html"), encoding: .utf8), "partition (scripted)")
  }
}
