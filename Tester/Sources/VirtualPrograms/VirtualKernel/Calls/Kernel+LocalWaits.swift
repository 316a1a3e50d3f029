import EddyTiming

// Calls that wait for another simulated thread: for room in a pipe or a Unix socket, for a lock, or for a message. Only
// Linux knows whether such a call would block, so the call is attempted without blocking. If the attempt fails, the thread
// blocks in the model, and the call is attempted again later.

// MARK: - Pipes and Unix sockets

extension Kernel {
  /// The number of bytes that a writable socket accepts at once, even with the smallest send buffer.
  private static let guaranteedSocketRoom = 2048

  /// The same for a terminal, whose smallest buffer has 256 bytes, and which may turn one byte into two.
  private static let guaranteedTerminalRoom = 128

  /// Linux passes on what exceeds a terminal's 4,095 bytes in the background, at times that vary. So a long write pauses
  /// after each chunk, and the reader can take it.
  private static let terminalChunk = 2_047

  /// A write to a blocking pipe, terminal or Unix socket. Nil for other descriptors.
  func writeLocally(_ call: Syscall, _ thread: VirtualThread) -> Decision? {
    guard let file = blockingLocalStream(of: call, forWriting: true, thread) else { return nil }
    if thread.blocked == nil, fitsAtOnce(file, call, thread) { return .passThrough }
    switch file.channel {
    case .other: return waitForRoom(in: call.fd, file, call, thread) ?? .passThrough
    // poll(2) does not show whether the receiver of a datagram has room.
    case .packetSocket: return attempt(call, thread, on: .retry, timeout: file.timeout)
    case .pipe, .streamSocket: return attemptRemainder(of: call, thread, timeout: file.timeout)
    case .terminal:
      let decision: Decision = attemptRemainder(of: call, thread, timeout: nil, limit: Self.terminalChunk)
      thread.blocked?.writesToTerminal = true
      // Only the pause after the previous chunk has ended.
      thread.blocked?.deadline = nil
      thread.blocked?.hasEverExpired = false
      return decision
    }
  }

  /// Whether a write neither blocks nor goes to an internet socket. Such a write needs no decision.
  package func writesAtOnce(_ call: Syscall, by thread: VirtualThread) -> Bool {
    defer { host.releaseFiles(of: thread) }
    guard let file = blockingLocalStream(of: call, forWriting: true, thread) else {
      return net.socket(of: call, thread) == nil
    }
    return fitsAtOnce(file, call, thread)
  }

  /// Takes over a write that began without stopping, and ran out of room after `count` bytes.
  package func continueWriting(_ call: Syscall, after count: Int, by thread: VirtualThread) {
    block(call, thread, on: .descriptors)
    thread.blocked?.transferredCount = count
    thread.blocked?.requestedCount = host.buffers(of: call, thread.process).byteCount
    resume(thread, .decide)
  }

  /// The file of a call that may block. Nil for an internet socket.
  private func blockingLocalStream(of call: Syscall, forWriting: Bool, _ thread: VirtualThread) -> OpenFile? {
    guard !call.io.has(MSG_DONTWAIT), let file = host.inspect(call.fd, forWriting: forWriting, by: thread),
      file.kind == .stream, !file.isNonBlocking, net.socket(of: call, thread) == nil
    else { return nil }
    return file
  }

  private func fitsAtOnce(_ file: OpenFile, _ call: Syscall, _ thread: VirtualThread) -> Bool {
    guard file.channel != .packetSocket, call.number != .sendmmsg, isReady(call.fd, for: POLLOUT, thread)
    else {
      return false
    }
    let room: Int =
      file.channel == .pipe
      ? PIPE_BUF : file.channel == .terminal ? Self.guaranteedTerminalRoom : Self.guaranteedSocketRoom
    return file.channel == .other || host.buffers(of: call, thread.process).byteCount <= room
  }

  /// Blocks until a descriptor is writable. Nil if the descriptor is writable now.
  private func waitForRoom(in fd: Int32, _ file: OpenFile, _ call: Syscall, _ thread: VirtualThread)
    -> Decision?
  {
    if isReady(fd, for: POLLOUT, thread) { return nil }
    if thread.isExpired { return timeoutResult(of: call, thread) }
    hasMovedData = true
    return block(call, thread, on: .descriptors, timeout: file.timeout)
  }

