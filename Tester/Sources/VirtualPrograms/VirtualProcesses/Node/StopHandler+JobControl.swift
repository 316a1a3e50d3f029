import CEddyVirtualProcess
import EddyVirtualKernel

// SIGSTOP, SIGTSTP and SIGCONT. Linux carries out the stop, so that the parent gets the real SIGCHLD and wait status. A traced
// thread would run on regardless, so the scheduler holds it back.

extension StopHandler {
  /// Runs a call of kill(2), or of a variant, that may stop or continue processes. They have changed when it returns.
  func sendJobSignal(_ call: Syscall, by thread: VirtualThread) -> Step {
    // Taking a thread out of a notification would discard a pending SIGSTOP.
    for process in table.processes { eddy_notifications_expect_signal(process.id) }
    return step(thread, through: call, as: nil) { _ in
      continueProcesses(checksAllThreads: true)
      for process in table.processes { stopIfSignalled(process) }
      return thread.process.isStopped ? scheduler.requeue(thread, nil) : run(thread)
    }
  }

  /// Delivers a pending stop signal to a thread that waits at a call. Any other thread gets the signal in its next turn.
  func stopIfSignalled(_ process: VirtualProcess) {
    guard !process.isStopped else { return }
    for thread in process.threads where thread.blocked != nil || thread.resumption != nil {
      guard let signal = kernel.pendingStopSignal(of: thread) else { continue }
      return stopProcess(of: thread, by: signal)
    }
  }

  func stopProcess(of thread: VirtualThread, by signal: Int32) {
    let process = thread.process
    sharedHost.hasUnannouncedSignals = true
    guard eddy_trace_join_job_change(process.id, thread.id, signal) else { return }
    let isComplete = joinJobChange(of: process, besides: thread)
    scheduler.hold(process)
    kernel.processStopped(process, isReported: isComplete)
    guard !isComplete else { return }
    kernel.warn(
      "a process of \(node.name) was stopped during vfork, so its parent does not learn of the stop",
      about: "stop-in-vfork \(node.name)")
  }

  /// Releases the stopped processes that have got SIGCONT or SIGKILL. Returns whether there were any.
  ///
  /// - Parameter checksAllThreads: Whether the signal may have been sent to a single thread.
  @discardableResult
  func continueProcesses(checksAllThreads: Bool = false) -> Bool {
    let stopped = kernel.stoppedProcesses
    for process in stopped {
      if !kernel.isKilled(process) {
        let threads = process.threads.prefix(checksAllThreads ? process.threads.count : 1)
        guard threads.contains(where: { kernel.hasPendingContinue($0) }) else { continue }
        _ = joinJobChange(of: process, besides: nil)
      }
      kernel.processContinued(process)
      scheduler.release(process)
    }
    return kernel.stoppedProcesses.count < stopped.count
  }

  /// Returns whether all threads have taken part. One that waits for a vfork child cannot.
  private func joinJobChange(of process: VirtualProcess, besides first: VirtualThread?) -> Bool {
    let waiting: [Int32] = table.vforkParents.values.filter { $0.process === process }.map { $0.id }
    var ids: [Int32] = process.threads.map { $0.id }
    // A leader that called exit(2) before the other threads is still stopped at that call.
    if !ids.contains(process.id) { ids.append(process.id) }
    for id in ids where id != first?.id && !waiting.contains(id) {
      _ = eddy_trace_join_job_change(process.id, id, 0)
    }
    return waiting.isEmpty
  }
}
