import Foundation
import TesterSupport
import Testing

/// The ways in which a history reaches `eddy check`.
@Suite(.threaded) final class HistoryInputTests {
  private let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// Runs a script in which `eddy` is the program. The file `h` has these operations, one after the other.
  private func run(_ script: String, _ operations: [(String, result: String)]) throws -> (
    code: Int32, text: String
  ) {
    let lines = operations.flatMap {
      ["'type': 'invoke', \($0)", "'type': 'ok'\($1.isEmpty ? "" : ", \($1)")"]
    }
    let text = lines.map { "{'eddy_operation': {'process': 'alice', \($0)}}\n" }.joined().replacing(
      "'", with: "\"")
    try text.write(to: directory.appending(path: "h"), atomically: false, encoding: .utf8)
    let prelude =
      "eddy() { '\(Files.executable("eddy"))' \"$@\"; }; cd '\(directory.path)'; rm -rf d; mkdir d; "
    return try output(of: "/bin/bash", ["-c", prelude + script])
  }

  /// More than a pipe holds. Only the first operations can be wrong.
  private func register(firstRead: Int) -> [(String, result: String)] {
    [("'f': 'write', 'value': 0", ""), ("'f': 'read'", "'value': \(firstRead)")]
      + (1...1_500).map { ("'f': 'write', 'value': \($0)", "") }
  }

  @Test(arguments: ["cat h | eddy check -"])
  func `every way gives the same verdict`(command: String) throws {
    let valid = try run("\(command) --check register", register(firstRead: 0))
    expectEqual(valid.code, 0, "\(valid.text)")
    expectContains(valid.text, "1,502 operations checked")
    let invalid = try run("\(command) --check register", register(firstRead: 7))
    expectEqual(invalid.code, 1, "\(invalid.text)")
    expectContains(invalid.text, "by process alice at ")
  }

  @Test(arguments: [
    ("cp h d/old.bak", 2), ("mkdir d/sub; cp h d/sub/more.jsonl", 2), ("echo notes > d/README.md", 0),
    ("gzip -k d/h.jsonl", 0),
  ])
  func `a file that is not read is reported, also in the stored run`(setup: String, code: Int32) throws {
    let first = try run(
      "cp h d/h.jsonl; \(setup); eddy check d --check register", Array(register(firstRead: 0).prefix(20)))
    let again = try run("eddy check store/*/2*", [])
    for result in [first, again] {
      expectEqual(result.code, code, "\(result.text)")
      expectContains(result.text, " d/")
    }
  }

  @Test(.needs("xz")) func `a history may be compressed with another program than gzip`() throws {
    try `every way gives the same verdict`(command: "xz -0 < h | eddy check -")
  }

  @Test func `lines that a rotated log repeats do not count twice`() throws {
    let operations = [
      ("'f': 'add', 'value': 1, 'time': 1", "'time': 2"),
      ("'f': 'read', 'final': true, 'time': 3", "'value': 1, 'time': 4"),
    ]
    let result = try run("head -2 h > d/h.log.1; cp h d/h.log; eddy check d --check counter", operations)
    expectEqual(result.code, 2, "\(result.text)")
    expectContains(result.text, "h.log, line 1 repeats")
  }

  @Test func `an exported history does not hide a log that has grown`() throws {
    let script = "head -2 h > d/h.jsonl; eddy check d --check register --output d --edn; cp h d/h.jsonl; "
    let result = try run(script + "eddy check d --check register", register(firstRead: 7))
    expectNotEqual(result.code, 0, "\(result.text)")
    expectContains(result.text, "d/h.jsonl has lines that look like")
  }

  @Test(arguments: [
    // The clock is set back.
    (
      "register",
      [
        ("'f': 'write', 'value': 1, 'time': 50", "'time': 51"),
        ("'f': 'read', 'time': 9", "'value': 1, 'time': 10"),
      ]
    ),
    // The clock is coarse.
    (
      "register",
      [
        ("'f': 'write', 'value': 1, 'time': 1", "'time': 1"),
        ("'f': 'read', 'time': 5", "'value': 1, 'time': 5"),
        ("'f': 'read', 'time': 5", "'value': 1, 'time': 5"),
      ]
    ),
  ])
  func `a rotated log has the verdict of one file`(checker: String, operations: [(String, String)]) throws {
    let whole = try run("eddy check h --check \(checker)", operations)
    let parts = try run(
      "head -n -2 h > d/h.log.1; tail -2 h > d/h.log; eddy check d --check \(checker)", operations)
    expectEqual(parts.code, whole.code, "\(parts.text)")
    expectNotEqual(whole.code, 1, "\(parts.text)")
  }

