package import EddyNode
import EddyWorkloads

/// The flags of `eddy-node kafka`.
package struct KafkaFlags: WorkloadFlags {
  package static let workload = "kafka"
  package static let abstract = "Append-only logs, durable in lin-kv before a record is acknowledged."
  package static let example = "--window 20"

  /// At most twice the time after which a client of Maelstrom's gives up.
  private static let window = NodeFlag.milliseconds(
    "window", standard: Kafka.Options().window, atMost: 10_000,
    help: """
      Maximum time that a record waits for others to share a write, in milliseconds. A batch is written earlier \
      once every known client waits in it.
      """)
  package static let flags = [window]

  private let options: Kafka.Options

  package init(_ values: FlagValues) {
    options = values.duration(Self.window).map { Kafka.Options(window: $0) } ?? Kafka.Options()
  }

  package func makeHandler() -> any Handler { Kafka(options) }
}
