import EddyTiming

// MARK: - Arrival of datagrams

extension NetStack {
  /// Gives a datagram to the sockets that it is addressed to.
  func deliver(_ bytes: [UInt8], _ segment: Segment, from node: Int) {
    let host = segment.to.host
    let receivers = table.receivers(at: segment.to, from: segment.from, isStream: false).filter {
      !$0.datagrams.isClosed && ($0.remote == nil || $0.remote == segment.from)
    }
    guard host.isGroup else {
      if !Self.byPreference(receivers).contains(where: { add(bytes, segment, to: $0) }) {
        sendRST(for: segment, to: node)
      }
      return
    }
    if host.isMulticast, !hasMember(of: host) { return }
    for receiver in receivers { _ = add(bytes, segment, to: receiver) }
  }

  /// Gives a query to the DNS server. A late response never reaches a later socket with the same port.
  func askNameServer(_ query: [UInt8], from address: SocketAddress, of socket: Socket) {
    guard let response = nameServer.response(to: query, among: table.hosts) else { return }
    let segment = Segment(from: NameServer.address, to: address, content: .datagram(response.bytes))
    guard let name = response.timedOutName else { return deliver(response.bytes, segment, from: table.node) }
    didDelayLookup(name)
    _ = kernel.schedule(
      .dnsTimeout(response: response.bytes, segment, socket), at: now + NameServer.upstreamTimeout)
  }

  /// Whether an open socket has joined a multicast group. All sockets on the port then receive the group's datagrams.
  private func hasMember(of group: InternetAddress) -> Bool {
    while let member = table.multicastMembers.first(where: { $0.datagrams.groups.contains(group) }) {
      if unix.hasDatagramSocket(member.number) { return true }
      table.multicastMembers.removeAll { $0 === member }
    }
    return false
  }

  /// Sorts the sockets of a port as Linux prefers them: first a connected socket, then a socket that is bound to the exact
  /// address. Among equals the newest socket wins, unless `SO_REUSEPORT` has already chosen.
  private static func byPreference(_ receivers: [Socket]) -> [Socket] {
    func score(_ socket: Socket) -> (Int, Int, Int) {
      (
        socket.remote == nil ? 0 : 1, socket.local?.host.isAny == true ? 0 : 1,
        socket.isSet(.SO_REUSEPORT) ? 0 : socket.number
      )
    }
    return receivers.sorted { score($0) > score($1) }
  }

  /// Adds a datagram to a socket's buffer, or drops it if the buffer is full. Returns whether the socket is open.
  func add(_ bytes: [UInt8], _ segment: Segment, to socket: Socket) -> Bool {
    let datagram = Datagram(
      bytes: bytes, from: segment.from, to: segment.to, marks: segment.marks, time: kernel.wallTime,
      dropCount: socket.datagrams.dropCount)
    if socket.datagrams.add(datagram) {
      mirrorDatagrams(of: socket)
    } else if !unix.hasDatagramSocket(socket.number) {
      socket.datagrams = .closed
    }
    return !socket.datagrams.isClosed
  }

  /// Reports "port unreachable" to the connected sockets that have sent to the closed port.
  func receivePortUnreachable(_ segment: Segment) {
    for sender in table.receivers(at: segment.to, isStream: false) where sender.remote == segment.from {
      sender.error = .ECONNREFUSED
      mirrorDatagrams(of: sender)
    }
  }

  /// Copies unread datagrams into the real socket, as far as it has room.
  func mirrorDatagrams(of socket: Socket) {
    while socket.datagrams.mirroredCount < socket.readableCount, !socket.datagrams.isClosed {
      let bytes = socket.datagrams.unread.dropFirst(socket.datagrams.mirroredCount).first?.bytes ?? []
      switch unix.deliver(bytes, to: socket.number) {
      case true?: socket.datagrams.mirroredCount += 1
      case false?: return
      case nil: socket.datagrams = .closed
      }
    }
  }

  /// Removes the empty datagram that signals an error, once the program has taken the error.
  func dropErrorDatagram(of socket: Socket, _ fd: Int32, _ process: VirtualProcess) {
    while socket.datagrams.mirroredCount > socket.readableCount {
      dropMirroredDatagram(of: socket, fd, process)
    }
  }

  private func dropMirroredDatagram(of socket: Socket, _ fd: Int32, _ process: VirtualProcess) {
    guard socket.datagrams.mirroredCount > 0 else { return }
    socket.datagrams.mirroredCount -= 1
    _ = unix.take(0, from: fd, of: process, peeks: false)
  }
}

extension Socket {
  /// The number of datagrams that the real socket should have. After an error or `SHUT_RD`, an extra empty datagram wakes
  /// the threads that poll the socket.
  fileprivate var readableCount: Int {
    datagrams.unread.count + (error != nil || datagrams.isReadShutdown ? 1 : 0)
  }
}

