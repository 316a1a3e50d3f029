import CEddyVirtualProcess
import EddyEventLoop
import EddyRun

/// Nodes that are traced by a fork of this process, which may make the namespaces that they need. It has a channel for steps
/// and one for reports.
final class ForkedGroup {
  private let process: Int32
  private let steps: Channel.Sender
  private let reports: Channel.Receiver

  /// - Parameters:
  /// - rights: The way in which the process gets the right to make namespaces.
  ///   - make: Makes the group, in the new process.
  init(_ rights: eddy_group_rights, _ make: () -> NodeGroup) throws(Errno) {
    let steps = try Channel.open()
    let reports = try Channel.open()
    let process = eddy_group_fork(rights)
    if process == 0 { Self.serve(steps.1, reports.0, make()) }
    self.process = try Errno.check(process)
    self.steps = steps.0
    self.reports = reports.1
  }

  /// Ends all programs, and the process.
  deinit {
    try? steps.send(Packet())
    _ = eddy_group_wait(process)
  }

  func carryOut(_ step: GroupStep) -> GroupReport {
    // If the process has ended, there is no report.
    try? steps.send(Packet(step))
    if var packet = try? reports.receive() { return packet.takeReport() }
    let cause = RunFailure.Cause.crashed(status: "the process that traces it has ended")
    return GroupReport(reports: [NodeReport(node: step.steps[0].node, event: NodeEvent(failure: cause))])
  }

  /// Main loop of the new process: it carries out steps until an empty packet comes.
  private static func serve(
    _ steps: Channel.Receiver, _ reports: Channel.Sender, _ group: NodeGroup
  ) -> Never {
    while var packet = try? steps.receive(), !packet.bytes.isEmpty {
      let report = Packet(group.carryOut(packet.takeStep()))
      guard (try? reports.send(report)) != nil else { break }
    }
    group.end()
    eddy_group_exit()
  }
}
