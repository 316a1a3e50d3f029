import EddyTiming
import EddyWire

/// The internet sockets of a node's programs, their ports and their connections.
struct SocketTable {
  let node: Int
  var hosts: Hosts

  private var sockets: [SocketID: Socket] = [:]
  private var socketCount = 0
  /// The sockets of each port, in the order in which they were bound. Some may be closed.
  private var bound: [UInt16: [Socket]] = [:]
  private(set) var connections: [Int: TCPConnection] = [:]
  /// The numbers of connections, by their local ports.
  private var connectionNumbers: [UInt16: [Ends: Int]] = [:]
  private var connectionCount = 0
  /// The connections in `TIME_WAIT` by local port, and when the expired entries are next removed.
  private var timeWaits: [UInt16: [Ends: TimeWait]] = [:]
  private var nextSweep = Instant.zero
  /// The numbers of failed connections whose real sockets are kept for the next connect(2).
  var spareConnections: Set<Int> = []
  /// The numbers of the connections that have data in ``TCPConnection/sendBuffer``.
  var connectionsWithOutput: [Int] = []
  /// Sockets that have joined multicast groups. Some may be closed.
  var multicastMembers: [Socket] = []
  /// Segments between programs of this host.
  var loopbackSegments = ArraySlice<Segment>()
  /// `net.ipv4.ip_local_port_range`.
  static let ephemeralPorts: ClosedRange<UInt16> = 32768...60999
  var nextPort = Self.ephemeralPorts.lowerBound

  private struct Ends: Hashable {
    let local: SocketAddress
    let remote: SocketAddress
  }

  private struct TimeWait {
    var until: Instant
    /// Whether this host sent the first FIN, so that the port stays in use.
    let takesPort: Bool
    /// Whether all data of the peer has arrived.
    let isComplete: Bool
    /// The peer's ``Segment/bootCount``, if a fault has closed the connection.
    let bootCountAtCut: Int?
  }

  init(node: Int, hosts: Hosts) {
    self.node = node
    self.hosts = hosts
  }

  var isEmpty: Bool { sockets.isEmpty }
  /// Whether data may be in transit between sockets.
  var isBusy: Bool { !connections.isEmpty || !loopbackSegments.isEmpty || !spareConnections.isEmpty }
  var count: Int { sockets.count }

  /// All sockets, in the order in which they were made.
  var inOrder: [Socket] { sockets.values.sorted { $0.number < $1.number } }

  subscript(id: SocketID) -> Socket? { sockets[id] }

  mutating func add(_ id: SocketID, isStream: Bool, isV6: Bool) -> Socket {
    let socket = Socket(id, number: socketCount, isStream: isStream, isV6: isV6)
    socketCount += 1
    sockets[id] = socket
    return socket
  }

  /// The number of sockets at which the closed sockets are next removed.
  private(set) var pruningCount = 1000

  /// Forgets sockets that no program has any more.
  mutating func prune(_ open: Set<SocketID>?) {
    guard let open else { return }
    sockets = sockets.filter { open.contains($0.key) }
    bound = bound.mapValues { $0.filter { open.contains($0.id) } }.filter { !$0.value.isEmpty }
    pruningCount = max(1000, 2 * sockets.count)
  }

  /// Forgets all sockets and connections. The counters continue, because the real sockets are named by them.
  mutating func removeAll() {
    var empty = SocketTable(node: node, hosts: hosts)
    empty.socketCount = socketCount
    empty.connectionCount = connectionCount
    empty.nextPort = nextPort
    self = empty
  }

  /// The node that has an address; nil if none has it.
  func node(at address: InternetAddress) -> Int? {
    address.isAny || address.isLoopback ? node : hosts.node(at: address)
  }

  /// The source address of this node's packets to an address.
  func source(toward address: InternetAddress) -> InternetAddress {
    if address.isLoopback { return address.v4 == nil ? address : .loopback }
    return address.v4 == nil ? Hosts.addressV6(of: node) : hosts.address(of: node)
  }
}

// MARK: - Ports

extension SocketTable {
  /// A free port for a socket; nil if there is none. Connections to different addresses may share a port.
  ///
  /// - Parameter route: The source and destination of a connection. Nil for a port that is not shared.
  mutating func takePort(
    isStream: Bool, for route: (from: InternetAddress, to: SocketAddress)? = nil, at now: Instant
  ) -> UInt16? {
    for _ in Self.ephemeralPorts {
      let port = nextPort
      nextPort = port == Self.ephemeralPorts.upperBound ? Self.ephemeralPorts.lowerBound : port + 1
      if bound[port]?.contains(where: { $0.isStream == isStream }) == true { continue }
      guard isStream else { return port }
      if let route {
        if isFree(Ends(local: SocketAddress(host: route.from, port: port), remote: route.to), now) {
          return port
        }
      } else if !isPortInUse(port, now, at: { _ in true }) {
        return port
      }
    }
    return nil
  }

  /// Whether a new connection may have these addresses. On loopback, `TIME_WAIT` does not prevent reuse.
  private func isFree(_ ends: Ends, _ now: Instant) -> Bool {
    guard ends.local != ends.remote, connection(ends.local, ends.remote) == nil else { return false }
    guard !ends.local.host.isLoopback, let timeWait = timeWaits[ends.local.port]?[ends] else { return true }
    return !timeWait.takesPort || timeWait.until <= now
  }

