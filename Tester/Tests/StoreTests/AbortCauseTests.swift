import EddyHistory
import EddyReport
import EddyTiming
import TesterSupport
import Testing

@testable import EddyStore

@Suite(.threaded) struct AbortCauseTests {
  private let nodes = ["n0", "n1"]
  private let reason = "node n0 crashed: killed by signal 11 (SIGSEGV)"

  @Test func theFailurePointDoesNotDependOnWording() {
    let cause = AbortCause(node: "n1", code: 3, signal: nil)
    var recording = Recording(nodes: nodes, concurrency: 1, history: History(), messages: [])
    recording.abortTime = Instant.zero
    recording.abortReason = reason
    recording.abortCause = AbortCause(json: cause.json)
    let point = recording.failurePoint(operations: [])
    expectEqual(point?.node, 1)
    expectEqual(point?.kind, FailurePoint.Kind.exit(code: 3, signal: nil))
  }

  @Test func aSignalDoesNotChangeTheDigest() {
    enum Earlier {
      case broken(String)
      case other
    }
    let words = "it's \"killed\"\n"
    expectEqual(
      CommandRun.Ending.broken(words, signal: 11).digestText, String(describing: Earlier.broken(words)))
    expectEqual(CommandRun.Ending.exited(code: 3).digestText, "exited(code: 3)")
  }
}
