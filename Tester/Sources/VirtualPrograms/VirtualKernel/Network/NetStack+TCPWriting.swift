// Writing to a TCP socket. Data bypasses the real socket while the send window is open. A Unix socket would report EPOLLOUT
// each time that the tracer reads from it, whereas TCP reports EPOLLOUT only after the send buffer was full.

extension NetStack {
  /// Takes bytes for sending. Returns their number, or nil if there is no room.
  private typealias Sink = ([UInt8]) -> Int?

  func writeTCP(_ socket: Socket, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    write(host.buffers(of: call, thread.process), to: socket, call, thread) { chunk, sink in
      host.bytes(chunk.count, at: chunk.address, of: thread.process).map(sink) ?? 0
    }
  }

  func sendfile(to socket: Socket, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    let arguments = SpliceArguments(call)
    let process = thread.process
    let whole = IOVector(address: 0, count: Int(min(arguments.length, maximumTransfer)))
    return write([whole], to: socket, call, thread) { chunk, sink in
      let offset =
        arguments.offset == 0
        ? host.seek(arguments.input, by: 0, thread) : host.load(Int.self, at: arguments.offset, of: process)
      guard let offset,
        let bytes = host.contents(of: arguments.input, of: process, at: offset, count: chunk.count),
        !bytes.isEmpty
      else { return 0 }
      guard let count = sink(bytes) else { return nil }
      if arguments.offset == 0 {
        _ = host.seek(arguments.input, by: count, thread)
      } else {
        host.store(offset + count, at: arguments.offset, of: process)
      }
      return count
    }
  }

  /// - Parameter source: Passes the bytes of a chunk to the sink, and returns the sink's result. Returns 0 if it has no
  ///   bytes, in which case Linux reports the reason.
  private func write(
    _ buffers: [IOVector], to socket: Socket, _ call: Syscall, _ thread: VirtualThread,
    _ source: (_ chunk: IOVector, _ sink: Sink) -> Int?
  ) -> Decision {
    if let decision = rejectWrite(to: socket, call, thread) { return decision }
    guard let connection = socket.connection, !buffers.isEmpty,
      let file = host.inspect(call.fd, forWriting: true, by: thread)
    else { return .passThrough }
    if call.io.has(MSG_OOB) {
      kernel.warn(
        "TCP urgent data (MSG_OOB) is not supported, so it was sent as ordinary data", about: "urgent-data")
    }
    let mayBlock = !file.isNonBlocking && !call.io.has(MSG_DONTWAIT)
    var isFull = false
    let decision = transferAll(buffers, timeout: file.timeout, call, thread) { buffer in
      let chunk = IOVector(address: buffer.address, count: min(buffer.count, Self.chunkSize))
      let count = source(chunk) { enqueue($0, on: connection, call.fd, thread.process) }
      isFull = count == nil
      return mayBlock ? count : count ?? 0
    }
    if decision == .passThrough, isFull {
      return kernel.spin(call, thread, returning: ErrorNumber.EAGAIN.result)
    }
    // On the same host, the data has arrived when the call returns. For a blocked thread, the end of its turn makes room.
    if connection.node == table.node, decision != .block { flush() }
    return decision
  }

  private func enqueue(_ bytes: [UInt8], on connection: TCPConnection, _ fd: Int32, _ process: VirtualProcess)
    -> Int?
  {
    guard connection.state == .established else { return nil }
    let room =
      min(connection.sendWindow, connection.socket?.sendBufferSize ?? 0) - connection.sendBuffer.count
    guard room > 0, !unix.hasOutput(connection.number) else {
      if connection.timers.zeroWindow == nil { resetZeroWindowTimer(of: connection) }
      return unix.write(bytes, into: fd, of: process)
    }
    if connection.sendBuffer.isEmpty { table.connectionsWithOutput.append(connection.number) }
    connection.sendBuffer += bytes.prefix(room)
    return min(room, bytes.count)
  }

  /// Fails a write to a socket that takes no data. Nil if the socket takes data.
  private func rejectWrite(to socket: Socket, _ call: Syscall, _ thread: VirtualThread) -> Decision? {
    if socket.state != .unconnected, let connection = socket.connection, !connection.isFinished,
      !connection.isWriteShutdown
    {
      return nil
    }
    // The next call returns the error.
    if thread.transferredCount > 0 { return .emulate(thread.transferredCount) }
    if let error = takeError(of: socket, call.fd, thread.process), error != .EPIPE { return .fail(error) }
    guard socket.state == .unconnected || socket.state == .listening else {
      // Linux fails the call and sends SIGPIPE, but would first reject a destination address.
      let mayHaveAddress = call.number == .sendto || call.number == .sendmsg
      return mayHaveAddress
        ? .rewrite(call.onSameFD(.sendto, 0, 0, call.io.flags & MSG_NOSIGNAL)) : .passThrough
    }
    // As in a kernel on which TCP Fast Open is disabled.
    if call.io.has(MSG_FASTOPEN) { return .fail(.EOPNOTSUPP) }
    if !call.io.has(MSG_NOSIGNAL) { kernel.raiseSIGPIPE(in: thread.process) }
    return .fail(.EPIPE)
  }
}
