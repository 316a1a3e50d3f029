package import EddyProgramOutput
package import EddyTiming
package import EddyWire

/// Who has written a line. The numbers only tell writers apart, and follow from the seed.
package struct EventWriter: Hashable, Sendable {
  package var node: Int
  /// The index of its command in ``TestRecord/commands``; nil for a service's own program and its health check.
  package var command: Int?
  package var process: Int
  package var thread: Int

  package init(node: Int, command: Int? = nil, process: Int = 0, thread: Int = 0) {
    (self.node, self.command, self.process, self.thread) = (node, command, process, thread)
  }
}

/// What programs have asserted and said during a run, and how its commands and services have ended.
package struct TestRecord: Sendable {
  /// In the order of time once ``since(_:)`` has sorted them: a new record of guidance replaces an earlier one in place.
  package var observations: [Observation] = []
  /// In the order of their starts.
  package var commands: [CommandRun] = []
  /// The services that have ended by themselves, in the order of time. The name is that of the program.
  package var endedServices: [CommandRun] = []
  /// The commands that could have run, by their nodes and names. A sweep lists those that never did.
  package var knownCommands: [CommandRun] = []
  /// In the order of time. They are neither stored nor part of the digest.
  package var newContainers: [NewContainer] = []
  /// Likewise. A stored run has them in its explanations.
  package var failureWaits: [FailureWaits] = []

  package init() {}

  package var isEmpty: Bool { observations.isEmpty && commands.isEmpty && endedServices.isEmpty }

  /// Whether it has passes of `--suite`.
  package var hasPasses: Bool { commands.contains { $0.pass != nil } }

  /// The same with times that count from `origin`.
  package func since(_ origin: Instant) -> TestRecord {
    func moved(_ time: Instant) -> Instant { Instant(nanoseconds: time.nanoseconds - origin.nanoseconds) }
    func moved(_ runs: inout [CommandRun]) {
      for index in runs.indices {
        (runs[index].start, runs[index].end) = (moved(runs[index].start), moved(runs[index].end))
        runs[index].hold = runs[index].hold.map { moved($0.lowerBound)..<moved($0.upperBound) }
      }
    }
    var record = self
    for index in observations.indices { record.observations[index].time = moved(observations[index].time) }
    record.observations.sort { $0.time < $1.time }
    moved(&record.commands)
    moved(&record.endedServices)
    for (index, container) in newContainers.enumerated() {
      record.newContainers[index].time = moved(container.time)
      record.newContainers[index].staleCallers = container.staleCallers.mapValues {
        (time: Instant) -> Instant in moved(time)
      }
    }
    record.failureWaits = failureWaits.map {
      FailureWaits(
        time: moved($0.time), node: $0.node, command: $0.command, waits: $0.waits.map { $0.since(origin) })
    }
    return record
  }
}

