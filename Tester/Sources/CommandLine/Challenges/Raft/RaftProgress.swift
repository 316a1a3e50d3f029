import EddyCheckers
import EddyEventLoop
import EddyProcess
import EddyRaftLab
import EddyStore
import EddyText

/// The latest verdict on each Raft step, in files such as `store/challenges/raft-3.txt`.
struct RaftProgress {
  let store: String

  private func path(of step: RaftStep) -> String { "\(store)/challenges/\(step.name).txt" }

  private static func status(for verdict: Validity) -> String {
    switch verdict {
    case .valid: "solved"
    case .invalid: "not solved"
    case .unknown: "unknown"
    }
  }

  func record(_ verdict: Validity, of step: RaftStep) throws(Errno) {
    try FileSystem.makeDirectories("\(store)/challenges")
    ResultsDirectory.hideFromGit(store)
    guard FileStatus(path(of: step)) == nil || self.verdict(of: step) != nil else { throw .fileExists }
    try FileSystem.replace(path(of: step), with: Self.status(for: verdict) + "\n")
  }

  private func verdict(of step: RaftStep) -> Validity? {
    let bytes = (try? FileSystem.bytes(of: path(of: step), limit: 100)) ?? []
    return [.valid, .invalid, .unknown].first { bytes.starts(with: Self.status(for: $0).utf8) }
  }

  var isStarted: Bool { RaftStep.all.contains { verdict(of: $0) != nil } }

  var firstUnsolved: RaftStep? { RaftStep.all.first { verdict(of: $0) != .valid } }

  var table: String {
    let width = RaftStep.all.map(\.title.count).max() ?? 0
    let rows = RaftStep.all.map { step in
      "\(step.name)  \(step.title.padded(to: width))  \(verdict(of: step).map(Self.status) ?? "not run")"
    }
    return (["Raft lab:"] + rows).joined(separator: "\n")
  }
}
