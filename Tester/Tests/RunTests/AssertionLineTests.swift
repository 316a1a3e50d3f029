import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// The driver of a self-driven test without services.
private final class LineDriver: LoadDriver {
  let faultProfile = FaultProfile.services
  let nextDeadline: Instant? = nil
  /// The names of the fields of the last line.
  var names: [String] = []

  func begin(_ run: TestRun) {}
  func advance(_ run: TestRun) {}
  func take(_ event: HostEvent, from node: Int, _ run: TestRun) {}
  func take(_ order: NodeOrder, for node: Int, _ run: TestRun) {}
  func faultsDidChange(_ run: TestRun) {}
  func status(of node: Int) -> NodeStatus { .normal }
  func timeOfLastCheck(_ run: TestRun) -> Instant? { nil }
  func discardsMessages(to destination: String) -> Bool { false }

  func take(_ line: EventLine, _ run: TestRun) {
    names = line.fields.map(\.name)
    run.recordOperations(of: line)
  }

  func results(of run: TestRun, checker: any Checker) -> Results {
    Results(
      selfDriven: run.history, record: run.testRecord, nodes: run.options.nodes, network: nil,
      checker: checker)
  }
}

/// A run that is given lines as programs write them.
private struct Observed {
  let run: TestRun
  let driver = LineDriver()
  var judge: any Checker = NoChecker()

  init(workload: String = TestOptions.selfDriven) throws {
    let options = TestOptions(workload: workload, nodes: ["server", "client"])
    run =
      options.isSelfDriven
      ? TestRun(options, driver: driver)
      : TestRun(options, workload: try require(WorkloadRegistry.workload(options)))
  }

  var results: Results { Results(of: run, checker: judge) }

  @discardableResult
  func write(_ bytes: some Sequence<UInt8>, at milliseconds: Int = 0, command: Int? = nil) -> [String] {
    let now = Instant.zero + .milliseconds(milliseconds)
    Array(bytes).withUnsafeBytes {
      run.observe($0, by: EventWriter(node: 1, command: command), at: now)
    }
    return driver.names
  }

  func write(assertion members: String, at milliseconds: Int = 0, command: Int? = nil) {
    write(#"{"antithesis_assert": {\#(members)}}"#.utf8, at: milliseconds, command: command)
  }

  func add(_ name: String, _ ending: CommandRun.Ending, output: [String] = []) {
    var command = CommandRun(node: 1, name: name, start: .zero)
    (command.end, command.ending, command.output) = (.zero + .seconds(2), ending, output)
    run.testRecord.commands.append(command)
  }
}

private func members(_ type: String, _ name: String, mustHit: Bool = true, _ condition: Bool?) -> String {
  """
  "assert_type": "\(type)", "display_type": "Sometimes", "id": "\(name)", "message": "\(name)", \
  "must_hit": \(mustHit), "hit": \(condition != nil), "condition": \(condition ?? false)
  """
}

@Suite(.threaded) struct AssertionLineTests {
  @Test(arguments: [
    ("always", true, [nil, true] as [Bool?], "passed"), ("always", true, [true, false, true], "failed"),
    ("always", true, [nil], "never seen"), ("always", false, [nil], "passed"),
    ("always", false, [false], "failed"),
    ("sometimes", true, [nil, false], "never seen"), ("sometimes", true, [false, true], "passed"),
    ("reachability", true, [nil], "never seen"), ("reachability", true, [false], "passed"),
    ("reachability", false, [nil], "passed"), ("reachability", false, [true], "failed"),
    ("reachability", false, [false], "failed"),
  ])
  func anAssertionIsJudgedByItsTypeAndMustHit(
    type: String, mustHit: Bool, conditions: [Bool?], outcome: String
  ) throws {
    for workload in [TestOptions.selfDriven, "echo"] {
      let test = try Observed(workload: workload)
      for condition in conditions { test.write(assertion: members(type, "a", mustHit: mustHit, condition)) }
      expectEqual(test.results.checks.first?.outcome.rawValue, outcome)
      expectEqual(test.results.assertions?.validity, outcome == "failed" ? .invalid : .valid)
      expectEqual(test.results.validity == .invalid, outcome == "failed")
    }
  }

  @Test func aValidRunKeepsOnlyWhatCouldHideABug() throws {
    let test = try Observed()
    test.add("anytime_sum.py", .exited(code: 0))
    test.write(assertion: members("sometimes", "retried", false))
    let notes: [Diagnostic] = [.note(.ignoredKeys, "Usual."), .note(.composeFile, "Odd. Look.")]
    let expected: String = """
      note: Odd. Look.
      Passed: 1 test command. Never seen: "retried".
      Valid: all checks passed.
      """
    let lines: [String] = test.results.report(notes: notes, isVerbose: false) + [test.results.verdictLine]
    expectEqual(lines.joined(separator: "\n"), expected)
    expectContains(test.results.report(notes: notes, isVerbose: true).joined(), "note: Usual.")
  }

