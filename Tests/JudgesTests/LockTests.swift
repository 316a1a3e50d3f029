import EddyHistory
import EddyJudges
import EddyVerdicts
import EddyWire
import Expectations
import Skipping
import TestThreads
import Testing

struct LockServer: System {
  enum Mistake: String, CaseIterable {
    case forgetsHolder = "two-holders"
    case releasesForAnyone = "release-without-hold"
    case repeatsToken = "token-order"
    case renewsForAnyone = "renewal-without-hold"
  }

  /// In milliseconds; nil for a mutex.
  var duration: Int?
  var mistake: Mistake?
  var namesOwners = false
  var holder: Int?
  var expiry = 0
  var token = 0
  var believers: Set<Int> = []

  var checker: any Checker { duration.map { LeaseChecker(duration: .milliseconds($0)) } ?? MutexChecker() }

  func request(of client: Int, _ random: inout SeededGenerator) -> (String, String?) {
    let function =
      believers.contains(client) != random.chance(0.2)
      ? duration != nil && random.chance(0.5) ? "renew" : "release" : "acquire"
    return (function, namesOwners ? #"{"lock":"a","owner":"w\#(client)"}"# : nil)
  }

  mutating func apply(_ op: Op, at now: Int, _ random: inout SeededGenerator) -> String? {
    let slip = random.chance(0.2) ? mistake : nil
    guard op.function == "acquire" else {
      let isExcused = slip == (op.function == "release" ? .releasesForAnyone : .renewsForAnyone)
      guard holder == op.process else { return isExcused ? "null" : nil }
      if op.function == "release" { holder = nil } else { expiry = now + (duration ?? 0) }
      return "null"
    }
    guard holder == nil || duration != nil && now >= expiry || slip == .forgetsHolder else { return nil }
    (holder, expiry) = (op.process, now + (duration ?? 0))
    if slip != .repeatsToken { token += 1 }
    return #"{"token":\#(token)}"#
  }

  mutating func ended(_ op: Op) {
    if op.function == "release" ? !op.isUnknown : op.outcome == .fail && op.function == "renew" {
      believers.remove(op.process)
    } else if op.outcome != .fail {
      believers.insert(op.process)
    }
  }
}

/// The definition: some order of the successful operations, and of any with unknown outcome, is allowed.
private struct Orders {
  let ops: [Op]
  let owners: [Int]
  let duration: Int?

  /// Whether a lease of the owner of a release may have ended by its end, and was not surely replaced before it began.
  private func isLate(_ release: Int) -> Bool {
    let own = ops.indices.filter { owners[$0] == owners[release] && ops[$0].function != "release" }.map {
      ops[$0]
    }
    guard
      own.contains(where: { $0.function == "acquire" && $0.outcome != .fail && $0.start < ops[release].end })
    else { return false }
    return own.contains { op in
      op.outcome != .fail && op.start + (duration ?? 1_000) <= ops[release].end
        && !own.contains { $0.outcome == .ok && $0.start > op.start && $0.end < ops[release].start }
    }
  }

  func exist(_ rest: [Int], holder: Int? = nil, until: Int = 0, token: (value: Int, owner: Int) = (-1, -1))
    -> Bool
  {
    let now = rest.map { ops[$0].deadline }.min() ?? .max
    return now == .max
      || rest.contains { place in
        let (op, owner, others) = (ops[place], owners[place], rest.filter { $0 != place })
        guard op.start < now else { return false }
        // An operation of unknown outcome that takes effect does not shorten a lease of the same duration.
        let end = duration.map { max(op.start + $0, op.isUnknown && holder == owner ? until : 0) } ?? .max
        switch op.function {
        case "renew": return holder == owner && exist(others, holder: owner, until: end, token: token)
        case "release" where holder == owner: return exist(others, token: token)
        case "release": return isLate(place) && exist(others, holder: holder, until: until, token: token)
        default:
          let keeps = duration != nil && holder == owner
          let given = op.outcome == .ok ? op.result.flatMap { Int($0) } : nil
          return (holder == nil || until <= now || keeps)
            && given.map { $0 > token.value || duration != nil && ($0, owner) == token } ?? true
            && exist(others, holder: owner, until: end, token: given.map { ($0, owner) } ?? token)
        }
      }
  }
}

@Suite(.threaded) struct LockTests {
  @Test(arguments: [nil, 5, 60]) func aRightServerIsValidWithTimeouts(duration: Int?) {
    for seed in 0..<20 {
      var server = LockServer(duration: duration, namesOwners: seed % 2 == 0)
      let ops = server.run(seed: seed, count: 200, clients: seed < 4 ? 12 : 4, timeouts: 0.2)
      expectEqual(server.checker.check(ops: ops).validity, .valid, "seed \(seed)")
    }
  }

  @Test(arguments: LockServer.Mistake.allCases) func aMistakeIsFound(_ mistake: LockServer.Mistake) throws {
    for seed in 0..<5 {
      var server = LockServer(duration: mistake == .renewsForAnyone ? 500 : nil, mistake: mistake)
      let history = History(ops: server.run(seed: seed, count: 400, timeouts: 0))
      let result = server.checker.check(history)
      expectEqual(result.names, [mistake.rawValue], "seed \(seed): \(result.account)")
      let function =
        mistake == .releasesForAnyone ? "release" : mistake == .renewsForAnyone ? "renew" : "acquire"
      expectEqual(history[try require(result.cited.first)].function, function)
    }
  }

