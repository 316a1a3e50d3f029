import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import RunTests

extension OwnClientTests {
  @Suite(.long) struct Long {
    private let suite = OwnClientTests()

    @Test(arguments: [Duration.zero, .milliseconds(100)])
    func finalOperationsWithoutEndAreGivenUp(pause: Duration) {
      let outcome = suite.run { jobs, _ in jobs.final = Repeated(pause: pause) }
      expectEqual(outcome.results.validity, .unknown)
      expectContains(outcome.results.text, #"Eddy stopped the run in the phase \"final operations\""#)
      // Whoever judges the history alone finds the same.
      expectEqual(Results(history: outcome.run.history, workload: outcome.checker).validity, .unknown)
    }

    @Test func finalOperationsWithoutRequestsAreGivenUpToo() {
      struct Idle: Client {
        func invoke(_ invocation: Invocation) -> ClientStep { .complete(.ok(nil)) }
        func receive(_ reply: Message) -> ClientStep { .complete(.ok(nil)) }
        func isIdempotent(_ invocation: Invocation) -> Bool { true }
      }
      expectEqual(
        suite.run { jobs, _ in (jobs.client, jobs.final) = (Idle(), Repeated(pause: .zero)) }.results
          .validity, .unknown)
    }
  }
}
