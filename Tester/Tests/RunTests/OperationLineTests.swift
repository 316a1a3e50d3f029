import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// A history that is made of lines, a millisecond apart. Single quotes stand for double ones.
struct Written {
  var lines = OperationLines()
  var history = History()

  init(_ texts: [String] = []) { for text in texts { add(text) } }

  /// Operations one after the other: the members of an invocation and, behind `=>`, those of its `ok`.
  init(operations: [String]) {
    for operation in operations {
      let parts = operation.split(separator: " => ")
      add("'type': 'invoke', \(parts[0])")
      add("'type': 'ok'" + (parts.count > 1 ? ", \(parts[1])" : ""))
    }
  }

  mutating func add(_ members: String, command: Int? = 0, process: Int = 1, thread: Int = 1) {
    let writer = EventWriter(node: 0, command: command, process: process, thread: thread)
    lines.add(
      "{\(members.replacing("'", with: "\""))}".json, by: writer, on: "client", at: history.count.ms,
      to: &history)
  }

  var processes: [Int] {
    history.compactMap {
      if case .client(let number) = $0.process, $0.kind == .invoke { number } else { nil }
    }
  }

  func judged(by name: String, _ flags: [String: String] = [:]) throws -> CheckResult {
    let plan = try SimulationPlan(flags.merging(["workload": TestOptions.selfDriven, "check": name]) { $1 })
    return try require(WorkloadRegistry.checker(plan.options)).check(history)
  }
}

@Suite(.threaded) struct OperationLineTests {
  /// How the lines of concurrent clients are written.
  enum Writers: CaseIterable {
    case threads, processes, commands
    /// One thread, or any thread and child, with `process`.
    case namedTasks, namedChildren
    /// Any thread or child for each line, without `process`.
    case goroutines, children
  }

  @Test func `a client keeps its number until an outcome is unknown, and no other gets it`() {
    var written = Written([
      "'type': 'invoke', 'f': 'a'", "'type': 'fail'", "'type': 'invoke', 'f': 'a'", "'type': 'info'",
    ])
    written.add("'type': 'invoke', 'f': 'a', 'value': 5")
    written.add("'type': 'invoke', 'f': 'a'", command: 1, process: 2)
    written.lines.abandon(where: { $0.command == 0 }, at: 9.ms, in: &written.history)
    expectEqual(written.processes, [0, 0, 1, 2])
    let last = written.history[6]
    expectEqual(last.kind, .info)
    expectEqual(last.process, .client(1))
    expectEqual(last.value, "5".json)
    expectEqual(last.client, "process 0")
    expectEqual(written.history.count, 7)
  }

  @Test func `a script whose children write its lines is one client`() {
    var written = Written()
    for child in 0..<6 {
      written.add("'type': '\(child % 2 == 0 ? "invoke" : "ok")', 'f': 'a'", process: child)
    }
    expectEqual(written.processes, [0, 0, 0])
    expectEqual(written.history.count, 6)
  }

  @Test(arguments: [
    ("'f': 'read'", "missing field \"type\""), ("'type': 'done'", "must be invoke, ok, fail or info"),
    ("'type': 'invoke'", "missing field \"f\""), ("'type': 'ok', 'f': 'read'", "no pending invocation"),
    ("'type': 'invoke', 'f': 'read', 'process': [1]", "\"process\" must be a string"),
  ])
  func `a line that cannot be used makes even a stored history unknown`(line: String, words: String) throws {
    var written = Written(operations: ["'f': 'read', 'value': [1, null] => 'value': [1, 5]"])
    try expectEqual(written.judged(by: "lin-kv").validity, .invalid)
    written.add(line)
    written.history = try HistoryFile.decode(HistoryFile.encode(written.history))
    try expectContains(written.judged(by: "lin-kv").reason, words)
    expectEqual(written.lines.problems.count, 1)
  }

  @Test func `a judge of sessions does not guess who shares a thread`() throws {
    let written = Written([
      "'type': 'invoke', 'f': 'txn', 'value': [['append', 1, 1]]",
      "'type': 'invoke', 'f': 'txn', 'value': [['r', 1, null]]",
      "'type': 'ok', 'value': [['append', 1, 1]]", "'type': 'ok', 'value': [['r', 1, [1]]]",
    ])
    try expectEqual(written.judged(by: "txn-list-append").validity, .valid)
    let sessions = try written.judged(
      by: "txn-list-append", ["consistency-models": "strong-session-serializable"])
    expectContains(sessions.reason, "\"process\"")
  }

