import CEddyVirtualProcess
import EddyEventLoop
import EddyRun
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
  /// The CPU time in nanoseconds after which a thread that stops only at locks is preempted.
  private static let lockLoopLimit: Int64 = 5_000_000_000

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
    thread.spinWait.lockStopCount += 1
    if thread.spinWait.lockStopCount.isMultiple(of: 8) {
      let time = eddy_processor_time(thread.process.id)
      let start = thread.spinWait.lockStartTime ?? time
      thread.spinWait.lockStartTime = start
      if time - start > Self.lockLoopLimit {
        return notePreemption(of: thread, in: "a loop that takes locks")
      }
    }
    guard kernel.isInLockLoop(thread.process) else { return nil }
    kernel.resetCountdowns(of: thread.process)
    return thread.spinWait.countLockLoop()
  }

  /// Lets other threads run before a thread takes a lock, if the scheduler says so. The kernel model does not see the call.
  func reached(_ lock: LockCall, by thread: VirtualThread, isPreempted: Bool) -> Step {
    if let pause = pauseInLockLoop(thread) { return scheduler.sleep(thread, .emulate(0), for: pause) }
    let point = FaultPoint(kind: .lock, object: "(\(lock.function))", site: lock.site)
    if holds(thread, at: point, resumption: .emulate(0)) { return .waits }
    if isPreempted || scheduler.switchesAtLock() { return scheduler.requeue(thread, .emulate(0)) }
    return emulate(0, thread)
  }
}
