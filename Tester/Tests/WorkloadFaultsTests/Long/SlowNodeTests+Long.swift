import EddyHistory
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

@testable import EddySimulatedRuns
@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension SlowNodeTests {
  @Suite(.long) struct Long {
    private static let subjects = Subject.stateful + Subject.replicatedSets
    private static let troubles: [Trouble] = [
      .stopping, .lagging(100), .lagging(400), .lagging(3000), .overloaded(200), .overloaded(2000),
      .slowOutput(100), .slowOutput(400), .slowOutput(3000), .distant(1200),
    ]

    private static let furtherCases: [(Subject, Trouble)] = [
      ("lin-kv", .slowOutput(600)), ("kafka", .lagging(600)), ("kafka", .slowOutput(600)),
    ]

    @Test(arguments: subjects.flatMap { subject in troubles.map { (subject, $0) } } + furtherCases)
    func `an ordinary node delays replies no more than a dead one`(subject: Subject, trouble: Trouble) throws
    {
      try SlowNodeTests().`an ordinary node delays replies no more than a dead one`(
        subject: subject, trouble: trouble)
    }

    @Test(arguments: Subject.gossiping, troubles)
    func `two nodes delay updates no more than two dead ones`(subject: Subject, trouble: Trouble) throws {
      try SlowNodeTests().`two nodes delay updates no more than two dead ones`(
        subject: subject, trouble: trouble)
    }

    @Test(arguments: Subject.raft, troubles)
    func `a Raft write takes at most half as long again as in a healthy cluster`(
      subject: Subject, trouble: Trouble
    ) throws {
      let replies = try Scene(subject, trouble, of: 2, nodes: 3).replies()
      let healthy = try Scene(subject, .healthy, of: 2, nodes: 3).replies()
      expectAtMost(replies.median, healthy.median * 3 / 2)
    }

    @Test(arguments: Subject.stateful, troubles)
    func `a leader, hub or owner delays replies within a bound`(subject: Subject, trouble: Trouble) throws {
      let replies = try Scene(subject, trouble, of: 0).replies()
      expectEqual(replies.failures, 0)
      if case .stopping = trouble {
        let dead = try Scene(subject, .dead, of: 0).replies()
        expectAtMost(replies.longest, dead.longest + Scene.roundTrip)
      } else if Subject.raft.contains(where: {
        $0.testDescription == subject.testDescription
      }) {
        expectAtMost(replies.longest, (Scene.roundTrip + trouble.delay) * 3)
      } else {
        expectAtMost(replies.longest, .seconds(1))
      }
    }

    @Test(arguments: Subject.gossiping + ["kafka"], troubles)
    func `an ordinary node delays updates no more than a dead one`(subject: Subject, trouble: Trouble) throws
    {
      let dead = try Scene(subject, .dead, of: 4).longestSpread()
      let spread = try Scene(subject, trouble, of: 4).longestSpread()
      expectAtMost(spread, dead + Scene.pollInterval)
    }

    @Test(arguments: troubles) func `records get past a kafka owner within a bound`(trouble: Trouble) throws {
      try expectAtMost(Scene("kafka", trouble, of: 0).longestSpread(), .milliseconds(1050))
    }
  }
}
