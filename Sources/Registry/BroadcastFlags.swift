package import EddyNode
import EddyWorkloads

/// The flags of `eddy-node broadcast`.
package struct BroadcastFlags: WorkloadFlags {
  package static let workload = "broadcast"
  package static let abstract = "Broadcast every value to all nodes."
  package static let example = "--window 1000 --ack replicated"

  private static let standard = Broadcast.Options()

  /// The default of `--window` with `--direct`: there gossip only repairs what is lost.
  private static let directWindow = Duration.milliseconds(2_000)

  /// With `--simple`, a value waits at both of its hops.
  private static let simpleWindow = Duration.milliseconds(80)

  private static let window = NodeFlag.milliseconds(
    "window", standard: nil,
    help: """
      \(GossipFlags.windowHelp) The default is \(Int(standard.window / .milliseconds(1))), \
      \(Int(directWindow / .milliseconds(1))) with --direct, or \(Int(simpleWindow / .milliseconds(1))) with --simple.
      """)
  private static let direct = NodeFlag(
    "direct", "", .none,
    help: """
      Also send each value to all nodes at once. That takes one network hop, and one message per node.
      """)
  private static let topology = NodeFlag(
    "topology", "tree", .choice(Broadcast.Options.Topology.allCases.map(\.rawValue)),
    standard: standard.topology.rawValue,
    help: """
      The tree along which values spread. relay: a star around the first node, or a tree of depth two with \
      more than 64 nodes. given: the shortest paths in the topology that the nodes receive.
      """)

  private static let simple = NodeFlag(
    "simple", "", .none,
    help: """
      Run SimpleBroadcast.swift, a short solution for learners. It takes only integers, depends on the first \
      node, and does not survive restarts.
      """)

  package static let flags = [
    window, GossipFlags.retransmit, direct, topology, AcknowledgementFlag.flag, simple,
  ]

  private let options: Broadcast.Options
  private let gossip: Gossip.Options
  private let isSimple: Bool

  package init(_ values: FlagValues) throws(FlagError) {
    isSimple = values.isOn(Self.simple)
    if isSimple, let flag = [Self.direct, Self.topology, AcknowledgementFlag.flag].first(where: values.isOn) {
      throw FlagError("--simple does not support --\(flag.name)")
    }
    let isDirect = values.isOn(Self.direct)
    let window = isSimple ? Self.simpleWindow : isDirect ? Self.directWindow : Self.standard.window
    gossip = GossipFlags.options(values, window: Self.window, standard: window)
    options = Broadcast.Options(
      window: gossip.window,
      topology: values[Self.topology].flatMap(Broadcast.Options.Topology.init(rawValue:)) ?? .relay,
      acknowledgement: AcknowledgementFlag.value(values), isDirect: isDirect)
  }

  package var promise: NodePromise {
    guard isSimple else { return AcknowledgementFlag.promise(options.acknowledgement) }
    var promise = NodePromise(lossWhenKilled: "With --simple, a node that restarts loses all of its values.")
    promise.isMinimal = true
    return promise
  }

  package func makeHandler() -> any Handler {
    guard isSimple else { return Broadcast(options, gossip: gossip) }
    return SimpleBroadcast(flushInterval: gossip.window, retransmitInterval: gossip.tick)
  }
}

/// The flags of `eddy-node g-set`.
package struct GSetFlags: WorkloadFlags {
  package static let workload = "g-set"
  package static let abstract = "Run a grow-only set."
  package static let example = "--ack replicated"

  private static let window = GossipFlags.window(GSet.defaultWindow)
  package static let flags = [window, GossipFlags.retransmit, AcknowledgementFlag.flag]

  private let gossip: Gossip.Options
  private let acknowledgement: Acknowledgement

  package init(_ values: FlagValues) {
    gossip = GossipFlags.options(values, window: Self.window, standard: GSet.defaultWindow)
    acknowledgement = AcknowledgementFlag.value(values)
  }

  package var promise: NodePromise { AcknowledgementFlag.promise(acknowledgement) }
  package func makeHandler() -> any Handler { GSet(gossip: gossip, acknowledgement: acknowledgement) }
}
