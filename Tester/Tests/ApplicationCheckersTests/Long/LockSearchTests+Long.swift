import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@testable import ApplicationCheckersTests

extension LockSearchTests {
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
