import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

/// Faults at fixed times: their notation, what is refused, and what a run does with them.
@Suite(.threaded) struct ScriptedFaultTests {
  @Test(arguments: [
    ("partition n0,n1|n2 2..5", "partition n0,n1|n2 2..5"),
    ("partition  n0, n1 | n2   2.5..5", "partition n0,n1|n2 2.5..5"),
    ("partition a|b|c at 1, heal at 2", "partition a|b|c 1..2"),
    ("partition n0>n1,n2 0..0.001", "partition n0>n1,n2 0..0.001"),
    ("kill n2 at 3, restart at 4", "kill n2 3..4"), ("kill n2 at 3", "kill n2 3.."),
    ("kill n2 at 3 , restart at 4", "kill n2 3..4"), ("pause n1,n2 2..4", "pause n1,n2 2..4"),
    ("pause n1 at 2, resume at 4.25", "pause n1 2..4.25"), ("loss 1..3", "loss 20% 1..3"),
    ("loss 100% 1..", "loss 100% 1.."), ("loss 30 % at 1, stop at 3", "loss 30% 1..3"),
    ("duplicate at 1", "duplicate 20% 1.."), ("kill a..b 1..2", "kill a..b 1..2"),
    ("power-loss n0, leader at 8, restart at 9", "power-loss n0,leader 8..9"),
  ])
  func whatIsReadIsWrittenInOneWay(text: String, short: String) throws {
    let fault = try ScriptedFault(parsing: text)
    expectEqual(fault.description, short)
    try expectEqual(ScriptedFault(parsing: short), fault)
  }

  @Test(arguments: [
    ("", "must specify a fault, such as partition n0,n1|n2 2..5"),
    (
      "burn n0 1..2",
      "\"burn\" in \"burn n0 1..2\" is not a fault. Use one of partition, kill, pause, loss, duplicate, "
        + "power-loss, stop, wipe, stall, reset, split, recreate, close, cut, dns, late, hold, fail or full"
    ),
    ("partition n0|n1", "has no time"), ("kill n1 2", "has no time"),
    ("partition n0,n1 2..5", "\"n0,n1\" is only one group"), ("partition 2..5", "a node name is missing"),
    ("partition n0|n1>n2 2..5", "has both | and >"), ("partition n0>n1>n2 2..5", "more than one >"),
    ("partition n0||n1 2..5", "a node name is missing in \"n0||n1\""),
    ("partition n0 n1|n2 2..5", "expected a comma, | or > between \"n0\" and \"n1|n2\""),
    ("kill n1, 1..2", "a node name is missing"),
    ("kill n1|n2 1..2", "\"n1|n2\" in \"kill n1|n2 1..2\" is not a node name"),
    ("kill n2 3..x", "\"x\" in \"3..x\" must be a number of seconds"),
    ("kill n2 -1..3", "\"-1\" in \"-1..3\" must be a number of seconds from 0"),
    ("kill n2 3..3", "the end time (3) must be after the start time (3)"),
    ("kill n2 1..2 x", "unexpected \"x\" after \"1..2\""),
    ("kill n2 at 5, restart at 4", "the end time (4) must be after the start time (5)"),
    ("kill n2 at 3, resume at 4", "expected \"restart at\" and a time after the comma, not \"resume at 4\""),
    ("kill n2 at 3, restart 4", "not \"restart 4\""), ("kill n2 at", "expected one time after \"at\""),
    ("kill n2 at 3,", "not \"\""), ("loss n1 1..3", "\"n1\" must be a whole percentage"),
    ("loss 0% 1..3", "from 1% to 100%"), ("loss 30 1..3", "\"30\" must be a whole percentage"),
    ("loss nan..3", "\"nan\" in \"nan..3\""),
  ])
  func whatIsNoFaultIsToldWhichPartIsWrong(text: String, reason: String) {
    let error = #expect(throws: ScriptedFault.Refusal.self) { try ScriptedFault(parsing: text) }
    expectContains(error?.description, reason)
  }

  @Test(arguments: [
    (["kill n9 1..2"], "\"kill n9 1..2\": there is no node or service n9. Choose from n0, n1, n2 and n3"),
    (
      ["partition n0|n1 1..3", "partition n0|n1 2..4"],
      "Only one partition can be active at a time for the same groups"
    ),
    (["loss 1..", "loss 50..60"], "\"loss 20% 1..\" and \"loss 20% 50..60\""),
    (["kill n0,n1 1..3", "kill n1 2..4"], "one kill can be active at a time per node"),
    (["partition n0|n0 1..2"], "\"partition n0|n0 1..2\" lists n0 twice"),
  ])
  func whatTheClusterCannotHaveIsRefused(script: [String], reason: String) throws {
    try expectContains(options(script).conflict, reason)
  }

  @Test func whatFollowsOrConcernsOthersIsTaken() throws {
    let script = [
      "partition n0|n1 1..2", "partition n2|n3 2..3", "partition n3>n2 1..3", "pause leader 5..6",
      "kill n0 1..2", "kill n1 1..3", "kill n0 2..",
      "pause n0 1..2",
      "loss 1..2", "duplicate 1..2",
    ]
    try expectEqual(options(script).conflict, nil)
  }

  // MARK: In a run