  /// Binds a socket, if no other has its address. Returns whether it did.
  mutating func bind(_ socket: Socket, to address: SocketAddress, at now: Instant) -> Bool {
    let before = socket.local
    socket.local = address
    let conflictsWithConnections = socket.isStream && !socket.isSet(.SO_REUSEADDR)
    guard conflicts(with: socket).isEmpty,
      !conflictsWithConnections || !isPortInUse(address.port, now, at: socket.accepts)
    else {
      socket.local = before
      return false
    }
    if before == nil { bound[address.port, default: []].append(socket) }
    return true
  }

  /// The sockets that prevent a socket from using its address.
  func conflicts(with socket: Socket) -> [Socket] {
    bound[socket.local?.port ?? 0, default: []].filter { other in
      guard other !== socket, other.isStream == socket.isStream, other.overlaps(socket) else { return false }
      if socket.isSet(.SO_REUSEPORT) && other.isSet(.SO_REUSEPORT) { return false }
      let sharesAddress = socket.isSet(.SO_REUSEADDR) && other.isSet(.SO_REUSEADDR)
      return !sharesAddress || (socket.isStream && other.state == .listening)
    }
  }

  /// Whether a port has a connection that is open or in `TIME_WAIT`.
  private func isPortInUse(_ port: UInt16, _ now: Instant, at counts: (SocketAddress) -> Bool) -> Bool {
    // Any order: one is enough.
    timeWaits[port]?.contains { $1.takesPort && $1.until > now && counts($0.local) } == true
      || connectionNumbers[port]?.keys.contains { counts($0.local) } == true
  }

  /// The sockets that receive at an address. Sockets that are bound to the exact address come first.
  func receivers(at address: SocketAddress, isStream: Bool) -> [Socket] {
    let found = bound[address.port, default: []].filter {
      $0.isStream == isStream && $0.accepts(address) && (!isStream || $0.state == .listening)
    }
    return found.filter { $0.local == address } + found.filter { $0.local != address }
  }

  /// The receivers of a sender's packets. With `SO_REUSEPORT`, a hash of the sender's address chooses the first receiver.
  func receivers(at address: SocketAddress, from sender: SocketAddress, isStream: Bool) -> [Socket] {
    var found = receivers(at: address, isStream: isStream)
    let sharing = found.prefix { $0.isSet(.SO_REUSEPORT) && $0.local == found[0].local }
    guard sharing.count > 1 else { return found }
    var hash = SeededGenerator(seed: sender.host.low << 16 | UInt64(sender.port))
    let first = hash.below(sharing.count)
    found.replaceSubrange(sharing.indices, with: sharing[first...] + sharing[..<first])
    return found
  }
}

// MARK: - Connections

extension SocketTable {
  /// - Parameter number: The number of a spare connection to reuse.
  mutating func addConnection(
    _ number: Int? = nil, to node: Int, local: SocketAddress, remote: SocketAddress,
    _ state: TCPConnection.State
  ) -> TCPConnection {
    let connection = TCPConnection(
      number ?? connectionCount, to: node, local: local, remote: remote, state: state)
    if number == nil { connectionCount += 1 }
    connections[connection.number] = connection
    connectionNumbers[local.port, default: [:]][Ends(local: local, remote: remote)] = connection.number
    timeWaits[local.port]?[Ends(local: local, remote: remote)] = nil
    return connection
  }

  func connection(_ local: SocketAddress, _ remote: SocketAddress) -> TCPConnection? {
    connectionNumbers[local.port]?[Ends(local: local, remote: remote)].flatMap { connections[$0] }
  }

  private static let timeWaitDuration = Duration.seconds(60)

  mutating func remove(_ connection: TCPConnection, at now: Instant) {
    guard !connection.isFinished else { return }
    let port = connection.local.port
    let ends = Ends(local: connection.local, remote: connection.remote)
    connections[connection.number] = nil
    connectionNumbers[port]?[ends] = nil
    if connectionNumbers[port]?.isEmpty == true { connectionNumbers[port] = nil }
    connection.isFinished = true
    connection.socket = nil
    if now >= nextSweep {
      timeWaits = timeWaits.mapValues { $0.filter { $1.until > now } }.filter { !$0.value.isEmpty }
      nextSweep = now + Self.timeWaitDuration
    }
    guard connection.isClosedByCut || connection.hasSentFIN && !connection.isReset else { return }
    timeWaits[port, default: [:]][ends] = TimeWait(
      until: now + Self.timeWaitDuration, takesPort: connection.isActiveClose,
      isComplete: connection.hasReceivedFIN,
      bootCountAtCut: connection.isClosedByCut ? connection.peerBootCount : nil)
  }

  /// Whether a SYN is a duplicate for a connection that a fault has closed, which takes less than a round trip.
  func isLateSYN(_ segment: Segment, at now: Instant) -> Bool {
    guard let timeWait = timeWaits[segment.to.port]?[Ends(local: segment.to, remote: segment.from)] else {
      return false
    }
    return timeWait.until > now && timeWait.bootCountAtCut == segment.bootCount
  }

  /// Whether a segment is a late duplicate for a connection that was closed normally. If so, `TIME_WAIT` starts again.
  mutating func absorbsInTimeWait(_ segment: Segment, at now: Instant) -> Bool {
    let ends = Ends(local: segment.to, remote: segment.from)
    guard let timeWait = timeWaits[ends.local.port]?[ends], timeWait.isComplete, timeWait.until > now else {
      return false
    }
    // After a fault's FIN, the peer has yet to send its own, and may still write.
    guard timeWait.bootCountAtCut == nil || segment.content == .fin else { return false }
    timeWaits[ends.local.port]?[ends]?.until = now + Self.timeWaitDuration
    return true
  }
}
