import EddyTiming

// UDP: a datagram becomes a message to another node, or arrives at once on the same host.

extension Kernel {
  /// connect(2) of a UDP socket: sets the address that it sends to by default, and the only one that it receives from.
  func aim(_ socket: Socket, _ family: UInt16?, _ call: Call, _ thread: VirtualThread) -> Decision {
    if family == SocketAddress.Family.unspecified {
      (socket.state, socket.remote) = (.idle, nil)
      if !socket.isBoundByProgram { socket.local?.host = socket.anyHost }
      return .complete(0)
    }
    return result { () throws(ErrorNumber) in
      let address = try destination(at: call.arguments[1], length: call.int(2), of: socket, thread)
      bindFreely(socket, at: source(toward: address.host, of: socket))
      guard socket.local != nil else { throw .tryAgain }
      (socket.remote, socket.state) = (address, .connected)
      return 0
    }
  }

  /// The decision on a call that returns a number or fails.
  func result(of body: () throws(ErrorNumber) -> Int) -> Decision {
    do { return .complete(try body()) } catch { return failure(error) }
  }

  /// Reads an address that a socket may send to.
  private func destination(
    at place: UInt64, length: Int32, of socket: Socket, _ thread: VirtualThread
  ) throws(ErrorNumber) -> SocketAddress {
    guard let bytes = bytes(Int(min(128, UInt32(bitPattern: length))), at: place, thread) else {
      throw .badAddress
    }
    guard var address = SocketAddress(bytes) else { throw .invalid }
    // A socket of IPv6 may name an address of IPv4.
    guard socket.isV6 || address.host.v4 != nil else { throw .familyNotSupported }
    address.host = address.host.target
    if address.host.isBroadcast, !socket.isSet(DatagramOption.broadcast) { throw .accessDenied }
    guard address.host.isShared || sockets.node(at: address.host) != nil else {
      remarkOnOutside(address)
      throw .networkUnreachable
    }
    return address
  }

  /// The address that a socket sends from if it has none of its own.
  private func source(toward host: InternetAddress, of socket: Socket) -> InternetAddress {
    guard host.isShared else { return sockets.source(toward: host) }
    // The interface of multicast is an address of IPv4, or a number.
    let interface = socket.options[DatagramOption.family(of: host).multicastInterface]
    let isLoopback = host.isLoopback || host.isMulticast && interface?.first == (host.v4 == nil ? 1 : 127)
    return isLoopback ? (host.v4 == nil ? .loopbackOfV6 : .loopback) : sockets.source(toward: host)
  }
}

// MARK: - Sending

extension Kernel {
  /// The most datagrams that one is cut into.
  private static let mostSegments = 128

  func sendDatagram(from socket: Socket, _ call: Call, _ thread: VirtualThread) -> Decision {
    if call.number == .sendmmsg { return sendDatagrams(from: socket, call, thread) }
    return result { () throws(ErrorNumber) in
      guard call.transferFlags & TransferFlags.urgent == 0 else { throw .notSupported }
      var datagram =
        if let corked = socket.datagrams.corked.take() { corked } else {
          try addressedDatagram(of: socket, call, thread)
        }
      let regions = self.regions(of: call, thread)
      let count = regions.reduce(0) { $0 + $1.count }
      guard datagram.bytes.count + count <= (datagram.to.host.v4 == nil ? 65_527 : 65_507) else {
        throw .messageTooLong
      }
      if let error = takeError(of: socket, call, thread) { throw error }
      guard !socket.datagrams.isMute else { throw .brokenPipe }
      for region in regions {
        guard let part = bytes(region.count, at: region.address, thread) else { throw .badAddress }
        datagram.bytes += part
      }
      let more: UInt64 = 0x8000
      if call.transferFlags & more != 0 || socket.isSet(DatagramOption.cork) {
        socket.datagrams.corked = datagram
      } else if !send(datagram, from: socket) {
        throw .invalid
      }
      return count
    }
  }

  /// sendmmsg(2): several, each a struct msghdr of 56 bytes with the number of bytes sent.
  private func sendDatagrams(from socket: Socket, _ call: Call, _ thread: VirtualThread) -> Decision {
    for index in 0..<call.messageCount {
      let one = call.message(index)
      let decision = sendDatagram(from: socket, one, thread)
      guard case .complete(let length) = decision, length >= 0 else {
        return index == 0 ? decision : .complete(index)
      }
      machine.store(UInt32(length), at: one.arguments[1] &+ 56, of: thread.process)
    }
    return .complete(call.messageCount)
  }

