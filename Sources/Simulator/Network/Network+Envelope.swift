package import EddyWire

extension Network {
  /// A message in flight.
  package struct Envelope: Sendable {
    /// The message's number, from 0 in the order of sending.
    package var id = 0
    /// The message as it was written, without its newline.
    package var line: [UInt8]
    /// The actual sender, which the message's `src` may contradict.
    package var source: Endpoint
    /// The receiver.
    package var destination: Endpoint
    /// The parsed line. Nil if the sender has not parsed it or the receiver is a node, which parses the line
    /// itself.
    var parsed: Message?
    /// Whether ``Network/changes`` have delayed it.
    var isDelayed = false
    /// Whether the fault `hold` has already kept it.
    var wasHeld = false
    /// Whether it is a service's reply from an older state than the newest, which would have given another.
    var isFromOldState = false
    /// Whether it is a ``SocketTransmission``, which reaches a host whether the node runs or not.
    package var isSegment = false
    /// Whether its sender does not learn if it is lost.
    var isLossy = false
    /// See ``SocketTransmission/packetLength``.
    var packetLength: Int32?

    /// The parsed line. O(length) if it has not been parsed yet.
    package var message: Message { parsed ?? Message(accepted: line) }

    var involvesClient: Bool { source.isClient || destination.isClient }
  }

  /// A sender or receiver.
  package enum Endpoint: Hashable, Sendable {
    /// A node, by its index in the cluster.
    case node(Int)
    /// A client, by the number in its name.
    case client(Int)
    /// One of Maelstrom's services, by name.
    case service(String)

    var isClient: Bool { if case .client = self { true } else { false } }

    var isNode: Bool { if case .node = self { true } else { false } }
  }
}

/// A message from a node's host to another one, on behalf of their programs' sockets.
package struct SocketTransmission: Sendable {
  /// A message, without its newline.
  package var line: [UInt8]
  package var source: Int
  package var destination: Int
  /// Whether its sender does not learn if it is lost. Otherwise the line comes back to the sender if it, or its
  /// acknowledgement, does not arrive. So acknowledgements need no messages.
  package var isLossy: Bool
  /// The bytes that it takes on a link; nil for those of its line.
  package var packetLength: Int?
  /// Whether a fault has ended its connection, so that it is only recorded.
  package var isDiscarded: Bool = false

  package init(line: [UInt8], source: Int, destination: Int, isLossy: Bool, packetLength: Int? = nil) {
    self.line = line
    self.source = source
    self.destination = destination
    self.isLossy = isLossy
    self.packetLength = packetLength
  }
}
