import EddyHistory
import EddyTiming
import EddyWire
import TesterSupport
import Testing

/// Logs with `eddy_operation` lines. Single quotes stand for double quotes.
@Suite(.threaded) struct OperationFilesTests {
  private struct Outcome {
    let history: History
    let report: InputReport

    var values: [String] { history.clientEntries.map { $0.value?.description ?? "" } }
    var milliseconds: [Int] { history.clientEntries.map { $0.time.nanoseconds / 1_000_000 } }
    func has(_ ambiguity: LineAmbiguity) -> Bool { !ambiguity.entries(in: history).isEmpty }
  }

  private func read(_ texts: String..., unit: TimeUnit? = nil, chunk: Int = 7) throws -> Outcome {
    var files = OperationFiles()
    for (number, text) in texts.enumerated() {
      files.begin("f\(number)")
      let bytes = Array(text.replacing("'", with: "\"").replacing("`", with: "'").utf8)
      for start in stride(from: 0, to: bytes.count, by: chunk) {
        try bytes[start...].prefix(chunk).withUnsafeBytes { try files.feed($0) }
      }
      files.end()
    }
    return Outcome(history: try files.history(unit: unit), report: files.report)
  }

  private static let invocation = "{'eddy_operation': {'type': 'invoke', 'f': 'write', 'value': [1, 'a b']}}"
  private static let escaped = invocation.replacing("'", with: #"\'"#)

  private func write(at start: String, _ end: String, process: Int = 0) -> String {
    [("invoke", start), ("ok", end)].map {
      "{'eddy_operation': {'process': \(process), 'type': '\($0)', 'f': 'write', 'value': 1, 'time': \($1)}}\n"
    }.joined()
  }

  @Test(arguments: [
    invocation, "web-1  | \(invocation)", "\u{1B}[36mweb-1  |\u{1B}[0m \(invocation)\u{1B}[0m\r",
    "2026-01-01 10:00:00,123 INFO [eddy_operation] {main} \(invocation) (test.py:7)", "'x' \(invocation)",
    #"{'log': '\#(escaped)\n', 'stream': 'stdout'}"#, "{'level': 'info', 'msg': 'got \(escaped)'}",
    "web-1 | {'level': 'info', 'fields': \(invocation)}", "level=info msg='\(escaped)' line=7",
    "[\(invocation)]",
    "{'type': 'invoke', 'f': 'write', 'value': [1, 'a b']}",
    invocation.replacing("eddy_operation", with: "EddyOperation"),
    "\u{FEFF}\(invocation)",
  ])
  func `an operation is found in a line of any logger`(line: String) throws {
    let outcome = try read(line + "\n")
    expectEqual(outcome.values, [#"[1,"a b"]"#])
    expectEqual(outcome.history.count, 1)
    expectEmpty(outcome.report.warnings)
    expectEmpty(outcome.report.gaps)
  }

  @Test(arguments: [
    String(invocation.dropLast()), String(invocation.dropFirst(20)), invocation.prefix(12) + invocation,
    invocation.replacing("'", with: "`"), "up\n{:process 0, :type :invoke, :f :write}",
    "  'eddy_operation': {",
    invocation.replacing("eddy_operation", with: "eddy_op"), "eddy_operation: type=invoke f=write",
    "{'msg': '\(escaped.dropLast(9))'}", invocation.replacing("'f'", with: "'time': 'noon', 'f'"),
    invocation.replacing("'f'", with: "'final': 'maybe', 'f'"),
    "{'eddy_operation': {'type': 'invoke', 'f': 'acquire', 'lock': 'a'}}",
    "{'eddy_operation': {'type': 'invoke', 'f': 'read'}}\n{'eddy_operation': {'type': 'ok', 'result': 5}}",
  ])
  func `a line that only resembles an operation cannot be used`(line: String) throws {
    expectTrue(try read(line + "\n").has(.unusable))
  }

  @Test func `other lines and unknown fields are reported`() throws {
    let outcome = try read(
      "starting\n\n{'type': 'info', 'message': 'up'}\n\(Self.invocation.replacing("'f'", with: "'host': 1, 'f'"))\n"
    )
    expectEqual(outcome.history.count, 1)
    expectEmpty(outcome.report.gaps)
    expectEqual(
      outcome.report.warnings,
      [
        "f0: ignored 2 lines without an operation (lines 1, 3)",
        #"ignored unknown field of operations: "host" (first at f0:4)"#,
      ])
  }

  @Test(arguments: [
    ("'unseen': {}, 'poll-ms': 1000", 0), ("'exception': {}, 'error': 'x'", 0), ("'exception': {}", 1),
  ])
  func `the fields that Maelstrom writes cause no warning`(fields: String, warnings: Int) throws {
    let outcome: Outcome = try read(Self.invocation.replacing("'f'", with: "\(fields), 'f'") + "\n")
    expectEqual(outcome.report.warnings.count, warnings)
  }

  @Test func `a log keeps faults, clients and completions without an invocation`() throws {
    let lines: String = """
      {'process': 0, 'type': 'ok', 'f': 'read', 'client': 'c1', 'time': 2}
      {'process': 'nemesis', 'type': 'info', 'f': 'shake', 'time': 1}
      """
    let outcome = try read(lines)
    expectEqual(outcome.history.map(\.function), ["shake", "read"])
    expectEqual(outcome.history.last?.client, "c1")
    expectContains(outcome.report.warnings.joined(), "no preceding invocation")
  }

  @Test func `a line that Docker has split is joined`() throws {
    let long = Self.escaped.replacing("a b", with: String(repeating: "a", count: 20_000)) + #"\n"#
    let lines = [long.prefix(16_384), long.dropFirst(16_384)].map { "{'log': '\($0)', 'stream': 'stdout'}\n" }
    try expectEqual(read(lines.joined(), chunk: 4_096).values.map(\.count), [20_006])
    try expectEqual(read(lines[0], chunk: 4_096).report.gaps.count, 1)
  }

  @Test func `a cut line leaves a gap, and missing operations if other files continue`() throws {
    let cut = write(at: "1.0", "2.0").dropLast(9)
    try expectEqual(read(String(cut)).report.gaps.count, 1)
    expectTrue(try !read(String(cut)).has(.missingInput))
    expectTrue(try read(String(cut), write(at: "3.0", "4.0")).has(.missingInput))
  }

  @Test func `zeros in place of lines are missing operations`() throws {
    expectTrue(try read(String(repeating: "\0", count: 100) + Self.invocation).has(.missingInput))
    try expectEqual(read("\0\0" + Self.invocation).report.warnings.count, 1)
  }

  @Test func `a line that Kubernetes has split is joined`() throws {
    let lines = [("P", Self.invocation.prefix(30)), ("F", Self.invocation.dropFirst(30))]
    try expectEqual(
      read(lines.map { "2026-01-01T10:00:00Z stdout \($0) \($1)\n" }.joined()).values, [#"[1,"a b"]"#])
  }

  @Test(arguments: ["%-1 | ", "[pod/%/app] ", "%.1.abc@host    | "])
  func `a log that lists one container after the other has no certain order`(prefix: String) throws {
    let ok = "{'eddy_operation': {'type': 'ok'}}"
    func log(_ lines: (String, String)...) -> String {
      lines.map { prefix.replacing("%", with: $0) + $1 + "\n" }.joined()
    }
    expectTrue(
      try read(log(("a", Self.invocation), ("a", ok), ("b", Self.invocation), ("b", ok))).has(.uncertainOrder)
    )
    expectTrue(
      try !read(log(("a", Self.invocation), ("b", Self.invocation), ("a", ok), ("b", ok))).has(
        .uncertainOrder))
  }

  /// A last line that needs a guess sends the whole file down the general path.
  @Test func `ordinary lines are paired as all other lines are`() throws {
    var random = SeededGenerator(seed: 3)
    for _ in 0..<100 {
      var open: [String: String] = [:]
      let lines = (0..<30).map { _ in
        let process = random.pick(["'process': 1, ", "'process': 'a', ", "'process': 0, ", ""])!
        let value = random.pick(["", ", 'value': 5", ", 'value': ['k', 2]", ", 'value': [['r', 1, null]]"])!
        let extra = random.pick([
          "", "", ", 'node': 'n1'", ", 'final': true", ", 'error': 'x'", ", 'key': 'k'", ", 'client': 'c1'",
        ])!
        let function = "'f': '\(random.pick(["read", "cas", "add"])!)'"
        let fields =
          open.removeValue(forKey: process).map {
            "'type': '\(random.pick(["ok", "fail", "info"])!)'" + (random.chance(0.5) ? ", \($0)" : "")
          }
        if fields == nil { open[process] = function }
        return
          "{'eddy_operation': {\(process)\(fields ?? "'type': 'invoke', \(function)")\(value)\(extra)}}\n"
      }.joined()
      let quick = try read(lines).history
      let general = try read(lines + "{'eddy_operation': {'type': 'ok', 'process': 'stray'}}\n").history
      expectEqual(HistoryFile.encode(quick), HistoryFile.encode(History(general.dropLast())), "\(lines)")
      expectEqual(quick.source.clientNames, general.source.clientNames)
      var writer = JSONWriter()
      quick.write(from: 0, into: &writer)
      expectEqual(writer.bytes, HistoryFile.encode(quick))
    }
  }

  @Test func `containers have separate processes, under their own names`() throws {
    let line = Self.invocation.replacing("'f'", with: "'process': 'w', 'f'")
    let history = try read("a-1 | \(line)\nb-1 | \(line)\n").history
    expectEqual((0..<2).map(history.clientName), ["process w", "process w in b-1"])
    expectEqual((0..<2).map(history.place), ["f0:1", "f0:2"])
  }

  @Test(arguments: [
    ("1766000000", "1766000002"), ("1766000000000", "1766000002000"),
    ("1766000000000000", "1766000002000000"),
    ("1766000000000000000", "1766000002000000000"), ("1766000000.25", "1766000002.25"),
    ("1.766e12", "1.766000002e12"),
    ("'1766000000000'", "'1766000002000'"), ("'2024-02-29T23:59:59Z'", "'2024-03-01T01:00:01+01:00'"),
    ("'2025-12-31 23:59:59.5'", "'2026-01-01 00:00:01.500'"), ("'2025-12-17T19:33:20Z'", "1766000002000"),
  ])
  func `dates and Unix times tell their unit`(start: String, end: String) throws {
    let outcome = try read(write(at: start, end))
    expectEqual(outcome.milliseconds, [0, 2_000])
    expectEqual(outcome.history.source.assumedTimeUnit, nil)
  }

  @Test func `other numbers have a default unit, or the given unit`() throws {
    try expectEqual(read(write(at: "1", "2.5")).milliseconds, [1_000, 2_500])
    // As Unix times these would be 15 years apart.
    let relative = try read(write(at: "1500000000", "2000000000"))
    expectEqual(relative.milliseconds, [1_500, 2_000])
    expectEqual(relative.history.source.assumedTimeUnit, .nanoseconds)
    let given = try read(write(at: "1", "2.5"), unit: .milliseconds)
    expectEqual(given.milliseconds, [1, 2])
    expectEqual(given.history.source.assumedTimeUnit, nil)
  }

  @Test func `a clock of whole seconds overlaps a finer clock`() throws {
    let outcome = try read(write(at: "1766000000500", "1766000000600"), write(at: "1766000000", "1766000000"))
    expectEqual(outcome.history.map(\.kind), [.invoke, .invoke, .ok, .ok])
  }

  @Test(arguments: [
    ("1766000000000", "5"), ("'2026-01-01T10:00:00Z'", "5"),
    ("'2026-01-01T10:00:00'", "'2026-01-01T10:00:00Z'"),
  ])
  func `different clocks are rejected`(one: String, other: String) {
    #expect(throws: MalformedEntry.self) {
      try read(write(at: one, one), write(at: other, other))
    }
  }

  @Test func `a clock that was set back is told from shuffled lines`() throws {
    let lines = (0..<20).map { write(at: "\($0).1", "\($0).2") }
    let setBack = try read((lines[10...] + lines[..<10]).joined())
    expectTrue(setBack.has(.uncertainOrder))
    expectContains(setBack.report.warnings.first, "f0:21")
    let reversed = try read(lines.reversed().joined())
    expectTrue(!reversed.has(.uncertainOrder))
    try expectEqual(reversed.milliseconds, read(lines.joined()).milliseconds)
  }
}
