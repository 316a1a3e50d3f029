import Foundation
import TesterSupport
import Testing

/// `eddy check` on files of `eddy_operation` lines.
@Suite(.threaded) final class OperationFileTests {
  private let directory = TestPath.temporary()

  init() throws {
    try FileManager.default.createDirectory(
      at: directory.appending(path: "in"), withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// Writes a file, and returns its path. Single quotes stand for double ones, and members for a line of an operation.
  @discardableResult
  private func file(_ name: String, _ lines: [String], encoding: String.Encoding = .utf8) throws -> String {
    let text = lines.map { $0.hasPrefix("'") ? "{'eddy_operation': {\($0)}}" : $0 }.joined(separator: "\r\n")
    let path = directory.appending(path: "in/\(name)")
    try text.replacing("'", with: "\"").write(to: path, atomically: false, encoding: encoding)
    return path.path
  }

  private func check(_ arguments: String...) throws -> (code: Int32, text: String) {
    try eddy(["check", "--store", directory.appending(path: "store").path] + arguments)
  }

  private static func operation(_ members: String, _ start: String, _ end: String, result: String? = nil)
    -> [String]
  {
    [
      "'type': 'invoke', 'process': 0, 'time': \(start), \(members)",
      "'type': 'ok', 'process': 0, 'time': \(end)" + (result.map { ", 'value': \($0)" } ?? ""),
    ]
  }

  private let stale = [
    "starting", "{'antithesis_setup': {'status': 'complete'}}",
    "'type': 'invoke', 'f': 'write', 'value': ['x', 1]",
    "'type': 'ok'", "'type': 'invoke', 'f': 'read', 'node': 'db:1'", "'type': 'ok', 'value': ['x', 0]",
  ]

  @Test func `a file is judged, and its stored run again by the same judge`() throws {
    let first = try check(
      file("sdk.jsonl", stale, encoding: .utf16), "--check", "lin-kv", "--initial-value", "0")
    expectEqual(first.code, 1, "\(first.text)")
    expectContains(first.text, "operation 1 had already written 1")
    let page = try require(first.text.firstMatch(of: /Page: (.*)\/index.html/)?.1)
    let again = try check(String(page))
    expectEqual(again.code, 1, "\(again.text)")
    expectContains(again.text, "operation 1 had already written 1")
  }

  @Test func `the assertions of a file are judged without a judge, also in its stored run`() throws {
    let failure =
      "{'antithesis_assert': {'assert_type': 'always', 'id': 'sum', 'hit': true, 'must_hit': true, 'condition': false}}"
    let first = try check(file("sdk.jsonl", ["starting", failure]))
    expectEqual(first.code, 1, "\(first.text)")
    expectLacks(first.text, "starting")
    try expectEqual(
      check(String(try require(first.text.firstMatch(of: /Page: (.*)\/index.html/)?.1))).code, 1)
  }

  @Test func `clients that do not overlap share a column of the page`() throws {
    let lines = (0..<20).flatMap { client in
      ["'type': 'invoke', 'f': 'read', 'process': \(client + 1)", "'type': 'ok', 'process': \(client)"]
    }
    let output = directory.appending(path: "out")
    let path = try file("a.jsonl", ["'type': 'invoke', 'f': 'read', 'process': 0"] + lines)
    try expectEqual(
      check(path, "--check", "register", "--initial-value", "null", "--output", output.path).code, 0)
    let page = try String(contentsOf: output.appending(path: "index.html"), encoding: .utf8)
    expectEqual(Set(page.matches(of: /"thread":(\d+)/).map(\.1)), ["0", "1"])
  }

  @Test func `flags that name no judge, or do not fit it, are refused`() throws {
    let path = try file("sdk.jsonl", stale)
    try expectContains(check(path).text, "Its operations fit kv, lin-kv, register and seq-kv")
    try expectEqual(check(path, "-w", "lin-kv").code, 1)
    try expectContains(check(path, "--check", "lin-kv", "--total", "5").text, "--total requires --check bank")
  }

  @Test func `a damaged line is named, and a last one that is cut off is left out`() throws {
    let cut = "{'eddy_operation': {'type': 'inv"
    let damaged = try check(file("a.jsonl", [cut] + stale), "--check", "lin-kv")
    expectEqual(damaged.code, 2, "\(damaged.text)")
    expectContains(damaged.text, "a.jsonl, line 1")
    let short = try check(file("a.jsonl", stale + [cut]), "--check", "lin-kv")
    expectEqual(short.code, 1, "\(short.text)")
    expectContains(short.text, "truncated at line 7")
  }

  @Test(arguments: [("1798000001.5", 0), ("1798000002", 2), ("1798000002.5", 1)])
  func `files are joined by their times, and equal times overlap`(start: String, code: Int32) throws {
    let writer = try file(
      "a.jsonl", Self.operation("'f': 'write', 'value': 1", "1798000001.25", "1798000002"))
    let reader = try file("b.jsonl", Self.operation("'f': 'read'", start, "1798000003", result: "null"))
    try expectEqual(check(writer, reader, "--check", "register").code, code)
    try expectEqual(check(directory.appending(path: "in").path, "--check", "register").code, code)
    try file("c.jsonl", stale)
    try expectContains(
      check(directory.appending(path: "in").path, "--check", "register").text,
      #"line 3: missing field "time""#)
  }

  @Test func `an order that a coarse clock leaves open proves nothing`() throws {
    try file(
      "a.jsonl",
      Self.operation("'f': 'write', 'value': 1", "1", "2")
        + Self.operation("'f': 'read'", "2", "3", result: "1"))
    try file("b.jsonl", Self.operation("'f': 'read'", "1", "2") + Self.operation("'f': 'read'", "2", "3"))
    let result = try check(directory.appending(path: "in").path, "--check", "register")
    expectEqual(result.code, 2, "\(result.text)")
    expectContains(result.text, "higher resolution")
  }

  @Test func `other formats have the new judges, and keys beside values`() throws {
    let path = try file(
      "history.edn",
      [
        "{:process 0, :type :invoke, :f :append, :key '0', :value 'x'}",
        "{:process 0, :type :ok, :f :append, :key '0', :value 'x'}",
        "{:process 1, :type :invoke, :f :get, :key '0', :value nil}",
        "{:process 1, :type :ok, :f :get, :key '0', :value 'ax'}",
      ])
    try expectEqual(check(path, "--check", "kv").code, 1)
    try expectEqual(check(path, "--check", "kv", "--initial-value", #""a""#).code, 0)
  }

  @Test(arguments: [
    ("bank --total 10", "'f': 'read'", "{'a': 4, 'b': 5}"), ("mutex", "'f': 'acquire'", "null"),
    ("lease --lease-duration 100", "'f': 'acquire'", "null"), ("queue --fifo", "'f': 'dequeue'", "7"),
  ])
  func `a judge gets its parameters`(flags: String, members: String, result: String) throws {
    try file("a.jsonl", Self.operation(members, "1", "2", result: result))
    try file("b.jsonl", Self.operation(members, "3", "4", result: result))
    let arguments = ["check", directory.appending(path: "in").path, "--store", directory.path, "--check"]
    let found = try eddy(arguments + flags.split(separator: " ").map(String.init))
    expectEqual(found.code, 1, "\(found.text)")
  }
}
