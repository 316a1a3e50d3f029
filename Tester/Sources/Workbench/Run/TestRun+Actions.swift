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

  /// Removes and returns the lines for the nodes' standard input, for a driver that injects no faults into nodes.
  public func takeDeliveries() -> [(line: [UInt8], node: Int)] {
    takeCommands().compactMap { if case .deliver(let line, let node) = $0 { (line, node) } else { nil } }
  }
}
