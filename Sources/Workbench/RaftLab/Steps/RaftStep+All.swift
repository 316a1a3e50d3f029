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

  // MARK: Clients

  private static let noClients = "-w lin-kv --rate 0"
  private static let registers = "-w lin-kv --key-count 2 --unique-values --concurrency 4n --rate 9/T"
  private static let lists =
    "-w txn-list-append --max-txn-length 1 --key-count 2 --max-writes-per-key 32 --final-reads --concurrency 4n --rate 6/T"

  // MARK: Faults

  private static let isolate = "on leader after 1T..3T: partition it|others for 3T..5T"
  private static let late = "\(isolate); late 10% 0.3T..5T; duplicate 10% 0.."
  private static let ballot =
    "on leader after 0..1T: partition it|others for 1.3T..2.7T; late 100% 0..0.5T; late 10% 0.3T..5T; duplicate 10% 0.."
  private static let churn =
    "on leader 50%: partition it|others for 3T..5T; on commit: partition it|others for 3T..5T"
  private static let churn5 =
    "on leader 25%: partition it,follower|others for 3T..5T; on leader 33%: partition it|others for 3T..5T; "
    + "on commit 50%: partition it,follower|others for 3T..5T; on commit: partition it|others for 3T..5T"

  // MARK: Steps

  private static let elections = [
    RaftSchedule("quiet", seeds: 3, "\(noClients) --raft elections,quiet", isLimit: true),
    RaftSchedule(
      "no-majority", seeds: 3, nodes: 5, "\(noClients) --raft elections",
      faults: "partition n0,n1|n2,n3|n4 0..15T"),
    RaftSchedule(
      "failover", seeds: 3, "\(noClients) --raft elections,leader-change",
      faults: "on leader#1 after 2T: partition it|others"),
    RaftSchedule("isolate", "\(noClients) --raft elections,leader-change", faults: isolate),
    RaftSchedule("ballot", nodes: 5, "\(noClients) --raft elections,rival-candidates", faults: ballot),
    RaftSchedule(
      "old-votes", seeds: 3, "\(noClients) --raft elections",
      faults: "on candidate 70%: hold it until candidate for 3T; \(isolate)"),
  ]

  private static let replication = [
    RaftSchedule("healthy", seeds: 4, "\(registers) --raft replication,answers"),
    RaftSchedule(
      "follower-away", seeds: 4, "\(registers) --raft replication",
      faults: "on commit#5: pause follower for 12T"),
    RaftSchedule(
      "majority-away", seeds: 4, nodes: 5, "\(registers) --raft replication",
      faults: "on commit#5: partition others>it for 8T"),
  ]

  private static let leaderChanges = [
    RaftSchedule(
      "figure-7", seeds: 4, nodes: 5, "\(lists) --raft replication,truncation",
      faults: "on leader#1..4 after 0.5T..2T: partition it,follower|others for 6T"),
    RaftSchedule(
      "figure-8", seeds: 6, "\(lists) --raft replication,leader-change",
      faults: "on leader#1..2: partition it|others; on commit#1: partition it|others for 6T"),
    RaftSchedule("isolate", seeds: 5, "\(lists) --raft replication,leader-change", faults: isolate),
    RaftSchedule("churn", "\(lists) --raft replication,truncation", faults: churn),
    RaftSchedule("churn5", nodes: 5, "\(lists) --raft replication,truncation", faults: churn5),
    RaftSchedule(
      "partitions", seeds: 3, "\(lists) --raft replication --nemesis partition --nemesis-interval 4T"),
    RaftSchedule(
      "long-repair", seeds: 1,
      "\(lists) --raft replication,truncation --concurrency 100n --rate 200/T --operations 1200 --latency 0.1Tms",
      faults: "on leader#1 after 0.5T: partition it|others; on leader#2 after 5T: partition it|others",
      isLimit: true),
  ]

  private static let unreliableNetwork = [
    RaftSchedule("late", "\(lists) --client-retries --raft replication,retry", faults: late),
    RaftSchedule(
      "ballot", seeds: 5, nodes: 5, "\(lists) --client-retries --raft replication,rival-candidates",
      faults: ballot),
    RaftSchedule(
      "loss", seeds: 5, "\(lists) --client-retries --raft replication,retry", faults: "loss 20% 0.."),
    RaftSchedule(
      "one-way", seeds: 5,
      "\(lists) --client-retries --raft replication --nemesis partition,pause --partitions one-way --nemesis-interval 4T"
    ),
  ]

  private static let persistence = [
    RaftSchedule(
      "all-killed", seeds: 3, "\(lists) --client-retries --raft replication,recovery",
      faults: "kill others 10T..11T; kill others 20T..21T"),
    RaftSchedule(
      "bounce", "\(noClients) --raft replication,recovery",
      faults: "\(ballot); on vote 70%: kill it for 0.003T"),
    RaftSchedule(
      "churn", seeds: 5, "\(lists) --client-retries --raft replication,recovery",
      faults: "on leader 50%: kill it for 1T..4T; on commit 20%: kill it for 1T..4T"),
    RaftSchedule(
      "power-loss", seeds: 5, "\(lists) --client-retries --raft replication,recovery",
      faults: "on commit 5%: power-loss others for 0.5T"),
    RaftSchedule(
      "torn-writes", seeds: 5,
      "\(lists) --client-retries --raft replication,recovery --nemesis power-loss --nemesis-interval 3T --disk-faults tear"
    ),
  ]

  private static let snapshots = [
    RaftSchedule(
      "follower-away", seeds: 1,
      "\(registers) --key-count 10 --rate 40/T --snapshot-entries 20 --raft snapshots,installation,small-directory",
      faults: "on commit#5: kill follower", isLimit: true),
    RaftSchedule(
      "late", seeds: 6, "\(lists) --client-retries --snapshot-entries 5 --raft snapshots,installation",
      faults: late),
    RaftSchedule(
      "churn5", seeds: 6, nodes: 5,
      "\(lists) --client-retries --snapshot-entries 5 --raft snapshots,installation", faults: churn5),
    RaftSchedule(
      "old-snapshot", seeds: 4, "\(lists) --client-retries --snapshot-entries 5 --raft snapshots",
      faults: "on commit 10%: hold follower until snapshot for 2T..4T"),
    RaftSchedule(
      "power-loss", seeds: 4, "\(lists) --client-retries --snapshot-entries 5 --raft snapshots,recovery",
      faults: "on snapshot 15%: power-loss it for 0.1T..2T"),
  ]

  private static let reads = [
    RaftSchedule("isolate", "\(registers) --raft replication,leader-change", faults: isolate),
    RaftSchedule(
      "paused-leader", "\(registers) --raft replication,leader-change --clock-drift 4000",
      faults: "on leader after 1T..3T: pause it for 3T..5T"),
    RaftSchedule(
      "speed", seeds: 2,
      "\(registers) --concurrency 10n --rate 100/T --time-limit 12T --raft replication,answers,log-free-reads,efficient",
      isLimit: true),
  ]
}
