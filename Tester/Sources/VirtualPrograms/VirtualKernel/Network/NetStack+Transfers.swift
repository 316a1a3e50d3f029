// What reads and writes on TCP and UDP sockets have in common.

extension NetStack {
  /// The number of bytes that a writable socket always has room for.
  static let chunkSize = 1 << 15

  /// read(2), recv(2), accept(2) and their variants.
  func read(_ socket: Socket, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    if call.number == .accept || call.number == .accept4 { return accept(from: socket, file, call, thread) }
    return socket.isStream ? readTCP(socket, file, call, thread) : readUDP(socket, file, call, thread)
  }

  /// write(2), send(2) and their variants.
  func write(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard let socket = socket(of: call, thread) else { return .passThrough }
    if socket.isStream { return writeTCP(socket, call, thread) }
    if call.number == .sendmmsg { return sendDatagrams(from: socket, call, thread.process) }
    return .catching { () throws(ErrorNumber) in
      .emulate(try sendDatagram(from: socket, call, thread.process))
    }
  }

  /// Returns and clears a socket's pending error (`SO_ERROR`).
  func takeError(of socket: Socket, _ fd: Int32, _ process: VirtualProcess) -> ErrorNumber? {
    guard let error = socket.error.take() else { return nil }
    unix.clearError(of: fd, of: process)
    dropErrorDatagram(of: socket, fd, process)
    if socket.state == .connecting {
      socket.state = socket.connection?.state == .established ? .connected : .unconnected
    }
    return error
  }

  /// Transfers all bytes of the buffers, and blocks the thread whenever no more bytes can be transferred.
  ///
  /// - Parameters:
  ///   - timeout: The longest wait in nanoseconds.
  ///   - transfer: Transfers some bytes of a buffer. Returns their number, 0 at the end, or nil if it would block.
  func transferAll(
    _ buffers: [IOVector], timeout: Int?, _ call: Syscall, _ thread: VirtualThread,
    _ transfer: (IOVector) -> Int?
  ) -> Decision {
    var total = thread.transferredCount
    var skipped = total
    for buffer in buffers {
      var done = min(skipped, buffer.count)
      skipped -= done
      while done < buffer.count {
        guard
          let count = transfer(IOVector(address: buffer.address + UInt64(done), count: buffer.count - done))
        else {
          if thread.isExpired { return total > 0 ? .emulate(total) : .fail(.EAGAIN) }
          kernel.block(call, thread, on: .descriptors, timeout: timeout)
          thread.blocked?.transferredCount = total
          return .block
        }
        // Linux reports EOF or the error, and sends SIGPIPE.
        if count == 0 { return total > 0 ? .emulate(total) : .passThrough }
        total += count
        done += count
      }
    }
    return .emulate(total)
  }
}
