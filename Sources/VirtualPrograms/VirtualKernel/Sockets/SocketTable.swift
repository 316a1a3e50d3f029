import EddyTiming

/// The internet sockets of a node's programs, their ports and their connections.
struct SocketTable {
  let node: Int
  let hosts: Hosts

  private var sockets: [SocketID: Socket] = [:]
  private var socketCount = 0
  /// Sockets that have a port, in the order in which they were bound. Some may be closed.
  private var bound: [Socket] = []
  private(set) var links: [Int: Link] = [:]
  private var linkNumbers: [[SocketAddress]: Int] = [:]
  private var linkCount = 0
  /// The addresses of connections that ended here first, and until when they are taken.
  private var endings: [(address: SocketAddress, until: Instant)] = []
  /// Sockets that have joined multicast groups. Some may be closed.
  var members: [Socket] = []
  /// Segments between programs of this host.
  var ownSegments = ArraySlice<Segment>()
  /// The first port of those that the host chooses itself.
  private static let firstPort: UInt16 = 32768
  private var nextPort = Self.firstPort

  init(node: Int, hosts: Hosts) {
    self.node = node
    self.hosts = hosts
  }

  var isEmpty: Bool { sockets.isEmpty }
  /// Whether something may be on its way between sockets.
  var isBusy: Bool { !links.isEmpty || !ownSegments.isEmpty }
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
    bound.removeAll { !open.contains($0.id) }
    pruningCount = max(1000, 2 * sockets.count)
  }

  /// The node that has an address; nil if none has it.
  func node(at address: InternetAddress) -> Int? {
    address.isAny || address.isLoopback ? node : hosts.node(at: address)
  }

  /// The address by which this node is known where another address leads.
  func source(toward address: InternetAddress) -> InternetAddress {
    if address.isLoopback { return address }
    return address.v4 == nil ? Hosts.addressOfV6(of: node) : Hosts.address(of: node)
  }
}

// MARK: - Ports

extension SocketTable {
  /// A port that no socket has.
  mutating func takePort() -> UInt16 {
    while true {
      defer { nextPort = nextPort == .max ? Self.firstPort : nextPort + 1 }
      if !bound.contains(where: { $0.local?.port == nextPort }) { return nextPort }
    }
  }

  /// Binds a socket, if no other has its address. Returns whether it did.
  mutating func bind(_ socket: Socket, to address: SocketAddress, at now: Instant) -> Bool {
    let before = socket.local
    socket.local = address
    guard obstacles(to: socket).isEmpty, !isLeftOver(socket, now) else {
      socket.local = before
      return false
    }
    if before == nil { bound.append(socket) }
    return true
  }

  /// The sockets because of which a socket cannot have its address.
  func obstacles(to socket: Socket) -> [Socket] {
    bound.filter { other in
      guard other !== socket, other.isStream == socket.isStream, other.overlaps(socket) else { return false }
      if socket.isSet(.reusePort) && other.isSet(.reusePort) { return false }
      let sharesAddress = socket.isSet(.reuseAddress) && other.isSet(.reuseAddress)
      return !sharesAddress || (socket.isStream && other.state == .listening)
    }
  }

  /// Whether a connection of the port remains, or ended here less than a minute ago.
  private mutating func isLeftOver(_ socket: Socket, _ now: Instant) -> Bool {
    guard socket.isStream, !socket.isSet(.reuseAddress) else { return false }
    endings.removeAll { $0.until <= now }
    // Any order: one is enough.
    return endings.contains { socket.accepts($0.address) }
      || links.values.contains { socket.accepts($0.local) }
  }

  /// The sockets that are reached at an address, the one that names it first.
  func receivers(at address: SocketAddress, isStream: Bool) -> [Socket] {
    let found = bound.filter {
      $0.isStream == isStream && $0.accepts(address) && (!isStream || $0.state == .listening)
    }
    return found.filter { $0.local == address } + found.filter { $0.local != address }
  }
}

// MARK: - Links

extension SocketTable {
  mutating func addLink(to node: Int, local: SocketAddress, remote: SocketAddress, _ state: Link.State)
    -> Link
  {
    let link = Link(linkCount, to: node, local: local, remote: remote, state: state)
    linkCount += 1
    links[link.number] = link
    linkNumbers[[local, remote]] = link.number
    return link
  }

  func link(_ local: SocketAddress, _ remote: SocketAddress) -> Link? {
    linkNumbers[[local, remote]].flatMap { links[$0] }
  }

  private static let remembrance = Duration.seconds(60)

  mutating func remove(_ link: Link, at now: Instant) {
    guard links.removeValue(forKey: link.number) != nil else { return }
    linkNumbers[[link.local, link.remote]] = nil
    link.isOver = true
    link.socket = nil
    if link.hasEndedFirst { endings.append((link.local, now + Self.remembrance)) }
  }
}
