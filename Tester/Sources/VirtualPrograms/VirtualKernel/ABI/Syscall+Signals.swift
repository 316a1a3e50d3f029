/// The processes that a call may send a signal to.
package enum SignalReach: Equatable, Sendable {
  /// By its ID in the caller's PID namespace.
  case process(Int32)
  case anyProcess
  /// Also those of other nodes, or at a later time.
  case unknown
}

extension FilterRule {
  /// The calls that let a descriptor or a terminal send other signals than `SIGIO`. They stop only to be noted.
  static let signalSources: [FilterRule] = {
    // TIOCGPTN and TIOCGPTPEER, which find the other end of a new terminal.
    let requests: [UInt32] = [0x8004_5430, 0x5441]
    return [FilterRule(number: .fcntl, tests: [.argument(1, is: F_SETSIG)])]
      + requests.map { FilterRule(number: .ioctl, tests: [ArgumentTest(index: 1, range: $0...$0)]) }
  }()
}

extension Syscall {
  /// Whether it is one of ``FilterRule/signalSources``.
  package var addsSignalSource: Bool {
    let request: UInt32 = UInt32(truncatingIfNeeded: arguments[1])
    return FilterRule.signalSources.contains { $0.number == number && $0.tests[0].range.contains(request) }
  }

  /// Nil if the call signals no other process.
  package var signalReach: SignalReach? {
    switch number {
    // mq_notify(3), and the SIGURG of a Unix socket.
    case .mq_timedsend: return .unknown
    case .sendto, .sendmsg, .sendmmsg: return io.has(MSG_OOB) ? .unknown : nil
    default:
      guard let signal = sentSignal, signal != 0 else { return nil }
      // The death of a process signals its relatives.
      return number == .pidfd_send_signal || int(0) <= 0 || signal == SIGKILL ? .anyProcess : .process(int(0))
    }
  }
}
