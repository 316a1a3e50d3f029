import EddyRun
import EddyWire
import Foundation
import TesterSupport
import Testing

/// The same operations have one verdict in each form. Single quotes stand for double quotes.
@Suite(.threaded) final class HistoryFormTests {
  private let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// - Parameter lines: The fields of each line but its time, in the order of events. The forms that Eddy sorts list one
  ///   client after the other.
  func expect(_ code: Int32, of lines: [String], _ flags: String, ways: [String]) throws {
    func objects(from start: Int) -> [String] {
      lines.enumerated().map { "{\($1), 'time': \(start + $0 * 1_000_000)}" }
    }
    func byClient(_ lines: [String]) -> [String] { lines.sorted { $0.prefix(13) > $1.prefix(13) } }
    func indexed(_ lines: [String]) -> [String] {
      lines.enumerated().map { "{'index': \($0), \($1.dropFirst())" }
    }
    func edn(_ lines: [String]) -> [String] {
      lines.map { $0.replacing(/'(\w+)':/) { ":\($0.1)" }.replacing("null", with: "nil") }
    }
    let (plain, shifted) = (objects(from: 0), objects(from: 1_790_000_000_000_000_000))
    let files: [String: [String]] = [
      "bare": byClient(plain), "shifted": byClient(shifted),
      "wrapped": byClient(plain).map { "{'eddy_operation': \($0)}" },
      "indexed": indexed(plain),
      "array": ["[", plain.joined(separator: ",\n"), "]"], "edn": edn(plain), "shifted-edn": edn(shifted),
      "regrouped": indexed(byClient(plain)), "regrouped-edn": edn(indexed(byClient(shifted))),
      "untimed": lines.map { "{\($0)}" }, "tied": lines.map { "{\($0), 'time': 5}" },
    ]
    for (name, lines) in files {
      try Data((lines.joined(separator: "\n") + "\n").replacing("'", with: "\"").utf8).write(
        to: directory.appending(path: name))
    }
    let prelude: String =
      "check() { '\(Files.executable("eddy"))' check \"$@\" --store d/store --check \(flags); }; rm -rf d; mkdir d; "
    for way in ways {
      let result = try output(of: "/bin/bash", ["-c", prelude + way], in: directory)
      expectEqual(result.code, code, "\(way): \(result.text)")
    }
  }

  /// The lines of operations such as `0 read 'key': 1 => 'value': 2`. One without `=>` is the fields of a line.
  static func lines(_ script: String) -> [String] {
    script.split(separator: "; ").flatMap { operation -> [String] in
      guard
        let (_, process, function, asked, result) = operation.wholeMatch(of: /(\d) (\w+) ?(.*?) ?=> ?(.*)/)?
          .output
      else { return [String(operation)] }
      return [("invoke", asked), ("ok", result)].map {
        "'process': \(process), 'type': '\($0)', 'f': '\(function)'" + ($1.isEmpty ? "" : ", \($1)")
      }
    }
  }

  static let writes: String = "0 write 'value': 1 =>; 1 write 'value': 2 =>; "

  /// Checkers, operations, and the right and the wrong text for `?`. `#` is a seeded number.
  private static let scripts: [(checkers: String, script: String, right: String, wrong: String)] = [
    ("register", "0 write 'value': 1 =>; 1 write 'value': # =>; 0 read => 'value': ?", "#", "1"),
    (
      "lin-kv kv",
      "0 put 'key': 1, 'value': 'a' =>; 1 put 'key': 1, 'value': '#' =>; 0 get 'key': 1 => 'value': '?'", "#",
      "a"
    ),
    ("seq-kv", "0 write 'value': 1 =>; 0 write 'value': # =>; 0 read => 'value': ?", "#", "1"),
    (
      "mutex lease",
      "0 acquire 'key': 'a' =>; 1 acquire 'key': '?' =>; 0 release 'key': 'a' =>; 2 acquire 'key': 'a' =>",
      "b#", "a"
    ),
    (
      "queue-at-least-once queue-at-most-once queue-exactly-once",
      "0 enqueue 'value': # =>; 1 dequeue => 'value': ?", "#", "1"
    ),
    ("g-set", "0 add 'value': # =>; 1 read 'final': true => 'value': [?]", "#", ""),
    ("broadcast", "0 broadcast 'value': # =>; 1 read 'final': true => 'value': [?]", "#", ""),
    ("g-counter pn-counter", "0 add 'value': # =>; 1 read 'final': true => 'value': ?", "#", "0"),
    ("echo", "0 echo 'value': # => 'value': ?", "#", "1"),
    ("unique-ids", "0 generate => 'value': #; 1 generate => 'value': ?", "1", "#"),
    (
      "bank bank-total",
      "0 read => 'value': {'a': #, 'b': 0}; 1 transfer 'value': {'from': 'a', 'to': 'b', 'amount': #} =>; "
        + "0 read 'final': true => 'value': {'a': ?, 'b': #}", "0", "#"
    ),
    (
      "txn-list-append",
      "0 txn 'value': [['append', 1, #]] =>; 1 txn 'value': [['r', 1, null]] => 'value': [['r', 1, [?]]]",
      "#", "1"
    ),
    (
      "txn-rw-register",
      "0 txn 'value': [['w', 1, #]] =>; 1 txn 'value': [['r', 1, null]] => 'value': [['r', 1, ?]]", "#",
      "null"
    ),
    (
      "long-fork",
      "0 txn 'value': [['w', 1, #]] =>; 1 txn 'value': [['w', 2, #]] =>; "
        + "2 txn 'value': [['r', 1, null], ['r', 2, null]] => 'value': [['r', 1, #], ['r', 2, null]]; "
        + "3 txn 'value': [['r', 1, null], ['r', 2, null]] => 'value': [['r', 1, ?], ['r', 2, #]]", "#",
      "null"
    ),
    (
      "kafka",
      "0 send 'value': [['send', 'k', #]] => 'value': [['send', 'k', [0, #]]]; "
        + "1 poll 'value': [['poll']] => 'value': [['poll', {'k': [[0, ?]]}]]", "#", "1"
    ),
  ]

