import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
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
}
