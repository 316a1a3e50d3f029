// Reading from a TCP socket. Linux does the reading, except where a Unix socket behaves differently.

extension NetStack {
  func readTCP(_ socket: Socket, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    let io = call.io
    if io.has(MSG_ERRQUEUE) { return .fail(.EAGAIN) }
    if let decision = pendingReadError(of: socket, call, thread) { return decision }
    guard socket.state != .unconnected, socket.state != .listening, let connection = socket.connection else {
      return .fail(.ENOTCONN)
    }
    // Urgent data is sent as ordinary data.
    if io.has(MSG_OOB) { return .fail(.EINVAL) }
    let waitsForAll = io.waitsForAll && !file.isNonBlocking
    guard waitsForAll || needsEmulatedRead(socket, connection, call, thread.process) else {
      if let decision = kernel.waitForInput(call.fd, file, call, thread) { return decision }
      guard io.peerAddress != 0 else { return .passThrough }
      clearSender(of: call, thread.process)
      return .rewrite(call.onSameFD(.recvfrom, io.address, io.count, io.flags))
    }
    let decision =
      waitsForAll
      ? readAll(socket, connection, file, call, thread) : readSome(socket, connection, file, call, thread)
    if case .emulate(0...) = decision { clearSender(of: call, thread.process) }
    return decision
  }

  /// Fails a read if the socket has an error. Data that arrived before the error is read first, and EOF stays EOF.
  private func pendingReadError(of socket: Socket, _ call: Syscall, _ thread: VirtualThread) -> Decision? {
    guard socket.error != nil else { return nil }
    if let connection = socket.connection, connection.state == .established {
      let hasBufferedData = !connection.receiveBuffer.isEmpty && call.io.isSingleMessage
      if hasBufferedData || unix.unreadCount(of: call.fd, of: thread.process) > 0 { return nil }
    }
    if thread.transferredCount > 0 { return .emulate(thread.transferredCount) }
    guard let error = takeError(of: socket, call.fd, thread.process), error != .EPIPE else { return nil }
    return .fail(error)
  }

  private func needsEmulatedRead(
    _ socket: Socket, _ connection: TCPConnection, _ call: Syscall, _ process: VirtualProcess
  ) -> Bool {
    guard call.io.isSingleMessage else { return false }
    let hasUndeliverableData =
      !connection.receiveBuffer.isEmpty && (connection.isReadShutdown || connection.isFinished)
    if socket.lowWaterMark > 1 || hasUndeliverableData || call.io.has(MSG_TRUNC) { return true }
    // struct msghdr begins with msg_name, which a Unix socket would fill in.
    return call.number == .recvmsg && host.load(UInt64.self, at: call.io.address, of: process) ?? 0 != 0
  }

  /// TCP returns no sender, no control messages and no flags.
  private func clearSender(of call: Syscall, _ process: VirtualProcess) {
    let io = call.io
    if io.peerAddress != 0 { host.store(Int32(0), at: io.addrlen, of: process) }
    guard call.number == .recvmsg else { return }
    host.store(Int32(0), at: io.address + MessageHeader.nameLengthOffset, of: process)
    host.store(UInt64(0), at: io.address + MessageHeader.controlLengthOffset, of: process)
    host.store(Int32(0), at: io.address + MessageHeader.flagsOffset, of: process)
  }

  /// A read with `MSG_WAITALL`.
  private func readAll(
    _ socket: Socket, _ connection: TCPConnection, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread
  )
    -> Decision
  {
    var isMapped = true
    let decision = transferAll(host.buffers(of: call, thread.process), timeout: file.timeout, call, thread) {
      buffer in
      let bytes = takeInput(buffer.count, from: socket, connection, call, thread.process)
      if bytes.isEmpty { return connection.isFinished || connection.showsEOF ? 0 : nil }
      isMapped = copyOut(bytes, into: [buffer], call, thread.process)
      return isMapped ? bytes.count : 0
    }
    return decision == .passThrough && !isMapped ? .fail(.EFAULT) : decision
  }

  private func readSome(
    _ socket: Socket, _ connection: TCPConnection, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread
  )
    -> Decision
  {
    let buffers = host.buffers(of: call, thread.process)
    let bufferedCount = connection.receiveBuffer.count
    // Fewer bytes than SO_RCVLOWAT are enough if the call requests no more, or cannot wait for more.
    let isEnough =
      bufferedCount > 0 && (bufferedCount >= buffers.byteCount || file.isNonBlocking || thread.isExpired)
    if !isEnough, let decision = kernel.waitForInput(call.fd, file, call, thread) { return decision }
    let bytes = takeInput(buffers.byteCount, from: socket, connection, call, thread.process)
    if bytes.isEmpty { return .passThrough }
    return copyOut(bytes, into: buffers, call, thread.process) ? .emulate(bytes.count) : .fail(.EFAULT)
  }

  /// Takes at most `count` received bytes: first from the real socket, then from the connection's buffer.
  private func takeInput(
    _ count: Int, from socket: Socket, _ connection: TCPConnection, _ call: Syscall, _ process: VirtualProcess
  )
    -> [UInt8]
  {
    let peeks = call.io.has(MSG_PEEK)
    let unread = min(count, unix.unreadCount(of: call.fd, of: process))
    let first = unread > 0 ? unix.take(unread, from: call.fd, of: process, peeks: peeks) : []
    let rest = connection.receiveBuffer.prefix(count - unread)
    if !peeks, unread + rest.count > 0 {
      connection.receiveBuffer = connection.receiveBuffer.dropFirst(rest.count)
      connection.consumedCount += rest.count
      applyLowWaterMark(of: socket)
    }
    return first + rest
  }

  /// Returns false if a buffer is not mapped. With `MSG_TRUNC`, TCP discards the bytes.
  private func copyOut(_ bytes: [UInt8], into buffers: [IOVector], _ call: Syscall, _ process: VirtualProcess)
    -> Bool
  {
    call.io.has(MSG_TRUNC) || host.scatter(bytes[...], into: buffers, of: process)
  }

  /// Makes the real socket readable only if at least `SO_RCVLOWAT` bytes have arrived.
  func applyLowWaterMark(of socket: Socket) {
    guard let connection = socket.connection, connection.state == .established,
      let (fd, process) = socket.lastUse
    else {
      return
    }
    if !connection.isFinished, !connection.isReadShutdown, !connection.hasReceivedFIN {
      let unread = unix.unreadCount(of: fd, of: process)
      connection.hasReachedLowWaterMark = unread + connection.receiveBuffer.count >= socket.lowWaterMark
      if !connection.hasReachedLowWaterMark, unread > 0 {
        let bytes = unix.take(unread, from: fd, of: process, peeks: false)
        connection.receiveBuffer = (bytes + connection.receiveBuffer)[...]
        connection.consumedCount -= bytes.count
      }
    }
    if pump(connection) { kernel.hasMovedData = true }
  }
}