// MARK: - Receiving

extension NetStack {
  func readUDP(_ socket: Socket, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    switch call.number {
    case .splice, .tee, .sendfile: .fail(.EINVAL)
    case .read where call.io.count == 0: .emulate(0)
    case .recvmmsg: receiveBatch(from: socket, file, call, thread)
    default: takeDatagram(from: socket, call, thread.process) ?? waitForDatagram(socket, file, call, thread)
    }
  }

  private func waitForDatagram(_ socket: Socket, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread)
    -> Decision
  {
    if file.isNonBlocking || call.io.has(MSG_ERRQUEUE) {
      return kernel.spin(call, thread, returning: ErrorNumber.EAGAIN.result)
    }
    if socket.datagrams.isReadShutdown { return .emulate(0) }
    if thread.isExpired { return .fail(.EAGAIN) }
    _ = kernel.isReady(call.fd, for: POLLIN, thread)
    return kernel.block(call, thread, on: .descriptors, timeout: file.timeout)
  }

  /// recvmmsg(2), which blocks until it has all messages. As in Linux, the timeout is checked only after a message.
  private func receiveBatch(from socket: Socket, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread)
    -> Decision
  {
    guard let deadline = kernel.batchDeadline(of: call, thread) else { return .fail(.EINVAL) }
    var count = thread.transferredCount
    // An error after the first datagram is left for the next call.
    while count < call.io.messageCount, count == 0 || socket.error == nil {
      let message = call.message(count)
      let decision = takeDatagram(from: socket, message, thread.process)
      if decision == nil,
        count == 0 || call.waitsForMoreMessages(file, thread) && !socket.datagrams.isReadShutdown
      {
        let waiting = waitForDatagram(socket, file, call, thread)
        thread.blocked?.transferredCount = count
        thread.blocked?.batchDeadline = deadline
        return waiting
      }
      guard case .emulate(let length) = decision, length >= 0 else {
        if count == 0, let decision { return decision }
        break
      }
      host.store(
        UInt32(length), at: message.io.address &+ MessageHeader.batchLengthOffset, of: thread.process)
      count += 1
      if deadline <= kernel.monotonicTime(of: thread.process) { break }
    }
    return kernel.endBatch(call, count: count, deadline, thread)
  }

  /// Returns the socket's error or its first datagram to the program. Nil if the socket has neither.
  private func takeDatagram(from socket: Socket, _ call: Syscall, _ process: VirtualProcess) -> Decision? {
    // The error queue is always empty.
    guard !call.io.has(MSG_ERRQUEUE) else { return nil }
    if let error = takeError(of: socket, call.fd, process) { return .fail(error) }
    guard let datagram = socket.datagrams.unread.first else { return nil }
    if !call.io.has(MSG_PEEK) {
      socket.datagrams.removeFirst()
      dropMirroredDatagram(of: socket, call.fd, process)
      mirrorDatagrams(of: socket)
    }
    return .catching { () throws(ErrorNumber) in .emulate(try copyOut(datagram, of: socket, call, process)) }
  }

  /// Writes a datagram, its sender and its control messages to the program's memory. Returns the call's result.
  private func copyOut(_ datagram: Datagram, of socket: Socket, _ call: Syscall, _ process: VirtualProcess)
    throws(ErrorNumber) -> Int
  {
    let io = call.io
    let header = call.number == .recvmsg ? try host.messageHeader(of: call, process) : nil
    let buffers = host.buffers(of: call, process)
    guard host.scatter(datagram.bytes[...], into: buffers, of: process) else { throw .EFAULT }
    if case let name = header?.name ?? io.peerAddress, name != 0 {
      let lengthAddress = header == nil ? io.addrlen : io.address + MessageHeader.nameLengthOffset
      let sender: [UInt8] =
        socket.netlink == nil ? datagram.from.bytes(isV6: socket.isV6) : rawBytes(NetlinkAddress())
      _ = try? copyOut(sender, at: name, lengthAddress: lengthAddress, reportsFullLength: true, process)
    }
    let copiedCount = min(datagram.bytes.count, buffers.byteCount)
    if let header {
      let room = header.control == 0 ? 0 : Int(min(header.controlLength, 1 << 16))
      let control = ControlMessage.bytes(of: controlMessages(of: datagram, for: socket), room: room)
      guard host.store(bytes: control.bytes[...], at: header.control, of: process) else { throw .EFAULT }
      let flags =
        (copiedCount < datagram.bytes.count ? MSG_TRUNC : 0) | (control.isTruncated ? MSG_CTRUNC : 0)
      host.store(control.bytes.count, at: io.address + MessageHeader.controlLengthOffset, of: process)
      host.store(UInt32(flags), at: io.address + MessageHeader.flagsOffset, of: process)
    }
    return io.has(MSG_TRUNC) ? datagram.bytes.count : copiedCount
  }
}
