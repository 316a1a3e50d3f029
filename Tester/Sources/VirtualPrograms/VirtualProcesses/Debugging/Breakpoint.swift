package import EddyHistory
package import EddyTiming

/// Where a replay stops, and what is done there. The run does not continue afterwards.
package struct Breakpoint {
  package enum Trigger: Equatable {
    /// After everything that happens up to the time.
    case time
    /// At the time, just before the signal kills a process of a node, or before its main program or a test command fails.
    /// With `killsChild`, the signal may hit any process, and a shell reports it as its exit code.
    case exit(node: Int, signal: Int32?, killsChild: Bool)
    /// At the time, just before a process of a node writes that an assertion has failed.
    case assertion(node: Int, id: String)
  }

  /// On the run's clock, which includes the setup.
  package var time: Instant
  package var trigger: Trigger
  package var inspection: Inspection

  package init(at time: Instant, on trigger: Trigger, _ inspection: Inspection) {
    self.time = time
    self.trigger = trigger
    self.inspection = inspection
  }
}

/// What is done in a stopped node, in the order of the properties.
package struct Inspection {
  package var node: Int
  package var printsStacks = false
  /// The absolute path of the core file to write.
  package var corePath: String?
  /// The name or the ID of the process for the stacks and the core file.
  package var process: String?
  /// Nil for no command, and empty for a shell.
  package var command: [String]?
  /// The stored run, which a command on the host's files sees read-only.
  package var storedRun: String?
  /// The node's last log lines before its failure, which stand in for the stacks of a program that has shut down.
  package var lastLines: [String] = []
  /// The time in the shell's prompt.
  package var timeLabel = ""
  /// Whether the shell becomes the terminal's foreground job.
  var takesTerminal = false

  package init(node: Int) { self.node = node }
}

/// A replay with a breakpoint, and its result.
package final class DebugSession {
  package struct Result {
    package var exitCode: Int32
    /// Why the inspection has failed. Nil if it has not.
    package var problem: String?
  }

  package let breakpoint: Breakpoint
  /// Called once with the log so far, when the replay comes to the breakpoint's time.
  package var willStop: (([LogLine]) -> Void)?
  /// Nil if the run has not stopped at the breakpoint.
  package internal(set) var result: Result?

  package init(_ breakpoint: Breakpoint) { self.breakpoint = breakpoint }
}
