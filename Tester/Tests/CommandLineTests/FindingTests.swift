import Foundation
import TesterSupport
import Testing

/// A finding is shown once and at once, and has the same command in every report.
@Suite(.threaded) final class FindingTests {
  let directory: URL = TestPath.temporary()

  /// The built-in nodes are not serializable.
  private static let failing: [String] =
    "simulate -w txn-rw-register --consistency-models serializable --node-count 2 --time-limit 1 --rate 30 --key-count 2 --latency 200"
    .components(separatedBy: " ")

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }
  deinit { try? FileManager.default.removeItem(at: directory) }

  func run(_ arguments: [String]) throws -> [String] {
    try output(of: Files.executable("eddy"), arguments, in: directory).text.split(separator: "\n").map {
      String($0)
    }
  }

  func values(of label: String, in lines: [String]) -> [String] {
    lines.filter { $0.hasPrefix(label) }.map { String($0.dropFirst(label.count)) }
  }

  func text(of file: String) throws -> String {
    try String(contentsOf: directory.appending(path: file), encoding: .utf8)
  }

  /// The path of the page that `eddy open` opens, relative to the directory.
  func openedPage(_ name: String...) throws -> String {
    let lines: [String] = try output(
      of: "/usr/bin/env", ["BROWSER=true", Files.executable("eddy"), "open"] + name, in: directory
    ).text.components(separatedBy: "\n")
    return lines[0].replacing("Page: \(directory.resolvingSymlinksInPath().path)/", with: "")
  }

  @Test func aRunEndsWithItsVerdictAndRepeatsTheUsersCommand() throws {
    let lines: [String] = try run(
      Self.failing + ["--seed=1", "--no-reruns", "--junit", "a.xml", "--sarif", "a.sarif"])
    let command: String = (["eddy"] + Self.failing + ["--seed", "1"]).joined(separator: " ")
    expectEqual(values(of: "replay: ", in: lines), [command])
    expectEqual(values(of: "Invalid: ", in: lines), values(of: "Invalid: ", in: lines.suffix(1)))
    expectContains(lines.last ?? "", "Invalid: ")
    for file in ["a.xml", "a.sarif", "store/latest/results.json", "store/latest/index.html"] {
      try expectContains(text(of: file), command)
    }
    try expectContains(text(of: "store/latest/index.html"), "# all flags: eddy simulate ")
    try expectEqual(values(of: "replay: ", in: run(["replay"])), [command])
  }

  @Test func aFailureInRealTimeHasACommandWithoutReportFlags() throws {
    let test: [String] = ["test", "-w", "echo", "--bin", "/bin/false", "--seed", "1"]
    let command: String = (["eddy"] + test).joined(separator: " ")
    try expectEqual(values(of: "replay: ", in: run(test + ["--junit", "a.xml"])), [command])
    try expectLacks(text(of: "a.xml"), "--junit")
    try expectEqual(
      values(of: "replay: ", in: run(["challenge", "1", "--bin", "/bin/false"])),
      ["eddy challenge 1 --bin /bin/false"])
  }

  @Test func aSweepShowsEachFailureOnceBeforeItsLaterSeeds() throws {
    let lines: [String] = try run(
      Self.failing + ["--seeds", "1..3", "--jobs", "1", "--no-reruns", "--findings", "a.jsonl"])
    let names: [Substring] = values(of: "FAILED  ", in: lines).map { $0.prefix { $0 != ":" } }
    expectEqual(names.count, Set(names).count)
    let first: Int = try require(lines.firstIndex { $0.hasPrefix("seed ") })
    expectContains(lines[first + 1], "FAILED  ")
    expectEqual(values(of: "Invalid: ", in: lines).count, 1)
    expectContains(lines.last ?? "", "Invalid: ")
    expectEmpty(values(of: "Never varied", in: lines))
    try expectEqual(values(of: "Page: ", in: lines), [openedPage()])

    let summary: [String] = try run(["summary", "a.jsonl"])
    expectEqual(Set(values(of: "replay: ", in: summary)), Set(values(of: "replay: ", in: lines)))
    expectEqual(Set(values(of: "FAILED  ", in: summary)), Set(values(of: "FAILED  ", in: lines)))
    let page: String = try text(of: openedPage())
    expectContains(page, "Invalid: \(names.min() ?? "")")
  }

  @Test func openShowsTheReportOfACheck() throws {
    let history: String =
      #"{"process": 0, "type": "ok", "f": "read", "value": ["x", 1], "start": 1, "end": 2}"#
    try history.write(to: directory.appending(path: "h.jsonl"), atomically: false, encoding: .utf8)
    for _ in 1...2 {
      let check: [String] = try run(["check", "h.jsonl", "--check", "lin-kv"])
      try expectEqual(values(of: "Page: ", in: check), [openedPage()])
      try expectEqual(values(of: "Page: ", in: check), [openedPage("lin-kv")])
      let simulation: [String] = try run(["simulate", "-w", "echo", "--time-limit", "1"])
      try expectEqual(values(of: "Page: ", in: simulation), [openedPage()])
    }
  }
}
