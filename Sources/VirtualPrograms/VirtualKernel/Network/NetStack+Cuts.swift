package import EddyHistory
import EddyTiming
import EddyTraffic
import EddyWire

// Ends a connection as a proxy beside the sender would: it discards a write, and gives both programs FIN or RST.

extension NetStack {
  /// A cut whose FIN or RST is on its way.
  struct PendingCut {
    let kind: ConnectionCut
    /// The number of the first segment that the peer does not get.
    let number: Int
    /// Whether the peer gets a part of what this end has written since the peer's last data.
    let isInsideTurn: Bool
    let framing: StreamFraming
  }

  /// Cuts the connection at a segment that this host has sent, and that the network has discarded.
  package func cutConnection(of line: [UInt8], by cut: ConnectionCut) {
    guard let message = try? Message(parsing: line), let segment = Segment(message: message) else { return }
    if let connection = table.connection(segment.from, segment.to) {
      var kept: ArraySlice<UInt8> = []
      if cut.isPartial, case .data(let data) = segment.content {
        let cuts: Range<Int> = StreamFraming.cuts(inReply: data)
        if !cuts.isEmpty { kept = data.prefix(cuts.lowerBound + (cuts.count - 1) / 2) }
      }
      return begin(cut, at: segment.number, keeping: kept, on: connection)
    }
    // This end is already closed, but the peer still waits for the data.
    guard let peer = table.hosts.names.firstIndex(of: message.destination) else { return }
    transmit(Segment(from: segment.from, to: segment.to, number: Segment.unordered, content: .rst), to: peer)
  }

  func begin(
    _ cut: ConnectionCut, at number: Int, keeping kept: ArraySlice<UInt8>, on connection: TCPConnection
  ) {
    connection.isCut = true
    var time: Instant = now + Self.frameTime
    if !kept.isEmpty {
      _ = kernel.schedule(.piece(connection.segment(number, .data(Array(kept))), connection), at: time)
      time = time + Self.frameTime
    }
    let pending: PendingCut = PendingCut(
      kind: cut, number: kept.isEmpty ? number : number + 1,
      isInsideTurn: !kept.isEmpty || number != connection.framing.firstSegment, framing: connection.framing)
    _ = kernel.schedule(.cut(pending, connection), at: time)
  }

  /// Tells both ends. What the peer gets is retransmitted if it is lost.
  func complete(_ cut: PendingCut, of connection: TCPConnection) {
    let (own, peers): (Bool, Bool) = cut.kind.whole == .close ? getsFIN(cut, connection) : (false, false)
    if !connection.isFinished {
      if own {
        (connection.hasReceivedFIN, connection.isClosedByCut) = (true, true)
        pump(connection)
        kernel.hasMovedData = true
      } else {
        abort(connection, with: .ECONNRESET)
      }
    }
    // A RST that waited for earlier data would wait forever if that is lost.
    let last: Segment = peers ? connection.segment(cut.number, .fin) : connection.unorderedSegment(.rst)
    transmit(last, to: connection.node)
  }

  /// Which ends can tell FIN from the end of a message. The others get RST.
  ///
  /// Computation takes no time, so a program that closes after its write has done that by now.
  private func getsFIN(_ cut: PendingCut, _ connection: TCPConnection) -> (own: Bool, peer: Bool) {
    let isFramed: Bool? = cut.framing.isFramed
    if isFramed == true { return (true, true) }
    // A client that ends its request with FIN may take the server's FIN for the confirmation.
    if isFramed == nil, connection.isAccepted ? connection.hasReceivedFIN : connection.hasSentFIN {
      return (false, false)
    }
    // A server that crashes before its reply gives the same.
    if connection.isAccepted, !cut.isInsideTurn, cut.framing.turns > 1 { return (true, true) }
    if isFramed == false || connection.hasSentFIN { return (true, false) }
    if connection.isAccepted, let closes = faults.closesAfterReply[connection.local.port], !closes {
      return (true, true)
    }
    // The peer has answered an earlier message of this end without waiting for FIN. A server's greeting does not count.
    return (true, cut.framing.turns > (connection.isAccepted ? 3 : 2))
  }

  /// Records data that a cut connection does not carry. Like any closed socket, the proxy answers it with RST.
  func discard(_ segment: Segment, on connection: TCPConnection) {
    guard case .data = segment.content else { return }
    let names: [String] = table.hosts.names
    faults.didDiscard(segment.line(from: names[table.node], to: names[connection.node]), connection.node)
    if connection.isClosedByCut { _ = kernel.schedule(.rejected(connection), at: now + Self.frameTime) }
  }
}
