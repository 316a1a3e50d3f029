/// The signal sets of a thread. Bit n − 1 stands for signal n.
package struct SignalSets: Equatable, Sendable {
  package var pending: UInt64 = 0
  package var blocked: UInt64 = 0
  package var ignored: UInt64 = 0
  package var caught: UInt64 = 0

  package init() {}

  /// The signals whose default action is to stop the process.
  static let stopSignals: [Int32] = [SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU]

  package static func bit(_ signal: Int32) -> UInt64 { 1 << UInt64(signal - 1) }

  /// Whether the thread has no signal to handle, and does not expect `SIGIO`, which Linux may send at any time.
  package var isSettled: Bool { (pending | Self.bit(SIGIO)) & (blocked | caught) == 0 }

  /// The lowest pending signal that would run a handler.
  func caughtSignal(blocked: UInt64) -> Int32? {
    let deliverable = pending & caught & ~blocked
    return deliverable == 0 ? nil : Int32(deliverable.trailingZeroBitCount + 1)
  }

  /// Whether a pending signal would terminate or stop the process.
  func hasDefaultAction(blocked: UInt64) -> Bool {
    let ignoredByDefault = Self.bit(SIGCHLD) | Self.bit(SIGCONT) | Self.bit(SIGURG) | Self.bit(SIGWINCH)
    return pending & ~caught & ~ignored & ~blocked & ~ignoredByDefault != 0
  }

  /// Whether a pending signal would interrupt a system call.
  func interrupts(blocked: UInt64) -> Bool {
    caughtSignal(blocked: blocked) != nil || hasDefaultAction(blocked: blocked)
  }
}

/// The kernel's `struct sigaction`.
package struct SignalAction: BitwiseCopyable, Equatable, Sendable {
  package var handler: UInt64
  package var flags: UInt64
  package var restorer: UInt64
  package var mask: UInt64

  /// Whether the action is `SIG_DFL`.
  package var isDefault: Bool { handler == 0 }
  /// Whether it is `SIG_IGN`, which survives exec.
  var isIgnored: Bool { handler == 1 }
}
