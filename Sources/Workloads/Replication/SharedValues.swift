import EddyNode

/// A growing set of values that all nodes come to know: the common part of ``Broadcast`` and ``GSet``.
final class SharedValues {
  let gossip: Gossip
  private let values = ValueList()
  private let acknowledgement: Acknowledgement
  private let acknowledgementType: StaticString

  /// The values of this node that no other node is known to have, each with the number of entries published
  /// up to it.
  private var unreplicated: [CanonicalJSON: Int] = [:]
  /// The requests that wait for replication, each with the number of this node's entries that must be
  /// replicated.
  private var waiting: [(count: Int, request: Message)] = []
  private var admission = Admission()

  /// - Parameter type: The type of the message that acknowledges a value.
  init(_ options: Gossip.Options, workload: String, acknowledgement: Acknowledgement, type: StaticString) {
    self.acknowledgement = acknowledgement
    acknowledgementType = type
    // Clients may give the same value to two nodes. One entry is enough.
    gossip = Gossip(options, workload: workload) { [values] gossip, value, id in
      if !values.insert(value) { gossip.forget(id) }
    }
    guard acknowledgement == .replicated else { return }
    gossip.replicated = { [unowned self] in acknowledge(upTo: $0, on: $1) }
  }

  func start(on node: Node) { gossip.start(on: node, storing: .set) }

  /// Answers a read with all values known here, as an array in the field `field`.
  func read(_ request: Message, into field: StaticString, on node: Node) throws(RPCError) {
    try gossip.checkDisk(isUpdate: false)
    // Values that arrive before the reply is sent may not be durable by then.
    gossip.whenDurable(request, on: node) { [values, length = values.encoded.count] node in
      node.reply(to: request, type: "read_ok") { body in
        body.field(field) { $0.array { $0.encoded(values.encoded[..<length]) } }
      }
    }
  }

  /// Writes all values known here as a sorted array.
  func writeSorted(to state: inout JSONWriter) { values.writeSorted(to: &state) }

  /// Adds a value unless it is known, and acknowledges the request as ``Acknowledgement`` demands.
  ///
  /// A value that came from another node counts as replicated. If a client repeats a value while the first
  /// request waits, both are acknowledged together. Throws if the value is too long to spread. O(length of the value),
  /// amortized.
  ///
  /// - Parameter field: The request's field that has the value.
  func add(_ field: String, of request: Message, on node: Node) throws(RPCError) {
    let value = try request.raw(field)
    try gossip.checkLength(of: value, called: "the field \"\(field)\"")
    let meaning = CanonicalJSON(value)
    let isNew = !values.contains(meaning)
    try gossip.checkDisk(isUpdate: isNew)
    if acknowledgement == .replicated { try admission.checkRoom() }
    if isNew {
      gossip.publish(value, on: node)
      if acknowledgement == .replicated, node.cluster.count > 1 {
        unreplicated[meaning] = gossip.publishedCount
      }
    }
    if let count = unreplicated[meaning] {
      waiting.append((count, request))
      admission.add(request)
    } else {
      acknowledge(request, on: node)
    }
  }

  private func acknowledge(_ request: Message, on node: Node) {
    gossip.whenDurable(request, on: node) { [acknowledgementType] in
      $0.reply(to: request, type: acknowledgementType)
    }
  }

  private func acknowledge(upTo count: Int, on node: Node) {
    unreplicated = unreplicated.filter { $0.value > count }
    let due = waiting.filter { $0.count <= count }
    waiting.removeAll { $0.count <= count }
    for (_, request) in due {
      admission.remove(request)
      acknowledge(request, on: node)
    }
  }
}

/// The values known to a node, each once, and their JSON as it was written first.
final class ValueList {
  /// The values in the order they became known, separated by commas.
  private(set) var encoded: [UInt8] = []
  private var known: Set<CanonicalJSON> = []
  /// Used only while a run is recorded.
  private var sorted = SortedValues()

  /// O(length of the value).
  func contains(_ value: CanonicalJSON) -> Bool { known.contains(value) }

  /// Adds a value. Returns whether it was not there yet. O(length of the value), amortized.
  func insert(_ value: RawJSON) -> Bool {
    guard known.insert(CanonicalJSON(value)).inserted else { return false }
    if !encoded.isEmpty { encoded.append(UInt8(ascii: ",")) }
    encoded.append(contentsOf: value.bytes)
    return true
  }

  /// Writes the values as a sorted array: numbers by value, then strings, then others. O(length), plus
  /// O(values · new values) for the values that are new since the last call.
  func writeSorted(to state: inout JSONWriter) {
    sorted.take(encoded)
    state.array { $0.encoded(sorted.encoded[...]) }
  }
}
