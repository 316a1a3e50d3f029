import EddyHistory
import EddyRun
import EddyTiming
import EddyVirtualKernel
import EddyWire

// Recognizes the stop at which a program is about to fail. These checks do not change a run.

extension StopHandler {
  private static let longestAssertion = 1 << 20

  /// The trigger, if it applies to this node at this instant.
  private var trigger: Breakpoint.Trigger? {
    guard didHitBreakpoint != nil, let breakpoint = setup.breakpoint else { return nil }
    return breakpoint.time == scheduler.now + scheduler.lag ? breakpoint.trigger : nil
  }

  /// Each of these functions returns whether the breakpoint was hit. The thread must then stay stopped.
  func breaks(atSignal signal: Int32, to thread: VirtualThread) -> Bool {
    guard case .exit(_, signal?, let killsChild) = trigger, killsChild || decidesVerdict(thread.process)
    else { return false }
    // Runtimes such as the JVM handle SIGSEGV all the time.
    let signals = host.signals(of: thread)
    guard (signals.caught | signals.ignored) & SignalSets.bit(signal) == 0 else { return false }
    didHitBreakpoint?(thread, signal)
    return true
  }

  func breaks(atExitOf thread: VirtualThread) -> Bool {
    guard case .exit = trigger, let call = Ptrace.call(of: thread.id) else { return false }
    let isFailure = call.arguments[0] & 0xFF != 0 || setup.onExit == .fail
    guard isFailure, decidesVerdict(thread.process) else { return false }
    didHitBreakpoint?(thread, 0)
    return true
  }

  func breaks(at call: Syscall, of thread: VirtualThread) -> Bool {
    guard case .assertion(_, let id) = trigger, call.number == .write else { return false }
    var bytes = [UInt8](repeating: 0, count: Int(min(call.arguments[2], UInt64(Self.longestAssertion))))
    guard bytes.withUnsafeMutableBytes({ host.read(thread.process, at: call.arguments[1], into: $0) }),
      bytes.split(separator: UInt8(ascii: "\n")).contains(where: { Self.isFailure($0, of: id) })
    else { return false }
    didHitBreakpoint?(thread, 0)
    return true
  }

  /// Whether a process is the node's main program or a test command.
  private func decidesVerdict(_ process: VirtualProcess) -> Bool {
    guard let session = table.sessions[process.id], case .command = session.purpose else {
      return table.main === process
    }
    return session.process === process
  }

  private static func isFailure(_ line: ArraySlice<UInt8>, of id: String) -> Bool {
    guard
      let assertion = (try? JSONValue(parsing: String(decoding: line, as: UTF8.self)))?["antithesis_assert"],
      (assertion["id"] ?? assertion["message"])?.text == id, assertion["hit"] != false
    else { return false }
    return assertion["condition"] == false || assertion["assert_type"] == "reachability"
  }
}
