import EddyTiming

// futex(2), which the model implements without Linux. No other thread runs between the comparison of a word and the wait.

extension Kernel {
  func futex(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let futex = FutexArguments(call)
    let process = thread.process
    let key = key(at: futex.uaddr, futex, process)
    return .catching { () throws(ErrorNumber) in
      switch futex.operation {
      case FUTEX_WAIT, FUTEX_WAIT_BITSET: return try wait(futex, key, call, thread)
      case FUTEX_WAKE:
        let count: Int = wake(key, count: max(1, futex.val))
        return count > 0 && holdsUpCompiler(thread) ? .yield(count) : .emulate(count)
      case FUTEX_WAKE_BITSET:
        guard futex.val3 != 0 else { throw .EINVAL }
        return .emulate(wake(key, count: max(1, futex.val), bitset: futex.val3))
      case FUTEX_REQUEUE: return .emulate(requeue(futex, key, process))
      case FUTEX_CMP_REQUEUE:
        try expect(futex.val3, at: futex.uaddr, process)
        return .emulate(requeue(futex, key, process))
      case FUTEX_WAKE_OP: return .emulate(try wakeOp(futex, key, process))
      default:
        throw refuse(
          .ENOSYS,
          "futex operation \(futex.operation) (priority inheritance) is not supported, so the call failed",
          about: "futex")
      }
    }
  }

  /// Whether a worker of V8 is waiting for its turn. If the thread went on, a long loop would never be optimized.
  private func holdsUpCompiler(_ thread: VirtualThread) -> Bool {
    guard thread.process.isNodeJS else { return false }
    // Node.js first starts a timer thread, and then V8's four workers.
    let workers: ArraySlice<VirtualThread> = thread.process.threads.dropFirst(2).prefix(4)
    return workers.contains(where: \.isQueued) && !workers.contains { $0 === thread }
  }

  private func key(at address: UInt64, _ futex: FutexArguments, _ process: VirtualProcess) -> FutexKey {
    if !futex.isPrivate, let location = host.sharedLocation(of: address, of: process) {
      return .shared(location)
    }
    return .private(addressSpace: process.addressSpace, address: address)
  }

  private func expect(_ value: UInt32, at address: UInt64, _ process: VirtualProcess) throws(ErrorNumber) {
    guard let word = host.load(UInt32.self, at: address, of: process) else { throw .EFAULT }
    guard word == value else { throw .EAGAIN }
  }

  private func wait(_ futex: FutexArguments, _ key: FutexKey, _ call: Syscall, _ thread: VirtualThread)
    throws(ErrorNumber) -> Decision
  {
    try expect(UInt32(bitPattern: futex.val), at: futex.uaddr, thread.process)
    // FUTEX_WAIT_BITSET has an absolute timeout, and FUTEX_WAIT has a relative timeout.
    let hasBitset = futex.operation == FUTEX_WAIT_BITSET
    let time = futex.timeout == 0 ? nil : try host.timespec(at: futex.timeout, of: thread.process)
    let end = time.map {
      hasBitset ? deadline(at: $0, isWallClock: futex.usesRealtimeClock) : deadline(in: $0, thread.process)
    }
    let bitset = hasBitset ? futex.val3 : FUTEX_BITSET_MATCH_ANY
    guard bitset != 0 else { throw .EINVAL }
    futexes.add(FutexTable.Waiter(thread: thread, address: futex.uaddr, bitset: bitset), at: key)
    return block(
      call, thread, on: .futex(key), until: end,
      wallDeadline: hasBitset && futex.usesRealtimeClock ? time : nil)
  }

  /// Returns the number of threads that were woken.
  @discardableResult
  func wake(_ key: FutexKey, count: Int32, bitset: UInt32 = FUTEX_BITSET_MATCH_ANY) -> Int {
    var total = wakeInThisNode(key, count: Int(count), bitset: bitset)
    guard case .shared = key else { return total }
    for peer in peers() { total += peer.wakeInThisNode(key, count: Int(count) - total, bitset: bitset) }
    return total
  }

  private func wakeInThisNode(_ key: FutexKey, count: Int, bitset: UInt32) -> Int {
    let woken = futexes.wake(key, count: count, bitset: bitset)
    for thread in woken { resume(thread, .emulate(0)) }
    return woken.count
  }

  /// Wakes one waiter of each robust futex whose owner has exited. Linux has already marked the word (set_robust_list(2)).
  package func wakeAbandonedFutexes() {
    for (key, waiter) in futexes.firstWaiters {
      let word = host.load(UInt32.self, at: waiter.address, of: waiter.thread.process) ?? 0
      if word & ~FUTEX_WAITERS == FUTEX_OWNER_DIED { wake(key, count: 1) }
    }
  }

  private func requeue(_ futex: FutexArguments, _ key: FutexKey, _ process: VirtualProcess) -> Int {
    let target = self.key(at: futex.uaddr2, futex, process)
    let wokenCount = wake(key, count: futex.val)
    let moved = futexes.move(from: key, to: target, address: futex.uaddr2, count: Int(futex.val2))
    for thread in moved { thread.blocked?.cause = .futex(target) }
    // Linux counts the moved threads for FUTEX_REQUEUE too, although futex(2) says otherwise.
    return wokenCount + moved.count
  }

  /// Changes the second word, wakes the first futex, and wakes the second futex if its old value passes the comparison.
  private func wakeOp(_ futex: FutexArguments, _ key: FutexKey, _ process: VirtualProcess) throws(ErrorNumber)
    -> Int
  {
    guard let old = host.load(Int32.self, at: futex.uaddr2, of: process) else { throw .EFAULT }
    guard let operation = FutexWakeOperation(futex.val3) else { throw .ENOSYS }
    host.store(operation.apply(to: old), at: futex.uaddr2, of: process)
    let count = wake(key, count: futex.val)
    guard operation.compares(old) else { return count }
    return count + wake(self.key(at: futex.uaddr2, futex, process), count: futex.val2)
  }
}
