import EddyTiming
import EddyWire

/// The internet sockets of a node's programs, their ports and their connections.
struct SocketTable {
  let node: Int
  let hosts: Hosts

  private var sockets: [SocketID: Socket] = [:]
  private var socketCount = 0
  /// The sockets of each port, in the order in which they were bound. Some may be closed.
  private var bound: [UInt16: [Socket]] = [:]
  private(set) var links: [Int: Link] = [:]
  /// The numbers of links, by their local ports.
  private var linkNumbers: [UInt16: [Ends: Int]] = [:]
  private var linkCount = 0
  /// Connections that have ended lately, by their local ports, and the time at which the old ones are removed.
  private var endings: [UInt16: [Ends: Ending]] = [:]
  private var nextSweep = Instant.zero
  /// The numbers of links whose request has failed, and that the machine keeps for the socket's next request.
  var spareLinks: Set<Int> = []
  /// The numbers of the links that have ``Link/outgoing`` data.
  var writtenLinks: [Int] = []
  /// Sockets that have joined multicast groups. Some may be closed.
  var members: [Socket] = []
  /// Segments between programs of this host.
  var ownSegments = ArraySlice<Segment>()
  /// The ports that the host chooses itself, as in Linux.
  private static let freePorts: ClosedRange<UInt16> = 32768...60999
  private var nextPort = Self.freePorts.lowerBound

  private struct Ends: Hashable {
    let local: SocketAddress
    let remote: SocketAddress
  }

  private struct Ending {
    var until: Instant
    /// Whether this host has ended first, so that the port is taken.
    let takesPort: Bool
    /// Whether all data of the other end has arrived.
    let isComplete: Bool
  }

  init(node: Int, hosts: Hosts) {
    self.node = node
    self.hosts = hosts
  }

  var isEmpty: Bool { sockets.isEmpty }
  /// Whether something may be on its way between sockets.
  var isBusy: Bool { !links.isEmpty || !ownSegments.isEmpty || !spareLinks.isEmpty }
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

  /// The number of sockets at which it is worth to look for those that are closed.
  private(set) var pruningCount = 1000

  /// Forgets sockets that no program has any more.
  mutating func prune(_ open: Set<SocketID>?) {
    guard let open else { return }
    sockets = sockets.filter { open.contains($0.key) }
    bound = bound.mapValues { $0.filter { open.contains($0.id) } }.filter { !$0.value.isEmpty }
    pruningCount = max(1000, 2 * sockets.count)
  }

  /// The node that has an address; nil if none has it.
  func node(at address: InternetAddress) -> Int? {
    address.isAny || address.isLoopback ? node : hosts.node(at: address)
  }

  /// The address by which this node is known where another address leads.
  func source(toward address: InternetAddress) -> InternetAddress {
    if address.isLoopback { return address.v4 == nil ? address : .loopback }
    return address.v4 == nil ? Hosts.addressOfV6(of: node) : hosts.address(of: node)
  }
}

// MARK: - Ports

extension SocketTable {
  /// A free port for a socket; nil if there is none. Connections to different addresses may share a port.
  ///
  /// - Parameter way: The host that a connection begins at, and the address that it leads to; nil for a port of its own.
  mutating func takePort(
    isStream: Bool, for way: (from: InternetAddress, to: SocketAddress)? = nil, at now: Instant
  ) -> UInt16? {
    for _ in Self.freePorts {
      let port = nextPort
      nextPort = port == Self.freePorts.upperBound ? Self.freePorts.lowerBound : port + 1
      if bound[port]?.contains(where: { $0.isStream == isStream }) == true { continue }
      guard isStream else { return port }
      if let way {
        if isFree(Ends(local: SocketAddress(host: way.from, port: port), remote: way.to), now) { return port }
      } else if !isLeftOver(port, now, at: { _ in true }) {
        return port
      }
    }
    return nil
  }

  /// Whether a new connection may have these addresses. On loopback those of one that has ended are free at once.
  private func isFree(_ ends: Ends, _ now: Instant) -> Bool {
    guard ends.local != ends.remote, link(ends.local, ends.remote) == nil else { return false }
    guard !ends.local.host.isLoopback, let ending = endings[ends.local.port]?[ends] else { return true }
    return !ending.takesPort || ending.until <= now
  }

