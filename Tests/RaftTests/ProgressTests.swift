import EddyTiming
import TestSupport
import Testing

@testable import EddyRaft

/// A leader's knowledge of a follower whose answers come in another order than they were given.
@Suite(.threaded) struct ProgressTests {
  /// The leader has asked about entry 15, and told of commits up to there. A late answer says that the follower has 14. If
  /// the leader still counts the commit of entry 15 as told, it has lost track of the follower.
  @Test func aLateMatchEndsASearchThatHasGoneFurther() {
    var progress = Progress(next: 13, at: .zero)
    progress.noteMatch(12)
    progress.probe(at: 16)
    progress.toldCommit = 15
    progress.noteMatch(14)
    expectEqual(progress.next, 15)
    expectEqual(progress.toldCommit, 14)
    expectTrue(progress.isInOrder(upTo: 20))
  }
}
