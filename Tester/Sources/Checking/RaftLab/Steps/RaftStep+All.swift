// The steps of the lab. See ``RaftSchedule`` for the notation.

extension RaftStep {
  package static let all = [
    RaftStep(1, "leader election", chapter: "1-elections", elections),
    RaftStep(2, "log replication", chapter: "2-replication", replication),
    RaftStep(3, "leader changes", chapter: "3-leader-changes", leaderChanges),
    RaftStep(4, "an unreliable network", chapter: "4-unreliable-network", unreliableNetwork),
    RaftStep(5, "persistence", chapter: "5-persistence", persistence),
    RaftStep(6, "snapshots", chapter: "6-snapshots", snapshots),
    RaftStep(7, "reads and speed", chapter: "7-reads", reads),
  ]

  // MARK: Clients and networks

  private static let noClients = "-w lin-kv --rate 0"
  private static let registers = "-w lin-kv --key-count 2 --unique-values --concurrency 4n --rate 9/T"
  private static let lists =
    "-w txn-list-append --max-txn-length 1 --key-count 2 --max-writes-per-key 32 --final-reads --concurrency 4n --rate 6/T"
  private static let retries = "\(lists) --client-retries"
  /// No message overtakes another on its link, because a node learns to handle late entries only in step 4.
  private static let inOrder = "--latency-dist constant --link-spread 80"
  private static let busy = "--concurrency 15n --rate 12/T --time-limit 14T"
  private static let busyDisks = "\(busy) --disk-latency 0.03Tms"
  private static let hubClients =
    "\(lists) \(inOrder) --concurrency 20n --rate 30/T --operations 170 --time-limit 22T"
  /// A node that does not answer still has clients that are free to read.
  private static let readers = "\(registers) --key-count 1 --concurrency 30n --rate 25/T"

  // MARK: Faults

  private static let isolate = "on leader after 1T..3T: partition it|others for 3T..5T"
  private static let late = "\(isolate); late 10% 0.3T..5T; duplicate 10% 0.."
  /// Slow messages make elections overlap.
  private static let ballot =
    "on leader after 0..1T: partition it|others for 1.3T..2.7T; late 100% 0..0.5T; late 10% 0.3T..5T; duplicate 30% 0.."
  /// A rival's request for a vote arrives after the winner's heartbeat.
  private static let lateRivals =
    "on leader after 0.4T: partition it|others for 2T; late 100% 0.15T..0.25T; late 40% 0.6T..1.2T; duplicate 100% 0.."
  private static let churn =
    "on leader 50%: partition it|others for 3T..5T; on commit: partition it|others for 3T..5T"
  private static let churn5 =
    "on leader 25%: partition it,follower|others for 3T..5T; on leader 33%: partition it|others for 3T..5T; "
    + "on commit 50%: partition it,follower|others for 3T..5T; on commit: partition it|others for 3T..5T"
  /// A leader copies entries but gets no replies. The next leader commits the entries while their clients still wait.
  private static let lostReplies =
    "on leader after 0.5T: partition others>it for 1T; on leader after 1.3T: pause it for 2T"
  private static let blackouts = "on leader after 0.7T..1.2T: power-loss n0,n1,n2 for 0.1T"
  /// Each partition ends before any node times out.
  private static let shortCuts =
    "partition leader,follower|others 7T..7.3T; partition leader,follower|others 8.5T..8.8T; "
    + "partition leader,follower|others 10T..10.3T; partition leader,follower|others 11.5T..11.8T"
  /// n0 leads and copies many entries to n1 alone. n2 leads and replaces them with a few entries. n0 leads again and
  /// reaches only n2, so it must not commit. A node that runs while its voters are paused gets ahead in terms, and wins.
  private static let reelection =
    "pause n1,n2,n3,n4 0..4T; partition n0,n1|others 4.5T..13T; pause n3,n4 4.5T..13T; "
    + "pause n1,n2,n3,n4 14T..18T; partition n0>n1,n3,n4 18T..21T"
  /// The same for nodes with pre-vote: n0 wins because no other node reaches a majority. The pause forces a third
  /// election if the second leader is still in office.
  private static let hubReelection =
    "partition n1|n2|n3|n4 0..4T; partition n0,n1|others 4T..9T; partition n1|n2|n3|n4 10T..16T; "
    + "partition n0|others 10T..12T; on leader#3: partition it>n1,n3,n4; on leader#2 after 10T: pause it"
  /// n1 misses a heartbeat, so n0 sends it a snapshot while n1 is acknowledging later entries, which n2 misses.
  private static let crossingSnapshots =
    "pause n1,n2 0..4T; partition n0>n1 6T..6.35T; partition n0>n2 6.35T..7T; partition n0>n1 8.1T..8.45T; "
    + "partition n0>n2 8.45T..9.1T; partition n0>n1 10.2T..10.55T; partition n0>n2 10.55T..11.2T; loss 25% 12T.."
  /// No message arrives for 27T. Then the requests of all those elections arrive, several per timeout.
  private static let oldRequests = "late 100% 27.5T..28T 0..14T; late 100% 14T..14.5T 14T..29.5T"
  /// Each new leader has restarted, so it knows no commit index. Its only follower is behind, and rejects its heartbeats.
  private static let restartedLeaders =
    "kill n2 0..6T; kill n1 6T..6.1T; kill n0 6T..12T; kill n2 12T..12.1T; kill n1 12T..; on leader: hold it for 0.75T"