  @Test func `a copied part without times does not count twice`() throws {
    let operations = (1...3).map { ("'f': 'generate'", "'value': \($0)") }
    let result = try run("head -4 h > d/h.log.1; cp h d/h.log; eddy check d --check unique-ids", operations)
    expectEqual(result.code, 2, "\(result.text)")
  }

  @Test func `a truncated file is not valid, also in the stored run`() throws {
    let first = try run("head -c -9 h | eddy check - --check register", register(firstRead: 0))
    expectEqual(first.code, 2, "\(first.text)")
    expectContains(first.text, "stdin is truncated at line 3004")
    try expectEqual(run("eddy check store/*/2*", []).code, 2)
  }

  @Test func `the stored run keeps the names and lines`() throws {
    _ = try run("eddy check h --check register", register(firstRead: 7))
    let again = try run("eddy check store/*/2* --initial-value 3", [])
    expectContains(
      again.text, "Operation 3 is the `read` by process alice at h:4, invoked at h:3 as operation 2.")
  }

  @Test(arguments: ["register", "lin-kv", "kv"]) func `writes alone are not valid`(checker: String) throws {
    let result = try run("eddy check h --check \(checker)", [("'f': 'put', 'value': ['x', 'a']", "")])
    expectEqual(result.code, 2, "\(result.text)")
    expectContains(result.text, "no read succeeded")
  }

  @Test(arguments: ["lin-kv", "seq-kv"]) func `the initial value of another key proves nothing`(
    checker: String
  ) throws {
    let read = [("'f': 'read', 'value': ['x', null]", "'value': ['x', null]")]
    try expectEqual(run("eddy check h --check \(checker) --initial-values '{\"z\": 1}'", read).code, 2)
  }

  @Test func `a session of seq-kv continues after a timeout`() throws {
    let rows =
      "client,f,key,value,type,start,end ada,write,x,1,ok,1,2 ada,read,y,,info,3,4 ada,read,x,null,ok,5,6"
    let result = try run("printf '%s\\n' \(rows) > h.csv; eddy check h.csv --check seq-kv", [])
    expectContains(result.text, "Process ada wrote 1 to key \"x\" (operation 1), then read null")
  }

  @Test(arguments: ["-w", "--check"]) func `both flags reject a Jepsen history whose reads all fail`(
    flag: String
  ) throws {
    let edn = """
      {:process 0 :type :invoke :f :write :value [0 1]} {:process 0 :type :ok :f :write :value [0 1]}
      {:process 0 :type :invoke :f :read :value [0 nil]} {:process 0 :type :info :f :read :error :refused}
      """
    try expectEqual(run("echo '\(edn)' | eddy check - \(flag) lin-kv", []).code, 1)
    let fault = "{:process :nemesis :type :info :f :shake}"
    try expectEqual(run("echo '\(fault) \(edn)' | eddy check - \(flag) lin-kv", []).code, 2)
  }

  @Test(arguments: [("", 2), ("--time-unit ms", 0), ("--time-unit us", 1), ("--time-unit hours", 64)])
  func `a unit that decides the verdict is asked for`(flags: String, code: Int32) throws {
    let acquires = [
      ("'f': 'acquire', 'value': {'owner': 'a'}, 'time': 100", "'time': 105"),
      ("'f': 'acquire', 'value': {'owner': 'b'}, 'time': 9000", "'time': 9005"),
    ]
    let result = try run("eddy check h --check lease --lease-duration 2 \(flags)", acquires)
    expectEqual(result.code, (code == 64 ? try run("eddy check --bogus", []).code : code), "\(result.text)")
    #expect(code != 2 || result.text.contains("--time-unit ms"), "\(result.text)")
  }
}
