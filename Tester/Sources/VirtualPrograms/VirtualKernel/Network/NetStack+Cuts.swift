package import EddyHistory
import EddyTiming
import EddyTraffic
import EddyWire

// Ends a connection as a proxy beside the sender would: it discards a write, and gives both programs FIN or RST.

extension NetStack {
  /// A cut whose FIN or RST is on its way.
  struct PendingCut {
    /// The number of the first segment that the peer does not get.
    let number: Int
    /// Whether the ends get FIN; nil if that depends on what the programs do until then.
    let isGraceful: Bool?
  }

  /// Cuts the connection at a segment that this host has sent, and that the network has discarded.
  ///
  /// For an unknown protocol, the caller must know that FIN does not end this message.
  package func cutConnection(of line: [UInt8], by cut: ConnectionCut) {
    guard let message = try? Message(parsing: line), let segment = Segment(message: message) else { return }
    if let connection = table.connection(segment.from, segment.to) {
      var kept: ArraySlice<UInt8> = []
      if cut.isPartial, case .data(let data) = segment.content {
        let cuts: Range<Int> = connection.framing.cuts(in: segment.number, ofLength: data.count)
        if !cuts.isEmpty { kept = data.prefix(cuts.lowerBound + (cuts.count - 1) / 2) }
      }
      return begin(cut, at: segment.number, keeping: kept, on: connection, isFramed: true)
    }
    // This end is already closed, but the peer still waits for the data.
    guard let peer = table.hosts.names.firstIndex(of: message.destination) else { return }
    transmit(Segment(from: segment.from, to: segment.to, number: Segment.unordered, content: .rst), to: peer)
  }

  func begin(
    _ cut: ConnectionCut, at number: Int, keeping kept: ArraySlice<UInt8>, on connection: TCPConnection,
    isFramed: Bool? = nil
  ) {
    connection.isCut = true
    var time: Instant = now + Self.frameTime
    if !kept.isEmpty {
      _ = kernel.schedule(.piece(connection.segment(number, .data(Array(kept))), connection), at: time)
      time = time + Self.frameTime
    }
    let showsLoss: Bool? = connection.framing.showsLoss(in: number, after: kept.count) ?? isFramed
    let pending: PendingCut = PendingCut(
      number: kept.isEmpty ? number : number + 1, isGraceful: cut.whole == .close ? showsLoss : false)
    _ = kernel.schedule(.cut(pending, connection), at: time)
  }

  /// Tells both ends. What the peer gets is retransmitted if it is lost.
  func complete(_ cut: PendingCut, of connection: TCPConnection) {
    guard !connection.isFinished, cut.isGraceful ?? seemsFramed(connection) else {
      if !connection.isFinished { abort(connection, with: .ECONNRESET) }
      return transmit(connection.unorderedSegment(.rst), to: connection.node)
    }
    transmit(connection.segment(cut.number, .fin), to: connection.node)
    // Neither end may wait for room, because only a write gets it the RST.
    connection.sendWindow += TCPConnection.segmentSize
    if connection.receivedCount >= TCPConnection.windowSize {
      transmit(
        connection.segment(cut.number + 1, .windowUpdate(TCPConnection.segmentSize)), to: connection.node)
    }
    (connection.hasReceivedFIN, connection.isClosedByCut) = (true, true)
    pump(connection)
    kernel.hasMovedData = true
  }

  /// Whether the programs have shown that they find the end of a message of an unknown protocol without FIN.
  ///
  /// Computation takes no time, so a program that closes after its write has done that by now.
  private func seemsFramed(_ connection: TCPConnection) -> Bool {
    guard !connection.hasSentFIN, !connection.hasReceivedFIN else { return false }
    // A greeting and a login may precede the one reply that ends with FIN.
    return faults.closesAfterReply[connection.serverAddress].map(!) ?? (connection.framing.turns > 6)
  }

  /// Notes which end was the first to close after a reply. Call it when this end sends its FIN.
  func noteClose(of connection: TCPConnection) {
    let server: SocketAddress = connection.serverAddress
    guard connection.framing.isReplying, !connection.isCut, faults.closesAfterReply[server] != true else {
      return
    }
    faults.closesAfterReply[server] = connection.isActiveClose == connection.isAccepted
  }

  /// Records data that a cut connection does not carry. Like any closed socket, the proxy answers it with RST.
  func discard(_ segment: Segment, on connection: TCPConnection) {
    guard case .data = segment.content else { return }
    let names: [String] = table.hosts.names
    faults.didDiscard(segment.line(from: names[table.node], to: names[connection.node]), connection.node)
    if connection.isClosedByCut { _ = kernel.schedule(.rejected(connection), at: now + Self.frameTime) }
  }
}
