import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import TesterSupport
import Testing

@testable import EddySimulatedRuns

/// Node 0 is the test's client, 1 an API and 2 a database.
@Suite(.threaded) struct WaitChoiceTests {
  private func wait(
    _ name: String, _ manner: Wait.Manner = .blocked(timeout: nil), for need: Wait.Need = .answer,
    node: Int = 1,
    since: Int = 1, isGone: Bool = false, backlog: Int? = nil
  ) -> Wait {
    var wait = Wait(Wait.State(node: node, manner, for: need, from: node + 1, since: .zero + .seconds(since)))
    (wait.thread, wait.addresses) = (name, [name])
    (wait.state.isServer, wait.state.backlog) = (backlog != nil, backlog ?? 0)
    if isGone { wait.state.peerState = .gone(.powerLoss, at: .zero) }
    return wait
  }

  private func chosen(_ waits: Wait...) -> [String] {
    WaitChoice(waits, at: .zero + .seconds(60), node: 0, command: 0, start: .zero, isStuck: false).result.map
    {
      $0.count > 1 ? "\($0.count) \($0.thread)" : $0.thread
    }
  }

  @Test func idleProgramsAreLeftOut() {
    expectEqual(
      chosen(
        wait("server", isGone: true, backlog: 0), wait("subscriber", for: .data), wait("loop", .polled),
        wait("recent", since: 60, isGone: true), wait("long ago", .abandoned(after: .seconds(2)), node: 0)),
      [])
    expectEqual(chosen(wait("server", isGone: true, backlog: 1)), ["server"])
  }

  @Test func anIdlePoolDoesNotDisplaceBlockedThreads() {
    let pool: Wait = wait("pool", .polled, for: .data, isGone: true)
    expectEqual(chosen(pool, wait("b", since: 3, isGone: true), wait("a", since: 2, isGone: true)), ["2 a"])
  }

  @Test func unansweredRequestsLeadToTheLastWaiter() {
    let client: Wait = wait("client", .abandoned(after: .seconds(10)), node: 0, since: 50)
    expectEqual(chosen(client, wait("earlier", .polled)), ["client"])
    expectEqual(chosen(client, wait("later", .polled, since: 50)), ["later"])
    expectEqual(chosen(client, wait("api"), wait("db", for: .lock, node: 2)), ["db"])
  }

  @Test func onlyTheFirstOfEachFailureIsLookedAt() throws {
    let assertion: String = """
      {"antithesis_assert": {"assert_type": "always", "display_type": "Always", "id": "a", "message": "a", \
      "condition": false, "hit": true, "must_hit": true}}
      """
    let cases: [(FakeProject, Int)] = [
      (FakeProject(["parallel_driver_a": [.exits()]]), 0),
      (FakeProject(["parallel_driver_a": [.exits(1)]]), 1),
      (FakeProject(["parallel_driver_a": [.exits()], "eventually_a": [.endless]]), 1),
      (FakeProject(["client": [.exits(1, after: 8)]]), 1),
      (FakeProject(["client": [FakeProgram(lines: [(5, assertion), (6, assertion)])]]), 1),
    ]
    for (project, expected) in cases {
      let hosts = FakeHosts(project.test.composition.services, project.programs)
      var count: Int = 0
      hosts.currentWaits = {
        count += 1
        return []
      }
      _ = try project.plan().run(project.test, on: hosts)
      expectEqual(count, expected, "\(project.programs.keys)")
    }
  }
}
