import EddyWorkloads

/// The flag of workloads that keep values in memory.
enum AcknowledgementFlag {
  static let flag = NodeFlag(
    "ack", "when", .choice(Acknowledgement.allCases.map(\.rawValue)),
    standard: Acknowledgement.local.rawValue,
    help: """
      When a value is acknowledged: local (this node has it, on disk with --data-dir) or replicated (another node has it too, so \
      that it survives the crash of any one node).
      """)

  static func value(_ values: FlagValues) -> Acknowledgement {
    values[flag].flatMap(Acknowledgement.init(rawValue:)) ?? .local
  }

  /// The promise of nodes that keep values in memory.
  static func promise(_ workload: String, _ ack: Acknowledgement) -> NodePromise {
    let loss =
      switch ack {
      case .local:
        """
        \(workload) keeps values in memory, and kill erases them: a value that no other node has is lost. \
        With -- --ack replicated a value survives the crash of any one node.
        """
      case .replicated:
        """
        with --ack replicated \(workload) keeps an acknowledged value in the memory of two nodes: it survives the \
        crash of any one node, not of several at once, and kill can stop several at once.
        """
      }
    let remedy = " Values survive any crash with 'eddy simulate --disk' or 'eddy-node --data-dir'."
    var promise = NodePromise(lossWhenKilled: loss + remedy, isDurable: true)
    (promise.isDiskOptional, promise.waitsForReplica) = (true, ack == .replicated)
    return promise
  }
}
