import CEddyVirtualProcess
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyVirtualKernel

// MARK: - fork and exec

extension StopHandler {
  func forked(_ id: Int32, by thread: VirtualThread, isVFork: Bool) -> Step {
    scheduler.charge(CPUBudget.forkCost)
    table.addChild(id: id, createdBy: thread, isVFork: isVFork)
    guard !table.isOverLimit else {
      node.fail(.processes(count: ProcessTable.processLimit), exit: nil)
      return .waits
    }
    return isVFork ? .waits : run(thread)
  }

  func executed(_ thread: VirtualThread) -> Step {
    scheduler.charge(CPUBudget.execCost)
    if thread.process.threads.count > 1 { host.signalCache.forgetAll() }
    let leader = table.executed(by: thread)
    if !table.redirected.contains(leader.process.id) {
      _ = stopAtOutput(1, of: leader) || stopAtOutput(2, of: leader)
    }
    return leader === thread ? run(thread) : scheduler.requeue(leader, nil)
  }

  /// Makes a thread stop at writes to the standard streams, if a stream leads to a file or to another process. Returns whether it did.
  func stopAtOutput(_ fd: Int32, of thread: VirtualThread) -> Bool {
    let process = thread.process
    guard !setup.stopsAtOutput, process.hasClockPage, let streams = output.streams,
      host.withDuplicate(
        of: fd, in: process, { streams.isOtherChannel($0, session: table.sessions[process.id]) }) == true,
      Ptrace.addRules(FilterRule.output, to: thread.id)
    else { return false }
    table.redirected.insert(process.id)
    return true
  }
}

// MARK: - Exits

extension StopHandler {
  /// exit(2) and exit_group(2).
  func exit(_ thread: VirtualThread) -> Step {
    let process = thread.process
    if Ptrace.call(of: thread.id)?.number == .exit_group || process.threads.count == 1 {
      if breaks(atExitOf: thread) { return .waits }
      watchForCrash(atExitOf: thread)
      checkMemoryLimit()
      eddy_notifications_expect_signal(thread.id)
      Ptrace.resume(thread.id)
      return exited(process, table.reap(process))
    }
    if thread.id == process.id {
      // The tracer reaches the process's memory and descriptors through the leader, so the leader stays stopped.
      kernel.clearChildTID(of: thread)
    } else {
      Ptrace.resume(thread.id)
      Ptrace.reap(thread.id)
      // Its children get their PR_SET_PDEATHSIG.
      host.signalCache.forgetAll()
    }
    kernel.threadExited(thread)
    return .waits
  }

  /// Compares the memory of a service's processes with its `mem_limit`. Linux can reclaim the pages of files.
  func checkMemoryLimit() {
    guard let limit = setup.services?.all[node.number].memoryLimit, limit > 0, !hasExceededMemory else {
      return
    }
    func sum(_ field: String, in file: String) -> Int {
      let lines: [Substring] = table.processes.compactMap { $0.procLines(file).first { $0.hasPrefix(field) } }
      return lines.reduce(0) { $0 + (Int($1.filter(\.isNumber)) ?? 0) << 10 }
    }
    // The second counts a shared page once, but takes time for each page.
    hasExceededMemory = sum("RssAnon:", in: "status") > limit && sum("Pss_Anon:", in: "smaps_rollup") > limit
    if hasExceededMemory { points.report(NodeEvent(.exceededMemory)) }
  }

  /// A signal has terminated the process of the running thread.
  func exited(_ thread: VirtualThread, _ exit: ChildProcess.Exit) -> Step {
    let process = thread.process
    guard thread.id == process.id else {
      process.drop(thread)
      return exited(process, table.reap(process) ?? exit)
    }
    for other in process.threads where other !== thread { Ptrace.reap(other.id) }
    table.release(process)
    return exited(process, exit)
  }

  private func exited(_ process: VirtualProcess, _ exit: ChildProcess.Exit?) -> Step {
    let session = table.sessions[process.id]
    // The next program may remove what this process has written.
    node.checkHostSpace()
    output.finishTurn(hasExited: true)
    reportCrash(of: process, exit)
    if let test = table.tests.test(of: process) {
      output.noteExit(of: test, code: process.codeOfTest(exit), in: session)
    }
    table.remove(process)
    // Linux continues a process group that this exit has orphaned.
    continueProcesses()
    if table.main === process {
      node.mainProgramExited(exit)
    } else if let session, session.process === process {
      output.finish(session, CommandRun.Ending(exit))
    } else if let parent = process.parent {
      kernel.deliverSignals(to: parent)
    }
    return .waits
  }
}

extension CommandRun.Ending {
  init(_ exit: ChildProcess.Exit?) {
    let exit: ChildProcess.Exit = exit ?? .unknown
    switch exit {
    case .code(let code): self = .exited(code: Int(code))
    case .signal(let signal): self = .broken("\(exit)", signal: Int(signal.rawValue))
    case .unknown: self = .broken("\(exit)")
    }
  }
}