  @Test(arguments: ["mutex"]) func `a checker has one verdict`(checker: String) throws {
    try expectOneVerdict(of: checker, ways: ["check bare", "check wrapped", "check array", "check edn"])
  }

  /// Checks a right and a wrong history in each way.
  func expectOneVerdict(of checker: String, ways: [String]) throws {
    let row = try require(Self.scripts.first { $0.checkers.split(separator: " ").contains(checker[...]) })
    var random = SeededGenerator(seed: checker.utf8.reduce(0) { $0 + UInt64($1) })
    for (text, code) in [(row.right, 0 as Int32), (row.wrong, 1)] {
      let script: String = row.script.replacing("?", with: text).replacing(
        "#", with: "\(2 + random.below(1_000))")
      var lines: [String] = Self.lines(script)
      // Failed attempts of other clients overlap the operations.
      let first: String = String(Self.lines(row.script.replacing("#", with: "9999"))[0].drop { $0 != "," })
      for process in 5...9 {
        let attempt: String = first.replacing("9999", with: "999\(process)")
        let end: Int = random.below(lines.count - 1)
        lines.insert(
          "'process': \(process)" + attempt.replacing("invoke", with: checker == "echo" ? "info" : "fail"),
          at: end)
        lines.insert("'process': \(process)" + attempt, at: random.below(end + 1))
      }
      try expect(code, of: lines, checker == "lease" ? "lease --lease-duration 9" : checker, ways: ways)
    }
  }

  @Test func `a verdict that depends on indices or times is unknown, also in the stored run`() throws {
    let lines: [String] = Self.lines(Self.writes + "0 read => 'value': 1")
    let ways: [String] = [
      "check regrouped", "check regrouped-edn; check d/store/*/2*", "(echo up; cat regrouped) | check -",
      "sed s/4000000/2999999/ indexed | check -",
    ]
    try expect(2, of: lines, "register", ways: ways)
    try expect(1, of: lines, "register", ways: ["sort -srk4,4 indexed | check -"])
  }

  @Test func `a CSV file is read, or said to have no header`() throws {
    let rows: String = #"write,1,1,2\nread,,3,4\n"#
    let way: String = #"printf 'f,value,start,end\n\#(rows)' > d/calls.csv; echo up > d/db.log; check d"#
    try expect(1, of: [], "register", ways: [way])
    let unusable: String = #"printf 'f,start,end\nread,2,1\n' | check - | grep 'is before'"#
    try expect(0, of: [], "register", ways: [unusable])
    try expect(0, of: [], "register", ways: ["printf '\(rows)' > d/a.csv; check d 2>&1 | grep 'no header'"])
  }

  @Test(arguments: [
    #"{"process": "nemesis", "type": "info", "f": "kill", "time": "2026-01-01T10:00:00Z"}"#,
    #"{"level": "debug", "f": "main.go", "msg": "hi"}"#, #"{"process": 7, "f": "main.go", "msg": "hi"}"#,
  ])
  func `a line of another program changes no verdict`(line: String) throws {
    try expect(
      0, of: Self.lines(Self.writes + "0 read => 'value': 2"), "register",
      ways: ["sed '2a \(line)' bare | check -"])
  }

  @Test func `a plain file whose reads all fail is invalid`() throws {
    let read: String =
      "'process': 0, 'type': 'invoke', 'f': 'read'; 'process': 0, 'type': 'fail', 'f': 'read'"
    try expect(1, of: Self.lines(Self.writes + read), "lin-kv", ways: ["check bare", "check edn"])
  }

  @Test(arguments: [true, false]) func `a session is the same in each form`(hasProcess: Bool) throws {
    let read: String = "0 txn 'value': [['r', 1, null]] => 'value': [['r', 1, "
    var lines: [String] = Self.lines(
      "0 txn 'value': [['append', 1, 1]] =>; 0 txn 'value': [['append', 2, 1]] =>; \(read)[]]]; \(read)[1]]]")
    lines[3].replace("ok", with: "info")
    try expect(
      1, of: hasProcess ? lines : lines.map { $0.replacing("'process': 0, ", with: "") },
      "txn-list-append --consistency-models strong-session-serializable",
      ways: ["check untimed", "check wrapped", "check edn"])
  }
}
