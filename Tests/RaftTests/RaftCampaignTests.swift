import Foundation
import TestSupport
import Testing

/// Random faults over many seeds: the invariants hold at every step, and the cluster works once they end.
@Suite(.threaded) struct RaftCampaignTests {
  @Test(.slowInDebugBuilds, arguments: [0, 4]) func everyCampaignIsSafeAndEndsWell(seed: Int) {
    expectNil(RaftCampaign(seed: seed).run())
  }

  /// Seed 14: a leader of term 2 stands still, and one of term 3 has committed an entry of term 1 and is gone. The first
  /// was said to lack what it must have.
  ///
  /// Seed 2: a leader whose appends to a follower were as many as may be under way, so that no append could tell the
  /// follower of a commit, sent rounds without end at one instant.
  @Test(.slowInDebugBuilds, arguments: [(14, false), (2, true)])
  func aSeedThatHasFailedOncePasses(seed: Int, hasEventFaults: Bool) {
    expectEqual(RaftCampaign(seed: seed, hasEventFaults: hasEventFaults).run(), nil)
  }

  /// For `make raft-campaign` and `mistakes.py`: the seeds of `RAFT_SEEDS`, such as `0..1999`, up to the first that
  /// fails. With a single seed, the messages are written to `RAFT_TRANSCRIPT`.
  @Test(.enabled(if: RaftCampaign.seeds != nil, "only for make raft-campaign")) func theSeedsThatAreAskedFor()
    throws
  {
    let seeds = try require(RaftCampaign.seeds)
    for seed in seeds {
      let campaign = RaftCampaign(seed: seed)
      let file = seeds.count == 1 ? ProcessInfo.processInfo.environment["RAFT_TRANSCRIPT"] : nil
      if file != nil { campaign.cluster.transcript = [] }
      let failure = campaign.run()
      if let file {
        try campaign.cluster.transcript?.joined(separator: "\n").write(
          toFile: file, atomically: true, encoding: .utf8)
      }
      if let failure {
        Issue.record("seed \(seed): \(failure)")
        return
      }
    }
  }
}
