import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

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

  @Test func `one owner tests no contention`() {
    expectEqual(MutexChecker().check { $0(0, "acquire") }.validity, .unknown)
  }

  @Test(arguments: [
    (#"{"lock_id":"a","owner":"w"}"#, "null", Validity.unknown),
    (#""a""#, #"{"lock":"a","revision":7}"#, .unknown),
    (#""a""#, "1.5", .unknown), (#"{"lock":"a","fencingToken":3}"#, "null", .unknown),
    (#"{"lock":"a","session":"s"}"#, "null", .unknown), (#"{"lock":"a","attempt":3}"#, "null", .valid),
  ])
  func `an unused field is reported`(_ argument: String, _ result: String, _ validity: Validity) {
    let found = MutexChecker().check { op in
      op(0, "acquire", argument, returns: result)
      op(0, "release", argument)
      op(1, "acquire", argument, returns: result)
    }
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
}
