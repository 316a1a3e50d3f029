import EddyWorkloads

/// The flags of the workloads that replicate by gossip.
enum GossipFlags {
  static let retransmit = NodeFlag(
    "retransmit", "ms", .integer(1...10_000, "from 1 to 10000 milliseconds"), standard: "100",
    help: """
      Interval of the retransmit timer, in milliseconds. An unacknowledged update is sent again when it is \
      this old, or later on a slow network.
      """)

  static let windowHelp = """
    Time between gossip batches, in milliseconds. A longer window saves messages and delays updates. 0 turns \
    batching off.
    """

  static func window(_ standard: Duration) -> NodeFlag {
    .milliseconds("window", standard: standard, help: windowHelp)
  }

  static func options(_ values: FlagValues, window: NodeFlag, standard: Duration) -> Gossip.Options {
    var options = Gossip.Options(window: values.duration(window) ?? standard)
    options.tick = values.duration(retransmit) ?? options.tick
    options.replicatesAtOnce = !values.isOn(window) || options.window == .zero
    return options
  }
}
