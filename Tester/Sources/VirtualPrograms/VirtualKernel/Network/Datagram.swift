/// A UDP packet that has arrived at a socket.
struct Datagram {
  var bytes: [UInt8]
  var from: SocketAddress
  var to: SocketAddress
  var marks: PacketMarks
  /// The wall time of its arrival, in nanoseconds.
  var time: Int
  /// The number of datagrams that the socket has dropped before it.
  var dropCount: Int

  /// The memory that it takes of a socket's buffer, about as in Linux: blocks with room for the headers, and a descriptor.
  var size: Int {
    let needed = bytes.count + 384
    guard needed <= 1 << 14 else { return bytes.count + 832 }
    return 256 + (needed <= 576 ? 576 : 1 << (Int.bitWidth - (needed - 1).leadingZeroBitCount))
  }
}

/// The fields of a packet's header that its sender chooses and its receiver may ask for.
struct PacketMarks: Equatable {
  /// The time to live of IPv4.
  var hopLimit: UInt8 = 64
  /// The type of service of IPv4, with the bits of congestion.
  var trafficClass: UInt8 = 0
}

/// What a UDP socket has beyond its addresses.
///
/// Programs read datagrams from the model. The real socket has copies, so that poll, epoll and FIONREAD find them.
struct DatagramState {
  /// The datagrams that the program has not read.
  private(set) var unread = ArraySlice<Datagram>()
  private var usedSize = 0
  /// The size of the buffer in bytes: SO_RCVBUF.
  var bufferSize = defaultBufferSize
  private(set) var dropCount = 0
  /// The number of datagrams in the real socket.
  var mirroredCount = 0
  /// Whether the program has shut down reading, or writing.
  var isReadShutdown = false
  var isWriteShutdown = false
  /// Whether the real socket was found closed.
  var isClosed = false
  /// A datagram that later calls add to: UDP_CORK and MSG_MORE.
  var corked: OutgoingDatagram?
  /// The multicast groups that it has joined.
  var groups: [InternetAddress] = []

  /// net.core.rmem_default, which is also the default net.core.rmem_max.
  static let defaultBufferSize = 212_992

  static var closed: DatagramState {
    var state = DatagramState()
    state.isClosed = true
    return state
  }

  /// Adds a datagram, or drops it if the buffer is full. Returns whether there was room.
  mutating func add(_ datagram: Datagram) -> Bool {
    guard unread.isEmpty || usedSize + datagram.size <= bufferSize else {
      dropCount += 1
      return false
    }
    unread.append(datagram)
    usedSize += datagram.size
    return true
  }

  mutating func removeFirst() { usedSize -= unread.removeFirst().size }
}

/// A datagram that a program sends.
struct OutgoingDatagram {
  var bytes: [UInt8] = []
  var from: SocketAddress
  var to: SocketAddress
  var marks: PacketMarks
  /// The length of the datagrams that it is cut into; 0 if it stays whole: UDP_SEGMENT.
  var segmentLength: Int
}

extension InternetAddress {
  var isMulticast: Bool { v4.map { $0 >> 28 == 0xE } ?? (high >> 56 == 0xFF) }

  /// Whether it is the broadcast address of all networks, of the cluster's or of loopback.
  var isBroadcast: Bool { v4 == 0xFFFF_FFFF || v4 == 0x0AFF_FFFF || v4 == 0x7FFF_FFFF }

  /// Whether it stands for several hosts.
  var isGroup: Bool { isMulticast || isBroadcast }

  /// Reads struct in_addr or in6_addr.
  init(bytes: some Collection<UInt8>) {
    func number(_ part: some Sequence<UInt8>) -> UInt64 { part.reduce(0) { $0 << 8 | UInt64($1) } }
    if bytes.count == 4 {
      self.init(UInt32(number(bytes)))
    } else {
      self.init(high: number(bytes.prefix(8)), low: number(bytes.dropFirst(8)))
    }
  }

  /// struct in_addr or in6_addr.
  func bytes(isV6: Bool) -> [UInt8] {
    Array(SocketAddress(host: self, port: 0).bytes(isV6: isV6)[isV6 ? 8..<24 : 4..<8])
  }
}