/// One execution of a test command, or of a service's program.
package struct CommandRun: Sendable, Equatable {
  package enum Ending: Sendable, Equatable {
    case exited(code: Int)
    /// A signal has ended it, or it could not be started. The words say which, such as `SIGSEGV`.
    case broken(String, signal: Int? = nil)
    /// It was killed with its service or at the end of the run. That is no failure.
    case killed
    /// It had not ended when the run stopped waiting for it.
    case overdue
    /// A service did not pass its health check again after the faults. The words say how the last check ended.
    case unhealthy(String)
    /// A service exited, and its restart policy started it again. That is no failure.
    case restarted(code: Int)
    /// A service kept exiting. The code is that of its last exit.
    case crashLoop(code: Int, restarts: Int)
    /// A service exited, and the services that wait for it do not require it. That is no failure.
    case optional(code: Int)
    /// It has failed, although its own exit does not fail a run. The words say how, and the code is that of what failed.
    case failed(String, code: Int)

    /// The code that Docker reports for an exit, or for a death by a signal; nil for other endings.
    package var exitCode: Int? {
      switch self {
      case .exited(let code), .failed(_, let code): return code
      case .broken(_, let signal): return signal.map { 128 + $0 }
      default: return nil
      }
    }

    /// Whether a signal has ended the program, or the child of a shell.
    package var isBySignal: Bool { (129...159).contains(exitCode ?? 0) }

    /// Whether a child process has crashed, and the program has run on.
    package var isOfChild: Bool { if case .failed = self { isBySignal } else { false } }

    /// What a program did: `exited with code 1`.
    package var inWords: String {
      switch self {
      case .exited(let code), .restarted(let code), .crashLoop(let code, _), .optional(let code):
        "exited with code \(code)"
      case .broken(let words, _): "failed (\(words))"
      case .failed(let words, _): words
      case .killed, .overdue, .unhealthy: "was killed"
      }
    }

    /// The form that digests hash, which must not change.
    package var digestText: String {
      guard case .broken(let words, _) = self else { return "\(self)" }
      return "broken(\(words.debugDescription))"
    }
  }

  /// What a run of the command of `--suite` is for.
  package enum Pass: String, Sendable {
    /// It meets the fault, if there is one.
    case test
    /// It shows whether the services work again.
    case recovery
  }

  /// The bug that a failed pass shows. It follows from a comparison with other runs, so the record has to keep it.
  package struct Finding: Sendable, Equatable {
    /// The two parts of its signature.
    package let name: String
    package let detail: String
    package let story: String
    /// The IDs of the messages of the story's calls.
    package let messages: [Int]
    /// Where the test has failed, on the host. Empty and 0 if that is not known.
    package var file: String = ""
    package var line: Int = 0
    /// The other names by which a known failure can refer to it.
    package var aliases: [String] = []
    /// Nil unless it is an unsafe retry of a client. All of those are one finding.
    package var repeatedCommand: String?

    package init(name: String, detail: String, story: String, messages: [Int]) {
      self.name = name
      self.detail = detail
      self.story = story
      self.messages = messages
    }
  }

  package var node: Int
  /// The name of its file.
  package var name: String
  package var start: Instant
  package var end: Instant
  package var ending = Ending.killed
  /// The last lines of its output, after the earlier ones that report a crash or a failed test.
  package var output: [String] = []
  /// Its command line, which may tell a test runner to stop early. It is not stored.
  package var arguments: [String] = []
  /// The line with which a service said why it ended, which may be empty. Nil for commands and in old files.
  package var lastWords: String?
  /// Nil unless it is the command of `--suite`, whose failure alone is no anomaly.
  package var pass: Pass?
  /// Whether the pass has failed only in tests that also fail without faults. It is not stored.
  package var failsOnlyAsUsual: Bool = false
  /// When the pass was held after its fault. That is no part of the digest.
  package var hold: Range<Instant>?
  package var finding: Finding?
  /// What may be a bug, although the rules of `--suite` cannot tell, or although Eddy may have caused it.
  package var suspicion: Finding?
  /// The threads of an overdue program, if all of them were waiting for each other; otherwise empty.
  package var deadlock: [String] = []

  /// Where it has crashed. That is no part of the digest.
  package var site: CrashSite?
  /// The signal with which a descendant of a failed program has crashed, such as `SIGSEGV`. It is not stored.
  package var childSignal: String?

  /// It is not stored.
  package var tests: TestOutcome = TestOutcome()

  /// Whether a pass of `--suite` counts as passed.
  package var isPassed: Bool { ending == .exited(code: 0) || failsOnlyAsUsual }

  /// The lines to show. ``output`` may end with a signal handler's report instead.
  package var quote: [String] { site?.output ?? output }

  /// The line that says why it has ended.
  package var message: String? { lastWords ?? FailureMessage(output, isKilled: ending.isBySignal).ofCommand }

  /// Whether lines such as `FAIL: too late` in its output are failed checks.
  package var mayBeScript: Bool { lastWords.map(FailureMessage.endsScript) ?? true }

  /// Fails a program that has exited with code 0 after a test had failed.
  package mutating func failIfTestsFailed() {
    guard ending == .exited(code: 0), let failure = tests.failure else { return }
    ending = .failed("\(failure), but exited with code 0", code: 1)
  }

  package init(node: Int, name: String, start: Instant) {
    (self.node, self.name, self.start, end) = (node, name, start, start)
  }
}

/// A line that a program has written for the test, at its instant.
package struct Observation: Sendable {
  package enum Kind: Sendable {
    case assertion(Assertion)
    /// Any other object, by its key: the end of the set-up, guidance, or an event of the program's own.
    case event(name: String, RawJSON)
  }

  package var time: Instant
  package var node: Int
  /// The index of its command in ``TestRecord/commands``; nil for a service's own program.
  package var command: Int?
  package var kind: Kind
  /// The number of lines that it stands for: itself, and later ones of its sort that are not kept.
  package var count = 1

  package init(_ kind: Kind, time: Instant, node: Int, command: Int? = nil) {
    (self.kind, self.time, self.node, self.command) = (kind, time, node, command)
  }

  /// The name of the event for a call of `eddy-ctl`. Its value is the command line.
  package static let actionName = "eddy_control"

  /// The command line of such an event; nil for other observations.
  package var action: String? {
    guard case .event(let name, let raw) = kind, name == Self.actionName else { return nil }
    let value: JSONValue = raw.decoded()
    return value.text
  }
}

/// An evaluation of an assertion, or its entry in a program's catalogue.
package struct Assertion: Sendable {
  package enum Kind: String, Sendable {
    case always, sometimes, reachable, unreachable
    case alwaysOrUnreachable = "always-or-unreachable"
  }

  package var kind: Kind
  package var id: String
  package var message: String
  /// Nil for an entry of the catalogue.
  package var condition: Bool?
  package var file = ""
  package var line = 0
  package var function = ""
  package var details: RawJSON?

  package init(_ kind: Kind, id: String, message: String, condition: Bool?) {
    (self.kind, self.id, self.message, self.condition) = (kind, id, message, condition)
  }

  /// Whether this evaluation fails its run.
  package var fails: Bool {
    switch kind {
    case .always, .alwaysOrUnreachable: condition == false
    case .unreachable: condition != nil
    case .sometimes, .reachable: false
    }
  }
}