  /// recvmmsg(2), or a receive with `MSG_WAITALL`, on a blocking Unix socket. Nil for other calls.
  func receiveLocally(_ call: Syscall, _ thread: VirtualThread) -> Decision? {
    guard call.io.waitsForAll || call.number == .recvmmsg,
      let file = blockingLocalStream(of: call, forWriting: false, thread)
    else { return nil }
    guard call.number == .recvmmsg else {
      return file.channel == .streamSocket ? attemptRemainder(of: call, thread, timeout: file.timeout) : nil
    }
    guard let deadline = batchDeadline(of: call, thread) else { return .fail(.EINVAL) }
    let count = thread.transferredCount
    if count > 0, !call.waitsForMoreMessages(file, thread) {
      return endBatch(call, count: count, deadline, thread)
    }
    block(call, thread, on: .descriptors, timeout: file.timeout)
    thread.blocked?.requestedCount = call.io.messageCount
    thread.blocked?.batchDeadline = deadline
    let remaining = UInt64(call.io.messageCount - count)
    return .tryNonBlocking(
      call.onSameFD(.recvmmsg, call.message(count).io.address, remaining, call.io.flags | MSG_DONTWAIT))
  }

  /// Attempts to transfer the bytes that a call has not transferred yet.
  func attemptRemainder(of call: Syscall, _ thread: VirtualThread, timeout: Int?, limit: Int? = nil)
    -> Decision
  {
    var skipped = thread.transferredCount
    let buffers = host.buffers(of: call, thread.process)
    let wholeCall = attempt(call, thread, on: .descriptors, timeout: timeout)
    if limit != nil { thread.blocked?.requestedCount = buffers.byteCount }
    guard skipped > 0 || limit != nil else {
      // A call that receives file descriptors returns with the bytes that the descriptors came with.
      let receivesControl =
        call.number == .recvmsg && (try? host.messageHeader(of: call, thread.process))?.controlLength != 0
      thread.blocked?.requestedCount = receivesControl ? 0 : buffers.byteCount
      return wholeCall
    }
    for buffer in buffers {
      defer { skipped -= buffer.count }
      guard skipped < buffer.count else { continue }
      let address = buffer.address &+ UInt64(skipped)
      let count = UInt64(min(buffer.count - skipped, limit ?? .max))
      switch call.number {
      case .write, .writev: return .tryNonBlocking(call.onSameFD(.write, address, count))
      case .read, .readv: return .tryNonBlocking(call.onSameFD(.read, address, count))
      case .sendto, .sendmsg:
        return .tryNonBlocking(call.onSameFD(.sendto, address, count, call.io.flags | MSG_NOSIGNAL))
      default: return .tryNonBlocking(call.onSameFD(.recvfrom, address, count, call.io.flags))
      }
    }
    return .emulate(thread.transferredCount)
  }

  /// connect(2) on a Unix socket, which blocks while the listener's backlog is full.
  func connectLocally(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard let file = blockingLocalStream(of: call, forWriting: true, thread) else { return .passThrough }
    return attempt(call, thread, on: .retry, timeout: file.timeout)
  }

  /// sendfile(2), splice(2) and tee(2), which wait for room in the output and then for data in the input.
  func splice(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let arguments = SpliceArguments(call)
    host.releaseFiles(of: thread)
    // The model simulates these files only for read(2), to which programs fall back after EINVAL.
    switch host.inspect(arguments.input, forWriting: false, by: thread)?.kind {
    case .procfs, .random: return .fail(.EINVAL)
    default: break
    }
    // The host keeps one file for each call, which must be the file that the call waits for.
    host.releaseFiles(of: thread)
    if call.number == .sendfile, let socket = net.socket(of: call, thread), socket.isStream {
      return net.sendfile(to: socket, call, thread)
    }
    var output = host.inspect(arguments.output, forWriting: true, by: thread)
    if output?.kind != .stream || output?.isNonBlocking == true
      || arguments.isNonBlocking && output?.channel == .pipe
    {
      output = nil
    }
    if let output, let decision = waitForRoom(in: arguments.output, output, call, thread) { return decision }
    host.releaseFiles(of: thread)
    let decision = waitForSpliceInput(call, thread)
    let chunk = UInt64(NetStack.chunkSize)
    guard decision == .passThrough, let output, output.channel == .streamSocket, arguments.length > chunk
    else {
      return decision
    }
    // A pipe takes only what it has room for, but a socket would block until it has taken everything.
    let requested = min(arguments.length, call.number == .sendfile ? maximumTransfer : chunk)
    let nextChunk = arguments.call(length: min(chunk, requested - UInt64(thread.transferredCount)))
    block(call, thread, on: .descriptors, timeout: output.timeout)
    thread.blocked?.requestedCount = Int(requested)
    return .tryNonBlocking(nextChunk)
  }
}