  // MARK: Steps

  private static let elections = [
    RaftSchedule("quiet", seeds: 3, "\(noClients) --raft elections,quiet", isLimit: true),
    RaftSchedule(
      "no-majority", seeds: 3, nodes: 5, "\(noClients) --raft elections",
      faults: "partition n0,n1|n2,n3|n4 0..15T"),
    RaftSchedule(
      "failover", seeds: 3, "\(noClients) --raft elections,leader-change",
      faults: "on leader#1 after 2T: partition it|others"),
    RaftSchedule("isolate", seeds: 5, "\(noClients) --raft elections,leader-change", faults: isolate),
    RaftSchedule("ballot", nodes: 5, "\(noClients) --raft elections,rival-candidates", faults: ballot),
    RaftSchedule(
      "old-votes", "\(noClients) --raft elections",
      faults: "on candidate 70%: hold it until candidate for 3T; \(isolate)"),
    RaftSchedule(
      "old-requests", seeds: 3, nodes: 5, "\(noClients) --raft elections", faults: oldRequests),
    RaftSchedule("late-rivals", seeds: 3, nodes: 5, "\(noClients) --raft elections", faults: lateRivals),
  ]

  /// No fault here lets a follower time out, because a node cannot change leaders safely before step 3.
  private static let replication = [
    // The values are 0 to 4.
    RaftSchedule(
      "healthy", seeds: 3,
      "-w lin-kv --key-count 2 --concurrency 4n --rate 9/T \(inOrder) --raft replication,answers"),
    RaftSchedule(
      "contention", seeds: 3,
      "\(registers) \(inOrder) --key-count 1 --rate 30/T --time-limit 12T --raft replication,answers"),
    RaftSchedule(
      "follower-away", seeds: 3, "\(registers) \(inOrder) --time-limit 15T --raft replication",
      faults: "on commit#5: partition follower>others for 6T"),
    RaftSchedule(
      "short-cuts", seeds: 4, nodes: 5,
      "\(registers) \(inOrder) --rate 20/T --time-limit 12T --raft replication", faults: shortCuts),
    RaftSchedule(
      "majority-away", seeds: 3, nodes: 5, "\(registers) \(inOrder) --time-limit 15T --raft replication",
      faults: "on commit#5: partition others>it for 6T"),
  ]

