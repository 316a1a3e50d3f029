import EddyNode

/// A growing set of values that all nodes come to know: the common part of ``Broadcast`` and ``GSet``.
final class SharedValues {
  let gossip: Gossip
  private let values = ValueList()
  private let acknowledgementType: StaticString

  /// The requests that wait for replication.
  private var admission = Admission()

  /// - Parameter type: The type of the message that acknowledges a value.
  init(_ options: Gossip.Options, workload: String, acknowledgement: Acknowledgement, type: StaticString) {
    acknowledgementType = type
    gossip = Gossip(options, workload: workload) { [values] gossip, value, id in
      // Clients may give the same value to two nodes.
      guard values.insert(value) else { return }
      guard let replicas = gossip.replicas else { return values.show(value) }
      values.entries[CanonicalJSON(value)] = id
      guard !replicas.confirmed.includes(id) else { return values.show(value) }
      replicas.wait(for: id) { _ in values.show(value) }
    }
    if acknowledgement == .replicated { gossip.replicas = Replicas() }
  }

  func start(on node: Node) {
    if node.cluster.count == 1 { gossip.replicas = nil }
    gossip.start(on: node, storing: "set")
  }

  /// Answers a read with the values known here, as an array in the field `field`. With `--ack replicated`, it leaves out those
  /// that only this node has.
  func read(_ request: Message, into field: StaticString, on node: Node) throws(RPCError) {
    try gossip.checkDisk(isUpdate: false)
    // Values that arrive before the reply is sent may not be durable by then.
    gossip.whenDurable(request, on: node) { [values, length = values.encoded.count] node in
      node.reply(to: request, type: "read_ok") { body in
        body.field(field) { $0.array { $0.encoded(values.encoded[..<length]) } }
      }
    }
  }

  /// Writes the values that a read shows as a sorted array.
  func writeSorted(to state: inout JSONWriter) { values.writeSorted(to: &state) }

  /// Adds a value unless it is known, and acknowledges the request as ``Acknowledgement`` demands.
  ///
  /// Throws if the value is too long to spread. O(length of the value), amortized.
  ///
  /// - Parameter field: The request's field that has the value.
  func add(_ field: String, of request: Message, on node: Node) throws(RPCError) {
    let value = try request.raw(field)
    try gossip.checkLength(of: value, called: "the field \"\(field)\"")
    let meaning = CanonicalJSON(value)
    let isNew = !values.contains(meaning)
    try gossip.checkDisk(isUpdate: isNew)
    try admission.checkRoom()
    if isNew { gossip.publish(value, on: node) }
    guard let replicas = gossip.replicas, let entry = values.entries[meaning] else {
      return acknowledge(request, on: node)
    }
    guard !gossip.isReplicated(entry) else { return acknowledge(request, on: node) }
    admission.add(request)
    replicas.wait(for: entry) { [unowned self] node in
      admission.remove(request)
      acknowledge(request, on: node)
    }
  }

  private func acknowledge(_ request: Message, on node: Node) {
    gossip.whenDurable(request, on: node) { [acknowledgementType] in
      $0.reply(to: request, type: acknowledgementType)
    }
  }
}

/// The values known to a node, each once, and their JSON as it was written first.
final class ValueList {
  /// The values that reads show, in that order and separated by commas.
  private(set) var encoded: [UInt8] = []
  private var known: Set<CanonicalJSON> = []
  /// The entry of each value; used only with `--ack replicated`.
  var entries: [CanonicalJSON: EntryID] = [:]
  /// Used only while a run is recorded.
  private var sorted = SortedValues()

  /// O(length of the value).
  func contains(_ value: CanonicalJSON) -> Bool { known.contains(value) }

  /// Adds a value, without showing it. Returns whether it was not there yet. O(length of the value), amortized.
  func insert(_ value: RawJSON) -> Bool { known.insert(CanonicalJSON(value)).inserted }

  func show(_ value: RawJSON) {
    if !encoded.isEmpty { encoded.append(UInt8(ascii: ",")) }
    encoded.append(contentsOf: value.bytes)
  }

  /// Writes the values as a sorted array: numbers by value, then strings, then others. O(length), plus
  /// O(values · new values) for the values that are new since the last call.
  func writeSorted(to state: inout JSONWriter) {
    sorted.take(encoded)
    state.array { $0.encoded(sorted.encoded[...]) }
  }
}
