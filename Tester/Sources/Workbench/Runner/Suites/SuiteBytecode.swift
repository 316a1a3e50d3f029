import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyProcess
import EddyRun
import EddySimulatedRuns
import EddyTiming

/// Starts the runs of a suite with the Python bytecode that its baseline has written.
///
/// **Design.** Bytecode moves memory addresses, and so can change a run. Every invocation runs the baseline first and
/// without it, so a seed gets the same files alone, in a sweep and in a replay. A run with bytecode counts only if its
/// messages up to its fault are the baseline's.
final class SuiteBytecode {
  typealias Play = (SuiteScene, RunSettings) throws(Runner.Problem) -> SimulationOutcome

  private let directory: BytecodeDirectory
  /// Nil unless the baseline has written bytecode.
  private var baseline: (messages: [Int], setupCount: Int)?
  private var hasCollected: Bool = false

  init(_ directory: BytecodeDirectory) { self.directory = directory }

  func play(_ scene: SuiteScene, _ cold: RunSettings, by run: Play) throws(Runner.Problem)
    -> SimulationOutcome
  {
    guard let fault = scene.fault else {
      return try hasCollected ? run(scene, cold) : collect(scene, cold, run)
    }
    guard let baseline else { return try run(scene, cold) }
    let upToFault: Int =
      switch fault {
      // They refer to no message of the baseline.
      case .scouting, .findSender: 0
      case .outage: baseline.setupCount
      case .cut(let id, _), .killReceiver(let id), .killSender(let id), .hold(let id), .interrupt(let id),
        .disconnect(let id):
        id + 1
      }
    let count: Int = scene.senderQuery?.message ?? upToFault
    let known: [Int] = ((try? FileSystem.entries(of: directory.differences)) ?? []).compactMap { Int($0) }
    guard count <= known.min() ?? baseline.messages.count else { return try run(scene, cold) }
    let expected: ArraySlice<Int> = baseline.messages.prefix(count)
    if cold.debugSession != nil {
      // A debugger's stop cannot be taken back, so a short run decides first.
      let start: SuiteScene = SuiteScene(fault: .interrupt(message: count)).withoutRecovery
      let isEqual: Bool = begins(try run(start, warm(cold.withOnlyProgress)), with: expected)
      return try run(scene, isEqual ? warm(cold) : cold)
    }
    let outcome: SimulationOutcome = try run(scene, warm(cold))
    if outcome.interruption != nil || begins(outcome, with: expected) { return outcome }
    cold.keptData?.discard()
    if cold.log != nil {
      cold.willStartAgain?(
        "With the Python bytecode of seed 0, the run has other messages. Starting again without it.")
    }
    return try run(scene, cold)
  }

  private func warm(_ cold: RunSettings, isCollecting: Bool = false) -> RunSettings {
    var settings: RunSettings = cold
    settings.bytecode = (directory.files, isCollecting)
    return settings
  }

  private func collect(_ scene: SuiteScene, _ settings: RunSettings, _ run: Play) throws(Runner.Problem)
    -> SimulationOutcome
  {
    hasCollected = true
    let outcome: SimulationOutcome = try run(scene, warm(settings, isCollecting: true))
    if FileStatus(directory.files) != nil, let start = outcome.run.testRecord.commands.first?.start {
      let setup: [MessageRecord] = outcome.run.network.journal.records(since: .zero).prefix {
        $0.sent < start
      }
      baseline = (Self.hashes(of: outcome, limit: .max), setup.count)
    }
    return outcome
  }

  private func begins(_ outcome: SimulationOutcome, with expected: ArraySlice<Int>) -> Bool {
    let found: [Int] = Self.hashes(of: outcome, limit: expected.count)
    guard let first = found.indices.first(where: { found[$0] != expected[$0] }) else {
      return found.count == expected.count
    }
    try? FileSystem.make("\(directory.differences)/\(first)")
    return false
  }

  /// The times and bytes of the first messages, up to a gap in the journal.
  private static func hashes(of outcome: SimulationOutcome, limit: Int) -> [Int] {
    var hashes: [Int] = []
    for record in outcome.run.network.journal.records(since: .zero) {
      guard record.id == hashes.count, record.id < limit else { break }
      var hasher: Hasher = Hasher()
      hasher.combine(record.sent)
      record.line.withUnsafeBytes { hasher.combine(bytes: $0) }
      hashes.append(hasher.finalize())
    }
    return hashes
  }
}
