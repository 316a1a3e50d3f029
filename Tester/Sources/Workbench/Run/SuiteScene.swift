package import EddyHistory
package import EddyNetwork

/// What happens in one run of `--suite`. All randomness is the same in every scene, so a run equals the baseline until its fault.
package struct SuiteScene: Hashable, Sendable {
  /// A `message` is the ID of a TCP write in the baseline. The suite is held from that write on, except in the last four.
  package enum Fault: Hashable, Sendable {
    /// A service is killed, or cut off from all but the suite. The suite runs up to three times meanwhile.
    case outage(String, isPartition: Bool)
    /// The connection ends at the write.
    case cut(message: Int, by: ConnectionCut = .reset)
    /// The receiver is killed before it reads the write.
    case killReceiver(message: Int)
    /// The sender is killed right after the write, which still arrives.
    case killSender(message: Int)
    /// A control with only the hold.
    case hold(message: Int)
    /// A control in which the suite is killed after its write.
    case interrupt(message: Int)
    /// A control in which every request of the suite gets a reset, from this one on.
    case disconnect(message: Int)
    /// A control in which the suite is killed after the write of ``SuiteScene/senderQuery``.
    case findSender
    case scouting(Scouting)
  }

  /// Asks for the stack of the thread that makes a write. From there on, the run may differ from the baseline.
  package struct SenderQuery: Hashable, Sendable {
    package let message: Int
    /// The line of that message.
    package let segment: [UInt8]
    package let node: Int

    package init(message: Int, segment: [UInt8], node: Int) {
      (self.message, self.segment, self.node) = (message, segment, node)
    }
  }

  /// Many resets, which are chosen while the suite runs. Only the thread of that one run calls it.
  package final class Scouting: Hashable, @unchecked Sendable {
    /// Whether to lose a segment, given the journal of the earlier ones.
    package let loses: (MessageRecord, Journal) -> Bool
    /// Called after each pass.
    package let needsAnotherPass: () -> Bool

    package init(loses: @escaping (MessageRecord, Journal) -> Bool, needsAnotherPass: @escaping () -> Bool) {
      (self.loses, self.needsAnotherPass) = (loses, needsAnotherPass)
    }

    package static func == (a: Scouting, b: Scouting) -> Bool { a === b }
    package func hash(into hasher: inout Hasher) {}
  }

  /// Nil for the baseline, which ends at once if its first pass fails in more than some tests.
  package var fault: Fault?
  /// The tests that fail in the baseline.
  package var failingTests: Set<String> = []
  /// Whether the TCP connections within the suite's service cross the network, so that faults can hit them.
  package var exposesLoopback: Bool = false
  package var senderQuery: SenderQuery?
  /// The least length of the hold; nil for no hold.
  package var holdTime: Duration? = .seconds(30)
  /// Otherwise the run ends with its test pass.
  package var testsRecovery: Bool = true
  /// Added to the wait before the recovery passes.
  package var extraWait: Duration = .zero
  /// A pass that takes longer, without its hold, is killed as overdue. Nil for an hour.
  package var passLimit: Duration?

  package init(fault: Fault? = nil) { self.fault = fault }
}