// MARK: - Locks, semaphores and message queues

extension Kernel {
  func lockOrIPC(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard let timeout = IPCTimeout(call) else { return attempt(call, thread, on: .retry, timeout: nil) }
    return .catching { () throws(ErrorNumber) in
      let time = try host.timespec(at: timeout.address, of: thread.process)
      let end =
        timeout.isAbsolute ? deadline(at: time, isWallClock: true) : deadline(in: time, thread.process)
      block(call, thread, on: .retry, until: end, wallDeadline: timeout.isAbsolute ? time : nil)
      return .tryNonBlocking(timeout.untimedCall)
    }
  }

  package var hasRetryWaiters: Bool { retryWaiters.contains { $0.blocked?.cause == .retry } }

  /// Retries the blocked calls that wait for something that no descriptor shows, oldest first.
  ///
  /// - Parameter isUnprompted: Whether no simulated thread has run since the last attempt.
  package func retryBlockedCalls(isUnprompted: Bool) {
    retryWaiters.removeAll { $0.blocked?.cause != .retry }
    for thread in retryWaiters where !thread.isQueued {
      thread.blocked?.isRetryUnprompted = isUnprompted
      resume(thread, .decide)
    }
  }
}

// MARK: - Attempts

extension Kernel {
  private func attempt(_ call: Syscall, _ thread: VirtualThread, on cause: BlockedCall.Cause, timeout: Int?)
    -> Decision
  {
    block(call, thread, on: cause, timeout: timeout)
    return .tryNonBlocking(call)
  }

  /// Takes the result of ``Decision/tryNonBlocking(_:)``, and returns the next decision on the thread's call.
  package func attempted(_ result: Int, by thread: VirtualThread) -> Decision {
    guard let blocked = thread.blocked else { return .emulate(result) }
    let wouldBlock =
      ErrorNumber.isInterruption(result)
      || (blocked.call.number == .recvmmsg || blocked.writesToTerminal) && result == ErrorNumber.EAGAIN.result
    let decision = wouldBlock ? keepBlocked(blocked, thread) : addProgress(result, to: blocked, thread)
    if case .emulate = decision { endCall(of: thread) }
    return decision
  }

  private func keepBlocked(_ blocked: BlockedCall, _ thread: VirtualThread) -> Decision {
    if blocked.hasEverExpired { return timeoutResult(of: blocked.call, thread) }
    if blocked.writesToTerminal {
      didFindNondeterminism(
        "\(nodeName) filled a terminal, whose capacity varies, before a program read from it")
    }
    if blocked.cause == .descriptors {
      // The tracer reads the node's output after the turn, which makes room.
      hasMovedData = true
    } else if !blocked.isRetryWaiter {
      retryWaiters.removeAll { $0 === thread }
      retryWaiters.append(thread)
      thread.blocked?.isRetryWaiter = true
    }
    thread.blocked?.isRetryUnprompted = false
    return .block
  }

  private func addProgress(_ result: Int, to blocked: BlockedCall, _ thread: VirtualThread) -> Decision {
    if blocked.isRetryUnprompted {
      didFindNondeterminism("\(blocked.call.number) waited for an event from outside the simulation")
    }
    guard result > 0 else {
      return .emulate(blocked.transferredCount > 0 ? blocked.transferredCount : result)
    }
    let total = blocked.transferredCount + result
    if let deadline = blocked.batchDeadline,
      total == blocked.requestedCount || deadline <= monotonicTime(of: thread.process)
    {
      return endBatch(blocked.call, count: total, deadline, thread)
    }
    guard total < blocked.requestedCount else { return .emulate(total) }
    thread.blocked?.transferredCount = total
    guard blocked.writesToTerminal else { return dispatch(blocked.call, thread) }
    hasMovedData = true
    return block(blocked.call, thread, on: .terminal, until: now + .microseconds(1), hasSlack: false)
  }

  private func timeoutResult(of call: Syscall, _ thread: VirtualThread) -> Decision {
    if thread.transferredCount > 0 { return .emulate(thread.transferredCount) }
    return .fail(call.number == .mq_timedsend || call.number == .mq_timedreceive ? .ETIMEDOUT : .EAGAIN)
  }

  /// Prepares a thread to let other threads run before its call. Returns whether the call must then be decided again,
  /// because another thread may consume the data or the room that the decision relies on.
  package func postpone(_ decision: Decision, of thread: VirtualThread) -> Bool {
    guard case .tryNonBlocking = decision else { return decision == .passThrough && thread.hasSeenReadiness }
    endCall(of: thread)
    return true
  }
}