  private static let leaderChanges = [
    RaftSchedule(
      "transactions", seeds: 1, "\(lists) \(inOrder) --max-txn-length 4 --time-limit 12T --raft replication"),
    RaftSchedule(
      "isolate", seeds: 6, "\(lists) \(inOrder) --raft replication,leader-change", faults: isolate),
    RaftSchedule(
      "figure-7", seeds: 4, nodes: 5, "\(lists) \(inOrder) --raft replication,truncation",
      faults: "on leader#1..4 after 0.5T..2T: partition it,follower|others for 6T"),
    RaftSchedule(
      "figure-8", seeds: 6, "\(lists) \(inOrder) --time-limit 20T --raft replication,leader-change",
      faults: "on leader#1..2: partition it|others; on commit#1: partition it|others for 6T"),
    // A node with a long log of an old term must vote for a node with a short log of a newer term.
    RaftSchedule(
      "bare-majority", seeds: 3,
      "\(lists) \(inOrder) --concurrency 20n --rate 30/T --operations 150 --time-limit 18T --raft replication",
      faults: "on leader#1: partition it|others; on commit#1: partition it|others"),
    // n2 deposes the leader but cannot win, so the deposed leader must start an election.
    RaftSchedule(
      "stale-candidate", seeds: 2, "\(lists) \(inOrder) --operations 50 --time-limit 18T --raft replication",
      faults: "partition n2|others 0..6T; partition leader,n2|others 6T.."),
    // A follower misses the last entries of a term, and is the first to time out.
    RaftSchedule(
      "short-log", seeds: 3, "\(lists) \(inOrder) \(busy) --raft replication",
      faults: "on leader after 1T: partition it>follower for 2T; on leader after 1.7T: pause it for 2T"),
    RaftSchedule(
      "lost-replies", seeds: 2, "\(lists) \(inOrder) \(busy) --raft replication", faults: lostReplies),
    // Figure 8 for a node that starts its term with an empty entry: the old entries may not fit into one message.
    // The network is fast, so that even a node with one entry per message catches up in time.
    RaftSchedule(
      "backlog", seeds: 2,
      "\(lists) \(inOrder) --latency 0.002Tms --concurrency 200n --rate 250/T --operations 1000 --time-limit 14T --raft replication",
      faults: "partition n2|others 0..; on leader#1: partition it|others for 4T"),
    RaftSchedule(
      "reelection", seeds: 4, nodes: 5,
      "\(lists) \(inOrder) --concurrency 10n --time-limit 21T --raft replication", faults: reelection),
    RaftSchedule(
      "hub-reelection", seeds: 2, nodes: 5, "\(hubClients) --raft replication", faults: hubReelection),
    RaftSchedule("churn", "\(lists) \(inOrder) --raft replication,truncation", faults: churn),
    RaftSchedule(
      "churn5", seeds: 6, nodes: 5, "\(lists) \(inOrder) --raft replication,truncation", faults: churn5),
    RaftSchedule(
      "partitions", seeds: 3,
      "\(lists) \(inOrder) --raft replication --nemesis partition --nemesis-interval 4T"),
    RaftSchedule(
      "long-repair", seeds: 1,
      "\(lists) --latency-dist constant --latency 0.1Tms --concurrency 100n --rate 100/T --operations 1200 --raft replication,truncation",
      faults: "on leader#1 after 0.5T: partition it|others; on leader#2 after 5T: partition it|others",
      isLimit: true),
  ]

