import TesterSupport
import Testing

@testable import CommandLineTests

extension LazyNodeTests {
  @Suite(.long) struct Long {
    private let suite = LazyNodeTests()

    private static let attempts: [Attempt] = [
      Attempt("echo", .rejects("echo"), "refused"),
      Attempt("echo", .ignores("echo"), "changed"),
      Attempt("unique-ids", .local, "duplicated"),
      Attempt("broadcast-3a", .ignores("broadcast"), "lost"),
      Attempt("broadcast-3b", .local, "lost"),
      Attempt("broadcast-3c", .sendsOnce, "lost"),
      Attempt("g-counter", .ignores("add"), "wrong-sum"),
      Attempt("g-counter", .local, "wrong-sum"),
      Attempt("g-counter", .sendsOnce, "wrong-sum"),
      Attempt("g-counter", .onlyFirstServes("add"), "rarely-ok"),
      Attempt("pn-counter", .local, "wrong-sum"),
      Attempt("kafka-5a", .ignores("poll"), "unseen"),
      Attempt("kafka-5a", .rejects("commit_offsets"), "unseen"),
      Attempt("kafka-5a", .rejects("list_committed_offsets"), "rarely-ok"),
      Attempt("kafka-5a", .ignores("commit_offsets"), "missing-commit"),
      Attempt("kafka-5a", .listsEnds, "uncommitted-offset"),
      Attempt("kafka-5b", .local, "inconsistent-offsets"),
      Attempt("kafka-5b", .localCommits, "missing-commit"),
      Attempt("kafka-5c", .onlyFirstServes("send"), "rarely-ok"),
      Attempt("txn-6a", .ignores("txn"), "missing-write"),
      Attempt("txn-6a", .keepsFirstWrites, "missing-write"),
      Attempt("txn-6b-partition", .sendsOnce, "missing-write"),
      Attempt("txn-6b-partition", .asksFirst, "unavailable"),
      Attempt("txn-6c", .local, "missing-write"),
      Attempt("lin-kv", .local, "nonlinearizable"),
      Attempt("lin-kv", .ignores("read"), "nonlinearizable"),
      Attempt("lin-kv", .rejects("cas"), "rarely-ok"),
      Attempt("lin-kv", .casError(20), "wrong-error"),
      Attempt("lin-kv", .casError(22), "wrong-error"),
      Attempt("txn-list-append", .local, "incompatible-order"),
      Attempt("txn-list-append", .ignores("txn"), "incompatible-order"),
      Attempt("g-set", .local, "lost"),
      // This is the convention of Apache Kafka.
      Attempt("kafka-5a", .listsNextOffsets, nil),
      // A client can poll and commit again.
      Attempt("kafka-5b", .losesCommitRaces, nil),
    ]

    private static let controls: [Attempt] = Set((quickAttempts + attempts).map(\.challenge)).sorted().map {
      Attempt($0, .nothing, nil)
    }

    @Test(arguments: attempts + controls) func onlyACompleteNodeSolvesAChallenge(attempt: Attempt) throws {
      try suite.onlyACompleteNodeSolvesAChallenge(attempt: attempt)
    }

    @Test(arguments: [true, false]) func consensusMustSurviveTheLossOfAnyNode(hasFixedLeader: Bool) throws {
      try suite.checkConsensus(hasFixedLeader: hasFixedLeader)
    }
  }
}
