import EddyCheckers
import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import EddyLinearizability

/// The checker against the definition, on every short trace and on random longer ones.
///
/// Both verdicts are compared. An order that the checker finds is one, and the proof that it gives for a failure is one.
@Suite(.threaded) struct LinearizabilityDifferentialTests {
  struct Tally {
    var (linearizable, impossible) = (0, 0)
  }

  /// Compares one trace.
  func compare(_ trace: RegisterTrace, _ tally: inout Tally) {
    let expected = LinearizabilityReference.isLinearizable(trace)
    let verdict = RegisterVerdict(searching: trace)
    if expected { tally.linearizable += 1 } else { tally.impossible += 1 }
    if (verdict == .linearizable) != expected {
      Issue.record("\(trace.operations): \(verdict), but \(expected)")
      return
    }
    if expected {
      let order = RegisterVerdict.linearization(of: trace) ?? []
      if !LinearizabilityReference.isLinearization(order, of: trace) {
        Issue.record("\(trace.operations): \(order) is no linearization")
      }
    } else if case .impossible(let offender) = verdict {
      compare(RegisterProof(trace, offender: offender, limit: RegisterVerdict.configurationLimit), trace)
    }
    compareBreadth(trace, expected)
    if let zones = UniqueValueZones(trace), zones.isLinearizable != expected {
      Issue.record("\(trace.operations): by zones \(zones.isLinearizable), but \(expected)")
    }
  }

  /// The search in breadth alone, which the search in depth leaves nothing to do with short traces.
  private func compareBreadth(_ trace: RegisterTrace, _ expected: Bool) {
    let count = TraceCursor<NarrowSlotSet>.slotCount(of: trace)
    let start = TraceCursor<NarrowSlotSet>(trace, IndefiniteEffects(trace), slotCount: count)
    let search = LinearizationSearch<NarrowSlotSet>(
      slotCount: count, limit: RegisterVerdict.configurationLimit)
    for limit in [2, 4] where expected {
      var short = FrontierSearch(start, slotCount: count, limit: limit)
      if case .impossible = short.run() {
        Issue.record("\(trace.operations): refuted by a limit of \(limit)")
      }
    }
    switch search.searchInBreadth(start) {
    case .linearizable(let moves):
      var order = LinearizationOrder(start, count)
      order.follow(moves)
      if LinearizabilityReference.isLinearization(order.operations, of: trace) { return }
      Issue.record("\(trace.operations): in breadth \(order.operations), which is no linearization")
    case .impossible where !expected: break
    case let outcome:
      Issue.record("\(trace.operations): in breadth \(String(describing: outcome)), but \(expected)")
    }
  }

  /// The operations of a proof have no legal order. And that is not because a write is missing: it stays so with any one of the
  /// trace's other writes.
  func compare(_ proof: RegisterProof, _ trace: RegisterTrace) {
    func isLinearizable(_ operations: [RegisterOperation]) -> Bool {
      LinearizabilityReference.isLinearizable(RegisterTrace(operations, initial: trace.initial))
    }
    let (used, indices) = (proof.members.map(\.operation), proof.members.map(\.index))
    if isLinearizable(used) || isLinearizable(indices.map { trace.operations[$0] }) {
      Issue.record("\(trace.operations): \(indices) have a legal order")
    }
    for (index, other) in trace.operations.enumerated()
    where !indices.contains(index) && !other.changesNothing {
      if isLinearizable(used + [.write(other.written, other.invocation, other.completion)]) {
        Issue.record("\(trace.operations): \(indices) have a legal order with \(index)")
      }
    }
    if proof.possibleValues.contains(proof.offender.operation.expected),
      proof.offender.operation.changesNothing
    {
      Issue.record("\(trace.operations): \(proof.offender) finds its value")
    }
  }

  @Test(arguments: 1...2)
  func everyShortTraceIsJudgedAsTheDefinitionHasIt(count: Int) {
    var tally = Tally()
    RegisterTraces.forEach(count: count, RegisterTraces.alphabet) { compare($0, &tally) }
    expectGreater(tally.linearizable, 0)
    expectGreater(tally.impossible, 0)
  }