  private func options(_ script: [String], faults: [Fault] = [], seed: UInt64 = 1) throws -> TestOptions {
    var options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(4), timeLimit: .seconds(6), rate: 5,
      latency: Latency(mean: 10), faults: faults, nemesisInterval: .milliseconds(700), seed: seed)
    options.script = try script.map { try ScriptedFault(parsing: $0) }
    return options
  }

  private func run(_ script: [String], faults: [Fault] = [], seed: UInt64 = 1) throws -> TestRun {
    let plan = SimulationPlan(try options(script, faults: faults, seed: seed))
    return try require(plan.run { _ in Broadcast() }).run
  }

  private func entries(_ run: TestRun) -> [String] {
    run.history.filter { $0.process == .nemesis }.map {
      "\($0.time.nanoseconds / 1_000_000) \($0.function) \($0.value?.description ?? "-")"
    }
  }

  @Test func theHistoryHasThemAsIfTheNemesisHadMadeThem() throws {
    let run = try run([
      "kill n2 at 3, restart at 4", "partition n0,n1|n2 2..5", "partition n3>n0 5.5..", "pause n1 1..2",
      "loss 30% 1..3", "duplicate 1..1.5", "kill n3 3.5..4.5",
    ])
    let written = entries(run)
    expectEqual(
      written.dropLast(),
      [
        #"1000 pause ["n1"]"#, #"1000 start-loss "30 %""#, #"1000 start-duplicate "20 %""#,
        "1500 stop-duplicate -",
        #"2000 resume ["n1"]"#,
        #"2000 start-partition {"kind":"scripted","isolated":{"n0":["n2"],"n1":["n2"],"n2":["n0","n1"]}}"#,
        "3000 stop-loss -", #"3000 kill ["n2"]"#, #"3500 kill ["n3"]"#, #"4000 start ["n2"]"#,
        #"4500 start ["n3"]"#, "5000 stop-partition -",
        #"5500 start-partition {"kind":"scripted","isolated":{"n0":["n3"]}}"#,
      ])
    // The last one has no end: it is ended with all others when operations have ended.
    expectSuffix(written.last, " stop-partition -")
    let kills = run.history.faults.filter { $0.fault == .kill }
    expectEqual(kills.map { $0.start.nanoseconds / 1_000_000 }, [3000, 3500])
    expectEqual(kills.map { ($0.end?.nanoseconds ?? 0) / 1_000_000 }, [4000, 4500])
  }

  @Test func theyDoWhatTheySay() throws {
    let run = try run(["partition n0>n1 1..3", "kill n2 2..4", "loss 100% 4.5..5"])
    for record in run.network.journal.records(since: run.origin) {
      for drop in record.dropped {
        let time = Double(drop.time.nanoseconds) / 1e9
        switch drop.reason {
        case .partition:
          expectEqual(record.source, "n0")
          expectEqual(record.destination, "n1")
          expectWithin(time, 1...3)
        case .down:
          expectEqual(record.destination, "n2")
          expectWithin(time, 2...4)
        case .loss: #expect((4.5...5).contains(time))
        case .request: Issue.record("nothing is dropped by request")
        }
      }
      let isCut = record.source == "n0" && record.destination == "n1"
      #expect(
        !isCut || !record.received.contains { (1.0..<3).contains(Double($0.nanoseconds) / 1e9) },
        "\(record.received)")
    }
    let reasons = Set(run.network.journal.events.map(\.kind))
    #expect(reasons.isSuperset(of: [.dropped(.partition), .dropped(.down), .dropped(.loss)]))
  }

  /// What the nemesis draws does not depend on the script; what would interfere with it has no effect.
  @Test(arguments: [1, 2, 3, 4, 5, 6] as [UInt64]) func theNemesisGivesWay(seed: UInt64) throws {
    func intervals(_ run: TestRun) -> [String] {
      run.history.faults.map { "\($0.record.label) \($0.start.nanoseconds)..\($0.end?.nanoseconds ?? -1)" }
    }
    let alone = try run([], faults: [.partition, .kill], seed: seed)
    let both = try run(["partition n0|n1 2..4"], faults: [.partition, .kill], seed: seed)
    let scripted = both.history.faults.filter { $0.record.label == "partition (scripted)" }
    expectEqual(scripted.map { $0.start.nanoseconds }, [2_000_000_000])
    expectEqual(scripted.map { $0.end?.nanoseconds }, [4_000_000_000])
    for interval in both.history.faults
    where interval.fault == .partition && interval.record.label != "partition (scripted)" {
      #expect(
        (interval.end ?? .zero) <= .zero + .seconds(2) || interval.start >= .zero + .seconds(4), "\(interval)"
      )
    }
    func outside(_ run: TestRun) -> [String] {
      run.history.faults.filter {
        $0.fault == .kill || ($0.end ?? .zero) < .zero + .seconds(2) || $0.start > .zero + .seconds(4)
      }.map { "\($0.record.label) \($0.start.nanoseconds)" }
    }
    expectEqual(outside(alone), outside(both))
  }

  @Test func oneOfTheScriptCanBeLeftOut() throws {
    var options = try options(["kill n1 1..2", "pause n2 2..3", "kill n3 3..4"])
    options.skippedFaults = [1]
    let run = try require(SimulationPlan(options).run { _ in Broadcast() }).run
    expectEqual(run.history.faults.map(\.record.label), ["kill n1", "kill n3"])
  }
}
