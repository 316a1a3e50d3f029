// Reads, which block until the descriptor is readable.

extension Kernel {
  /// read(2), readv(2) and pread(2).
  func read(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard let file = host.inspect(call.fd, forWriting: false, by: thread) else { return .passThrough }
    if file.listsCPUs { meet(.cpuCount) }
    switch file.kind {
    case .file: return .accessFile
    case .procfs(let path): return readProcFile(path, call, thread)
    case .random:
      // Like any read, this read may return fewer bytes than requested.
      guard let buffer = host.buffers(of: call, thread.process).first(where: { $0.count > 0 }) else {
        return .passThrough
      }
      return fillRandomly(buffer.address, count: UInt64(buffer.count), thread.process)
    // Linux fails pread(2) on a stream with ESPIPE.
    case _ where call.isPositionalRead: return .passThrough
    case .timerfd: return readTimerfd(call, thread.process) ?? readStream(call.fd, file, call, thread)
    case .stream where file.channel == .terminal: return readTerminal(file, call, thread)
    case .stream: return readStream(call.fd, file, call, thread)
    }
  }

  /// Linux passes a terminal's output on in the background, and finishes that when a poll finds nothing. So a read that goes
  /// on until then gets the same bytes in each run.
  private func readTerminal(_ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard thread.transferredCount > 0 else {
      return waitForInput(call.fd, file, call, thread) ?? attemptRemainder(of: call, thread, timeout: nil)
    }
    return isReady(call.fd, for: POLLIN, thread)
      ? attemptRemainder(of: call, thread, timeout: nil) : .emulate(thread.transferredCount)
  }

  /// accept(2), recv(2) and their variants.
  func receive(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard var file = host.inspect(call.fd, forWriting: false, by: thread) else { return .passThrough }
    if call.io.has(MSG_DONTWAIT) { file.isNonBlocking = true }
    return readStream(call.fd, file, call, thread)
  }

  /// Waits for the input of sendfile(2), splice(2) or tee(2).
  func waitForSpliceInput(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let arguments = SpliceArguments(call)
    guard var file = host.inspect(arguments.input, forWriting: false, by: thread), file.kind == .stream else {
      return .passThrough
    }
    if arguments.isNonBlocking { file.isNonBlocking = true }
    return readStream(arguments.input, file, call, thread)
  }

  private func readStream(_ fd: Int32, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision
  {
    if let socket = net.socket(of: call, thread) { return net.read(socket, file, call, thread) }
    return waitForInput(fd, file, call, thread) ?? .passThrough
  }

  func waitForInput(_ fd: Int32, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Decision? {
    if file.isNonBlocking, passThroughUnpolled(thread) != nil { return nil }
    if isReady(fd, for: POLLIN, thread) { return nil }
    if file.isNonBlocking { return spin(call, thread, returning: ErrorNumber.EAGAIN.result) }
    if thread.isExpired { return .fail(.EAGAIN) }
    return block(call, thread, on: .descriptors, timeout: file.timeout)
  }

  func isReady(_ fd: Int32, for event: Int16, _ thread: VirtualThread) -> Bool {
    var requests = [PollRequest(fd, event)]
    host.poll(&requests, by: thread)
    return requests[0].revents != 0
  }
}

// MARK: - recvmmsg

extension Syscall {
  /// Whether recvmmsg(2) blocks again after its first message.
  func waitsForMoreMessages(_ file: OpenFile, _ thread: VirtualThread) -> Bool {
    !file.isNonBlocking && !io.has(MSG_WAITFORONE | MSG_DONTWAIT) && !thread.isExpired
  }
}

extension Kernel {
  func batchDeadline(of call: Syscall, _ thread: VirtualThread) -> Int? {
    if let deadline = thread.blocked?.batchDeadline { return deadline }
    guard call.io.timeout != 0 else { return .max }
    let timeout = try? host.timespec(at: call.io.timeout, of: thread.process)
    return timeout.map { monotonicTime(of: thread.process) + min($0, TimeValue.longest) }
  }

  func endBatch(_ call: Syscall, count: Int, _ deadline: Int, _ thread: VirtualThread) -> Decision {
    if call.io.timeout != 0, count > 0 {
      let remaining = TimeValue(nanoseconds: max(0, deadline - monotonicTime(of: thread.process)))
      host.store(remaining, at: call.io.timeout, of: thread.process)
    }
    return .emulate(count)
  }
}
