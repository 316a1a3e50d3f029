import CEddyVirtualProcess
import EddyEventLoop
import EddyRun
import EddyTiming
import EddyVirtualKernel

// The hooks of eddy_locks.h stop a thread before it calls a lock function of the C library: in a loop without system calls, and
// at random under `--switch-at-locks`.

/// A call of a lock function that a hook has reported.
struct LockCall {
  /// Such as `pthread_mutex_lock`.
  let function: String
  /// The address of the caller.
  let site: UInt64

  /// Nil for a system call that the program itself makes.
  init?(_ call: Syscall) {
    guard call.number == .sched_yield, call.arguments[0] == UInt64(EDDY_LOCK_MARK),
      let name = eddy_locks_function_name(call.arguments[2])
    else { return nil }
    function = String(cString: name)
    site = call.arguments[1]
  }
}

extension StopHandler {
  /// The most writable memory that is read to find out whether a loop makes progress.
  private static let hashedMemoryLimit: Int = 256 << 20

  /// Hooks the locks of a process that gets a second thread. By then its C library is loaded.
  func hookLocks(of process: VirtualProcess) {
    guard process.hasClockPage, process.threads.count == 1 else { return }
    let result = eddy_locks_hook(
      process.id, kernel.bootID &+ UInt64(truncatingIfNeeded: process.innerID), setup.switchesAtLocks)
    guard setup.switchesAtLocks else { return }
    if result > 0 { points.report(NodeEvent(.hookedLocks)) }
    guard result < 0 else { return }
    kernel.warn(
      "--switch-at-locks has no effect on a process of \(node.name): \(Errno(code: -result))",
      about: "locks \(node.name)")
  }

  /// A loop that only takes locks must take virtual time, because it may wait for another thread or a timer.
  private func pauseInLockLoop(_ thread: VirtualThread) -> Duration? {
    var loop: LockLoop = thread.spinWait.lockLoop
    defer { thread.spinWait.lockLoop = loop }
    loop.stopCount += 1
    if loop.stopCount.isMultiple(of: 8) {
      let time = Int(eddy_processor_time(thread.process.id))
      let start: Int = loop.startTime.take() ?? time
      guard time - start <= computationLimit.nanoseconds else {
        return notePreemption(of: thread, in: "a loop that takes locks")
      }
      loop.startTime = start
    }
    guard kernel.isInLockLoop(thread.process) else { return nil }
    kernel.resetCountdowns(of: thread.process)
    guard let pause = loop.endRound(state: { hashState(of: thread) }) else { return nil }
    // A loop in which virtual time advances at a quarter of real time ends soon enough without a preemption.
    loop.startTime? += 4 * pause.nanoseconds
    if loop.isSlowedDown {
      kernel.warn(
        "\(node.name) took a billion locks without a system call. Eddy slowed it down, so that the run can finish",
        about: "slow locks \(node.name)")
    }
    return pause
  }

  /// A hash of everything that a thread at a lock can have changed. Vector registers do not survive a function call.
  private func hashState(of thread: VirtualThread) -> Int? {
    let injected: Range<Int> =
      Int(ClockPage.address)..<Int(ClockPage.address) + Int(EDDY_INJECTED_PAGES) * MemoryMapping.pageSize
    let mappings: [MemoryMapping] = MemoryMapping.all(of: thread.process).filter {
      $0.permissions.hasPrefix("rw") && !$0.range.overlaps(injected)
    }
    let size: Int = mappings.reduce(0) { $0 + $1.range.count }
    guard (1...Self.hashedMemoryLimit).contains(size) else { return nil }
    var hasher = Hasher()
    withUnsafeBytes(of: Ptrace.registers(of: thread.id)) { hasher.combine(bytes: $0) }
    var buffer = [UInt8](repeating: 0, count: 1 << 18)
    for range in mappings.map(\.range) {
      for start in stride(from: range.lowerBound, to: range.upperBound, by: buffer.count) {
        let count: Int = min(buffer.count, range.upperBound - start)
        guard eddy_memory_read(thread.process.id, UInt64(start), &buffer, count) == count else { return nil }
        buffer[..<count].withUnsafeBytes { hasher.combine(bytes: $0) }
      }
    }
    return hasher.finalize()
  }

  /// Lets other threads run before a thread takes a lock, if the scheduler says so. The kernel model does not see the call.
  func reached(_ lock: LockCall, by thread: VirtualThread, isPreempted: Bool) -> Step {
    if let pause = pauseInLockLoop(thread) { return scheduler.sleep(thread, .emulate(0), for: pause) }
    let point = FaultPoint(call: NamedCall(.lock), object: "(\(lock.function))", site: lock.site)
    if holds(thread, at: point, resumption: .emulate(0)) { return .waits }
    if isPreempted || scheduler.switchesAtLock() { return scheduler.requeue(thread, .emulate(0)) }
    return emulate(0, thread)
  }
}