  @Test func aLongHistoryWithManyTimeoutsIsValid() {
    var server = LockServer(duration: 20)
    expectEqual(server.checker.check(ops: server.run(seed: 1, count: 3_000, timeouts: 0.3)).validity, .valid)
  }

  @Test func twoHoldersAreExplained() {
    let result = Cases.twoHolders
    expectEqual(result.names, ["two-holders"])
    expectEqual(result.counts, [1])
    expectEqual(result.cited, [5, 1, 7])
  }

  @Test func oneReleaseOfUnknownOutcomeEndsOneHold() {
    func result(holds: Int) -> CheckResult {
      MutexChecker().check { op in
        op(0, "release", nil, .info)
        for _ in 0..<holds {
          op(0, "acquire")
          op(1, "acquire")
          op(1, "release")
        }
      }
    }
    expectEqual(result(holds: 1).validity, .valid)
    expectEqual(result(holds: 2).names, ["two-holders"])
    expectEqual(result(holds: 2).cited, [11, 9, 7, 1, 5])
  }

  @Test(arguments: [
    ("null", "5", "4"), (#""a""#, #"["a",5]"#, #"["a",4]"#),
    (#"["a",null]"#, #"["a",{"fence":5}]"#, #"["a",4]"#),
    (#"{"key":1}"#, #"{"token":"5"}"#, #"{"key":1,"token":5}"#),
  ]) func aTokenIsReadInEachForm(_ argument: String, _ first: String, _ second: String) {
    let result = MutexChecker().check { op in
      op(0, "acquire", argument, returns: first)
      op(0, "release", argument)
      op(1, "acquire", argument, returns: second)
    }
    expectEqual(result.names, ["token-order"])
    expectEqual(result.cited, [5, 1])
  }

  @Test func aLeaseEndsAfterTheDurationOfItsLastRenewal() {
    let early = Cases.lease(takenAt: 1_498, then: "release")
    expectEqual(early.names, ["two-holders"])
    expectEqual(early.cited, [5, 3, 7])
    expectEqual(Cases.lease(takenAt: 1_499, then: "release").validity, .valid)
    let late = Cases.lease(takenAt: 1_499, then: "renew")
    expectEqual(late.names, ["renewal-without-hold"])
    expectEqual(late.cited, [7, 5, 1])
  }

  @Test func aProgramThatGoesOnAsANewProcessIsTheSameOwner() {
    let ops = Script { op in
      op(0, "acquire", nil, .info)
      op(1, "release")
    }.ops
    expectEqual(MutexChecker().check(ops: ops).names, ["release-without-hold"])
    let entries = History(ops: ops).map { entry in
      var entry = entry
      entry.client = "process 0"
      return entry
    }
    expectEqual(MutexChecker().check(History(entries)).names, [])
  }

  @Test func manyWaitersAreJudged() {
    // All begin at once, and wait longer than a lease lasts.
    var ops = (0..<40).flatMap { client in
      [
        Op(process: client, function: "acquire", start: client, end: 100 + 10 * client),
        Op(process: client, function: "release", start: 105 + 10 * client, end: 106 + 10 * client),
      ]
    }
    let checkers: [any Checker] = [MutexChecker(), LeaseChecker(duration: .milliseconds(50))]
    ops.append(Op(process: 0, function: "acquire", start: 900, end: 901))
    expectEach(checkers) { $0.check(ops: ops).validity == .valid }
    ops.append(Op(process: 1, function: "acquire", start: 902, end: 903))
    expectEach(checkers) { $0.check(ops: ops).names == ["two-holders"] }
  }

  @Suite(.long) struct Long {
    @Test(arguments: [nil, 3, 7]) func theVerdictIsThatOfTryingEveryOrder(duration: Int?) {
      var random = SeededGenerator(seed: 2)
      var invalid = 0
      let checker = LockServer(duration: duration).checker
      for round in 0..<2_500 {
        var (ops, owners) = (random.spans(2 + random.below(7)), [Int]())
        for place in ops.indices {
          let follows = place > 0 && ops[place - 1].function != "release" && random.chance(0.7)
          owners.append(follows ? owners[place - 1] : random.below(3))
          let other = duration != nil && random.chance(0.4) ? "renew" : "release"
          ops[place].function = follows || random.chance(0.1) ? other : "acquire"
          ops[place].argument = #"{"owner":\#(owners[place])}"#
          if round % 2 == 0 { ops[place].result = "\(place + random.below(4))" }
        }
        let isAllowed = Orders(ops: ops, owners: owners, duration: duration).exist(
          ops.indices.filter { ops[$0].outcome != .fail })
        let result = checker.check(ops: ops)
        expectEqual(result.validity != .invalid, isAllowed, "\(ops)")
        if !isAllowed { invalid += 1 }
      }
      expectWithin(invalid, 400..<2_100)
    }
  }
}