  private static let unreliableNetwork = [
    RaftSchedule("loss", seeds: 4, "\(retries) --raft replication", faults: "loss 20% 0.."),
    RaftSchedule("late", "\(retries) --raft replication,retry", faults: late),
    // The second leader finds that n2 has an empty log, and gets each rejection twice.
    RaftSchedule(
      "old-rejections", seeds: 3, "\(retries) --time-limit 12T --raft replication",
      faults: "partition n2|others 0..6T; partition n0|n1 5T..7T; duplicate 100% 6T..8.5T"),
    RaftSchedule(
      "old-replies", seeds: 4, nodes: 5, "\(retries) --concurrency 10n --time-limit 21T --raft replication",
      faults: "\(reelection); hold n0 until leader 4.5T..13T"),
    RaftSchedule(
      "hub-replies", seeds: 3, nodes: 5, "\(hubClients) --raft replication",
      faults: "\(hubReelection); hold n0 until leader 4T..9T"),
    RaftSchedule(
      "ballot", seeds: 5, nodes: 5, "\(retries) --raft replication,rival-candidates", faults: ballot),
    RaftSchedule(
      "one-way", seeds: 5,
      "\(retries) --raft replication --nemesis partition,pause --partitions one-way --nemesis-interval 4T"),
    // One copy of a forwarded request reaches the leader, and the other arrives after the leader has stepped down.
    RaftSchedule(
      "old-forwards", seeds: 3,
      "\(retries) --concurrency 10n --rate 12/T --time-limit 20T --raft replication",
      faults: "duplicate 100% 0..; late 50% 1.5T..2.8T; on leader after 1.5T: partition it>others for 2T"),
    RaftSchedule(
      "no-retries", seeds: 2, "\(lists) --time-limit 15T --raft replication",
      faults: "late 20% 0.3T..2T; \(isolate)"),
    RaftSchedule(
      "lost-replies", seeds: 2, "\(retries) \(busy) --raft replication,retry", faults: lostReplies),
  ]

  private static let persistence = [
    RaftSchedule(
      "all-killed", seeds: 2, "\(retries) --raft replication,recovery",
      faults: "kill n0,n1,n2 10T..11T; kill n0,n1,n2 20T..21T"),
    RaftSchedule(
      "bounce", "\(noClients) --raft replication,recovery",
      faults: "\(ballot); on vote 70%: kill it for 0.003T"),
    // A node learns the term from a heartbeat, votes later, restarts, and gets another candidate's request.
    RaftSchedule(
      "late-rivals", seeds: 5, nodes: 5, "\(noClients) --time-limit 16T --raft replication,recovery",
      faults:
        "on leader after 0.6T: partition it|others for 2T; late 100% 0.15T..0.25T; late 60% 0.6T..1.2T; "
        + "duplicate 100% 0..; on vote: kill it for 0.003T"),
    RaftSchedule(
      "churn", seeds: 4, "\(retries) --raft replication,recovery",
      faults: "on leader 50%: kill it for 1T..4T; on commit 20%: kill it for 1T..4T"),
    RaftSchedule(
      "power-loss", seeds: 3, "\(retries) --raft replication,recovery",
      faults: "on commit#5: power-loss n0,n1,n2 for 0.5T; on commit#20: power-loss n0,n1,n2 for 0.5T"),
    RaftSchedule(
      "torn-writes", seeds: 5,
      "\(retries) --raft replication,recovery --nemesis power-loss --nemesis-interval 3T --disk-faults tear"),
    // The disks are slow and busy, so the power fails in the middle of a write.
    RaftSchedule(
      "mid-write", seeds: 4,
      "\(retries) \(busyDisks) --disk-faults tear --raft replication,recovery", faults: blackouts),
    // Two leaders cannot send, and each has one client, so their logs grow to the same length. The second leader then
    // replaces the first one's entries, and commits while its voter is down.
    RaftSchedule(
      "replaced-entries", seeds: 6,
      "\(lists) --concurrency 1n --rate 30/T --time-limit 7T --raft replication,recovery",
      faults: "on leader#1: partition it>others; on leader#2: partition it>others for 0.5T; "
        + "on vote#3: kill it for 2T; on commit#1: power-loss n0,n1,n2 for 0.1T"),
  ]

