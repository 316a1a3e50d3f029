import EddyTiming
import EddyTraffic

/// One end of a TCP connection. The other end may be on the same host.
final class TCPConnection {
  enum State { case synSent, established }

  /// The most bytes in flight to a program that does not read.
  static let windowSize = 1 << 20
  /// The most bytes of data in a segment.
  static let segmentSize = 1 << 16

  /// The number by which ``HostSockets`` knows the connection.
  let number: Int
  /// The peer's node. Its address may move to another node during the handshake.
  var node: Int
  let local: SocketAddress
  let remote: SocketAddress
  /// Whether the peer has opened the connection.
  let isAccepted: Bool
  var state: State
  /// Nil until the program has accepted the connection, and after the connection is finished.
  var socket: Socket?
  /// The thread whose connect(2) began the handshake. That call fails with `EINPROGRESS`, and later calls with `EALREADY`.
  var initiator: VirtualThread?
  /// Whether the connection has left the socket table, and whether an error ended it.
  var isFinished = false
  var isReset = false
  /// Whether a fault has cut the connection, so that nothing more reaches the peer, and whether this end has got its FIN.
  var isCut = false
  var isClosedByCut: Bool = false
  var framing: StreamFraming = StreamFraming()
  var timers = Timers()
  /// The ``Segment/bootCount`` of the SYN that opened the connection.
  var peerBootCount = 0
  /// In the run's time: when it was established or last carried data, and when the program closed it.
  var lastTransfer: Instant = .zero
  var closeTime: Instant?

  // Sending.
  var nextNumber = 0
  var sendWindow = windowSize
  /// The data that has bypassed the real socket in this turn. It fits into the send window.
  var sendBuffer: [UInt8] = []
  var lastData: [UInt8] = []
  var isWriteShutdown = false
  var hasSentFIN = false
  var isClosedByProgram: Bool { closeTime != nil }
  /// Whether this end sent the first FIN, so that its port stays in `TIME_WAIT`.
  var isActiveClose = false

  // Receiving.
  var reassembly = ReassemblyQueue()
  /// Received data that is not in the real socket yet.
  var receiveBuffer = ArraySlice<UInt8>()
  /// The number of bytes that have left the receive buffer since the last window update.
  var consumedCount = 0
  var receivedCount: Int = 0
  /// Data that arrives after `SHUT_RD` stays in the receive buffer, and can still be read.
  var isReadShutdown = false
  var hasReceivedFIN = false
  /// Whether the real socket returns EOF after its data.
  var showsEOF = false
  /// Whether the real socket has at least `SO_RCVLOWAT` bytes.
  var hasReachedLowWaterMark = false

  struct Timers {
    /// When the peer last sent or acknowledged a segment.
    var lastHeard = Instant.zero
    /// The number of SYNs or keep-alive probes since then, and the timer for the next.
    var probeCount = 0
    var probe: TimerID?
    var zeroWindow: TimerID?
    /// The number of data segments that wait for retransmission.
    var lostCount = 0
    /// When each lost segment was first retransmitted, by segment number.
    var firstRetransmissions: [Int: Instant] = [:]
  }

  init(_ number: Int, to node: Int, local: SocketAddress, remote: SocketAddress, state: State) {
    self.number = number
    self.node = node
    self.local = local
    self.remote = remote
    self.state = state
    isAccepted = state == .established
  }

  var hasWrittenLast: Bool { framing.turns > 0 && framing.isReplying == isAccepted }

  var serverAddress: SocketAddress { isAccepted ? local : remote }

  /// Whether received data stays out of the real socket, even if the socket has room.
  var withholdsInput: Bool {
    isReadShutdown
      || !hasReachedLowWaterMark && !hasReceivedFIN && receiveBuffer.count < socket?.lowWaterMark ?? 0
  }

  /// Whether close(2) sends RST instead of FIN: with unread data, or with `SO_LINGER` and a linger time of zero.
  var resetsOnClose: Bool {
    if !receiveBuffer.isEmpty, !isReadShutdown { return true }
    guard let linger = socket?.options[.SO_LINGER], linger.count == SocketOption.SO_LINGER.size else {
      return false
    }
    return linger[0] != 0 && SocketOption.number(Array(linger[4...])) == 0
  }

  func segment(_ number: Int, _ content: Segment.Content) -> Segment {
    Segment(from: local, to: remote, number: number, content: content)
  }

  func unorderedSegment(_ content: Segment.Content) -> Segment { segment(Segment.unordered, content) }
}

enum TCPTimer {
  /// A SYN has no answer yet.
  case syn(TCPConnection, firstSent: Instant)
  /// The connection is nil if it was already finished when the segment was lost.
  case retransmit(Segment, TCPConnection?)
  /// Data has been unacknowledged for too long.
  case retransmitTimeout(TCPConnection)
  case keepAlive(TCPConnection)
  /// The send window has been zero for `TCP_USER_TIMEOUT`.
  case zeroWindow(TCPConnection)
  /// The FIN or RST of a fault arrives.
  case cut(NetStack.PendingCut, TCPConnection)
  /// The RST for data that was written after such a FIN arrives.
  case rejected(TCPConnection)
  /// A later piece of a split write leaves, or what remains of a cut one.
  case piece(Segment, TCPConnection)
  /// The DNS server stops waiting for its upstream server, and answers the socket that has asked.
  case dnsTimeout(response: [UInt8], Segment, Socket)
}

/// Puts the segments of a connection in order, and drops duplicates.
struct ReassemblyQueue {
  private var nextNumber = 0
  private var outOfOrder: [Int: Segment] = [:]

  /// Adds a segment, and returns the segments that can now be processed.
  mutating func take(_ segment: Segment) -> [Segment] {
    if segment.number == Segment.unordered { return [segment] }
    guard segment.number >= nextNumber else { return [] }
    outOfOrder[segment.number] = segment
    var ready: [Segment] = []
    while let segment = outOfOrder.removeValue(forKey: nextNumber) {
      ready.append(segment)
      nextNumber += 1
    }
    return ready
  }
}
