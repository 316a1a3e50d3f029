import EddyDaemon
import EddyNode
import EddyRegistry

/// The flags that every workload's command has.
enum DaemonFlags {
  private static let logLevel = NodeFlag(
    "log-level", "level", .choice(LogLevel.allCases.map { "\($0)" }), standard: "info",
    help: "Minimum log level. Log lines go to standard error.")
  private static let seed = NodeFlag(
    "seed", "seed", .unsigned,
    help: """
      Seed for the node's random numbers; random by default. The names of processes, and so unique IDs, stay random.
      """)
  private static let maxLine = NodeFlag(
    "max-line", "bytes", .integer(1...Int.max, "positive"),
    standard: "\(Daemon.Options.defaultMaximumLineLength)",
    help: """
      Maximum length of an input line, in bytes. Longer lines are logged and dropped.
      """)
  private static let dataDir = NodeFlag(
    "data-dir", "directory", .text,
    help: """
      Directory for data that must survive a crash, in broadcast, g-set, txn-rw-register, lin-kv and \
      txn-list-append. It is created if necessary. {node} in the path stands for the node's name. The default \
      is $EDDY_DATA_DIR, or a directory of the Maelstrom run.
      """)

  static let all = [logLevel, seed, maxLine, dataDir]

  static func options(_ values: FlagValues, storesData: Bool) -> Daemon.Options {
    Daemon.Options(
      seed: values[seed].flatMap { UInt64($0) },
      logLevel: LogLevel.allCases.first { "\($0)" == values[logLevel] } ?? .info,
      maximumLineLength: values[maxLine].flatMap { Int($0) } ?? Daemon.Options.defaultMaximumLineLength,
      dataDirectory: values[dataDir], storesData: storesData)
  }
}
