import EddyHistory
import EddyServices

/// A call of `eddy-ctl`.
final class ControlCall {
  let id: Int
  let node: Int
  let arguments: [String]
  /// The test commands that may have made the call, by their indices in the run's record.
  let commands: [Int]
  /// Nil until the call has begun.
  var command: ControlCommand?
  var deployment: Deployment?
  var output = ""
  var errors = ""

  init(id: Int, node: Int, arguments: [String], commands: [Int]) {
    self.id = id
    self.node = node
    self.arguments = arguments
    self.commands = commands
  }

  var commandLine: String { ([ControlCommand.program] + arguments).map(\.shellQuoted).joined(separator: " ") }

  var quoted: String { "`\(commandLine.excerpt(limit: 200))`" }
}
