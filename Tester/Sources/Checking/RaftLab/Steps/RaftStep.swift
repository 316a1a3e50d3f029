/// A step of the Raft lab: `eddy challenge raft-3`.
package struct RaftStep: Sendable {
  package let number: Int
  package let title: String
  /// The path of the tutorial's chapter in the repository.
  package let chapter: String
  /// In the order in which they run.
  package let schedules: [RaftSchedule]

  /// The election timeout in milliseconds, unless `--election-timeout` is given.
  package static let standardElectionTimeout = 300
  package static let electionTimeouts = 50...60_000

  init(_ number: Int, _ title: String, chapter: String, _ schedules: [RaftSchedule]) {
    self.number = number
    self.title = title
    self.chapter = "docs/tutorials/raft/\(chapter).md"
    self.schedules = schedules
  }

  package var name: String { "raft-\(number)" }

  /// The steps that `raft-3` or `raft` selects; empty for any other name.
  package static func named(_ text: String) -> [RaftStep] {
    all.filter { text.lowercased() == "raft" || $0.name == text.lowercased() }
  }

  /// A program's arguments in this step. From step 5, the node's directory is appended unless they already contain it.
  package func nodeArguments(_ given: [String]) -> [String] {
    number < 5 || given.contains { $0.contains("{dir}") } ? given : given + ["{dir}"]
  }
}
