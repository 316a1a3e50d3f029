import EddyHistory
import EddyJudges
import EddyVerdicts
import EddyWire
import Expectations
import Skipping
import TestThreads
import Testing

/// Leases with different durations, tried in every order of the operations.
private struct LeaseModel {
  struct Hold {
    var owner: Int
    /// The invocation of the last successful acquire or renewal.
    var since: Int
    var until: Int
    var granted: Int
  }

  let ops: [Op]
  let owners: [Int]
  let durations: [Int?]
  /// Whether a release by an owner that does not hold the lease may succeed.
  let forgivesReleases: Bool

  func allows(_ rest: [Int], _ hold: Hold? = nil) -> Bool {
    let now = rest.map { ops[$0].deadline }.min() ?? .max
    return now == .max
      || rest.contains { place in
        let (op, others) = (ops[place], rest.filter { $0 != place })
        guard op.start < now else { return false }
        let own = hold?.owner == owners[place] ? hold : nil
        if op.function == "release" {
          return own == nil ? forgivesReleases && allows(others, hold) : allows(others)
        }
        guard own != nil || op.function == "acquire" && hold?.until ?? 0 <= now else { return false }
        let granted = op.function == "acquire" ? durations[place]! : own!.granted
        // An operation with an unknown outcome takes effect after the hold that it replaces began.
        let since = op.isUnknown ? own?.since ?? op.start : op.start
        let until = max(since, op.start) + (durations[place] ?? granted)
        return allows(others, Hold(owner: owners[place], since: since, until: until, granted: granted))
      }
  }
}

/// A correct lock whose `acquire` waits. Some replies time out.
private func waitingClients(seed: UInt64, count: Int, clients: Int, hasTokens: Bool, lease: Int?) -> [Op] {
  var random = SeededGenerator(seed: seed)
  var (ops, now, token) = ([Op](), 0, 0)
  var running = [Op?](repeating: nil, count: clients)
  var believers: Set<Int> = []
  var hold: (client: Int, until: Int)?
  while ops.count < count {
    now += 1
    if hold?.until ?? .max <= now { hold = nil }
    let client = random.chance(0.3) ? hold?.client ?? 0 : random.below(clients)
    guard var op = running[client] else {
      let function = believers.contains(client) ? "release" : "acquire"
      running[client] = Op(process: client, function: function, start: now, end: now, outcome: nil)
      continue
    }
    if random.chance(op.function == "release" || op.outcome != nil ? 0.04 : 0.004) {
      op.outcome = .info
    } else if op.outcome == nil {
      if op.function == "release" {
        op.outcome = hold?.client == client ? .ok : .fail
        if op.outcome == .ok { hold = nil }
      } else if hold == nil {
        token += 1
        hold = (client, lease.map { now + $0 } ?? .max)
        op.outcome = .ok
        op.result = hasTokens ? "\(token)" : nil
      }
      running[client] = op
      continue
    }
    op.end = now
    ops.append(op)
    running[client] = nil
    if op.function == "acquire" || op.outcome == .info {
      believers.insert(client)
    } else {
      believers.remove(client)
    }
  }
  return ops
    + running.compactMap(\.self).map {
      Op(process: $0.process, function: $0.function, start: $0.start, end: now, outcome: nil)
    }
}

@Suite(.threaded) struct LockSearchTests {
  @Test func `a hold that only an old release can have ended gets a remark`() {
    func remark(releasesFirst: Bool) -> String? {
      MutexChecker().check { op in
        if releasesFirst { op(0, "release", nil, .info) }
        op(0, "acquire")
        if !releasesFirst { op(0, "release", nil, .info) }
        op(1, "acquire")
      }.remark
    }
    expectContains(remark(releasesFirst: true), "(operation 1)")
    expectEqual(remark(releasesFirst: false), nil)
  }

