package import EddyNode
import EddyWorkloads

/// The flags of `eddy-node g-counter`.
package struct GCounterFlags: WorkloadFlags {
  package static let workload = "g-counter"
  package static let abstract = "Run a grow-only counter, stored in seq-kv."
  package static let example = "--flush 100"

  package static let flags = CounterFlags.flags

  private let counter: CounterFlags

  package init(_ values: FlagValues) { counter = CounterFlags(values) }
  package func makeHandler() -> any Handler { counter.makeCounter(growsOnly: true) }
}

/// The flags of `eddy-node pn-counter`.
package struct PNCounterFlags: WorkloadFlags {
  package static let workload = "pn-counter"
  package static let abstract = "Run an increment/decrement counter, stored in seq-kv."
  package static let example = "--flush 100"

  package static let flags = CounterFlags.flags

  private let counter: CounterFlags

  package init(_ values: FlagValues) { counter = CounterFlags(values) }
  package func makeHandler() -> any Handler { counter.makeCounter(growsOnly: false) }
}

/// The flags of both counters.
struct CounterFlags {
  private static let standard = Counter.Options(growsOnly: true)

  private static let flush = NodeFlag.milliseconds(
    "flush", standard: standard.flush,
    help: """
      Maximum time to batch adds into one write, in milliseconds. A batch is written early if all active \
      clients are waiting.
      """)
  private static let window = GossipFlags.window(standard.window)
  static let flags = [flush, window, GossipFlags.retransmit]

  private let flush: Duration
  private let gossip: Gossip.Options

  init(_ values: FlagValues) {
    flush = values.duration(Self.flush) ?? Self.standard.flush
    gossip = GossipFlags.options(values, window: Self.window, standard: Self.standard.window)
  }

  func makeCounter(growsOnly: Bool) -> Counter {
    Counter(.init(growsOnly: growsOnly, flush: flush, window: gossip.window), gossip: gossip)
  }
}