  /// A datagram without data, as the socket, the call's address and its control messages describe it.
  private func addressedDatagram(
    of socket: Socket, _ call: Call, _ thread: VirtualThread
  ) throws(ErrorNumber) -> OutgoingDatagram {
    let header = call.number == .sendmsg ? try messageHeader(of: call, thread) : nil
    let name =
      call.number == .sendto ? (call.arguments[4], call.int(5)) : (header?.name ?? 0, header?.nameLength ?? 0)
    let isNamed = name.0 != 0 && name.1 != 0
    let named = isNamed ? try destination(at: name.0, length: name.1, of: socket, thread) : nil
    guard let address = named ?? socket.remote else { throw .noDestination }
    guard address.port != 0 else { throw .invalid }
    if socket.local == nil { bindFreely(socket, at: socket.anyHost) }
    guard var local = socket.local else { throw .tryAgain }
    if local.host.isAny || local.host.isShared { local.host = source(toward: address.host, of: socket) }
    var datagram = OutgoingDatagram(
      from: local, to: address, marks: socket.marks(toward: address.host),
      segmentLength: socket.number(DatagramOption.segmentLength))
    if let header, header.controlLength > 0 {
      guard header.controlLength <= 1 << 17 else { throw .noBuffer }
      guard let control = bytes(Int(header.controlLength), at: header.control, thread) else {
        throw .badAddress
      }
      guard let messages = ControlMessage.all(in: control) else { throw .invalid }
      for message in messages { try apply(message, to: &datagram) }
    }
    // From loopback no way leads to another host.
    if datagram.from.host.isLoopback, let node = sockets.node(at: address.host), node != sockets.node {
      throw .invalid
    }
    return datagram
  }

  /// Sends a datagram, whole or in segments. Returns false, and sends nothing, if these would be too many.
  func send(_ datagram: OutgoingDatagram, from socket: Socket) -> Bool {
    let count = datagram.bytes.count
    let length = datagram.segmentLength > 0 ? datagram.segmentLength : max(1, count)
    guard count <= length * Self.mostSegments else { return false }
    let nodes = self.nodes(reachedBy: datagram, from: socket)
    for start in stride(from: 0, to: max(1, count), by: length) {
      let part = Array(datagram.bytes[start..<min(count, start + length)])
      let segment = Segment(
        from: datagram.from, to: datagram.to, content: .datagram(part), marks: datagram.marks)
      for node in nodes {
        if node == sockets.node { deliver(part, segment, from: node) } else { transmit(segment, to: node) }
      }
    }
    if nodes.contains(sockets.node) { hasMovedData = true }
    // On one host a refusal has arrived when the call returns.
    if !sockets.ownSegments.isEmpty { carryData() }
    return true
  }

  private func nodes(reachedBy datagram: OutgoingDatagram, from socket: Socket) -> [Int] {
    let host = datagram.to.host
    guard host.isShared else { return sockets.node(at: host).map { [$0] } ?? [] }
    if datagram.from.host.isLoopback || host.isLoopback { return [sockets.node] }
    remarkOnOutside(datagram.to)
    let staysHere = host.isMulticast && datagram.marks.hopLimit == 0
    let comesBack = !host.isMulticast || socket.number(DatagramOption.family(of: host).multicastLoop) != 0
    return sockets.hosts.names.indices.filter { $0 == sockets.node ? comesBack : !staysHere }
  }
}

extension Socket {
  /// The marks of its packets, unless a call gives others.
  fileprivate func marks(toward host: InternetAddress) -> PacketMarks {
    let family = DatagramOption.family(of: host)
    let hopLimit = number(host.isMulticast ? family.multicastHopLimit : family.hopLimit)
    // −1 stands for the usual value.
    return PacketMarks(
      hopLimit: UInt8(exactly: hopLimit) ?? (host.isMulticast ? 1 : 64),
      trafficClass: UInt8(exactly: number(family.trafficClass)) ?? 0)
  }
}

// MARK: - Arrival

