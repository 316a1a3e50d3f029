package import EddyHistory

extension TestRun {
  /// A request to one of Eddy's own drivers.
  package enum Command {
    /// Write a line, given without newline, to a node's standard input.
    case deliver(line: [UInt8], node: Int)
    case order(NodeOrder, node: Int)
    case setHostFaults(HostFaults)
    /// Reset or split this share of the TCP writes. Only for programs in virtual time.
    case setTCPFault(MessageFate, LinkShares)
    /// Let the forwarded DNS queries of these services time out, and no others.
    case setSlowDNS(Set<Int>)
    /// Start or kill a test command or a health check. Only in a self-driven test.
    case startSide(SideProgram, node: Int)
    case killSide(SideProgram.Purpose, node: Int)
  }

  /// Whether the hosts inject the faults that they draw themselves: those of disks and of wall clocks.
  package enum HostFaults {
    /// Before and after the other faults.
    case off
    case on
    /// In a quiet period.
    case suspended
  }

  /// A request to the driver. The cases are fixed, so that a driver can switch over them.
  public enum Action {
    /// Start a node's program. Its `init` follows.
    case start(node: Int)
    /// Write a line, given without newline, to a node's standard input.
    case deliver(line: [UInt8], node: Int)
    /// Kill a node, as with SIGKILL. A loss of power is this action too, also for a node that is down.
    case kill(node: Int)
    /// Pause a node, as with SIGSTOP.
    case pause(node: Int)
    /// Resume a paused node, as with SIGCONT.
    case resume(node: Int)
  }

  /// Removes and returns what the driver is to do, in order.
  public func takeActions() -> [Action] {
    takeCommands().compactMap { command -> Action? in
      switch command {
      case .deliver(let line, let node): .deliver(line: line, node: node)
      case .order(.start, let node): .start(node: node)
      case .order(.pause, let node): .pause(node: node)
      case .order(.resume, let node): .resume(node: node)
      // After SIGTERM, the kill follows at the end of the grace period.
      case .order(let order, let node): order.endsAtOnce ? Action.kill(node: node) : nil
      case .setHostFaults, .setTCPFault, .setSlowDNS, .startSide, .killSide: nil
      }
    }
  }
}
