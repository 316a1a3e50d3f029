import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyVirtualKernel

/// Controls stopped threads, whether ptrace or a seccomp notification has stopped them.
///
/// A request fails with `ESRCH` if the thread was killed, which the next wait reports. The C layer records any other error,
/// and ``TracedNode`` then reports the run as not reproducible. So callers need not check results.
enum Ptrace {
  typealias Registers = eddy_registers

  /// `SIGSEGV`.
  static let segmentationFault: Int32 = 11
  /// `SIGTRAP`.
  static let trap: Int32 = 5

  enum Stop {
    /// The thread is about to make an intercepted system call.
    case call
    case callReturned
    /// The thread has created a thread or a process with this ID.
    case cloned(Int32)
    case forked(Int32, isVFork: Bool)
    case executed
    case signal(Int32)
    /// The stop that `PTRACE_INTERRUPT` requests, or the first stop of a new thread.
    case interrupted
    case exited(ChildProcess.Exit)

    init(_ stop: eddy_stop) {
      self =
        switch stop.kind {
        case EDDY_STOP_CALL: .call
        case EDDY_STOP_CALL_DONE: .callReturned
        case EDDY_STOP_CLONE: .cloned(stop.detail)
        case EDDY_STOP_FORK: .forked(stop.detail, isVFork: false)
        case EDDY_STOP_VFORK: .forked(stop.detail, isVFork: true)
        case EDDY_STOP_EXEC: .executed
        case EDDY_STOP_SIGNAL: .signal(stop.detail)
        case EDDY_STOP_EXITED: .exited(.code(stop.detail))
        case EDDY_STOP_KILLED: .exited(.signal(Signal(rawValue: stop.detail)))
        default: .interrupted
        }
    }
  }

  enum WaitResult {
    case stopped(Stop)
    /// The tracer's periodic tick came before a stop.
    case tick
    /// The thread no longer exists.
    case gone
  }

  // MARK: Running and waiting

  static func resume(_ thread: Int32, signal: Int32 = 0) { _ = eddy_trace_continue(thread, signal) }

  static func runToCallEnd(_ thread: Int32) { _ = eddy_trace_step_call(thread) }

  static func interrupt(_ thread: Int32) { _ = eddy_trace_interrupt(thread) }

  static func wait(for thread: Int32, blocks: Bool = true) -> WaitResult {
    var stop = eddy_stop()
    switch eddy_trace_wait(thread, blocks, &stop) {
    case 1: return .stopped(Stop(stop))
    case 0: return .tick
    default: return .gone
    }
  }

  static func waitForFirstStop(of thread: Int32) { while case .tick = wait(for: thread) {} }

  /// Stops a running thread. Returns any other stop that comes first.
  static func stop(_ thread: Int32) -> Stop? {
    interrupt(thread)
    while true {
      switch wait(for: thread) {
      case .stopped(.interrupted): return nil
      case .stopped(let stop): return stop
      case .gone: return .exited(.signal(.kill))
      case .tick: continue
      }
    }
  }

  /// Like ``stop(_:)``, but leaves no trace if another stop comes first. Nil if the thread has not stopped.
  static func stopUnnoticed(_ thread: Int32) -> Stop? {
    var stop = eddy_stop()
    guard eddy_spin_interrupt(thread, &stop) else { return nil }
    return Stop(stop)
  }

  /// Waits until a thread has exited, and ignores its other stops.
  @discardableResult
  static func reap(_ thread: Int32) -> ChildProcess.Exit? {
    while true {
      switch wait(for: thread) {
      case .stopped(.exited(let exit)): return exit
      case .stopped: resume(thread)
      case .tick: continue
      case .gone: return nil
      }
    }
  }

  // MARK: System calls

  static func registers(of thread: Int32) -> Registers {
    var registers = Registers()
    _ = eddy_trace_get_registers(thread, &registers)
    return registers
  }

  /// The result of the call after which a thread has stopped.
  static func result(of thread: Int32) -> Int { Int(Int64(bitPattern: registers(of: thread).rax)) }

  static func setResult(_ result: Int, of thread: Int32) {
    var registers = registers(of: thread)
    registers.rax = UInt64(bitPattern: Int64(result))
    _ = eddy_trace_set_registers(thread, &registers)
  }

  /// The call before which a thread has stopped. Nil if the model does not know that call.
  static func call(of thread: Int32) -> Syscall? {
    var call = eddy_call()
    guard eddy_trace_get_call(thread, &call) == 0,
      let number = SyscallNumber(rawValue: Int32(truncatingIfNeeded: call.number))
    else { return nil }
    let all = call.arguments
    return Syscall(number, [all.0, all.1, all.2, all.3, all.4, all.5])
  }

  static func replaceCall(of thread: Int32, with call: Syscall) {
    var raw = eddy_call(call)
    _ = eddy_trace_replace_call(thread, &raw)
  }

  /// Takes a thread that has stopped after a replacement back to the stop before its original call. Returns false if the
  /// thread has exited.
  static func repeatCall(of thread: Int32, _ call: Syscall) -> Bool {
    var raw = eddy_call(call)
    return eddy_trace_repeat_call(thread, &raw) == 0
  }

  /// Restores the argument registers of a thread's original call after a replacement.
  static func restoreArguments(of thread: Int32, _ call: Syscall) {
    var raw = eddy_call(call)
    _ = eddy_trace_finish_call(thread, &raw)
  }

  /// Adds a seccomp filter to a thread that is stopped outside of a call. Returns whether that succeeded.
  static func addRules(_ rules: [FilterRule], to thread: Int32) -> Bool {
    eddy_trace_add_rules(thread, rules.map(eddy_rule.init), Int32(rules.count)) == 0
  }
}

extension Syscall {
  /// The call that a thread is in. Nil if the model does not know that call.
  init?(_ registers: Ptrace.Registers) {
    guard let number = SyscallNumber(rawValue: Int32(truncatingIfNeeded: registers.orig_rax)) else {
      return nil
    }
    self.init(
      number, [registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9])
  }
}

extension eddy_call {
  fileprivate init(_ call: Syscall) {
    let all = call.arguments
    self.init(
      number: UInt64(call.number.rawValue), arguments: (all[0], all[1], all[2], all[3], all[4], all[5]))
  }
}

extension eddy_rule {
  init(_ rule: FilterRule) {
    precondition(rule.tests.count <= 2)
    let tests = rule.tests.map {
      eddy_test(
        word: UInt32(2 * $0.index + ($0.isUpperHalf ? 1 : 0)), mask: $0.mask, low: $0.range.lowerBound,
        high: $0.range.upperBound)
    }
    self.init(
      number: UInt32(rule.number.rawValue), error: Int32(rule.error?.rawValue ?? 0),
      test_count: Int32(tests.count),
      tests: (tests.first ?? eddy_test(), tests.last ?? eddy_test()))
  }
}
