package import EddyHistory
import EddyTiming
import EddyWire

/// The model of TCP and UDP on one host.
///
/// **Design.** In Linux, each internet socket of a program is really a Unix socket, and the tracer holds the other end. Linux
/// therefore handles `read`, `epoll`, `dup`, `fork` and `close`. The stack adds what only an internet socket has: addresses,
/// ports, options, errors and timers. Data travels between hosts as a ``Segment``, which is one message of the simulated
/// network. Acknowledgments are not sent. A segment counts as acknowledged unless the network returns it to the sender as
/// lost, and the sender then retransmits on the schedule of Linux.
///
/// **Invariants.**
///
/// - A connection is in ``table`` until it is finished. A finished connection has no timer and sends no new segment.
/// - A connection never has more than ``TCPConnection/windowSize`` bytes in flight.
/// - Segments reach the program in the order of their numbers, once each, however the network reorders or duplicates them.
/// - The stack never sees `close`. It finds closed sockets when it reads its end, or when it prunes the table.
package final class NetStack {
  unowned let host: any HostKernel
  unowned let unix: any HostSockets
  /// Set by the kernel that owns the stack.
  unowned var kernel: (any NetStackKernel)!
  var table: SocketTable
  /// The addresses outside the cluster that programs have tried to reach.
  private var externalAddresses: [SocketAddress] = []
  /// Whether the programs are in a network namespace from which no real packet can leave.
  package var hasNetworkNamespace = true
  /// Called with a message for another node. If the message is lost and is not lossy, ``receive(_:)`` gets it back.
  package var sendLine: (_ line: [UInt8], _ node: Int, _ isLossy: Bool, _ packetLength: Int) -> Void = {
    _, _, _, _ in
  }
  /// Called when a program connects, or sends a datagram, to the address of a removed container.
  package var didUseVacantAddress: (InternetAddress) -> Void = { _ in }
  package var didDelayLookup: (_ name: String) -> Void = { _ in }

  /// Whether TCP segments between this host's own sockets go to ``sendLine`` too.
  package var exposesLoopback: Bool = false
  /// The segment whose sender is sought.
  private var expectedSegment: Segment?

  package var faults = TCPFaults()
  package var nameServer: NameServer = NameServer(seed: 0)
  /// Whether another host has ever established a TCP connection to this one.
  package internal(set) var hasAcceptedConnection: Bool = false

  /// The number of power losses so far, and whether the host has power.
  private(set) var bootCount = 0
  package private(set) var hasPower = true
  /// The connections whose end the peer may have missed, by their local and remote addresses.
  var silentEnds: [[SocketAddress]: Wait.PeerState] = [:]
  /// How far the node's time is behind the run's.
  package var lag: Duration = .zero

  /// The most addresses that a node's warnings list. A program may scan a whole network.
  private static let maximumExternalAddresses = 8

  init(host: any HostKernel, sockets: any HostSockets, node: Int, hosts: Hosts) {
    self.host = host
    unix = sockets
    table = SocketTable(node: node, hosts: hosts)
  }

  var now: Instant { kernel.now }

  /// The internet socket behind a call's descriptor. Nil for other descriptors.
  func socket(of call: Syscall, _ thread: VirtualThread) -> Socket? {
    guard !table.isEmpty, let id = unix.socket(call.fd, by: thread), let socket = table[id] else {
      return nil
    }
    socket.lastUse = (call.fd, thread.process)
    return socket
  }

  /// Nil unless a descriptor is an internet socket. Its `peer` is the node that it is connected to, if any.
  package func endpoint(_ fd: Int32, of process: VirtualProcess) -> (
    peer: Int?, isLocal: Bool, isClient: Bool
  )? {
    guard !table.isEmpty, let id = unix.socket(fd, of: process), let socket = table[id] else { return nil }
    guard socket.netlink == nil else { return nil }
    let peer: Int? = socket.connection?.node ?? socket.remote.flatMap { table.node(at: $0.host) }
    let local: SocketAddress? = socket.connection?.local ?? socket.local
    let isClient: Bool = local.map { SocketTable.ephemeralPorts.contains($0.port) } ?? true
    return (peer, peer == table.node, isClient)
  }

  package var expectsSegment: Bool { expectedSegment != nil }

  package func expect(segment line: [UInt8]) {
    expectedSegment = (try? Message(parsing: line)).flatMap(Segment.init(message:))
  }

  /// Whether a write to a descriptor would become the expected segment. That is true only once.
  package func takesExpectedSegment(_ fd: Int32, of process: VirtualProcess) -> Bool {
    guard let segment = expectedSegment, let id = unix.socket(fd, of: process),
      let connection = table[id]?.connection,
      connection === table.connection(segment.from, segment.to), connection.nextNumber == segment.number
    else { return false }
    expectedSegment = nil
    return true
  }

  /// socket(2). For TCP and UDP, Linux creates a Unix socket instead.
  func socket(_ call: Syscall) -> Decision {
    let arguments = SocketArguments(call)
    if arguments.isRaw { return rawSocket() }
    if arguments.domain == AF_NETLINK { return netlinkSocket(arguments) }
    // A vsock reaches the hypervisor from any network namespace.
    if arguments.domain == AF_VSOCK {
      return .fail(kernel.refuse(.EAFNOSUPPORT, "AF_VSOCK is not supported", about: "vsock"))
    }
    guard arguments.isTCPOrUDP else { return .passThrough }
    guard (0..<256).contains(arguments.protocol) else { return .fail(.EINVAL) }
    let supported =
      [IPPROTO_IP] + (arguments.type == SOCK_STREAM ? [IPPROTO_TCP] : [IPPROTO_UDP, IPPROTO_UDPLITE])
    if supported.contains(arguments.protocol) { return .rewrite(arguments.asUnixSocket) }
    guard arguments.protocol == IPPROTO_SCTP else { return .fail(.EPROTONOSUPPORT) }
    return .fail(kernel.refuse(.EPROTONOSUPPORT, "SCTP is not supported", about: "sctp"))
  }

  private func rawSocket() -> Decision {
    guard hasNetworkNamespace else {
      let text: String = "a program was denied a raw socket, because its packets would leave the cluster"
      return .fail(kernel.refuse(.EPERM, text, about: "raw-socket-denied"))
    }
    kernel.warn(
      "a program opened a raw socket, whose packets reach neither other nodes nor anything outside the cluster",
      about: "raw-socket")
    return .passThrough
  }

  /// Takes the descriptor that socket(2) or accept(2) has returned.
  func created(_ fd: Int32, _ call: Syscall, _ thread: VirtualThread) {
    let process = thread.process
    let arguments = call.number == .socket ? SocketArguments(call) : nil
    guard arguments?.isTCPOrUDP != false || arguments?.isRouteNetlink == true,
      let id = unix.socket(fd, of: process)
    else { return }
    if table.count >= table.pruningCount { table.prune(unix.openSockets(process)) }
    guard let arguments else { return accepted(id, fd, call, thread) }
    let socket = table.add(id, isStream: arguments.type == SOCK_STREAM, isV6: arguments.domain == AF_INET6)
    socket.isLite = arguments.isTCPOrUDP && arguments.protocol == IPPROTO_UDPLITE
    if arguments.isRouteNetlink { socket.netlink = NetlinkAddress() }
    unix.setName(socket.number, of: fd, of: process)
  }

  /// The calls on a socket that transfer no data. Nil if the descriptor is not an internet socket.
  func control(_ call: Syscall, _ thread: VirtualThread) -> Decision? {
    guard let socket = socket(of: call, thread) else { return nil }
    let process = thread.process
    return .catching { () throws(ErrorNumber) in
      switch call.number {
      case _ where socket.netlink != nil: try controlNetlink(socket, call, process)
      case .bind: try bind(socket, AddressArguments(call), process)
      case .listen: try listen(socket, call, process)
      case .connect where socket.isStream: try connectTCP(socket, call, thread)
      case .connect: try connectUDP(socket, AddressArguments(call), process)
      case .shutdown where socket.isStream: try shutdownTCP(socket, call)
      case .shutdown: try shutdownUDP(socket, call)
      case .getsockname:
        try copyOut(socket.local ?? SocketAddress(host: socket.anyHost, port: 0), socket, call, process)
      case .getpeername: try getpeername(socket, call, process)
      case .setsockopt: try setsockopt(socket, SocketOptionArguments(call), process)
      case .getsockopt: try getsockopt(socket, call, process)
      default: .passThrough
      }
    }
  }

  /// Forgets all connections without telling the peers, and ignores the network until ``restorePower()``.
  package func losePower(as loss: Wait.Loss = .powerLoss) {
    for connection in table.connections.values {
      silentEnds[[connection.local, connection.remote]] = .gone(loss, at: now + lag)
    }
    hasPower = false
    bootCount += 1
    for number in table.spareConnections.union(table.connections.keys).sorted() { unix.close(number) }
    for number in table.connections.keys.sorted() { table.connections[number].map(finish) }
    table.removeAll()
  }

  /// Whether the host has an established connection to another host.
  package var hasRemoteConnections: Bool {
    table.connections.values.contains { $0.state == .established && $0.node != table.node }
  }

  package func restorePower() { hasPower = true }

  /// Takes the names and addresses after an endpoint has changed.
  package func setHosts(_ hosts: Hosts) { table.hosts = hosts }

  /// Skips the ephemeral ports that another host has used. Segments have no initial sequence number, so a late one for the
  /// previous holder of an address would otherwise fit a new connection.
  package func skipPorts(usedBy other: NetStack) {
    table.nextPort = max(table.nextPort, other.table.nextPort)
  }

  /// Warns that a program has tried to reach an address outside the cluster.
  func warnAboutExternal(_ address: SocketAddress) {
    guard !externalAddresses.contains(address), externalAddresses.count <= Self.maximumExternalAddresses
    else { return }
    externalAddresses.append(address)
    if externalAddresses.count > Self.maximumExternalAddresses {
      kernel.warn(
        "programs tried to reach more addresses outside the cluster, which are not listed",
        about: "more-addresses")
    } else if address.host.isGroup {
      kernel.warn(
        "packets to \(address) are delivered only inside the cluster, because a run has no external network access",
        about: "group-address")
    } else {
      kernel.refuse(
        .ENETUNREACH, "\(address) was blocked, because a run has no network access outside the cluster",
        about: "blocked-address")
    }
  }
}

