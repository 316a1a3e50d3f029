/// What a job reports while it runs. Only the time in which its nodes run is limited.
package enum RunStage {
  case nodesStarted
  case nodesEnded
  /// The run is not valid, and is repeated with changes to find its causes.
  case repeating(Finding)
  /// A node has not come far enough to answer its first `init`.
  case notStarted
  /// A node has taken another slice of real time.
  case busy(BusyNode)
  /// How far a slow seed of a sweep has come, or what it waits for.
  case slow(progress: String)

  package struct BusyNode: Sendable {
    var name: String
    /// Nil if the node has read no message.
    var lastMessage: String?

    package init(name: String, lastMessage: String?) {
      self.name = name
      self.lastMessage = lastMessage
    }
  }

  /// What is known of a run before it is repeated.
  package struct Finding: Sendable {
    /// Why the run is not valid.
    package var explanation: String
    /// The command that repeats it.
    package var command: String

    package init(explanation: String, command: String) {
      self.explanation = explanation
      self.command = command
    }
  }
}
