import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@Suite(.threaded) struct SequentialCheckerTests {
  /// A read has no `to`, and a write no `from`. The value 0 is null.
  struct Call {
    var client, key: Int
    var from, to: Int?
    var outcome = Operation.Kind.ok
  }

  /// The calls do not overlap.
  func check(_ calls: [Call]) -> CheckResult {
    func json(_ value: Int?) -> String { value.flatMap { $0 == 0 ? nil : "\($0)" } ?? "null" }
    var history = History()
    for (time, call) in calls.enumerated() {
      let function = call.to == nil ? "read" : call.from == nil ? "write" : "cas"
      for kind in [.invoke, call.outcome] {
        let value =
          function == "cas"
          ? "[\(json(call.from)),\(json(call.to))]" : json(kind == .ok ? call.to ?? call.from : call.to)
        _ = history.add(
          Operation(
            time: time.ms, process: .client(call.client), kind: kind, function: function,
            value: "[\(call.key),\(value)]".json))
      }
    }
    return SequentialChecker().check(history)
  }

  /// What a store gives that runs the calls one at a time. They are then listed in another order of the clients.
  ///
  /// - Parameter mistakes: The chance that an operation finds a random value.
  func calls(count: Int, values: Int, mistakes: Double, _ random: inout SeededGenerator) -> [Call] {
    var (store, clients) = ([0, 0], [0, 1, 2])
    var lags = [0, random.below(20), random.below(20)]
    var timed: [(time: Int, call: Call)] = []
    for time in 0..<count {
      let (place, key, function) = (random.below(3), random.below(2), random.below(3))
      var call = Call(client: clients[place], key: key)
      call.from = function == 1 ? nil : random.chance(mistakes) ? random.below(values + 1) : store[key]
      call.to = function == 0 ? nil : 1 + random.below(values)
      if call.to != nil, random.chance(count < 20 ? 0.3 : 0.05) {
        call.outcome = random.chance(0.8) ? .info : .fail
        if function == 2, random.chance(0.5) { call.from = random.below(values + 1) }
      }
      let takesEffect =
        call.outcome == .info
        ? call.from ?? store[key] == store[key] && random.chance(0.7) : call.outcome == .ok
      if takesEffect, let value = call.to { store[key] = value }
      timed.append((time + lags[place], call))
      if call.outcome == .info { (clients[place], lags[place]) = (3 + time, random.below(20)) }
    }
    return timed.sorted { $0.time < $1.time }.map(\.call)
  }

  /// Tries every order.
  func hasOrder(_ calls: [Call], store: [Int] = [0, 0]) -> Bool {
    guard calls.contains(where: { $0.outcome == .ok }) else { return true }
    return calls.indices.contains { index in
      var (rest, store) = (calls, store)
      let call = rest.remove(at: index)
      guard call.outcome != .fail, call.from ?? store[call.key] == store[call.key],
        !calls[..<index].contains(where: { $0.client == call.client && $0.outcome == .ok })
      else { return false }
      store[call.key] = call.to ?? store[call.key]
      return hasOrder(rest, store: store)
    }
  }

  @Test(arguments: [(0, 150)] as [(UInt64, Int)])
  func shortHistoriesAreDecidedAsByTryingEveryOrder(seed: UInt64, count: Int) {
    var random = SeededGenerator(seed: seed)
    var verdicts: Set<Validity> = []
    for _ in 0..<count {
      let calls = calls(count: 5 + random.below(6), values: 2 + random.below(3), mistakes: 0.3, &random)
      let result = check(calls)
      verdicts.insert(result.validity)
      let isRight =
        hasOrder(calls) ? result.validity == .valid || result.needsMore : result.validity == .invalid
      expectTrue(isRight, "\(calls) \(result.reason ?? "")")
    }
    expectTrue(verdicts.isSuperset(of: [.valid, .invalid]))
  }

  @Test(arguments: [(0, 100, 5)] as [(UInt64, Int, Int)])
  func aSerialHistoryIsValid(seed: UInt64, count: Int, values: Int) {
    var random = SeededGenerator(seed: seed)
    expectEqual(
      check(calls(count: count, values: values, mistakes: 0, &random)).validity, .valid, "seed \(seed)")
  }

  @Test func aCompareAndSetOfUnknownOutcomeWritesOnlyIfItFindsItsValue() {
    let calls = [
      Call(client: 0, key: 0, to: 1), Call(client: 0, key: 0, to: 2),
      Call(client: 0, key: 0, from: 1, to: 3, outcome: .info), Call(client: 1, key: 0, from: 3),
    ]
    expectEqual(
      check(calls).anomalies.first?.examples.first?.explanation,
      "No order of these 4 operations explains their results and keeps the order of each client. Process 0 wrote 1 to "
        + "key 0 (operation 1), then wrote 2 to key 0 (operation 3), then may have changed key 0 from 1 to 3 (operation 4). "
        + "Process 1 read 3 from key 0 (operation 7). "
        + "No other operation that may have taken effect wrote a value that was found here."
    )
    expectEqual(check(calls + [Call(client: 2, key: 0, to: 1)]).validity, .valid)
  }

  @Test func aClientOfARunContinuesAfterAnUnknownOutcome() {
    let lines = [
      (0, "write", "[0,1]", Operation.Kind.ok), (0, "write", "[1,1]", .info), (1, "read", "[0,null]", .ok),
    ]
    let history = History(
      lines.flatMap { process, function, value, outcome in
        [.invoke, outcome].map {
          Operation(
            time: 0.ms, process: .client(process), kind: $0, function: function, value: value.json,
            client: process == 0 ? nil : EntryLabel.name(ofFirstProcess: 0))
        }
      })
    expectEqual(SequentialChecker().check(history).validity, .invalid)
  }

  @Test func readsOfTheInitialValueByOtherClientsProveNothing() {
    expectEqual(check([Call(client: 0, key: 0, to: 0), Call(client: 0, key: 0, from: 0)]).validity, .unknown)
    expectEqual(check([Call(client: 0, key: 0, to: 1), Call(client: 0, key: 1, from: 0)]).validity, .unknown)
    expectEqual(check([Call(client: 0, key: 0, to: 1), Call(client: 1, key: 0, from: 0)]).validity, .unknown)
    expectEqual(check([Call(client: 0, key: 0, to: 1), Call(client: 0, key: 0, from: 0)]).validity, .invalid)
  }
}
