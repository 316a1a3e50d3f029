import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

/// Runs of one seed with and without a message or a fault.
@Suite(.threaded) struct WhatIfTests {
  private static let faults: [Fault] = [.partition, .kill, .duplicate]

  private func plan(_ order: DeliveryOrder, seed: UInt64, faults: [Fault] = Self.faults) -> SimulationPlan {
    var options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(4), timeLimit: .seconds(4), rate: 10,
      latency: Latency(mean: 40, distribution: .exponential), faults: faults,
      nemesisInterval: .milliseconds(900),
      seed: seed)
    options.deliveryOrder = order
    return SimulationPlan(options)
  }

  private func outcome(_ plan: SimulationPlan) throws -> SimulationOutcome {
    try require(plan.run { _ in Broadcast() })
  }

  private func lines(_ outcome: SimulationOutcome) -> [Substring] {
    outcome.run.network.journal.transcript().split(separator: "\n")
  }

  /// What the nodes have logged before an instant.
  private func log(_ outcome: SimulationOutcome, before time: Instant) -> [String] {
    outcome.log.prefix { $0.time < time }.map(\.text)
  }

  private func records(_ outcome: SimulationOutcome) -> [MessageRecord] {
    Array(outcome.run.network.journal.records(since: .zero))
  }

  /// A message between nodes that arrives, from the middle of the run.
  private func message(of records: [MessageRecord]) throws -> MessageRecord {
    try require(
      records.dropFirst(records.count / 3).first {
        $0.type == "gossip" && $0.received.count == 1 && $0.dropped.isEmpty
      })
  }

  @Test(arguments: DeliveryOrder.allCases, [1, 2, 3] as [UInt64])
  func untilItsDeliveryARunWithoutAMessageIsTheSame(order: DeliveryOrder, seed: UInt64) throws {
    let plan = plan(order, seed: seed)
    let whole = try outcome(plan)
    let message = try message(of: records(whole))
    var without = plan
    without.options.messageChanges = MessageChanges(drops: [message.id])
    let changed = try outcome(without)
    let (old, new) = (lines(whole), lines(changed))
    let first = try require(zip(old, new).enumerated().first { $0.element.0 != $0.element.1 })
    #expect(first.element.0.contains(" ─▶ "))
    #expect(String(first.element.0).replacing(" ─▶ ", with: " ─✕ ") == first.element.1)
    expectPrefix(first.element.0, "\(message.received[0]) \(message.source)")
    expectEqual(log(whole, before: message.received[0]), log(changed, before: message.received[0]))
    let record = records(changed)[message.id]
    expectEqual(record.dropped.map(\.time), message.received)
    expectEqual(record.dropped.map(\.reason), [.request])
    expectEmpty(record.received)
    // The file of messages has the reason, and reads it back.
    var writer = JSONWriter()
    writer.value(record)
    expectContains(String(decoding: writer.bytes, as: UTF8.self), #","request"]]"#)
    try expectEqual(MessageRecord(parsing: writer.bytes), record)
  }

  @Test(arguments: DeliveryOrder.allCases, [1, 2, 3] as [UInt64])
  func untilItsDeliveryARunWithALateMessageIsTheSame(order: DeliveryOrder, seed: UInt64) throws {
    let plan = plan(order, seed: seed, faults: [.duplicate])
    let whole = try outcome(plan)
    let message = try message(of: records(whole))
    var late = plan
    late.options.messageChanges = MessageChanges(delays: [message.id: .milliseconds(250)])
    let changed = try outcome(late)
    let (old, new) = (lines(whole), lines(changed))
    let first = try require(zip(old, new).first { $0 != $1 })
    expectPrefix(first.0, "\(message.received[0]) \(message.source) ─▶ \(message.destination) ")
    expectEqual(records(changed)[message.id].received, [message.received[0] + .milliseconds(250)])
    expectNone(changed.run.network.journal.events) { $0.kind == .dropped(.request) }
  }

  /// Until the first loss that a change prevents, the run is the same. Those that a dead receiver misses stay lost.
  @Test(arguments: DeliveryOrder.allCases, [Fault.partition, .loss])
  func aMessageIsDeliveredThatAFaultWouldTake(order: DeliveryOrder, fault: Fault) throws {
    var plan = plan(order, seed: 6, faults: [fault])
    let whole = try outcome(plan)
    let lost = try require(records(whole).first { !$0.dropped.isEmpty })
    plan.options.messageChanges.deliveries = [lost.id]
    let changed = try outcome(plan)
    let record = records(changed)[lost.id]
    expectEqual(record.received.count, 1)
    expectEmpty(record.dropped)
    expectEqual(record.sent, lost.sent)
    let (old, new) = (lines(whole), lines(changed))
    let first = try require(zip(old, new).first { $0 != $1 })
    #expect(first.0.contains(" ─✕ "), "\(first)")
    expectAny(records(changed), "all others are lost as before") { !$0.dropped.isEmpty }
  }

  @Test func whatIsLateIsLostWithItsReceiver() throws {
    var plan = plan(.blocking, seed: 4, faults: [])
    plan.options.script = [try ScriptedFault(parsing: "kill n1 2..3")]
    let early = records(try outcome(plan)).last {
      $0.destination == "n1" && $0.received.contains { $0 < .zero + .seconds(2) }
    }
    let message = try require(early)
    plan.options.messageChanges.delays = [message.id: .seconds(1)]
    let record = records(try outcome(plan))[message.id]
    expectEmpty(record.received)
    expectEqual(record.dropped.map(\.reason), [.down])
  }

  @Test func everyCopyOfAMessageIsDropped() throws {
    var plan = plan(.independent, seed: 1, faults: [])
    plan.options.script = [try ScriptedFault(parsing: "duplicate 100% 1..2")]
    let twice = try require(records(try outcome(plan)).first { $0.received.count == 2 })
    var without = plan
    without.options.messageChanges.drops = [twice.id]
    expectEqual(records(try outcome(without))[twice.id].dropped.map(\.time), twice.received)
  }

  @Test func aNumberThatNoMessageHasIsSaid() throws {
    var plan = plan(.blocking, seed: 1)
    try expectEqual(outcome(plan).unusedChanges, [])
    let before = try outcome(plan)
    plan.options.messageChanges = MessageChanges(
      drops: [1_000_000, 1_000_001], delays: [2_000_000: .seconds(1)])
    plan.options.skippedFaults = [1000]
    plan.options.script = [try ScriptedFault(parsing: "pause n1 at 9")]
    let after = try outcome(plan)
    expectEqual(lines(after), lines(before))
    let notes = after.unusedChanges
    expectEqual(notes.count, 4)
    expectPrefix(notes[0], "--drop 1000000-1000001 has no effect: the run has ")
    expectPrefix(notes[1], "--delay 2000000 has no effect")
    expectPrefix(notes[2], "--without-faults 1000 has no effect")
    expectEqual(
      notes[3], "the fault \"pause n1 9..\" never started: operations ended after 4 s. Raise --time-limit.")
  }

  // MARK: Faults

  /// The faults, with their starts, and with their ends except where all faults end with the operations: when the last
  /// operation ends depends on everything.
  private func faults(_ outcome: SimulationOutcome) -> [String] {
    outcome.run.history.faults.map {
      let end = $0.end.map { $0 < .zero + .seconds(4) ? $0.nanoseconds : -1 } ?? -1
      return "\($0.record.label) \($0.start.nanoseconds) \(end)"
    }
  }

  @Test(arguments: [1, 2, 3, 4, 5] as [UInt64]) func withoutAFaultTheOthersAreTheSame(seed: UInt64) throws {
    let plan = plan(.blocking, seed: seed, faults: Fault.allCases)
    let all = faults(try outcome(plan))
    expectGreater(all.count, 5)
    for numbers in [[0], [1, 3], Set(all.indices)] as [Set<Int>] {
      var without = plan
      without.options.skippedFaults = numbers
      expectEqual(faults(try outcome(without)), all.indices.filter { !numbers.contains($0) }.map { all[$0] })
    }
  }
}
