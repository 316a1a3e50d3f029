import EddyHistory
import EddyServices

/// What a test has done with `eddy-ctl`, and what it waits for.
struct ControlState {
  /// The calls without a reply, in the order of their arrival.
  var calls: [ControlCall] = []
  /// The faults that `heal` ends.
  var injected: [FaultRecord] = []
  /// For each service that the test has stopped or paused, the test commands that may have done so.
  var owners: [Int: [Int]] = [:]
  /// The volumes that the next container to mount them gets empty.
  var removedVolumes: Set<String> = []
}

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
}
