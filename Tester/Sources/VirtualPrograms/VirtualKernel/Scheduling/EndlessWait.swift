/// What a thread waits for without a timeout, if that may be another thread.
package enum EndlessWait: Equatable {
  case futex(isShared: Bool)
  case child
  case fileLock(fd: Int32)
  case read(fd: Int32)
  case write(fd: Int32)

  /// Nil if the thread can run, has a timer, or waits for something else, such as a connection.
  package init?(of thread: VirtualThread) {
    let process: VirtualProcess = thread.process
    guard let blocked = thread.blocked, blocked.deadline == nil, !thread.isQueued, !process.isStopped,
      process.alarm.deadline == nil, process.posixTimers.values.allSatisfy({ $0.timer.deadline == nil })
    else { return nil }
    switch (blocked.cause, blocked.call.number) {
    case (.futex(.private), _): self = .futex(isShared: false)
    case (.futex(.shared), _): self = .futex(isShared: true)
    case (.child, _): self = .child
    // The `wait` of a shell.
    case (.signal, .rt_sigsuspend) where process.children.contains(where: { !$0.isZombie }): self = .child
    case (.retry, .flock), (.retry, .fcntl): self = .fileLock(fd: blocked.call.fd)
    case (.descriptors, .read), (.descriptors, .readv): self = .read(fd: blocked.call.fd)
    case (.descriptors, .write), (.descriptors, .writev): self = .write(fd: blocked.call.fd)
    default: return nil
    }
  }
}

extension Kernel {
  package func catches(_ signal: Int32, _ process: VirtualProcess) -> Bool {
    process.threads.first.map { host.signals(of: $0).caught & SignalSets.bit(signal) != 0 } ?? false
  }

  /// The number of threads in the longest cycle in which each waits without a timeout for the next; 0 if there is none.
  package func longestWaitCycle(in process: VirtualProcess, innerID: (VirtualThread) -> Int32) -> Int {
    let waiting: [VirtualThread] = process.threads.filter { EndlessWait(of: $0) == .futex(isShared: false) }
    let next: [Int?] = waiting.map { (thread: VirtualThread) -> Int? in
      guard case .futex(.private(_, let address))? = thread.blocked?.cause else { return nil }
      // pthread_join waits for the word that Linux clears at the exit of the other thread.
      if let joined = waiting.firstIndex(where: { $0.clearChildTID == address }) { return joined }
      // A contended mutex of glibc begins with the value 2, a count, its owner, and the number of its users.
      guard
        let (value, _, owner, users) = host.load((Int32, Int32, Int32, Int32).self, at: address, of: process),
        value == 2, owner > 0, users > 0
      else { return nil }
      return waiting.firstIndex { innerID($0) == owner }
    }
    return waiting.indices.map { (start: Int) -> Int in
      let path: [Int] = Array(sequence(first: start) { next[$0] }.prefix(waiting.count + 1))
      return path.dropFirst().firstIndex(of: start) ?? 0
    }.max() ?? 0
  }
}
