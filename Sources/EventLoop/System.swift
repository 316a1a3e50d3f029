import CEddyEventLoop
package import EddyTiming

/// The kernel's services besides descriptors: clocks, entropy, and the end of this process.
public enum System {
  package static var isInputTerminal: Bool { eddy_is_terminal(0) == 1 }

  /// A monotonic clock, to which the event loop's instants and timers refer. It goes on while the machine is suspended
  /// (CLOCK_BOOTTIME), so that promises between nodes that end at a time end for this one too.
  package static var monotonicNow: Instant { Instant(nanoseconds: Int(eddy_monotonic_now())) }

  /// The time since 1970-01-01T00:00:00Z. Not monotonic: for labels only.
  public static var wallClockNow: Duration { .nanoseconds(eddy_wall_clock_now()) }

  /// 64 unpredictable bits from the kernel, for use as a seed.
  package static func entropy() throws(Errno) -> UInt64 {
    var value: UInt64 = 0
    try Errno.check(eddy_entropy(&value))
    return value
  }

  /// The thread that calls.
  package static var currentThread: UInt64 { eddy_current_thread() }

  /// A pointer that each thread has for itself; nil at first.
  package static var threadContext: UnsafeMutableRawPointer? {
    get { eddy_thread_context() }
    set { eddy_set_thread_context(newValue) }
  }

  /// From now on what is printed on standard output goes to standard error, line by line; so does what is still buffered.
  /// Duplicates of standard output that were made before are not affected.
  package static func divertStandardOutput() throws(Errno) { try Errno.check(eddy_divert_standard_output()) }

  /// Makes a write to a closed pipe fail with ``Errno/brokenPipe`` instead of ending the process.
  package static func ignoreBrokenPipes() {
    // SIGPIPE exists and may be ignored, so this cannot fail.
    _ = eddy_ignore_sigpipe()
  }

  /// Ends this process with an exit code, 0 for success. No object is released: what must be undone,
  /// such as the mode of a shared descriptor, must have been undone before.
  package static func exit(_ code: Int32) -> Never { eddy_exit_process(code) }

  /// Writes to standard error at once, for when no buffered output is left. Ignores failure.
  package static func writeToStandardError(_ text: String) {
    var text = text
    _ = text.withUTF8 { eddy_write(2, $0.baseAddress!, $0.count) }
  }
}

/// A signal's number.
package struct Signal: RawRepresentable, Hashable, Sendable {
  /// The number, such as 15 for SIGTERM.
  package let rawValue: Int32

  /// The signal of this number.
  package init(rawValue: Int32) { self.rawValue = rawValue }

  /// SIGHUP: the terminal was closed.
  package static let hangUp = Signal(rawValue: EDDY_SIGHUP)
  /// SIGINT: Control-C.
  package static let interrupt = Signal(rawValue: EDDY_SIGINT)
  /// SIGTERM: a request to end, which a process may handle.
  package static let terminate = Signal(rawValue: EDDY_SIGTERM)
  /// SIGKILL: ends a process, which cannot handle it.
  package static let kill = Signal(rawValue: EDDY_SIGKILL)
  /// SIGPIPE: a write to a closed pipe.
  package static let brokenPipe = Signal(rawValue: EDDY_SIGPIPE)
  /// SIGSTOP: pauses a process, which cannot handle it.
  package static let stop = Signal(rawValue: EDDY_SIGSTOP)
  /// SIGCONT: resumes a paused process.
  package static let `continue` = Signal(rawValue: EDDY_SIGCONT)
}

extension Signal: CustomStringConvertible {
  /// The number and the name, such as `11 (SIGSEGV)`.
  package var description: String {
    eddy_signal_name(rawValue).map { "\(rawValue) (SIG\(String(cString: $0)))" } ?? "\(rawValue)"
  }
}