  /// In each case `#` is what was written, or else a wrong result.
  @Test(arguments: [
    ("lin-kv", ["'f': 'write', 'value': ['x', {'a': 5}]", "'f': 'read' => 'value': ['x', {'a': #}]"]),
    ("lin-kv", ["'f': 'put', 'key': 'x', 'value': 5", "'f': 'get', 'key': 'x' => 'value': #"]),
    (
      "lin-kv",
      ["'f': 'write', 'value': {'key': [1], 'value': 5}", "'f': 'read', 'value': {'key': [1]} => 'value': #"]
    ),
    ("lin-kv", ["'f': 'cas', 'value': ['x', null, 5]", "'f': 'read', 'value': 'x' => 'value': #"]),
    ("lin-kv", ["'F': 'write', 'Value': 5, 'Error': ''", "'f': 'read' => 'value': #"]),
    ("register", ["'f': 'write', 'value': [5, 0]", "'f': 'read' => 'value': [#, 0]"]),
    ("strings", ["'f': 'append', 'key': 1, 'value': '5'", "'f': 'get', 'key': 1 => 'value': '#'"]),
    ("g-set", ["'f': 'add', 'value': {'id': 5}", "'f': 'read', 'final': true => 'value': [{'id': #}]"]),
    ("broadcast", ["'f': 'broadcast', 'value': '5'", "'f': 'read' => 'value': ['#']"]),
    (
      "counter",
      [
        "'f': 'add', 'value': 5", "'f': 'read', 'final': true => 'value': 0",
        "'f': 'read', 'final?': true => 'value': #",
      ]
    ),
    ("echo", ["'f': 'echo', 'value': '5' => 'value': '#'"]),
    ("unique-ids", ["'f': 'generate' => 'value': '6'", "'f': 'generate' => 'value': '#'"]),
    (
      "txn-list-append",
      ["'f': 'txn', 'value': [['append', 'x', '5']]", "'f': 'txn' => 'value': [['read', 'x', ['#']]]"]
    ),
    (
      "txn-rw-register",
      ["'value': [['w', {'a': 1}, '5']]", "'value': [['r', {'a': 1}]] => 'value': [['r', {'a': 1}, '#']]"]
    ),
    (
      "kafka",
      [
        "'f': 'send', 'value': [['send', 'x', 5]] => 'value': [['send', 'x', [0, 5]]]",
        "'f': 'poll' => 'value': [['poll', {'x': [[0, #]]}]]",
      ]
    ),
  ])
  func `judges read histories as people write them`(judge: String, operations: [String]) throws {
    for (result, expected) in [("5", Validity.valid), ("6", .invalid)] {
      let found = try Written(operations: operations.map { $0.replacing("#", with: result) }).judged(
        by: judge)
      expectEqual(found.validity, expected, "\(found.json)")
    }
  }

  @Test(arguments: [
    ("lin-kv", "'f': 'write', 'value': {'x': 1}"), ("lin-kv", "'f': 'read', 'value': 'x'"),
    ("lin-kv", "'f': 'append', 'value': ['x', 'a']"),
    ("lin-kv", "'f': 'cas', 'value': [1, [2, 3]] => 'value': false"),
    ("register", "'f': 'cas', 'value': 1"), ("kv", "'f': 'append', 'value': ['x', 1]"),
    ("g-set", "'f': 'read' => 'value': 3"), ("g-counter", "'f': 'add', 'value': '1'"),
    ("unique-ids", "'f': 'generate'"),
    ("txn-list-append", "'f': 'txn', 'value': [['w', 1, 1]]"), ("kafka", "'f': 'send', 'value': ['x', 1]"),
  ])
  func `an entry that does not fit is named with the form`(judge: String, operation: String) throws {
    let reason = try require(Written(operations: [operation]).judged(by: judge).reason)
    expectContains(reason, "(operation ")
    expectContains(reason, "does not fit the \(judge) checker")
    expectContains(reason, "The checker expects `")
  }

  @Test func `a judge without operations says how to write them`() throws {
    for name in CheckerRegistry.names where name != "none" {
      try expectContains(Written().judged(by: name).reason, "{\"eddy_operation\"")
    }
    try expectEqual(Written().judged(by: "none").validity, .valid)
  }

  @Test func `what a set lacks is lost only after final reads`() throws {
    let add = "'f': 'add', 'value': 1"
    try expectEqual(
      Written(operations: [add, "'f': 'read' => 'value': []"]).judged(by: "g-set").validity, .unknown)
    try expectEqual(
      Written(operations: [add, "'f': 'read', 'final': true => 'value': []"]).judged(by: "g-set").names,
      ["lost"])
  }

  @Test(arguments: [
    ("lin-kv", ["'f': 'read' => 'value': ['x', 0]", "'f': 'cas', 'value': [7, [1, 2]]"]),
    ("txn-rw-register", ["'value': [['r', 'x', 0], ['r', 7, 1], ['w', 7, 2]]", "'value': [['r', 7, 2]]"]),
  ])
  func `registers begin with the given values`(judge: String, operations: [String]) throws {
    let written = Written(operations: operations)
    for byKey in [#"{"7": 1}"#, "[[7, 1]]"] {
      try expectEqual(
        written.judged(by: judge, ["initial-value": "0", "initial-values": byKey]).validity, .valid)
    }
    try expectEqual(written.judged(by: judge, ["initial-value": "0"]).validity, .invalid)
  }

  @Test func `the judge is in files and commands only if it is given`() throws {
    let plan = try SimulationPlan([
      "workload": TestOptions.selfDriven, "check": "strings", "initial-value": #""a b""#,
    ])
    try expectEqual(SimulationPlan(json: plan.json), plan)
    expectContains(plan.command, #"--check kv --initial-value '"a b"'"#)
    try expectEqual(SimulationPlan([:]).json["check"], nil)
    #expect(throws: OptionError.self) { try PlanOption.workload.check(TestOptions.selfDriven) }
  }
}
