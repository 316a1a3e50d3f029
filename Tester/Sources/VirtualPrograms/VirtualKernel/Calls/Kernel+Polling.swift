import EddyTiming

// poll(2), select(2) and epoll_wait(2). Linux says which descriptors are ready, and the model does the waiting.

extension Kernel {
  private static let maximumPollCount = 1 << 16

  func poll(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    guard let arguments = PollArguments(call), (0...Self.maximumPollCount).contains(arguments.count),
      let words = host.words(arguments.count, at: arguments.lists[0], of: process)
    else { return .passThrough }
    var requests = words.map { unsafeBitCast($0, to: PollRequest.self) }.map { PollRequest($0.fd, $0.events) }
    host.poll(&requests, by: thread)
    net.hideSpareConnections(in: &requests, process)
    let readyCount = requests.count { $0.revents != 0 }
    if readyCount == 0, let decision = waitForEvents(arguments, call, thread) { return decision }
    storeRemainingTimeout(thread)
    guard requests.isEmpty || requests.withUnsafeBytes({ host.write(process, at: arguments.lists[0], $0) })
    else {
      return .fail(.EFAULT)
    }
    return readyCount == 0 && !thread.isExpired ? spin(call, thread, returning: 0) : .emulate(readyCount)
  }

  func select(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    guard let arguments = PollArguments(call), let sets = SelectSets(arguments, host, process) else {
      return .passThrough
    }
    var requests = sets.requests
    host.poll(&requests, by: thread)
    net.hideSpareConnections(in: &requests, process)
    // Linux reports EBADF.
    if requests.contains(where: { $0.revents & POLLNVAL != 0 }) { return .passThrough }
    if requests.allSatisfy({ $0.revents == 0 }), let decision = waitForEvents(arguments, call, thread) {
      return decision
    }
    storeRemainingTimeout(thread)
    let readyCount = sets.store(requests, host, process)
    return readyCount == 0 && !thread.isExpired ? spin(call, thread, returning: 0) : .emulate(readyCount)
  }

  /// Blocks a poll(2) or select(2) that has found no event. Nil if the call returns 0 now.
  private func waitForEvents(_ arguments: PollArguments, _ call: Syscall, _ thread: VirtualThread)
    -> Decision?
  {
    if unblocksPendingSignal(call, thread) { return .passThrough }
    let timeout = nanoseconds(of: arguments.timeout, thread.process)
    return timeout == 0 || thread.isExpired ? nil : block(call, thread, on: .descriptors, timeout: timeout)
  }

  /// Linux runs the call once the epoll instance has an event.
  func epollWait(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    guard let arguments = PollArguments(call), arguments.count > 0 else { return .passThrough }
    let timeout = thread.blocked == nil ? nanoseconds(of: arguments.timeout, thread.process) : nil
    if timeout == 0, let decision = passThroughUnpolled(thread) { return decision }
    // If the descriptor is not an epoll instance, Linux reports the error.
    guard !isReady(call.fd, for: POLLIN, thread), thread.blocked != nil || host.isEpoll(thread) else {
      return .passThrough
    }
    if unblocksPendingSignal(call, thread) { return .passThrough }
    if thread.isExpired { return .emulate(0) }
    if timeout == 0 { return spin(call, thread, returning: 0) }
    return block(call, thread, on: .descriptors, timeout: timeout)
  }

  /// The length of a timeout. Nil if the call waits forever.
  ///
  /// A timeout in milliseconds ends 10% late, but at most 1 ms. Go rounds the time until its next timer down to
  /// milliseconds. Without the delay, that timer would not be due yet, and Go would poll a second time.
  func nanoseconds(of timeout: PollArguments.Timeout, _ process: VirtualProcess) -> Int? {
    switch timeout {
    case .milliseconds(..<0), .timespec(0), .timeval(0): nil
    case .milliseconds(let count): Int(count) * 1_000_000 + min(Int(count) * 100_000, 1_000_000)
    case .timespec(let address): host.load(TimeValue.self, at: address, of: process)?.nanoseconds ?? 0
    case .timeval(let address): host.load(TimeValue.self, at: address, of: process)?.timevalNanoseconds ?? 0
    }
  }

  /// Writes the remaining time into the timeout argument, as Linux does for select(2), pselect6(2) and ppoll(2).
  func storeRemainingTimeout(_ thread: VirtualThread) {
    guard let blocked = thread.blocked, blocked.cause == .descriptors, let deadline = blocked.deadline,
      blocked.call.number != .epoll_pwait2
    else { return }
    let remaining = nanoseconds(until: deadline, thread.process)
    switch PollArguments(blocked.call)?.timeout {
    case .timeval(let address): host.store(TimeValue(timevalOf: remaining), at: address, of: thread.process)
    case .timespec(let address):
      host.store(TimeValue(nanoseconds: remaining), at: address, of: thread.process)
    case .milliseconds, nil: break
    }
  }
}
