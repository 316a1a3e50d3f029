package import EddyCheckers
import EddyNetwork

/// The workloads by their names for `--workload`.
public enum WorkloadRegistry {
  private static var all: [any Workload.Type] {
    ThisProgram.workloads + [
      BroadcastWorkload.self, EchoWorkload.self, GCounterWorkload.self, GSetWorkload.self, KafkaWorkload.self,
      LinKVWorkload.self, PNCounterWorkload.self, TxnListAppendWorkload.self, TxnRWRegisterWorkload.self,
      UniqueIDsWorkload.self,
    ]
  }

  /// All names, sorted.
  public static var names: [String] { all.map { $0.name }.sorted() }

  /// The default workload: a program's own, or else Maelstrom's default.
  public static var standard: String { ThisProgram.workloads.first?.name ?? LinKVWorkload.name }

  /// Creates the workload named by the options; nil if there is none.
  public static func workload(_ options: TestOptions) -> (any Workload)? {
    all.first { $0.name == options.workload }?.init(options)
  }

  /// The checker for a history of a run with these options; nil if their workload is unknown.
  package static func checker(_ options: TestOptions) -> (any Checker)? {
    options.isSelfDriven || options.check.name != nil
      ? CheckerRegistry.checker(options) : workload(options)?.checker
  }

  /// The checker that counts the outcomes of a run with these options.
  package static func statsChecker(_ options: TestOptions) -> StatsChecker {
    var stats = StatsChecker()
    stats.latency = options.latency.mean
    // The challenge rules report failed final listings.
    if options.workload == KafkaWorkload.name { stats.exempt.append(KafkaListings.function) }
    return stats
  }

  /// The functions of a workload's operations, as Maelstrom and Jepsen name them; empty for an unknown
  /// workload.
  public static func functions(of workload: String) -> [String] {
    switch workload {
    case "broadcast": ["broadcast", "read"]
    case "echo": ["echo"]
    case "g-set", "g-counter", "pn-counter": ["add", "read"]
    case "kafka":
      [
        "send", "poll", "txn", "assign", "subscribe", "crash", "debug-topic-partitions", "commit-offsets",
        "list-offsets",
      ]
    case "lin-kv": ["read", "write", "cas"]
    case "txn-list-append", "txn-rw-register": ["txn"]
    case "unique-ids": ["generate"]
    default: []
    }
  }
}
