import EddyTiming

// UDP. A datagram becomes a message to another node, or arrives at once on the same host.

extension NetStack {
  /// Sets the default destination of a socket, which is also the only address that the socket receives from.
  func connectUDP(_ socket: Socket, _ arguments: AddressArguments, _ process: VirtualProcess)
    throws(ErrorNumber) -> Decision
  {
    if host.bytes(2, at: arguments.addr, of: process).flatMap(SocketAddress.family) == AF_UNSPEC {
      socket.state = .unconnected
      socket.remote = nil
      if !socket.isBoundByProgram { socket.local?.host = socket.anyHost }
      return .emulate(0)
    }
    let address = try destination(at: arguments.addr, length: Int32(arguments.length), of: socket, process)
    // A service has a default route for IPv4. Programs connect to an outside address to learn their own.
    if !table.hosts.areServices || address.host.v4 == nil { try rejectExternal(address) }
    autobind(socket, to: source(toward: address.host, of: socket))
    guard socket.local != nil else { throw .EAGAIN }
    socket.remote = address
    socket.state = .connected
    return .emulate(0)
  }

  /// The shutdown takes effect even if the call fails with `ENOTCONN`. Programs use that to wake a blocked reader.
  func shutdownUDP(_ socket: Socket, _ call: Syscall) throws(ErrorNumber) -> Decision {
    guard (SHUT_RD...SHUT_RDWR).contains(call.shutdownMode) else { throw .EINVAL }
    if call.shutdownMode != SHUT_WR { socket.datagrams.isReadShutdown = true }
    if call.shutdownMode != SHUT_RD { socket.datagrams.isWriteShutdown = true }
    mirrorDatagrams(of: socket)
    return socket.remote == nil ? .fail(.ENOTCONN) : .emulate(0)
  }

  /// Reads and checks a destination address.
  private func destination(at pointer: UInt64, length: Int32, of socket: Socket, _ process: VirtualProcess)
    throws(ErrorNumber) -> SocketAddress
  {
    let count = min(AddressArguments.maximumLength, Int(UInt32(bitPattern: length)))
    guard let bytes = host.bytes(count, at: pointer, of: process) else { throw .EFAULT }
    guard var address = SocketAddress(bytes) else { throw .EINVAL }
    // An IPv6 socket can send to an IPv4 address, but not the reverse.
    guard socket.isV6 || address.host.v4 != nil else { throw .EAFNOSUPPORT }
    address.host = address.host.target
    if address.host.isBroadcast, !socket.isSet(.SO_BROADCAST) { throw .EACCES }
    return address
  }

  private func rejectExternal(_ address: SocketAddress) throws(ErrorNumber) {
    guard address.host.isGroup || table.node(at: address.host) != nil else {
      warnAboutExternal(address)
      throw .ENETUNREACH
    }
  }

  /// The source address of a socket that is not bound to a specific address.
  private func source(toward host: InternetAddress, of socket: Socket) -> InternetAddress {
    guard host.isGroup else { return table.source(toward: host) }
    // IP_MULTICAST_IF is an address, and IPV6_MULTICAST_IF is an interface index.
    let interface = socket.options[IPOptions.of(host).multicastInterface]
    let isLoopback = host.isLoopback || host.isMulticast && interface?.first == (host.v4 == nil ? 1 : 127)
    return isLoopback ? (host.v4 == nil ? .loopbackV6 : .loopback) : table.source(toward: host)
  }
}

// MARK: - Sending

extension NetStack {
  /// `UDP_MAX_SEGMENTS`.
  private static let maximumSegments = 128
  private static let maximumPayload = (v4: 65_507, v6: 65_527)
  /// `net.core.optmem_max`.
  private static let maximumControlLength = 1 << 17

  /// sendmmsg(2).
  func sendDatagrams(from socket: Socket, _ call: Syscall, _ process: VirtualProcess) -> Decision {
    for index in 0..<call.io.messageCount {
      let message = call.message(index)
      do {
        let length = try sendDatagram(from: socket, message, process)
        host.store(UInt32(length), at: message.io.address &+ MessageHeader.batchLengthOffset, of: process)
      } catch {
        return index == 0 ? .fail(error) : .emulate(index)
      }
    }
    return .emulate(call.io.messageCount)
  }

