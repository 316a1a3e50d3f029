import EddyServices
import EddyTiming
import TestThreads
import Testing

@Suite(.threaded) struct ServiceRestartsTests {
  /// The delays in milliseconds after exits with a code and these uptimes in seconds; nil where there is no restart.
  private func delays(_ policy: RestartPolicy, code: Int = 1, uptimes: [Int]) -> [Int?] {
    var restarts = ServiceRestarts([policy])
    return uptimes.map { uptime in
      defer { restarts.noteStart(of: 0) }
      guard restarts.noteExit(of: 0, code: code, after: .seconds(uptime), at: .zero) else { return nil }
      return restarts.dueTime(of: 0).map { $0.nanoseconds / 1_000_000 }
    }
  }

  @Test func `the delay doubles up to a minute, and starts over after ten seconds of uptime`() {
    #expect(delays(.always, uptimes: [0, 0, 9, 10, 0]) == [100, 200, 400, 100, 200])
    #expect(delays(.always, uptimes: Array(repeating: 0, count: 12)).suffix(3) == [51_200, 60_000, 60_000])
  }

  @Test func `the policy decides which exits are followed by a restart`() {
    #expect(delays(.no, uptimes: [0]) == [nil])
    #expect(delays(.onFailure(limit: 2), uptimes: [0, 20, 0]) == [100, 100, nil])
    #expect(delays(.onFailure(limit: nil), code: 0, uptimes: [0]) == [nil])
    #expect(delays(.always, code: 0, uptimes: [0]) == [100])
  }
}
