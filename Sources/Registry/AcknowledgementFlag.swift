import EddyWorkloads

/// The flag of the workloads that replicate a set.
enum AcknowledgementFlag {
  static let flag = NodeFlag(
    "ack", "when", .choice(Acknowledgement.allCases.map(\.rawValue)),
    standard: Acknowledgement.local.rawValue,
    help: """
      When to acknowledge a value. local: once this node has stored it. \
      replicated: once a second node has stored it too, so that it survives the loss of one disk.
      """)

  static func value(_ values: FlagValues) -> Acknowledgement {
    values[flag].flatMap(Acknowledgement.init(rawValue:)) ?? .local
  }

  static func promise(_ ack: Acknowledgement) -> NodePromise {
    var promise = NodePromise(isDurable: true)
    promise.waitsForReplica = ack == .replicated
    if ack == .local {
      promise.effectOfWipe =
        "A wipe loses any value that has not reached another node. Use '-- --ack replicated' to prevent that."
    }
    return promise
  }
}