  @Test func `a lease that only an old renewal can have shortened gets a remark`() {
    let result = LeaseChecker().check(ops: [
      Op(process: 0, function: "renew", argument: #"{"ttl_ms":1}"#, start: 0, end: 1, outcome: .info),
      Op(process: 0, function: "acquire", argument: #"{"ttl_ms":50}"#, start: 10, end: 11),
      Op(process: 1, function: "acquire", argument: #"{"ttl_ms":50}"#, start: 12, end: 13),
    ])
    expectContains(result.remark, "the `renew` by process 0")
  }

  @Test func `leases that expired before their replies are no evidence`() {
    let waiters = (0..<2).map { Op(process: $0, function: "acquire", start: $0, end: 20 + $0) }
    let checker = LeaseChecker(duration: .milliseconds(10))
    expectEqual(checker.check(ops: waiters).validity, .unknown)
    let result = checker.check(ops: waiters + [Op(process: 2, function: "acquire", start: 30, end: 31)])
    expectEqual(result.validity, .valid)
    expectContains(result.remark, "2 leases had expired before the reply")
  }

  @Test func `a renewal that timed out does not excuse a release without an acquire`() {
    let result = LeaseChecker(duration: .milliseconds(1)).check(ops: [
      Op(process: 1, function: "renew", start: 0, end: 1, outcome: .info),
      Op(process: 1, function: "release", start: 10, end: 11),
      Op(process: 0, function: "acquire", start: 12, end: 13),
    ])
    expectEqual(result.names, ["release-without-hold"])
  }

  @Test func `the cases of a proof name the token that blocks them`() {
    func proof(_ ops: [Op]) -> String { MutexChecker().check(ops: ops).anomalies[0].examples[0].explanation }
    let repeated = proof([
      Op(process: 0, function: "acquire", result: "1", start: 1, end: 3),
      Op(process: 1, function: "acquire", result: "1", start: 2, end: 10),
      Op(process: 0, function: "release", start: 4, end: 5),
      Op(process: 0, function: "acquire", result: "2", start: 6, end: 7),
      Op(process: 0, function: "release", start: 8, end: 9),
    ])
    expectContains(repeated, "has received token 1, which rules out token 1")
    let blocked = proof([
      Op(process: 0, function: "acquire", argument: #"{"owner":"a"}"#, result: "2", start: 1, end: 6),
      Op(process: 1, function: "acquire", argument: #"{"owner":"b"}"#, result: "1", start: 2, end: 7),
      Op(process: 2, function: "release", argument: #"{"owner":"a"}"#, start: 3, end: 4),
    ])
    expectContains(blocked, "received the lower token 1")
    expectLacks(blocked, "No acquire by owner a")
  }

  @Test(arguments: [
    (#"{"lock_id":"a","owner":"w"}"#, "null", Validity.unknown),
    (#""a""#, #"{"lock":"a","revision":7}"#, .unknown),
    (#""a""#, "1.5", .unknown), (#"{"lock":"a","fencingToken":3}"#, "null", .unknown),
    (#"{"lock":"a","session":"s"}"#, "null", .unknown), (#"{"lock":"a","attempt":3}"#, "null", .valid),
  ])
  func `an unused field is reported`(_ argument: String, _ result: String, _ validity: Validity) {
    let found = MutexChecker().check { $0(0, "acquire", argument, returns: result) }
    expectEqual(found.validity, validity)
    #expect(
      validity == .unknown || found.remark?.contains(#""attempt""#) == true, "\(found.remark ?? "no remark")")
  }

  @Test func `unsigned 64-bit tokens are compared exactly`() {
    let result = MutexChecker().check { op in
      op(0, "acquire", returns: "18446744073709551615")
      op(0, "release")
      op(1, "acquire", returns: #"{"token":18446744073709551614}"#)
    }
    expectEqual(result.names, ["token-order"])
  }

  @Suite(.long) struct Long {
    @Test func `leases of different durations get the verdict of trying every order`() {
      var random = SeededGenerator(seed: 4)
      var (invalid, valid) = (0, 0)
      for _ in 0..<4_000 {
        var (ops, owners, durations) = (random.spans(3 + random.below(5)), [Int](), [Int?]())
        for place in ops.indices {
          let follows = place > 0 && ops[place - 1].function != "release" && random.chance(0.5)
          owners.append(follows ? owners[place - 1] : random.below(3))
          ops[place].function = follows ? random.pick(["renew", "renew", "release", "acquire"])! : "acquire"
          let hasDuration =
            ops[place].function == "acquire" || ops[place].function == "renew" && random.chance(0.4)
          durations.append(hasDuration ? random.pick([1, 4, 30]) : nil)
          ops[place].argument =
            #"{"owner":\#(owners[place])\#(durations[place].map { #","ttl_ms":\#($0)"# } ?? "")}"#
        }
        func isAllowed(forgivesReleases: Bool) -> Bool {
          LeaseModel(ops: ops, owners: owners, durations: durations, forgivesReleases: forgivesReleases)
            .allows(ops.indices.filter { ops[$0].outcome != .fail })
        }
        // Whether a late release may succeed is tested with one duration, in LockTests.
        let isInvalid = LeaseChecker().check(ops: ops).validity == .invalid
        #expect(isInvalid ? !isAllowed(forgivesReleases: false) : isAllowed(forgivesReleases: true), "\(ops)")
        if isInvalid { invalid += 1 } else { valid += 1 }
      }
      expectGreater(invalid, 500)
      expectGreater(valid, 500)
    }

    @Test(arguments: [false, true], [nil, 40])
    func `twenty waiting clients with timeouts get a verdict`(hasTokens: Bool, lease: Int?) {
      let checker = LockServer(duration: lease).checker
      for seed in 0..<2 as Range<UInt64> {
        var ops = waitingClients(seed: seed, count: 2_000, clients: 20, hasTokens: hasTokens, lease: lease)
        expectEqual(checker.check(ops: ops).validity, .valid, "seed \(seed)")
        // Two new clients get the lock at once.
        let end = ops.map(\.end).max()!
        ops += [1, 2].map {
          Op(process: 100 + $0, function: "acquire", start: end + 2 * $0, end: end + 2 * $0 + 1)
        }
        expectEqual(checker.check(ops: ops).names, ["two-holders"], "seed \(seed)")
      }
    }

    @Test func `every failure has a proof that names its operations`() throws {
      var random = SeededGenerator(seed: 9)
      var byCases = 0
      for round in 0..<1_500 {
        var ops = random.spans(4 + random.below(5))
        for place in ops.indices {
          ops[place].function = place % 2 == 0 || random.chance(0.2) ? "acquire" : "release"
          ops[place].argument = #"{"owner":\#(place / 2 % 3)}"#
          if round % 2 == 0 { ops[place].result = "\(place + random.below(4))" }
        }
        guard let example = MutexChecker().check(ops: ops).anomalies.first?.examples[0] else { continue }
        let steps = example.parts.steps
        guard !steps.isEmpty else { continue }
        byCases += 1
        // Each case has an order and a reason.
        expectEach(
          steps, "\(steps)"
        ) { $0.sentences.count > 1 || $0.hasPrefix("The checker ruled out") }
        expectGreater(example.operations.count, 1, "\(example.explanation)")
      }
      expectGreater(byCases, 20)
    }
  }
}