  /// Returns the number of bytes that were sent.
  func sendDatagram(from socket: Socket, _ call: Syscall, _ process: VirtualProcess) throws(ErrorNumber)
    -> Int
  {
    guard !call.io.has(MSG_OOB) else { throw .EOPNOTSUPP }
    if socket.netlink != nil { return try sendNetlink(from: socket, call, process) }
    var datagram =
      if let corked = socket.datagrams.corked.take() { corked } else {
        try emptyDatagram(of: socket, call, process)
      }
    let buffers = host.buffers(of: call, process)
    let limit = datagram.to.host.v4 == nil ? Self.maximumPayload.v6 : Self.maximumPayload.v4
    guard datagram.bytes.count + buffers.byteCount <= limit else { throw .EMSGSIZE }
    if let error = takeError(of: socket, call.fd, process) { throw error }
    guard !socket.datagrams.isWriteShutdown else { throw .EPIPE }
    datagram.bytes += try host.gather(buffers, of: process)
    if call.io.has(MSG_MORE) || socket.isSet(.UDP_CORK) {
      socket.datagrams.corked = datagram
    } else {
      try send(datagram, from: socket)
    }
    return buffers.byteCount
  }

  /// A datagram without data, as the socket, the call's destination and the call's control messages describe it.
  private func emptyDatagram(of socket: Socket, _ call: Syscall, _ process: VirtualProcess)
    throws(ErrorNumber) -> OutgoingDatagram
  {
    let header = call.number == .sendmsg ? try host.messageHeader(of: call, process) : nil
    let name = header?.name ?? call.io.peerAddress
    let nameLength = header?.nameLength ?? Int32(truncatingIfNeeded: call.io.addrlen)
    let named =
      name != 0 && nameLength != 0 ? try destination(at: name, length: nameLength, of: socket, process) : nil
    guard let address = named ?? socket.remote else { throw .EDESTADDRREQ }
    try rejectExternal(address)
    guard address.port != 0 else { throw .EINVAL }
    if socket.local == nil { autobind(socket, to: socket.anyHost) }
    guard var local = socket.local else { throw .EAGAIN }
    if local.host.isAny || local.host.isGroup { local.host = source(toward: address.host, of: socket) }
    var datagram = OutgoingDatagram(
      from: local, to: address, marks: socket.marks(toward: address.host),
      segmentLength: socket.number(.UDP_SEGMENT))
    if let header, header.controlLength > 0 {
      guard header.controlLength <= Self.maximumControlLength else { throw .ENOBUFS }
      guard let control = host.bytes(Int(header.controlLength), at: header.control, of: process) else {
        throw .EFAULT
      }
      guard let messages = ControlMessage.all(in: control) else { throw .EINVAL }
      for message in messages { try apply(message, to: &datagram) }
    }
    // No route leads from a loopback address to another host.
    if datagram.from.host.isLoopback, let node = table.node(at: address.host), node != table.node {
      throw .EINVAL
    }
    return datagram
  }

  /// Sends a datagram, whole or split by `UDP_SEGMENT`.
  func send(_ datagram: OutgoingDatagram, from socket: Socket) throws(ErrorNumber) {
    let count = datagram.bytes.count
    let length = datagram.segmentLength > 0 ? datagram.segmentLength : max(1, count)
    guard count <= length * Self.maximumSegments else { throw .EINVAL }
    let nodes = self.nodes(reachedBy: datagram, from: socket)
    for start in stride(from: 0, to: max(1, count), by: length) {
      let part = Array(datagram.bytes[start..<min(count, start + length)])
      let segment = Segment(
        from: datagram.from, to: datagram.to, content: .datagram(part), marks: datagram.marks)
      for node in nodes {
        if node != table.node {
          transmit(segment, to: node)
        } else if datagram.to == NameServer.address, table.hosts.areServices {
          askNameServer(part, from: datagram.from, of: socket)
        } else {
          deliver(part, segment, from: node)
        }
      }
    }
    if nodes.contains(table.node) { kernel.hasMovedData = true }
    // On the same host, "port unreachable" has arrived when the call returns.
    if !table.loopbackSegments.isEmpty { flush() }
  }

  private func nodes(reachedBy datagram: OutgoingDatagram, from socket: Socket) -> [Int] {
    let host = datagram.to.host
    if table.hosts.isVacant(host) {
      didUseVacantAddress(host)
      return []
    }
    guard host.isGroup else { return table.node(at: host).map { [$0] } ?? [] }
    if datagram.from.host.isLoopback || host.isLoopback { return [table.node] }
    warnAboutExternal(datagram.to)
    let staysOnHost = host.isMulticast && datagram.marks.hopLimit == 0
    let loopsBack = !host.isMulticast || socket.number(IPOptions.of(host).multicastLoop) != 0
    return table.hosts.names.indices.filter { $0 == table.node ? loopsBack : !staysOnHost }
  }
}

extension Socket {
  /// The header fields of the socket's packets, unless a control message overrides them.
  fileprivate func marks(toward host: InternetAddress) -> PacketMarks {
    let family = IPOptions.of(host)
    let hopLimit = number(host.isMulticast ? family.multicastHopLimit : family.hopLimit)
    // −1 stands for the default value.
    return PacketMarks(
      hopLimit: UInt8(exactly: hopLimit) ?? (host.isMulticast ? 1 : 64),
      trafficClass: UInt8(exactly: number(family.trafficClass)) ?? 0)
  }
}
