/// A heading of the help, with the flags or subcommands below it.
struct HelpTopic {
  let title: String
  /// The entries that `-h` shows.
  let common: [String]
  /// The entries that only `--help` shows.
  let others: [String]

  /// The lists are separated by spaces.
  private init(_ title: String, common: String = "", others: String = "") {
    self.title = title
    self.common = common.split(whereSeparator: \.isWhitespace).map(String.init)
    self.others = others.split(whereSeparator: \.isWhitespace).map(String.init)
  }

  /// The topics of a command's flags; empty for a command with few flags. A command has only some flags of a topic.
  static func topics(of command: String) -> [HelpTopic] {
    switch command {
    case "simulate", "test": ofRuns
    case "check": ofCheck
    default: []
    }
  }

  static let ofSubcommands = [
    HelpTopic("Run tests", common: "simulate test check"),
    HelpTopic("Inspect results", common: "open diagram compare summary"),
    HelpTopic("Debug a failure", common: "logs replay debug"),
    HelpTopic("Learn and teach", common: "new challenge grade"),
    HelpTopic("Set up", common: "doctor image"),
  ]

  private static let checkerParameters = """
    --initial-value --initial-values --total --initial-balances --negative-balances --fresh-reads --lease-duration --fifo
    """

  private static let ofCheck = [
    HelpTopic(
      "Checks", common: "--workload --check --consistency-models --time-unit", others: "--availability"),
    HelpTopic("Checker parameters", others: checkerParameters),
    HelpTopic("Output", common: "--output --junit", others: "--sarif --store --edn"),
  ]

  private static let ofRuns = [
    HelpTopic(
      "What to run", common: "--workload --bin --suite --test --node-count --time-limit --rate",
      others: """
        --run --file --env-file --concurrency --template --until --env --date --hosts --nodes --node --nodes-file --init-timeout --step-timeout
        """),
    HelpTopic(
      "Seeds", common: "--seed --seeds --swarm",
      others: "--search --draw-timing --until-failure --jobs --part --findings --test-count"),
    HelpTopic(
      "Faults", common: "--nemesis --fault --latency",
      others: """
        --nemesis-interval --nemesis-target --partitions --no-heal --latency-dist --link-spread --receivers --capacity
        --final-latency --nemesis-delay --at-calls --exclude-faults
        --disk --no-disk --disk-faults --disk-latency --clock-skew --clock-drift --clock-jump
        --clock-jump-target --optional-faults --long-pause --ctl-needs --slow-nodes
        --processing-delay --stalls --random-schedule --thread-priorities --switch-at-locks
        """),
    HelpTopic(
      "Checks", common: "--check",
      others:
        "--consistency-models --availability --liveness --require-seen --known-failure \(checkerParameters)"),
    HelpTopic(
      "Replay", common: "--shrink",
      others:
        "--no-reruns --verify --exec --without-faults --faults --without --operations --drop --deliver --delay"
    ),
    HelpTopic(
      "Output", common: "--junit",
      others:
        "--sarif --store --keep-data --edn --quiet --log-ops --log-stderr --log-net-send --log-net-recv --transcript"
    ),
    HelpTopic(
      "Maelstrom workloads",
      others: """
        --topology --key-count --max-txn-length --max-writes-per-key --unique-values --final-reads --kafka-start --idle
        --read-only-nodes --value-size --max-line --stale-seq-kv --no-services --challenge-rules
        """),
    HelpTopic("Raft", others: "--raft --election-timeout --snapshot-entries --client-retries"),
  ]
}
