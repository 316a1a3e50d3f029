package import EddyHistory
import EddyTiming
import EddyTraffic
import EddyWire

/// The faults `reset`, `close`, `cut` and `split` on one host. They act on the data that it sends to other hosts.
package struct TCPFaults {
  /// The probability that an active fault hits a write.
  package var chances: [MessageFate: Double] = [:]
  /// The same for the faults that name links, by the peer's number. A list is empty if none names a link from this host.
  package var chancesByPeer: [MessageFate: [Double]] = [:]
  /// The nodes whose connections have only the faults that name them.
  package var spared: [MessageFate: Set<Int>] = [:]
  package var didHit: (MessageFate, _ peer: Int) -> Void = { _, _ in }
  /// Takes the line of a segment that never reaches its node.
  package var didDiscard: (_ line: [UInt8], _ node: Int) -> Void = { _, _ in }
  /// Whether the server at an address has ever closed a connection right after a reply, before its client did.
  var closesAfterReply: [SocketAddress: Bool] = [:]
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
  static let frameTime = Duration.microseconds(120)

  /// Ends the connection, or sends the data in pieces. Returns false, and sends nothing, if no fault hits the data.
  func injectFault(into data: [UInt8], on connection: TCPConnection) -> Bool {
    guard !faults.chances.isEmpty, !connection.isCut, connection.node != table.node else { return false }
    func hits(_ fate: MessageFate) -> Bool {
      let named: Double = faults.chancesByPeer[fate]?.dropFirst(connection.node).first ?? 0
      let isSpared: Bool = faults.spared[fate]?.isDisjoint(with: [table.node, connection.node]) == false
      guard !isSpared || named > 0,
        faults.random.unit() < max(named, isSpared ? 0 : faults.chances[fate] ?? 0)
      else { return false }
      faults.didHit(fate, connection.node)
      return true
    }
    func end(by cut: ConnectionCut, keeping count: Int = 0) {
      begin(cut, at: connection.nextNumber, keeping: data.prefix(count), on: connection)
      send(.data(data), on: connection)
    }
    // A seed keeps its resets and splits, so the other faults draw only while they are active.
    if hits(.reset) {
      end(by: .reset)
    } else if faults.chances[.closed] != nil, hits(.closed) {
      end(by: .close)
    } else if faults.chances[.cut] != nil, let count = drawCut(in: data, on: connection), hits(.cut) {
      // Programs mistake FIN for the end of a message, but rarely RST.
      end(by: faults.random.chance(0.75) ? .closeInside : .resetInside, keeping: count)
    } else if data.count > Self.ethernetPayload, hits(.split) {
      sendInPieces(data, on: connection)
    } else {
      return false
    }
    return true
  }

  /// The number of bytes that arrive; nil if the data is too short.
  private func drawCut(in data: [UInt8], on connection: TCPConnection) -> Int? {
    guard connection.isAccepted else { return faults.random.pick(Self.frameBoundaries(in: data)) }
    let cuts: Range<Int> = connection.framing.cuts(in: connection.nextNumber, ofLength: data.count)
    return cuts.isEmpty ? nil : cuts.lowerBound + faults.random.below(cuts.count)
  }

  private static func frameBoundaries(in data: [UInt8]) -> [Int] {
    Array(stride(from: ethernetPayload, to: data.count, by: ethernetPayload))
  }

  /// The pieces leave at different times, because a program reads together what arrives together.
  private func sendInPieces(_ data: [UInt8], on connection: TCPConnection) {
    let boundaries: [Int] = Self.frameBoundaries(in: data)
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
}
