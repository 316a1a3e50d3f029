import EddyHistory
package import EddyRun
import EddyText
import EddyTiming
package import EddyVirtualDisk

/// What the only node of a run has reported, and the states that a crash of it can leave.
package final class NodeRecording {
  fileprivate struct Step {
    let time: Instant
    /// A digest of all input that the node has got.
    let input: UInt64
    var reports: [NodeReport]
    let state: NodeState
  }

  package let blobs: BlobFile
  fileprivate private(set) var steps: [Step] = []
  /// For each crash point: its step, the number of that step's reports before it, and its call.
  fileprivate private(set) var points: [(step: Int, reportCount: Int, call: NodeEvent)] = []
  private var input: UInt64 = 0

  package init(savingInto blobs: BlobFile) { self.blobs = blobs }

  /// A run may start over.
  func reset() { (steps, points, input) = ([], [], 0) }

  func add(_ step: GroupStep, _ answer: GroupReport) {
    input = step.digestOfInput(after: input)
    guard let state = answer.states.first, !answer.reports.isEmpty else { return }
    var reports: [NodeReport] = []
    for report in answer.reports {
      switch report.event.kind {
      case .trapped(.crashPoint): points.append((steps.count, reports.count, report.event))
      case .trapped: break
      default: reports.append(report)
      }
    }
    steps.append(Step(time: step.time, input: input, reports: reports, state: state))
  }
}

/// Stands in for a node up to its crash, by repeating a ``NodeRecording``. The real program starts only for the recovery.
///
/// Each step is repeated only after the input that it had. So if a run differs from the recorded one, its fault never starts.
package struct Playback {
  private enum Stage { case beforeCrash, crashed, restarted }

  private let recording: NodeRecording
  private let crash: StateTrial
  /// Whether the program has to start at all. Otherwise the state is checked without it.
  private let restarts: Bool
  private var stage: Stage = .beforeCrash
  private var next: Int = 0
  private var input: UInt64 = 0
  private var state = NodeState(node: 0)
  private var running: [SideProgram.Purpose?] = []
  /// What the node's host must know when it starts.
  private var settings = GroupStep(time: .zero, steps: [NodeStep(node: 0, commands: [])])

  package init(of recording: NodeRecording, until crash: StateTrial, restarts: Bool) {
    (self.recording, self.crash, self.restarts) = (recording, crash, restarts)
  }

  var blobs: BlobFile { recording.blobs }

  package var snapshot: DiskSnapshot { DiskSnapshot(crash.state.snapshot, in: recording.blobs) }

  /// Leaves in `step` what the real node has to do. Its first step also restores its disk.
  mutating func answer(_ step: inout GroupStep) -> GroupReport {
    guard stage != .restarted else { return GroupReport() }
    let commands: [NodeCommand] = step.steps.flatMap(\.commands)
    var reports: [NodeReport] = []
    settings.endpoints += step.endpoints
    for (index, command) in commands.enumerated() {
      switch command.kind {
      case .order(.start) where stage == .crashed && restarts:
        let restore = NodeCommand(kind: .restore(crash.state, output: crash.output))
        step.steps = [
          NodeStep(node: 0, commands: settings.steps[0].commands + [restore] + commands[index...])
        ]
        (step.endpoints, stage) = (settings.endpoints, .restarted)
        return GroupReport(reports: reports)
      case .order(.start) where stage == .crashed:
        reports.append(NodeReport(node: 0, event: NodeEvent(.started)))
      case .order(.kill), .order(.cutPower):
        for purpose in exchange(&running, with: []).reversed() {
          let end = NodeEvent(.ended(purpose), bytes: IPCMessage(.killed, output: []).bytes)
          reports.append(NodeReport(node: 0, event: end))
        }
        settings.steps[0].commands.append(command)
      case .startSide(let purpose): running.append(purpose)
      case .order, .line, .segment, .callTraps: break
      default: settings.steps[0].commands.append(command)
      }
    }
    input = step.digestOfInput(after: input)
    (step.steps, state.nextDeadline) = ([], nil)
    while stage == .beforeCrash, recording.steps[next].input == input {
      guard recording.steps[next].time <= step.time else {
        state.nextDeadline = recording.steps[next].time
        break
      }
      reports += repeatStep()
    }
    return GroupReport(reports: reports, states: [state])
  }

  private mutating func repeatStep() -> [NodeReport] {
    let (step, point) = (recording.steps[next], recording.points[crash.point])
    var reports: [NodeReport] = step.reports
    if next == point.step {
      // The rule of the fault counts the calls before its own.
      let call = NodeReport(node: 0, event: NodeEvent(.trapped(.rule(0)), bytes: point.call.bytes))
      reports.replaceSubrange(point.reportCount..., with: repeatElement(call, count: crash.ordinal))
      stage = .crashed
    }
    for report in reports {
      if case .started = report.event.kind { running.insert(nil, at: 0) }
      if case .ended(let purpose) = report.event.kind { running.removeAll { $0 == purpose } }
    }
    (state, next) = (step.state, next + 1)
    state.nextDeadline = nil
    return reports
  }
}

extension GroupStep {
  fileprivate func digestOfInput(after earlier: UInt64) -> UInt64 {
    steps.flatMap(\.commands).reduce(earlier) { (digest: UInt64, command: NodeCommand) -> UInt64 in
      switch command.kind {
      case .order, .line, .segment, .startSide: (command.bytes + [0]).fnv1a(after: digest &+ 1)
      default: digest
      }
    }
  }
}