  /// `make linearizability` runs it: `EDDY_EXHAUSTIVE=6` for all traces of six operations, which differ in what
  /// precedes what, and `EDDY_EXHAUSTIVE_PART=3/16` for one in 16 of them.
  @Test(
    .enabled(
      if: ProcessInfo.processInfo.environment["EDDY_EXHAUSTIVE"] != nil, "only for make linearizability"))
  func everyLongerTraceIsJudgedAsTheDefinitionHasIt() throws {
    let environment = ProcessInfo.processInfo.environment
    let count = try require(environment["EDDY_EXHAUSTIVE"].flatMap { Int($0) })
    let part = (environment["EDDY_EXHAUSTIVE_PART"] ?? "1/1").split(separator: "/").compactMap { Int($0) }
    try requireEqual(part.count, 2)
    try #require((1...part[1]).contains(part[0]))
    let alphabet: [RegisterStep] = [
      .read(0), .read(1), .read(2), .write(1), .write(2), .cas(1, 2), .lostWrite(1), .lostCAS(2, 1),
    ]
    var tally = Tally()
    var index = 0
    RegisterTraces.forEach(count: count, alphabet, arePrecedencesDistinct: true) { trace in
      index += 1
      if index % part[1] == part[0] - 1 { compare(trace, &tally) }
    }
    print(
      "\(count) operations, part \(part[0]) of \(part[1]): \(tally.linearizable) linearizable, "
        + "\(tally.impossible) not")
    expectGreater(tally.linearizable, 0)
    expectGreater(tally.impossible, 0)
  }

  @Test(arguments: [4])
  func randomTracesAreJudgedAsTheDefinitionHasIt(count: Int) {
    var tally = Tally()
    var random = SeededGenerator(seed: UInt64(count))
    for _ in 0..<600 {
      let overlap = 2 + random.below(4)
      compare(
        RegisterTraces.random(count: count, overlap: overlap, RegisterTraces.alphabet, &random), &tally)
    }
    expectGreater(tally.linearizable, 0)
    expectGreater(tally.impossible, 0)
  }

  /// Few reads, so that most traces have an order and the choices are many.
  @Test func randomTracesOfWritesAndCompareAndSetsAreJudgedAsTheDefinitionHasIt() {
    var tally = Tally()
    var random = SeededGenerator(seed: 99)
    let alphabet: [RegisterStep] = [
      .write(1), .write(2), .write(3), .cas(1, 2), .cas(2, 3), .cas(3, 1), .lostWrite(1), .lostWrite(3),
      .lostCAS(1, 3), .lostCAS(2, 1), .read(1), .read(3),
    ]
    for _ in 0..<800 {
      compare(RegisterTraces.random(count: 7, overlap: 6, alphabet, &random), &tally)
    }
    expectGreater(tally.linearizable, 0)
    expectGreater(tally.impossible, 0)
  }

  /// Most operations have an unknown outcome, and reads show what some of them did.
  @Test(arguments: 6...9)
  func tracesOfUnknownOutcomesAreJudgedAsTheDefinitionHasIt(count: Int) {
    var tally = Tally()
    var random = SeededGenerator(seed: UInt64(count))
    let lost: [RegisterStep] = [
      .lostWrite(1), .lostWrite(2), .lostWrite(3), .lostCAS(0, 1), .lostCAS(1, 2), .lostCAS(2, 3),
      .lostCAS(3, 1), .lostCAS(2, 1),
    ]
    let alphabet = lost + [.read(1), .read(2), .read(3), .cas(1, 2), .cas(3, 2), .write(1), .read(0)]
    for _ in 0..<300 {
      compare(RegisterTraces.random(count: count, overlap: 3, alphabet, &random), &tally)
    }
    expectGreater(tally.linearizable, 0)
    expectGreater(tally.impossible, 0)
  }

  @Test(arguments: [(20, 100, 3_000)])
  func timeoutsCostFewStatesPerOperation(clients: Int, values: Int, count: Int) throws {
    var random = SeededGenerator(seed: UInt64(values))
    let trace = RegisterTraces.clients(clients, operations: count, lost: count / 20, values: values, &random)
    let order = try require(RegisterVerdict.linearization(of: trace, limit: 50 * count))
    expectTrue(LinearizabilityReference.isLinearization(order, of: trace))
  }

  @Test(arguments: [100] as [Int32])
  func moreThan64OperationsAtATimeAreJudged(count: Int32) {
    var operations = (0..<count).map { RegisterOperation.write($0 % 5 + 1, $0, 1000 + $0) }
    operations.append(.read(3, 500, 2000))
    expectEqual(RegisterVerdict(searching: RegisterTrace(operations, initial: 0)), .linearizable)
    operations.append(.read(6, 600, 2001))
    guard case .impossible(let offender) = RegisterVerdict(RegisterTrace(operations, initial: 0)) else {
      Issue.record("a value that nobody wrote was placed")
      return
    }
    expectEqual(offender, Int(count) + 1)
  }
}
