import EddyHistory
import EddyServices
import EddyTiming

/// What a test has done with `eddy-ctl`, and what it waits for.
struct ControlState {
  /// The calls without a reply, in the order of their arrival.
  var calls: [ControlCall] = []
  /// The faults that `heal` ends.
  var injected: [FaultRecord] = []
  /// For each service that the test has stopped or paused, the test commands that may have done so.
  var owners: [Int: [Int]] = [:]
  /// The last signal that the test has sent to each running service.
  var signals: [Int: (number: Int32, time: Instant)] = [:]
  var startCounts: [Int: Int] = [:]
  /// When each service was told to restart, until it has.
  var orderedStarts: [Int: Instant] = [:]
  /// The services that have passed a health check since their last start.
  var healthy: Set<Int> = []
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
  var steps: [ControlStep] = []
  /// The services that it has stopped so far.
  var stopped: Set<Int> = []
  /// The start counts of the services when the current step began; nil until it has.
  var startCounts: [Int: Int]?
  /// When the call began to check the health of each service.
  var checkStarts: [Int: Instant] = [:]
  /// The end of `--wait-timeout`.
  var deadline: Instant?
  var output = ""
  var errors = ""

  init(id: Int, node: Int, arguments: [String], commands: [Int]) {
    self.id = id
    self.node = node
    self.arguments = arguments
    self.commands = commands
  }
}
