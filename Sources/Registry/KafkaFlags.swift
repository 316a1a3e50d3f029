package import EddyNode
import EddyWorkloads

/// The flags of `eddy-node kafka`.
package struct KafkaFlags: WorkloadFlags {
  package static let workload = "kafka"
  package static let abstract =
    """
    Run append-only logs, stored in lin-kv.
    """
  package static let example = "--window 20"

  /// At most twice the time after which a client of Maelstrom's gives up.
  private static let window = NodeFlag.milliseconds(
    "window", standard: Kafka.Options().window, atMost: 10_000,
    help: """
      Maximum time to batch records into one write, in milliseconds. A batch is written early if all active \
      clients are waiting. Without this flag, so is the first record after a pause.
      """)
  package static let flags = [window]

  private var options: Kafka.Options

  package init(_ values: FlagValues) {
    options = values.duration(Self.window).map { Kafka.Options(window: $0) } ?? Kafka.Options()
    options.countsFromLastBatch = !values.isOn(Self.window)
  }

  package func makeHandler() -> any Handler { Kafka(options) }
}
