import EddyTiming
import EddyWire

/// The faults `reset` and `split` on one host. They act on the data that it sends to other hosts.
package struct TCPFaults {
  package enum Kind { case reset, split }

  /// The probability that a connection is reset instead of carrying a write.
  package var resetChance = 0.0
  /// The probability that a write of more than one Ethernet frame arrives in pieces.
  package var splitChance = 0.0
  /// The nodes whose connections never have a fault.
  package var spared: [Kind: Set<Int>] = [:]
  package var didReset: () -> Void = {}
  package var didSplit: () -> Void = {}
  fileprivate var random = SeededGenerator(seed: 0)

  init() {}

  package mutating func reseed(_ seed: UInt64) { random = SeededGenerator(seed: seed) }
}

extension NetStack {
  /// The data in a segment on Ethernet, with TCP timestamps.
  private static let ethernetPayload = 1448
  /// The most cuts in one write. A few are enough to expose a short read, and each costs a message.
  private static let maximumCuts = 3
  /// About the time that one frame takes at 100 Mbit/s.
  private static let frameTime = Duration.microseconds(120)

  /// Resets the connection, or sends the data in pieces. Returns false, and sends nothing, if no fault hits the data.
  func injectFault(into data: [UInt8], on connection: TCPConnection) -> Bool {
    guard faults.resetChance > 0 || faults.splitChance > 0, !connection.isCut, connection.node != table.node
    else {
      return false
    }
    let spared: [TCPFaults.Kind] = [.reset, .split].filter {
      faults.spared[$0]?.isDisjoint(with: [table.node, connection.node]) == false
    }
    if !spared.contains(.reset), faults.random.unit() < faults.resetChance {
      cut(connection)
      faults.didReset()
      return true
    }
    guard !spared.contains(.split), data.count > Self.ethernetPayload,
      faults.random.unit() < faults.splitChance
    else { return false }
    sendInPieces(data, on: connection)
    faults.didSplit()
    return true
  }

  /// Resets the connection on which this host has sent a message.
  package func resetConnection(of line: [UInt8]) {
    guard let message = try? Message(parsing: line), let segment = Segment(message: message) else { return }
    if let connection = table.connection(segment.from, segment.to) { return cut(connection) }
    // This end is already closed, but the peer still waits for the data.
    guard let peer = table.hosts.names.firstIndex(of: message.destination) else { return }
    transmit(Segment(from: segment.from, to: segment.to, number: Segment.unordered, content: .rst), to: peer)
  }

  private func cut(_ connection: TCPConnection) {
    connection.isCut = true
    _ = kernel.schedule(.reset(connection), at: now + Self.frameTime)
  }

  /// The pieces leave at different times, because a program reads together what arrives together.
  private func sendInPieces(_ data: [UInt8], on connection: TCPConnection) {
    let boundaries = Array(stride(from: Self.ethernetPayload, to: data.count, by: Self.ethernetPayload))
    let count = 1 + faults.random.below(Self.maximumCuts)
    let cuts: [Int] = faults.random.shuffle(boundaries).prefix(count).sorted()
    let ends: [Int] = cuts + [data.count]
    send(.data(Array(data[..<ends[0]])), on: connection)
    var time = now
    for (start, end) in zip(ends, ends.dropFirst()) {
      let frames = 1 + faults.random.below(16)
      let gap: Duration = Self.frameTime * frames
      time = time + gap
      let piece = Segment(
        from: connection.local, to: connection.remote, number: connection.nextNumber,
        content: .data(Array(data[start..<end])))
      connection.nextNumber += 1
      _ = kernel.schedule(.piece(piece, connection), at: time)
    }
  }

  /// Gives both ends of a cut connection their RST. That of the peer is retransmitted if it is lost.
  func resetBothEnds(of connection: TCPConnection) {
    if !connection.isFinished { abort(connection, with: .ECONNRESET) }
    transmit(connection.unorderedSegment(.rst), to: connection.node)
  }
}
