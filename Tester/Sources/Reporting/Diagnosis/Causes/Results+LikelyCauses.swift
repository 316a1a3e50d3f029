import EddyHistory
import EddyRaftLab
import EddyVerdicts
import EddyWire

extension Results {
  private static let causeLimit = 2

  /// What most likely went wrong in a run, the most fundamental first: what keeps a node from working explains its wrong
  /// answers too. Of a valid run only what is a mistake in any case is told.
  ///
  /// - Parameters:
  ///   - mistakes: Sentences on breaches of the protocol that kept replies from their clients.
  ///   - headline: What the account of the first anomaly shows.
  ///   - needsNoFault: Whether the first anomaly also occurs in a rerun without faults.
  ///   - calls: Makes the calls of the run, which takes time.
  func likelyCauses(
    in recording: Recording, mistakes: [String], headline: String?, needsNoFault: Bool,
    calls: () -> RemoteCalls
  ) -> [Anomaly.Example] {
    func plain(_ sentence: String?) -> Anomaly.Example? {
      sentence.map { Anomaly.Example($0, operations: []) }
    }
    let exception = recording.exception
    let counts = (
      all: stats.details["count"]?.integer ?? 0, unknown: stats.details["info-count"]?.integer ?? 0
    )
    let isSilent = clients?.silent != nil || 2 * counts.unknown > counts.all
    let isStuck =
      validity == .unknown || isSilent || anomalies.contains { $0.category == .unavailable }
    var causes = (mistakes + [recording.storm, exception?.isUncaught == true ? exception?.sentence : nil])
      .compactMap(plain)
    // Raft's one-way messages would look like calls that wait for each other.
    if validity != .valid || isSilent, recording.raft.changes.isEmpty, recording.hasAllMessages,
      mistakes.isEmpty, UnreadOutput(recording.history).periods.isEmpty
    {
      let calls = calls()
      // A wait that has ended says less about a wrong answer than the answer's own explanation.
      if let deadlock = Deadlock(recording, calls), isStuck || headline == nil || !deadlock.isResolved {
        causes.append(deadlock.cause)
      }
      // An anomaly that cites messages already names its stuck request.
      if causes.isEmpty, isStuck, validity != .valid, anomalies.first?.examples[0].messages.isEmpty ?? true {
        let standstill = Standstill(recording, calls, ignoresFaults: needsNoFault)
        causes += [standstill.passedError ?? standstill.unanswered ?? standstill.idleRefusal].compactMap(
          \.self)
      }
    }
    guard validity != .valid else { return causes + [plain(recording.unsharedCommits)].compactMap(\.self) }
    // Records that no poll returned may have been in the replies that could not be read.
    let malformed = anomalies.first.map { $0.category == .unread } ?? true ? malformedReplies : nil
    // Servers log exceptions while they wait for their peers to start.
    let suspect = isStuck ? exception : headline == nil ? recording.exceptionAfterStartup : nil
    let caught = suspect?.isUncaught == false ? suspect?.sentence : nil
    causes += [malformed, causes.isEmpty ? headline : nil].compactMap(plain)
    if let troubles = diskTroubles(in: recording) {
      causes.insert(contentsOf: [troubles].compactMap(plain), at: min(1, causes.count))
    }
    causes += [caught].compactMap(plain)
    return Array(causes.prefix(Self.causeLimit))
  }

  /// What has happened to the disk of a node that stopped answering; nil if nothing has.
  private func diskTroubles(in recording: Recording) -> String? {
    guard !recording.disks.events.isEmpty else { return nil }
    let stuck = (liveness?.anomalies ?? []).flatMap(\.examples).compactMap(
      \.operations.first
    )
    .filter(recording.history.indices.contains).compactMap { recording.history[$0].node }
    return recording.disks.troubles(of: (clients?.silent?.nodes ?? []) + stuck, among: recording.nodes)
      .map { "A node stopped answering. \($0)" }
  }
}
