import EddyHistory
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyRun

@Suite(.threaded) struct CallFaultTests {
  private func makeOptions(_ faults: [Fault]) -> TestOptions {
    var options = TestOptions(
      workload: "echo", nodes: ["api", "db", "client"], faults: faults, nemesisInterval: .seconds(1), seed: 1)
    options.callFaultChance = 0.2
    options.spared.byKills = ["client"]
    options.spared.byPauses = ["client"]
    return options
  }

  /// The faults by number, if every trap selects a call twice a second.
  private func faults(_ options: TestOptions) -> [Int: FaultInterval] {
    var injector = FaultInjector(options)
    var directives: [FaultDirective] = []
    for step in 0..<60 {
      let now: Instant = Instant.zero + Duration.milliseconds(500 * step)
      while let next = injector.nextDeadline, next <= now { directives += injector.step(at: next) }
      for trap in injector.callTraps() where trap.period.contains(now) {
        injector.take("unlink /log", for: trap.owner, on: trap.node, leader: nil, at: now)
        directives += injector.table.takeDirectives()
      }
    }
    var entries: [EddyHistory.Operation] = []
    for case .record(let entry) in directives { entries.append(entry) }
    let faults = History(entries).faults
    let numbers: [Int] = injector.table.rows.compactMap(\.number)
    expectEqual(faults.count, numbers.count)
    return Dictionary(uniqueKeysWithValues: zip(numbers, faults))
  }

  @Test func aNumberMeansTheSameFaultWhenAllOthersAreLeftOut() throws {
    var options = makeOptions([.kill, .pause])
    let all = faults(options)
    expectEach(all.values) { $0.record.victims != ["client"] }
    let pauses: [Int] = all.filter { $0.value.fault == .pause }.keys.sorted()
    let kept = try require(pauses.last)
    options.skippedFaults = Set(0..<1000).subtracting([kept])
    let left = faults(options)
    expectEqual(Array(left.keys), [kept])
    expectEqual(left[kept]?.record, all[kept]?.record)
  }

  @Test func someCrashesAreFollowedByACrashOfAPeer() {
    let all = Array(faults(makeOptions([.kill])).values)
    let followUps = all.filter { $0.record.call == nil }
    expectTrue(!followUps.isEmpty)
    for followUp in followUps {
      let active = all.filter { $0.overlaps(followUp.start...followUp.start) }
      expectAny(active) { $0.record.victims != followUp.record.victims }
    }
  }

  @Test func someCrashesLeaveATrapForTheRecovery() throws {
    var recoveries = 0
    for seed in UInt64(1)...20 {
      var options = makeOptions([.kill])
      options.seed = seed
      var injector = FaultInjector(options)
      injector.step(at: .zero)
      let first = try require(injector.callTraps().first)
      injector.take("unlink /log", for: first.owner, on: first.node, leader: nil, at: .zero)
      guard let next = injector.callTraps().first else { continue }
      let restart: Instant? = injector.table.rows.first?.due
      expectEqual(next.node, first.node)
      expectEqual(next.period.lowerBound, restart)
      recoveries += 1
    }
    expectContains((1..<20), recoveries)
  }

  @Test func aRuleCountsTheCallsOfItsNode() throws {
    let text = "on unlink#2 in db: kill it for 1..2"
    var options = makeOptions([])
    options.script = [try ScriptedFault(parsing: text)]
    expectEqual(options.script[0].description, text)
    let all = faults(options)
    let fault = try require(all[0])
    expectEqual(all.count, 1)
    expectEqual(fault.record.victims, ["db"])
    expectEqual(fault.record.call, "unlink /log")
    expectEqual(fault.start.nanoseconds, 500_000_000)
    expectEqual(fault.record.effect(on: []), "db was down (killed) after `unlink /log`")
  }

  @Test func aKillOnEnteringACallPrecedesIt() throws {
    var options = makeOptions([])
    options.script = [try ScriptedFault(parsing: "on entering unlink in db: kill it for 1..2")]
    try expectEqual(
      require(faults(options)[0]).record.effect(on: []), "db was down (killed) before `unlink /log`")
  }

  @Test(arguments: ["stall db 1..2", "on restart: stall it", "on log: stall db", "on send in web: kill it"])
  func aRuleThatCannotWorkIsRejected(text: String) throws {
    var options = makeOptions([])
    options.script = [try ScriptedFault(parsing: text)]
    expectNotNil(options.conflict)
  }
}
