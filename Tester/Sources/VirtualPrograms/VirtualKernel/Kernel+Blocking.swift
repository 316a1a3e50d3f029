import EddyTiming

// MARK: - Blocking and resuming threads

extension Kernel {
  /// Blocks a thread in its call, or keeps the thread blocked. A pending deadline stays, and an expired deadline is replaced.
  ///
  /// - Parameters:
  ///   - wallDeadline: The deadline in nanoseconds since 1970, if the call waits for a time of `CLOCK_REALTIME`.
  ///   - hasSlack: Whether the timer slack may delay the end of the wait.
  @discardableResult
  func block(
    _ call: Syscall, _ thread: VirtualThread, on cause: BlockedCall.Cause, until deadline: Instant? = nil,
    wallDeadline: Int? = nil, hasSlack: Bool = true
  ) -> Decision {
    var blocked =
      thread.blocked
      ?? BlockedCall(call: call, cause: cause, start: now, signalMask: signalMask(of: call, thread.process))
    blocked.cause = cause
    if blocked.timer == nil, let deadline {
      blocked.deadline = deadline
      blocked.wallDeadline = wallDeadline
      let end = hasSlack ? addSlack(to: deadline, thread.process) : max(now, deadline)
      blocked.timer = events.insert(.timeout(thread), at: end)
      blocked.isExpired = false
    }
    thread.blocked = blocked
    return .block
  }

  /// - Parameter timeout: In nanoseconds. Nil to wait without a timeout.
  @discardableResult
  func block(_ call: Syscall, _ thread: VirtualThread, on cause: BlockedCall.Cause, timeout: Int?) -> Decision
  {
    block(call, thread, on: cause, until: timeout.map { deadline(in: $0, thread.process) })
  }

  /// Makes a blocked thread runnable.
  func resume(_ thread: VirtualThread, _ resumption: Resumption) {
    thread.endedWait = thread.blocked.flatMap { $0.cause.isWait ? ($0.call, $0.isExpired) : nil }
    if resumption != .decide { endCall(of: thread) }
    // A signal may still interrupt a thread that is already queued.
    thread.resumption = resumption
    guard !thread.isQueued else { return }
    thread.isQueued = true
    enqueue(thread)
  }

  /// Releases the files, the timer and the futex of a thread's call.
  func endCall(of thread: VirtualThread) {
    host.releaseFiles(of: thread)
    guard let blocked = thread.blocked.take() else { return }
    if let timer = blocked.timer { events.remove(timer) }
    if case .futex(let key) = blocked.cause { futexes.remove(thread, at: key) }
  }

  /// Resumes a thread whose deadline has passed.
  package func timeOut(_ thread: VirtualThread) {
    guard let cause = thread.blocked?.cause else { return }
    thread.blocked?.isExpired = true
    thread.blocked?.hasEverExpired = true
    thread.blocked?.timer = nil
    switch cause {
    case .futex: resume(thread, .emulate(ErrorNumber.ETIMEDOUT.result))
    case .spinning(let result): resume(thread, .emulate(result))
    case .sleep, .descriptors, .connection, .child, .control, .signal, .retry, .terminal:
      resume(thread, .decide)
    }
  }

  /// A blocked thread that nothing will wake although its deadline has passed. Such a thread is a bug in the model.
  package func overdueThread(of process: VirtualProcess) -> VirtualThread? {
    process.threads.first { thread in
      guard let blocked = thread.blocked, let deadline = blocked.deadline else { return false }
      return deadline <= now && blocked.timer == nil && !thread.isQueued
    }
  }

  /// Resumes the threads whose descriptors may be ready, so that their calls are decided again. One poll covers all processes.
  ///
  /// - Parameter last: A thread that has polled its descriptors since the last change.
  package func recheck(_ processes: [VirtualProcess], besides last: VirtualThread? = nil) {
    var waiting: [VirtualThread] = []
    for process in processes {
      for thread in process.threads where thread.blocked?.cause == .descriptors {
        if !thread.isQueued, thread !== last { waiting.append(thread) }
      }
    }
    guard !waiting.isEmpty else { return }
    for (thread, isReady) in zip(waiting, host.areReady(waiting)) where isReady { resume(thread, .decide) }
  }
}

// MARK: - Busy polling

// A thread that polls without sleeping would keep virtual time from advancing. After `spinLimit` polls in a row that find
// nothing, each further poll takes `spinPause`.
extension Kernel {
  static let spinLimit = 50
  static let spinPause = Duration.milliseconds(1)

  /// Returns the result of a poll that found nothing.
  func spin(_ call: Syscall, _ thread: VirtualThread, returning result: Int) -> Decision {
    thread.spinCount += 1
    guard thread.spinCount > Self.spinLimit else { return .emulate(result) }
    return block(call, thread, on: .spinning(result: result), until: now + Self.spinPause)
  }

  /// Fast path for a nonblocking call: passes the call through without polling first, and counts it as a poll that found
  /// nothing. Nil once the thread has reached the spin limit, because the model must then know whether data is ready.
  func passThroughUnpolled(_ thread: VirtualThread) -> Decision? {
    guard thread.spinCount < Self.spinLimit else { return nil }
    thread.spinCount += 1
    return .passThrough
  }

  /// sched_yield(2).
  func yield(_ thread: VirtualThread) -> Decision {
    spin(Syscall(.sched_yield, [0, 0, 0, 0, 0, 0]), thread, returning: 0) == .block ? .block : .yield(0)
  }
}