  private static let snapshots = [
    RaftSchedule(
      "follower-away", seeds: 1,
      "\(registers) --key-count 10 --rate 40/T --snapshot-entries 20 --raft snapshots,installation,small-directory",
      faults: "on commit#5: kill follower", isLimit: true),
    RaftSchedule(
      "late", seeds: 4, "\(retries) --snapshot-entries 5 --raft snapshots,installation", faults: late),
    RaftSchedule(
      "churn5", seeds: 6, nodes: 5, "\(retries) --snapshot-entries 2 --raft snapshots,installation",
      faults: churn5),
    RaftSchedule(
      "old-snapshots", seeds: 3,
      "\(retries) --concurrency 10n --rate 12/T --time-limit 20T --snapshot-entries 2 --raft snapshots",
      faults: "late 40% 0.1T..1T"),
    RaftSchedule(
      "crossing-snapshots", seeds: 7,
      "\(retries) --concurrency 10n --rate 15/T --time-limit 20T --latency 0.2Tms --latency-dist constant --snapshot-entries 2 --raft snapshots",
      faults: crossingSnapshots),
    RaftSchedule(
      "power-loss", seeds: 4, "\(retries) --snapshot-entries 5 --raft snapshots,recovery",
      faults: "on snapshot 15%: power-loss it for 0.1T..2T"),
    // A node that has installed a snapshot applies late copies of requests that are in the snapshot.
    RaftSchedule(
      "old-forwards", seeds: 2, "\(retries) \(busy) --time-limit 10T --snapshot-entries 2 --raft snapshots",
      faults: "duplicate 100% 0..; late 30% 1T..2.5T; on commit 20%: partition follower|others for 0.7T"),
    // The event `snapshot` comes only after a node has stored its snapshot, so these power losses do not wait for it.
    RaftSchedule(
      "mid-snapshot", seeds: 4,
      "\(retries) \(busyDisks) --snapshot-entries 2 --raft snapshots,recovery", faults: blackouts),
    // n2 acknowledges a snapshot, and loses power before its next write. The clients are done, so no newer one follows.
    RaftSchedule(
      "after-install", seeds: 4,
      "\(retries) --rate 12/T --operations 60 --time-limit 12T --snapshot-entries 2 --raft snapshots,installation,recovery",
      faults:
        "on leader#1: partition n2|others for 6T; on snapshot#1 in n2 after 0.01T: power-loss it for 0.1T"),
  ]

  private static let reads = [
    RaftSchedule("isolate", "\(registers) --raft replication,leader-change", faults: isolate),
    RaftSchedule(
      "paused-leader", "\(registers) --raft replication,leader-change --clock-drift 4000",
      faults: "on leader after 1T..3T: pause it for 3T..5T"),
    RaftSchedule(
      "minority-leader", seeds: 3, nodes: 5, "\(readers) --time-limit 8T --raft replication,leader-change",
      faults: "on leader#1 after 1T: partition it,follower|others"),
    // Replies from before a leader was cut off reach it after the next leader has committed writes.
    RaftSchedule(
      "held-replies", seeds: 4, "\(readers) --time-limit 9T --raft replication,leader-change",
      faults: "on leader#1 after 1T: hold it for 4.5T; on leader#1 after 1.4T: partition it>others for 4.2T"),
    // The same for a leader that cannot notice the silence, and sends nothing in between.
    RaftSchedule(
      "paused-replies", seeds: 3, "\(readers) --time-limit 12T --raft replication,leader-change",
      faults: "on leader#1 after 1T: hold it for 4.45T; on leader#1 after 1.4T: pause it for 4T"),
    // The keys must outlive a leader, and lin-kv abandons a key that 20 processes have used.
    RaftSchedule(
      "restarts", seeds: 3,
      "\(readers) --key-count 8 --concurrency 16n --time-limit 17T --raft replication,recovery",
      faults: restartedLeaders),
    RaftSchedule(
      "late", seeds: 2,
      "\(registers) --client-retries --time-limit 15T --snapshot-entries 5 --raft snapshots", faults: late),
    // Message 70 is a heartbeat or its reply. `--drop` is not a fault, so the leader must stay.
    RaftSchedule(
      "lost-heartbeat", seeds: 1,
      "\(noClients) --time-limit 12T --latency-dist constant --drop 70 --raft elections,quiet", isLimit: true),
    RaftSchedule(
      "speed", seeds: 2,
      "\(registers) --concurrency 10n --rate 100/T --time-limit 12T --latency 0.04Tms --latency-dist constant --raft replication,answers,log-free-reads,efficient",
      isLimit: true),
  ]
}
