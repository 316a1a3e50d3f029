import EddyHistory
import EddyRun
import EddyTiming
import EddyVirtualKernel
import TesterSupport
import Testing

@testable import EddyVirtualProcesses

/// What travels to and from the fork that traces the programs of a user without privileges.
@Suite(.threaded) struct IPCMessageTests {
  @Test func aStepIsReadAsItWasWritten() {
    let commands = [
      NodeCommand(kind: .order(.resume)), NodeCommand(kind: .line, bytes: [1, 2, 3]),
      NodeCommand(kind: .clock(SkewedClock(offset: .seconds(2), drift: 7))),
      NodeCommand(kind: .clockJumps(.seconds(3))),
    ]
    let step = GroupStep(
      time: Instant(nanoseconds: 9),
      steps: [NodeStep(node: 1, commands: []), NodeStep(node: 4, commands: commands)])
    var packet = IPCMessage(IPCMessage(step).bytes)
    expectEqual("\(packet.takeStep())", "\(step)")
  }

  @Test func theEventsOfADiskAreReadAsTheyWereWritten() {
    let (first, second) = (Instant(nanoseconds: 1), Instant(nanoseconds: 2))
    let changes = [
      LostChange(
        .mappedWrite, .syncFailed, start: first, time: second, file: "é", range: 3..<5, bytes: [6],
        isTorn: true, leavesZeros: true),
      LostChange(.renaming, .directoryUnsynced, time: first, file: "a/b", formerName: "c"),
    ]
    for kind in [
      DiskEvent.Kind.sync(file: "a", start: first, outcome: .cut), .full(until: second),
      .loss(changes, omitted: 7),
    ] {
      var packet = IPCMessage(IPCMessage(DiskEvent(node: 3, time: second, kind)).bytes)
      expectEqual(packet.takeDiskEvent(), DiskEvent(node: 3, time: second, kind))
    }
  }

  @Test func aReportIsReadAsItWasWritten() {
    let causes: [RunFailure.Cause] = [
      .ended, .crashed(status: "3"), .closed(stream: "output"), .notStarted(reason: "é"),
      .processes(count: 1),
      .overlongLine(length: 2, limit: 3), .log(bytes: 4, limit: 5), .memory(bytes: 6, limit: 7),
    ]
    let events =
      causes.map(NodeEvent.init(failure:)) + [
        NodeEvent(.transmitted(to: 2, isLossy: true, packetLength: 41), "a"), NodeEvent(.called(.pause)),
      ]
    let report = GroupReport(
      reports: events.enumerated().map { NodeReport(node: $0, event: $1) },
      states: [
        NodeState(node: 0),
        NodeState(
          node: 1, nextDeadline: .zero, unreadCount: 8, unfinishedLine: [9],
          disk: DiskActivity(hasUnsynced: true, syncEnd: .zero)),
      ])
    var packet = IPCMessage(IPCMessage(report).bytes)
    let read = packet.takeReport()
    expectEqual("\(read)", "\(report)")
    expectEqual(read.reports.compactMap(\.event.failure), causes)
  }
}
