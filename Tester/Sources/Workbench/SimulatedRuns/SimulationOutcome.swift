public import EddyCheckers
public import EddyHistory
import EddyNetwork
import EddyRaftLab
public import EddyRun
import EddySimulation
package import EddyTiming

/// The outcome of a simulated run.
public struct SimulationOutcome: ConditionEffects {
  /// The plan that was run.
  public let plan: SimulationPlan
  /// The finished run.
  public let run: TestRun
  /// The nodes' log lines.
  public let log: [LogLine]
  /// The nodes' states after each step that changed them. Empty unless they were asked for.
  package internal(set) var states = RecordedStates()
  /// The results of all checkers.
  public internal(set) var results: Results
  /// The workload's checker.
  package let checker: any Checker
  /// Whether another run gives the same messages; nil for Eddy's own nodes, whose runs always do.
  package var reproducibility: Reproducibility?
  /// The beginning of the last output line of the program that failed, if the line has no newline; otherwise empty.
  package internal(set) var unfinishedLine: [UInt8] = []
  /// How the driver has ended the run, unless it was aborted.
  var driverEnding: RunVerdict.Ending = .complete
  /// The services whose exit codes are the result, if the test has no test commands.
  var testServices: [Int] = []
  /// Sentences on the course of a self-driven test.
  package var notes: [Diagnostic] = []
  /// Sentences that say how the simulation may have caused a failure, if that needs no fault.
  package var simulationHint: [String] = []
  /// When one of its programs first reported that the setup is complete.
  package var setupTime: Instant?
  package var isSetupSaid: Bool { setupTime != nil }
  /// Whether the run did not wait for that report. The plan's command alone could wait, and give another run.
  package var isSetupIgnored = false
  package var command: String { isSetupIgnored ? "\(plan.command) --awaits-setup false" : plan.command }
  /// Nil unless the run had a fault of `--suite`.
  package var suiteCoverage: SuiteCoverage?
  /// Whether this is the trial run, which ends with its setup.
  package var isTrial = false
  /// The call of `eddy-ctl` at which the run has ended, in quotes, and what the run lacked for it.
  package var unmetNeed: (need: ControlNeed, call: String)?
  /// The `--date` that a failed run needs, because a program has rejected a certificate.
  package var neededDate: Int?
  /// Whether `--switch-at-locks` has reached any process.
  package var hasHookedLocks = false
  package var delays = DelayRecord()
  /// What ``SuiteScene/senderQuery`` has found, from the inside out.
  package var senderStack: [SourceFrame] = []
  package var delaySiteCount: Int { delays.sites.count }
  /// How often the wall clock of a program has jumped before the last check.
  package var clockJumpCount = 0
  /// The call into a built-in node that was known to trap.
  package var trap: NodeCalls.Trap?
  /// The number of the signal that has cut the run short. Its results then mean nothing.
  package var interruption: Int32?

  init(plan: SimulationPlan, _ cluster: SimulatedRun, checker: any Checker) {
    self.plan = plan
    self.checker = checker
    run = cluster.run
    log = cluster.log
    results = Results(of: cluster.run, checker: checker)
    reproducibility = cluster.reproducibility
    unfinishedLine = cluster.unfinishedLine
    states = cluster.states
  }

  /// The failure that ended the run early; nil if there was none.
  public var failure: RunFailure? { run.failure }

  /// A digest of the history: FNV-1a of the bytes of its file. Two runs with the same digest almost certainly
  /// have the same history. Of a self-driven test it covers the commands and the events too.
  public var digest: UInt64 {
    var digest: UInt64 = [].fnv1a()
    func add(_ bytes: some Sequence<UInt8>) { digest = bytes.fnv1a(after: digest) }
    HistoryFile.encode(run.history) { add($0) }
    // A test of elections may have an empty history.
    for change in run.policy.requiresRaftStates ? run.raftTrace.changes : [] {
      add("\(change.node) \(change.time.nanoseconds) \(change.state?.term ?? 0)".utf8)
    }
    guard plan.options.isSelfDriven else { return digest }
    let record = run.testRecord
    for command in record.commands + record.endedServices {
      add(
        "\(command.name) \(command.start.nanoseconds) \(command.end.nanoseconds) \(command.ending.digestText)"
          .utf8)
    }
    for observation in record.observations {
      add("\(observation.node) \(observation.time.nanoseconds)".utf8)
      // A fix may change nothing but the result of an assertion.
      if case .assertion(let assertion) = observation.kind, assertion.fails { add(assertion.id.utf8) }
    }
    add("\(run.network.transmissionCount) \(run.now.nanoseconds)".utf8)
    return digest
  }
}

