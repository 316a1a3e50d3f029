import CEddyVirtualProcess
import EddyEventLoop
import EddyRun
import EddyVirtualKernel

// `--switch-at-locks`. The hooks of eddy_locks.h stop a thread before it calls a lock function of the C library.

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
  private static let freeLockStopLimit = 1_000

  /// Hooks the locks of a process that gets a second thread. By then its C library is loaded.
  func hookLocks(of process: VirtualProcess) {
    guard setup.switchesAtLocks, process.threads.count == 1 else { return }
    let result = eddy_locks_hook(process.id, kernel.bootID &+ UInt64(truncatingIfNeeded: process.innerID))
    if result > 0 { points.report(NodeEvent(.hookedLocks)) }
    guard result < 0 else { return }
    kernel.warn(
      "--switch-at-locks has no effect on a process of \(node.name): \(Errno(code: -result))",
      about: "locks \(node.name)")
  }

  /// Lets other threads run before a thread takes a lock, if the scheduler says so. The kernel model does not see the call.
  func reached(_ lock: LockCall, by thread: VirtualThread, isPreempted: Bool) -> Step {
    let point = FaultPoint(kind: .lock, object: "(\(lock.function))", site: lock.site)
    if holds(thread, at: point, resumption: .emulate(0)) { return .waits }
    // A loop that only takes locks must take virtual time, because it may wait for a timer.
    thread.spinWait.lockStopCount += 1
    if thread.spinWait.lockStopCount > Self.freeLockStopLimit {
      scheduler.charge(CPUBudget.lockLoopCost)
      if let delay = scheduler.charge(.sched_yield, to: thread) {
        return scheduler.sleep(thread, .emulate(0), for: delay)
      }
    }
    if isPreempted || scheduler.switchesAtLock() { return scheduler.requeue(thread, .emulate(0)) }
    return emulate(0, thread)
  }
}
