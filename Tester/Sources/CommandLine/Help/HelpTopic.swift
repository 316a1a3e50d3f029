/// A heading of the help, with the flags or subcommands below it.
struct HelpTopic {
  let title: String
  /// The entries that `-h` shows.
  let common: [String]
  /// The entries that `--help` adds.
  let others: [String]
  /// The entries that `--help-hidden` adds: rare flags, and those that only replay commands need.
  let hidden: [String]

  /// The lists are separated by spaces.
  private init(_ title: String, common: String = "", others: String = "", hidden: String = "") {
    self.title = title
    self.common = common.split(whereSeparator: \.isWhitespace).map(String.init)
    self.others = others.split(whereSeparator: \.isWhitespace).map(String.init)
    self.hidden = hidden.split(whereSeparator: \.isWhitespace).map(String.init)
  }

  func entries(_ detail: HelpText.Detail) -> [String] {
    switch detail {
    case .short: common
    case .long: common + others
    case .complete: common + others + hidden
    }
  }

  /// The topics of a command's flags; empty for a command with few flags. A command has only some flags of a topic.
  static func topics(of command: String) -> [HelpTopic] {
    switch command {
    case "simulate": ofRuns + [HelpTopic("Workloads", hidden: workloadFlags)]
    case "test": ofRuns + [HelpTopic("Workloads", others: workloadFlags)]
    case "check": ofCheck
    default: []
    }
  }

  static let ofSubcommands = [
    HelpTopic("Run tests", common: "simulate test crash check"),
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
    HelpTopic("Output", common: "--output --junit", others: "--sarif --store --edn --verbose"),
  ]

  private static let workloadFlags = """
    --consistency-models --availability --topology --key-count --max-txn-length --max-writes-per-key --unique-values
    --final-reads --kafka-start --idle --read-only-nodes --value-size
    """

  private static let ofRuns = [
    HelpTopic(
      "Compose projects", common: "--suite --test",
      others: "--suite-fault --run --file --env-file --profile --without-service --until",
      hidden: "--template --as-given"),
    HelpTopic(
      "Maelstrom nodes", common: "--workload --bin --node-count", others: "--hosts",
      hidden:
        "--nodes --node --nodes-file --step-timeout --max-line --stale-seq-kv --no-services --challenge-rules"
    ),
    HelpTopic(
      "Any test", common: "--time-limit --rate --seed", others: "--concurrency --init-timeout --env",
      hidden: "--date"),
    HelpTopic(
      "Many seeds", common: "--seeds --swarm",
      others: "--list-faults --skip-sites --until-failure --budget --jobs --part --findings",
      hidden: "--search --draw-timing --test-count"),
    HelpTopic(
      "Faults", common: "--nemesis --fault --latency",
      others: "--nemesis-interval --latency-dist --exclude-faults --disk-faults",
      hidden: """
        --nemesis-target --partitions --no-heal --link-spread --receivers --capacity --bandwidth --nemesis-delay --at-calls
        --disk --no-disk --disk-latency --uptime --clock-skew --clock-drift --clock-jump --clock-jump-target --long-pause
        --slow-nodes --processing-delay --stalls --random-schedule --thread-priorities --switch-at-locks
        --delay-threads --delay-sites --max-delay --delay-length
        """),
    HelpTopic(
      "Checks and failures", common: "--check --shrink", others: "--known-failure --require-seen --verify",
      hidden: "--liveness --no-reruns --exec \(checkerParameters)"),
    HelpTopic(
      "Output", others: "--junit --sarif --store --quiet --verbose --log-stderr",
      hidden: "--keep-data --edn --log-ops --log-net-send --log-net-recv --transcript"),
    HelpTopic(
      "Replay commands",
      hidden: """
        --without-faults --faults --without --operations --drop --deliver --delay --optional-faults --final-latency --ctl-needs
        --keep-writes --keep-containers
        """),
    HelpTopic("Raft", hidden: "--raft --election-timeout --snapshot-entries --client-retries --retry-node"),
  ]
}
