import EddyHistory
import EddyRun
import EddyTiming

/// A command of `--exec`, which runs inside the simulation.
package struct ScheduledCommand: Sendable {
  /// Since the start of the test.
  package var time: Duration
  package var node: String
  /// A line for `/bin/sh`.
  package var command: String

  package init(at time: Duration, node: String, command: String) {
    self.time = time
    self.node = node
    self.command = command
  }

  var title: String { "--exec of `\(command.visible(limit: 80))` in \(node)" }
}

/// Says when the commands of `--exec` are due, and which of them have not run to their end.
struct ExecSchedule {
  /// In the order of their times.
  private let commands: [ScheduledCommand]
  /// Time 0 of the test. Nil during the setup.
  var origin: Instant?
  private var startedCount = 0
  private var endings: [Int: CommandRun.Ending] = [:]

  init(_ commands: [ScheduledCommand] = []) { self.commands = commands.sorted { $0.time < $1.time } }

  var nextDeadline: Instant? {
    startedCount < commands.count ? origin.map { $0 + commands[startedCount].time } : nil
  }

  mutating func takeDue(at now: Instant) -> (index: Int, command: ScheduledCommand)? {
    guard let due = nextDeadline, due <= now else { return nil }
    startedCount += 1
    return (startedCount - 1, commands[startedCount - 1])
  }

  /// Returns the line for the node's log.
  mutating func noteEnd(of index: Int, _ ending: CommandRun.Ending) -> String {
    endings[index] = ending
    return
      "\(SideProgram.execLabel)`\(commands[index].command.visible(limit: 80))` \(Self.words(for: ending))"
  }

  private static func words(for ending: CommandRun.Ending) -> String {
    switch ending {
    case .exited(let code): "exited with code \(code)"
    case .broken(let reason, _): "failed (\(reason))"
    default: "did not finish, because its node was down or was killed"
    }
  }

  func warnings(nodes: [String]) -> [Diagnostic] {
    commands.enumerated().compactMap { (index, command) -> Diagnostic? in
      guard nodes.contains(command.node) else {
        return Diagnostic.warning(
          .execWithoutNode, "\(command.title) did not run: the run has no such node.", about: command.title)
      }
      guard index < startedCount else {
        return Diagnostic.warning(
          .execNotStarted, "\(command.title) did not run: the run ended before its time.",
          about: command.title)
      }
      guard let ending = endings[index] else {
        return Diagnostic.warning(
          .execUnfinished, "\(command.title) was still running when the run ended.", about: command.title)
      }
      if case .exited = ending { return nil }
      return Diagnostic.warning(
        .execFailed, "\(command.title) \(Self.words(for: ending)).", about: command.title,
        Self.words(for: ending))
    }
  }
}
