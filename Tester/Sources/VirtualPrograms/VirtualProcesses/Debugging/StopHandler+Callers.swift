import CEddyVirtualProcess
import EddySimulatedRuns
import EddyVirtualKernel

// Asks CPython for the stack of a thread. That changes the run, so only reruns that need nothing else do it.

extension StopHandler {
  /// Passes the description of a stopped thread to `take`. If CPython can improve it, it does so again when the thread has run.
  ///
  /// - Returns: What is left to do of `resumption`.
  func describe(_ thread: VirtualThread, resuming resumption: Resumption?, take: @escaping (Caller) -> Void)
    -> Resumption?
  {
    let native = Caller(thread)
    take(native)
    var python: eddy_python = eddy_python_find(thread.process.id)
    guard python.run_string != 0, thread.process.hasClockPage else { return resumption }
    switch resumption {
    case .restart?: _ = eddy_trace_restart_call(thread.id)
    case .emulate(let result)?: _ = eddy_trace_skip_call(thread.id, Int64(result))
    case nil: break
    case .decide?, .passThrough?: return resumption
    }
    guard eddy_python_describe_stack(thread.id, &python) else { return nil }
    awaitedStack = { take(Caller(python: $0, fallback: native)) }
    return nil
  }

  /// Reports the stack of a thread that is about to write the segment that the run has asked for. Returns whether its turn is over.
  func holdsAsSender(_ thread: VirtualThread) -> Bool {
    guard let call = Ptrace.call(of: thread.id), [.sendto, .sendmsg, .write, .writev].contains(call.number),
      kernel.net.takesExpectedSegment(call.fd, of: thread.process)
    else { return false }
    let rest: Resumption? = describe(thread, resuming: .restart) { [report = points.report] caller in
      var message = IPCMessage()
      message.put(list: caller.stack) { (message, frame) in
        for text in [frame.text, frame.file] { message.put(bytes: Array(text.utf8)) }
      }
      report(NodeEvent(.foundSender, bytes: message.bytes))
    }
    scheduler.sleep(thread, rest, for: .microseconds(1))
    return true
  }

  /// Returns whether the call is CPython's answer. The models do not see it.
  func takesStack(from call: Syscall, of thread: VirtualThread) -> Bool {
    guard call.number == .write, call.fd == PythonSites.channel, let take = awaitedStack.take() else {
      return false
    }
    var bytes = [UInt8](repeating: 0, count: Int(min(call.arguments[2], 16_384)))
    if bytes.withUnsafeMutableBytes({ host.read(thread.process, at: call.arguments[1], into: $0) }) {
      take(bytes)
    }
    _ = emulate(bytes.count, thread)
    return true
  }
}