  @Test func aFailureHasItsMessageInstantWriterPlaceAndDetails() throws {
    let test = try Observed()
    test.add("anytime_sum.py", .exited(code: 0))
    let place =
      #""location": {"file": "bank.py", "function": "check", "begin_line": 12}, "details": {"sum": 99}"#
    test.write(assertion: members("always", "balance", false) + ", " + place, at: 1500, command: 0)
    let anomaly = try require(test.results.anomalies.first)
    expectEqual(anomaly.examples[0].sighting, .observation(0))
    expectEqual(
      test.results.consoleText,
      """
      outcome  kind     count  failures  name
      failed   always   1      1         balance
      passed   command  1      0         anytime_sum.py in client

      FAILED  Assertion "balance" was false at 1.500 s in client (anytime_sum.py).
        Location: bank.py:12, in check
        Details: {"sum": 99}
      Invalid: assertion "balance" failed.

      """)
    expectEqual(test.results.json["assertions"]?["checks"]?[0]?["details"], ["sum": 99])
  }

  @Test func membersThatDecideNothingMayBeMissingNullOrBinary() throws {
    let test = try Observed()
    test.write(assertion: #""assert_type": "always", "message": "a", "condition": false, "location": null"#)
    let start =
      #"{"antithesis_assert": {"assert_type": "always", "id": "b", "condition": false, "details": ""#
    test.write([0, 0xEF, 0xBB, 0xBF] + start.utf8 + [0xFF] + "\"}}\r".utf8)
    expectEqual(test.results.anomalies.map(\.name), [#"assertion "a""#, #"assertion "b""#])
  }

  @Test(arguments: [
    #""assert_type": "always", "id": "a""#, #""assert_type": "alwais", "id": "a", "condition": true"#,
    #""assert_type": "always", "id": "a", "condition": "false""#,
    #""assert_type": "always", "condition": true"#,
    #""assert_type": "reachability", "id": "a""#, #""assert_type": "always", "id": "a", "condition": False"#,
  ])
  func aMalformedAssertionMakesTheVerdictUnknown(members: String) throws {
    let test = try Observed()
    for time in [100, 200] { test.write(assertion: members, at: time) }
    expectEqual(test.results.validity, .unknown)
    expectContains(test.results.reason, "could not read 2 assertion or operation lines")
    expectContains(test.results.reason, "at 0.100 s in client")
  }

  @Test func otherObjectsAreEventsAndOtherLinesGetARemark() throws {
    let test = try Observed()
    expectEqual(test.write(#"{"antithesis_setup": {"status": "complete"}}"#.utf8), ["antithesis_setup"])
    for line in ["", "hello", "[1]"] { expectEqual(test.write(line.utf8), []) }
    expectEqual(test.results.assertions?.validity, .valid)
    try requireEqual(test.run.remarks.count, 1)
    expectContains(test.run.remarks[0], "could not read 2 test output lines")
    expectSuffix(test.run.remarks[0], "hello")
  }

  @Test func floodsAreCountedAndNotKeptAndHideNoFailure() throws {
    let test = try Observed()
    for number in 0..<2_100 {
      for condition in [nil, true] { test.write(assertion: members("always", "a", condition)) }
      test.write(#"{"tick": \#(number)}"#.utf8)
    }
    for _ in 0..<50 { test.write(assertion: members("always", "a", false)) }
    expectEqual(test.run.testRecord.observations.count, 1 + 3 + 2_000 + 1 + 10)
    expectEqual(test.results.checks.first.map { [$0.count, $0.passes, $0.failures] }, [2_150, 2_100, 50])
    expectEqual(test.results.anomalies.map(\.count), [50])
    expectContains(test.run.remarks.first, "left out 100 lines")
  }

  @Test func guidanceKeepsItsRecordInEitherDirection() throws {
    let test = try Observed()
    for left in [3, 4, 5, 6, 9, 1, 7] {
      for maximize in [true, false] {
        let members =
          #""guidance_type": "numeric", "id": "\#(maximize)", "maximize": \#(maximize), "hit": true"#
        test.write(
          #"{"antithesis_guidance": {\#(members), "guidance_data": {"left": \#(left), "right": 2}}}"#.utf8)
      }
    }
    expectEqual(test.results.checks.compactMap(\.record), [7, -1])
  }

  @Test func commandsAndServicesFailByTheirEndingsEachAsAnAnomalyOfItsOwn() throws {
    let test = try Observed()
    test.add("a", .exited(code: 0))
    test.add("b", .killed)
    expectEmpty(test.results.anomalies)
    test.run.testRecord.knownCommands = [CommandRun(node: 1, name: "z", start: .zero)]
    expectEqual(test.results.checks.prefix(3).map(\.cells[0]), ["passed", "killed", "never ran"])
    test.add("c", .exited(code: 3), output: ["trying", "no answer", ""])
    test.add("d", .broken("SIGSEGV"))
    test.add("e", .overdue)
    test.run.testRecord.endedServices = [test.run.testRecord.commands[0], test.run.testRecord.commands[3]]
    let anomalies = test.results.anomalies
    expectEqual(
      anomalies.map(\.name), ["c", "d", "e"].map { "command \($0) in client" } + ["service client"])
    expectEqual(
      anomalies.map(\.examples[0].sighting), [.command(2), .command(3), .command(4), .endedService(1)])
    expectPrefix(
      anomalies[0].explanation, "Test command c (service client) exited with code 3 at 2.000 s")
    expectSuffix(anomalies[0].explanation, "\n| trying\n| no answer")
  }

  @Test func aRunThatChecksNothingIsUnknown() throws {
    var test = try Observed()
    expectPrefix(test.results.conclusion, "Unknown: nothing was checked")
    test.add("a", .exited(code: 0))
    expectEqual(test.results.validity, .valid)
    test.judge = StatsChecker()
    expectPrefix(test.results.conclusion, "Unknown: the checker of --check had nothing to check")
  }

  @Test func operationsInARunOfAWorkloadGetOneRemark() throws {
    let test = try Observed(workload: "echo")
    expectEqual(test.results.json["assertions"], nil)
    for _ in 0..<2 { test.write(#"{"eddy_operation": {"type": "invoke", "f": "read"}}"#.utf8) }
    expectEmpty(test.run.history)
    try requireEqual(test.run.remarks.count, 1)
    expectContains(test.run.remarks[0], "--check")
  }

  @Test(arguments: [
    ("null", false, false), ("0", false, false), ("\"\"", false, false), ("[]", false, true),
    ("{}", false, true),
    ("[1]", true, true), ("0.5", true, true), ("\"row\"", true, true), ("NaN", true, true),
  ]) func aConditionIsAsTrueAsInTheLanguageOfItsSDK(condition: String, inPython: Bool, inJavaScript: Bool)
    throws
  {
    for (language, isTrue) in [("Python", inPython), ("JavaScript", inJavaScript)] {
      let test = try Observed()
      test.write(#"{"antithesis_sdk": {"language": {"name": "\#(language)"}}}"#.utf8)
      test.write(assertion: #""assert_type": "always", "id": "a", "condition": \#(condition)"#)
      expectEqual(test.results.validity, isTrue ? .valid : .invalid, "\(language)")
    }
  }

  @Test(arguments: [
    "Infinity", "-Infinity", "[NaN, -nan, inf]", "\"a\tb\rc\"", #""\udcff \ud83d\ude00 \\ud800 NaN""#,
  ])
  func detailsMayBeWhatSDKsWrite(value: String) throws {
    let test = try Observed()
    test.write(assertion: members("always", "a", true) + #", "details": {"value": \#(value)}"#)
    expectEqual(test.results.validity, .valid, "\(test.results.conclusion)")
  }

  @Test func aRecordOfGuidanceHasTheTimeAtWhichItWasSet() throws {
    let test = try Observed()
    for value in 1...6 {
      let guidance = #"{"guidance_type": "numeric", "id": "depth", "guidance_data": \#(value)}"#
      test.write(#"{"antithesis_guidance": \#(guidance)}"#.utf8, at: 1000 * value)
      if value == 4 { test.write(#"{"other": 1}"#.utf8, at: 4500) }
    }
    let times = test.run.testRecord.since(.zero).observations.map { $0.time.nanoseconds / 1_000_000 }
    expectEqual(times, [1000, 2000, 4500, 6000])
  }

  @Test func aFileOfLinesIsJudgedWithoutTimes() {
    let record = TestRecord(
      lines: Array(#"{"antithesis_assert": {\#(members("always", "a", false))}}\#n"#.utf8))
    let results = Results(
      selfDriven: History(), record: record, nodes: [], network: nil, checker: NoChecker())
    expectEqual(results.anomalies.map(\.explanation), [#"Assertion "a" was false."#])
  }
}
