package import EddyCheckers
package import EddyHistory
package import EddyWire

/// Where a kafka client begins to read a newly assigned key; `--kafka-start`.
package enum KafkaStart: String, CaseIterable, Sendable {
  /// At offset 0, as Maelstrom's client does in effect: it requests the committed offsets, but looks the key
  /// up at the wrong level of the reply, finds nothing and uses 0. Polls of a new key thus read its log from
  /// the beginning.
  case beginning
  /// At the committed offset, as Maelstrom's documentation says; at 0 if there is none.
  case committed
}

/// Sends messages to append-only logs and polls them. Every acknowledged message must keep its offset and be
/// seen.
package struct KafkaWorkload: Workload {
  package static let name = "kafka"

  private var generator: KafkaGenerator
  private let start: KafkaStart
  private let hasLastingFaults: Bool
  private let padding: ValuePadding?
  private let commits = KafkaCommits()
  private let nodes: [String]
  private let hasFinalListings: Bool

  package init(_ options: TestOptions) {
    generator = KafkaGenerator(options)
    start = options.kafkaStart
    hasLastingFaults = options.keepsFaults
    padding = ValuePadding(options)
    nodes = options.nodes
    hasFinalListings = options.hasChallengeRules && !options.keepsFaults
  }

  package func makeClient(process: Int, node: String) -> any Client {
    KafkaClient(start: start, node: node, commits: commits).padded(by: padding)
  }

  package mutating func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator)
    -> Invocation?
  {
    generator.next(&random)
  }

  /// With lasting faults a probe first commits offsets that clients have seen on any node, as a consumer does that has
  /// moved to this node.
  package var probedFunctions: [[String]] {
    hasLastingFaults ? [["commit-offsets", "send", "assign", "poll"]] : [["send"], ["assign", "poll"]]
  }

  package mutating func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation {
    generator.invocation(of: function, &random)
  }

  package mutating func observe(_ completion: Operation) { generator.observe(completion) }

  package func makeFinalOperations(for thread: ClientThread) -> (any FinalOperations)? {
    let listings = hasFinalListings ? commits.listings(on: nodes[thread.process % nodes.count]) : []
    return KafkaFinalPolls(targets: generator.highest, listings: listings)
  }

  package var checker: any Checker { KafkaChecker() }
}