/// What the network stack needs of the kernel model: the time, timers, and blocking and resuming threads.
protocol NetStackKernel: AnyObject {
  var now: Instant { get }
  /// The node's wall clock, in nanoseconds since 1970.
  var wallTime: Int { get }
  var hasMovedData: Bool { get set }
  var nodeName: String { get }
  var didFindNondeterminism: (String) -> Void { get }

  /// The reading of a process's monotonic clock in nanoseconds, which the process's own reads have advanced.
  func monotonicTime(of process: VirtualProcess) -> Int
  func schedule(_ timer: TCPTimer, at time: Instant) -> TimerID
  func cancel(_ timer: TimerID)

  @discardableResult
  func block(_ call: Syscall, _ thread: VirtualThread, on cause: BlockedCall.Cause, timeout: Int?) -> Decision
  func resume(_ thread: VirtualThread, _ resumption: Resumption)
  func spin(_ call: Syscall, _ thread: VirtualThread, returning result: Int) -> Decision

  /// Blocks or fails a call whose descriptor is not readable. Nil if Linux can run the call without blocking.
  func waitForInput(_ fd: Int32, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision?
  /// Polls a descriptor. A thread that blocks afterwards is resumed when that descriptor becomes ready.
  func isReady(_ fd: Int32, for event: Int16, _ thread: VirtualThread) -> Bool

  /// The clock reading at which the timeout of recvmmsg(2) expires. Nil if the timeout is invalid.
  func batchDeadline(of call: Syscall, _ thread: VirtualThread) -> Int?
  /// Ends recvmmsg(2), which stores the remaining time in its timeout argument.
  func endBatch(_ call: Syscall, count: Int, _ deadline: Int, _ thread: VirtualThread) -> Decision

  func raiseSIGPIPE(in process: VirtualProcess)
  func warn(_ text: String, about subject: String)
  @discardableResult
  func refuse(_ error: ErrorNumber, _ text: String, about subject: String) -> ErrorNumber
}