  /// Binds a socket, if no other has its address. Returns whether it did.
  mutating func bind(_ socket: Socket, to address: SocketAddress, at now: Instant) -> Bool {
    let before = socket.local
    socket.local = address
    let mindsConnections = socket.isStream && !socket.isSet(.reuseAddress)
    guard obstacles(to: socket).isEmpty,
      !mindsConnections || !isLeftOver(address.port, now, at: socket.accepts)
    else {
      socket.local = before
      return false
    }
    if before == nil { bound[address.port, default: []].append(socket) }
    return true
  }

  /// The sockets because of which a socket cannot have its address.
  func obstacles(to socket: Socket) -> [Socket] {
    bound[socket.local?.port ?? 0, default: []].filter { other in
      guard other !== socket, other.isStream == socket.isStream, other.overlaps(socket) else { return false }
      if socket.isSet(.reusePort) && other.isSet(.reusePort) { return false }
      let sharesAddress = socket.isSet(.reuseAddress) && other.isSet(.reuseAddress)
      return !sharesAddress || (socket.isStream && other.state == .listening)
    }
  }

  /// Whether a connection of the port remains, or ended here less than a minute ago.
  private func isLeftOver(_ port: UInt16, _ now: Instant, at counts: (SocketAddress) -> Bool) -> Bool {
    // Any order: one is enough.
    endings[port]?.contains { $1.takesPort && $1.until > now && counts($0.local) } == true
      || linkNumbers[port]?.keys.contains { counts($0.local) } == true
  }

  /// The sockets that are reached at an address, the one that names it first.
  func receivers(at address: SocketAddress, isStream: Bool) -> [Socket] {
    let found = bound[address.port, default: []].filter {
      $0.isStream == isStream && $0.accepts(address) && (!isStream || $0.state == .listening)
    }
    return found.filter { $0.local == address } + found.filter { $0.local != address }
  }

  /// The same for a sender. Among sockets that share an address by SO_REUSEPORT, a hash of the sender's address chooses the
  /// first.
  func receivers(at address: SocketAddress, from sender: SocketAddress, isStream: Bool) -> [Socket] {
    var found = receivers(at: address, isStream: isStream)
    let sharing = found.prefix { $0.isSet(.reusePort) && $0.local == found[0].local }
    guard sharing.count > 1 else { return found }
    var hash = SeededGenerator(seed: sender.host.low << 16 | UInt64(sender.port))
    let first = hash.below(sharing.count)
    found.replaceSubrange(sharing.indices, with: sharing[first...] + sharing[..<first])
    return found
  }
}

// MARK: - Links

extension SocketTable {
  /// - Parameter number: That of a spare link; nil for a new one.
  mutating func addLink(
    _ number: Int? = nil, to node: Int, local: SocketAddress, remote: SocketAddress, _ state: Link.State
  ) -> Link {
    let link = Link(number ?? linkCount, to: node, local: local, remote: remote, state: state)
    if number == nil { linkCount += 1 }
    links[link.number] = link
    linkNumbers[local.port, default: [:]][Ends(local: local, remote: remote)] = link.number
    endings[local.port]?[Ends(local: local, remote: remote)] = nil
    return link
  }

  func link(_ local: SocketAddress, _ remote: SocketAddress) -> Link? {
    linkNumbers[local.port]?[Ends(local: local, remote: remote)].flatMap { links[$0] }
  }

  private static let remembrance = Duration.seconds(60)

  mutating func remove(_ link: Link, at now: Instant) {
    guard !link.isOver else { return }
    let (port, ends) = (link.local.port, Ends(local: link.local, remote: link.remote))
    links[link.number] = nil
    linkNumbers[port]?[ends] = nil
    if linkNumbers[port]?.isEmpty == true { linkNumbers[port] = nil }
    link.isOver = true
    link.socket = nil
    if now >= nextSweep {
      endings = endings.mapValues { $0.filter { $1.until > now } }.filter { !$0.value.isEmpty }
      nextSweep = now + Self.remembrance
    }
    guard link.hasSentEnd, !link.isReset else { return }
    endings[port, default: [:]][ends] = Ending(
      until: now + Self.remembrance, takesPort: link.hasEndedFirst, isComplete: link.hasReceivedEnd)
  }

  /// Whether a segment is a late copy for a connection that has ended in order. That is remembered for another minute then.
  mutating func absorbs(_ segment: Segment, at now: Instant) -> Bool {
    let ends = Ends(local: segment.to, remote: segment.from)
    guard let ending = endings[ends.local.port]?[ends], ending.isComplete, ending.until > now else {
      return false
    }
    endings[ends.local.port]?[ends]?.until = now + Self.remembrance
    return true
  }
}
