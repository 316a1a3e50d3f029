import EddyCheckers
import EddyRun
import EddyTransactions
import TesterSupport
import Testing

/// Which consistency models a history satisfies, told by the strongest of them.
@Suite(.threaded) struct StrongestModelTests {
  static let registers = RecordedRun.all.filter { run in
    [
      "g1c-read-committed", "skew-snapshot-isolation", "half-read-committed", "follow-serializable",
      "conflict-strict-serializable", "three-strict-serializable", "si-snapshot-isolation",
      "noiso-read-committed", "ok-strict-serializable",
    ].contains { run.name == "txn-rw-register-\($0)" }
  }
  static let lists = RecordedRun.all.filter { run in
    ["noiso-strict", "psi-strict-serializable", "si-strict", "stale-strict", "g1a-read-committed", "ok-1"]
      .contains { run.name == "txn-list-append-\($0)" }
  }

  @Test func theRunsAreThere() {
    expectEqual(Self.registers.count, 9)
    expectEqual(Self.lists.count, 6)
  }
}