extension Kernel {
  /// Gives a datagram to the sockets that it is for. One that has no room drops it.
  func deliver(_ bytes: [UInt8], _ segment: Segment, from node: Int) {
    let host = segment.to.host
    let receivers = sockets.receivers(at: segment.to, from: segment.from, isStream: false).filter {
      !$0.datagrams.isClosed && ($0.remote == nil || $0.remote == segment.from)
    }
    if segment.to == NameServer.address, sockets.hosts.areServices {
      guard let response = NameServer(sockets.hosts).response(to: bytes) else { return }
      return deliver(
        response, Segment(from: segment.to, to: segment.from, content: .datagram(response)), from: node)
    }
    guard host.isShared else {
      let isTaken = Self.inOrderOfClaim(receivers).contains { add(bytes, segment, to: $0) }
      if !isTaken { refuse(segment, of: node) }
      return
    }
    if host.isMulticast {
      // If one socket of a host has joined a group, all at the port get its packets.
      while let member = sockets.members.first(where: { $0.datagrams.groups.contains(host) }) {
        if machine.hasDatagramSocket(member.number) { break }
        sockets.members.removeAll { $0 === member }
      }
      guard sockets.members.contains(where: { $0.datagrams.groups.contains(host) }) else { return }
    }
    for receiver in receivers { _ = add(bytes, segment, to: receiver) }
  }

  /// Sockets that share a port, as Linux prefers them: a connected one, then one that names the address. Among equals it is
  /// the latest, unless SO_REUSEPORT has chosen.
  private static func inOrderOfClaim(_ receivers: [Socket]) -> [Socket] {
    func claim(_ socket: Socket) -> (Int, Int, Int) {
      (
        socket.remote == nil ? 0 : 1, socket.local?.host.isAny == true ? 0 : 1,
        socket.isSet(.reusePort) ? 0 : socket.number
      )
    }
    return receivers.sorted { claim($0) > claim($1) }
  }

  /// Adds a datagram to a socket's buffer, if that has room. Returns whether the socket is open.
  private func add(_ bytes: [UInt8], _ segment: Segment, to socket: Socket) -> Bool {
    let datagram = Datagram(
      bytes: bytes, from: segment.from, to: segment.to, marks: segment.marks,
      time: clock.monotonic.local(now).nanoseconds + clock.wall, dropCount: socket.datagrams.dropCount)
    if socket.datagrams.add(datagram) {
      showDatagrams(of: socket)
    } else if !machine.hasDatagramSocket(socket.number) {
      socket.datagrams = DatagramState.closed
    }
    return !socket.datagrams.isClosed
  }

  /// Reports to a connected sender that the other host has no socket for its datagram.
  func refuseDatagrams(of segment: Segment) {
    for sender in sockets.receivers(at: segment.to, isStream: false) where sender.remote == segment.from {
      sender.error = .refused
      showDatagrams(of: sender)
    }
  }

  /// Gives the real socket the datagrams that it lacks, as far as it has room.
  func showDatagrams(of socket: Socket) {
    while socket.datagrams.shownCount < socket.readableCount, !socket.datagrams.isClosed {
      let bytes = socket.datagrams.unread.dropFirst(socket.datagrams.shownCount).first?.bytes ?? []
      switch machine.deliver(bytes, to: socket.number) {
      case true?: socket.datagrams.shownCount += 1
      case false?: return
      case nil: socket.datagrams = DatagramState.closed
      }
    }
  }

  /// Removes the empty datagram that only signals an error, once the program has taken the error.
  func dropNotice(of socket: Socket, _ descriptor: Int32, _ process: VirtualProcess) {
    while socket.datagrams.shownCount > socket.readableCount { dropCopy(of: socket, descriptor, process) }
  }

  /// Removes the first datagram of the real socket.
  func dropCopy(of socket: Socket, _ descriptor: Int32, _ process: VirtualProcess) {
    guard socket.datagrams.shownCount > 0 else { return }
    socket.datagrams.shownCount -= 1
    _ = machine.take(0, from: descriptor, of: process, leavesThem: false)
  }
}

extension Socket {
  /// The number of datagrams that the real socket should have. An empty one wakes those who wait if there is an error, or if
  /// reading has been shut down.
  fileprivate var readableCount: Int { datagrams.unread.count + (error != nil || datagrams.isDeaf ? 1 : 0) }
}

extension DatagramState {
  fileprivate static var closed: DatagramState {
    var state = DatagramState()
    state.isClosed = true
    return state
  }
}