extension SimulationOutcome {
  /// A hash of the messages that the journal has kept. It takes eight bytes at a time, because each stored run needs it.
  package var digestOfMessages: UInt64 {
    var digest: UInt64 = 0
    func add(_ word: UInt64) { digest = ((digest ^ word) &* 0x9E37_79B9_7F4A_7C15) ^ (digest >> 29) }
    for entry in run.network.journal.messages {
      entry.line.withUnsafeBytes { bytes in
        let whole: Int = bytes.count & ~7
        for offset in stride(from: 0, to: whole, by: 8) {
          add(bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        }
        add(bytes[whole...].reduce(1) { $0 << 8 | UInt64($1) })
      }
    }
    return digest
  }

  /// Adds warnings that do not come from the run itself, such as those on flags.
  package mutating func warn(_ warnings: [Diagnostic]) {
    run.evidence.warnings += warnings
    results.evidence.warnings += warnings
  }

  /// Whether the run is not valid, or has a failed pass of `--suite` that may still turn out to be a bug.
  package var isSuspect: Bool {
    failure != nil || results.validity != .valid || run.testRecord.commands.contains { $0.failure != nil }
  }

  /// Changes the record of a test command, and checks the run again.
  package mutating func amendCommand(_ number: Int, _ change: (inout CommandRun) -> Void) {
    change(&run.testRecord.commands[number])
    // These have their places in the project's files.
    let others: [CheckTally] = results.checks.filter { $0.kind != .command }
    results = Results(of: run, checker: checker)
    let own: [CheckTally] = results.checks.filter { $0.kind == .command || $0.kind == .judge }
    results.checks = (others + own).sorted { $0.precedes($1) }
  }

  /// Adds evidence on something that only the flags have requested.
  package mutating func add(_ item: Evidence.Item) {
    run.evidence.add(item)
    results.evidence.add(item)
  }

  /// Notes on changes in the plan that had no effect, because the run has no message or fault with that
  /// number.
  package var unusedChanges: [String] { unusedNumbers.map(\.text) + run.faultsThatNeverStarted }

  /// ``unusedChanges`` without the scripted faults, which are part of the run's evidence.
  package var unusedNumbers: [Diagnostic] {
    let (options, count) = (plan.options, run.network.journal.messageCount)
    let messages = "the run has \(count.counted("message")), numbered from 0"
    // An explanation cites a long range for all further faults.
    let unstarted: Set<Int> = options.skippedFaults.filter { $0 >= run.startedFaultCount }
    return [
      Self.note(on: .drop, options.messageChanges.drops.filter { $0 >= count }, messages),
      Self.note(on: .deliver, options.messageChanges.deliveries.filter { $0 >= count }, messages),
      Self.note(on: .delay, Set(options.messageChanges.delays.keys.filter { $0 >= count }), messages),
      Self.note(
        on: .withoutFaults, unstarted.count >= VariantPlanner.faultBlock ? [] : unstarted,
        "\(run.startedFaultCount.counted("fault")) would have started, numbered from 0"),
    ].compactMap(\.self) + unusedKeeping
  }

  private var unusedKeeping: [Diagnostic] {
    var reasons: [(PlanOption, String)] = []
    for kept in plan.conditions.disks?.keptWrites ?? [] {
      let count: Int = run.disks.events.count {
        if case .loss = $0.kind { kept.applies(to: run.options.nodes[$0.node]) } else { false }
      }
      guard count < kept.firstLoss else { continue }
      reasons.append((.keepWrites, "\(kept.node) had only \(count) power \(count == 1 ? "loss" : "losses")"))
    }
    let replacing: [Fault] = [.recreate, .wipe, .upgrade, .rollback]
    if plan.options.keepsContainers, !run.history.faults.contains(where: { replacing.contains($0.fault) }) {
      reasons.append((.keepContainers, "no fault replaced a container"))
    }
    if plan.delays?.keptSites != nil, delays.sites.isEmpty {
      reasons.append(
        (.delaySites, "no thread was delayed there. The sites depend on the seed and on the build"))
    }
    return reasons.map { .warning(.unusedFlag, "--\($0.name) has no effect: \($1).", about: $0.name) }
  }

  /// A note on the numbers given with `--without` that no operation of the run has; nil if there are none.
  package var unusedSkips: Diagnostic? {
    guard results.clients != nil else { return nil }
    let invoked = run.progress.invoked
    // Of the operations before a number that was reached, all but the skipped ones were invoked.
    let unused = plan.options.skippedOperations.sorted().enumerated().filter {
      $0.element - $0.offset > invoked
    }
    return Self.note(on: .without, Set(unused.map(\.element)), "only \(invoked.counted("operation")) ran")
  }

  private static func note(on option: PlanOption, _ numbers: Set<Int>, _ what: String) -> Diagnostic? {
    PlanOption.text(of: numbers).map {
      Diagnostic.warning(.unusedNumber, "--\(option.name) \($0) has no effect: \(what).", about: option.name)
    }
  }
}
