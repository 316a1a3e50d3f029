package import EddyCheckers
package import EddyHistory
package import EddyNetwork
package import EddyTiming
import EddyWire

/// Generates the load of a run, and decides when its phases begin and end.
///
/// ``TestRun`` has what all runs share: the network, the nemesis, the history and the record. `WorkloadDriver` adds Eddy's
/// clients. `ServiceDriver` adds the services and test commands of a self-driven test, whose programs are the clients.
package protocol LoadDriver: AnyObject {
  var faultProfile: FaultProfile { get }
  /// When ``advance(_:)`` is next due; nil if the driver only waits for events.
  var nextDeadline: Instant? { get }

  /// Starts the nodes.
  func begin(_ run: TestRun)
  /// Does what is due at the run's time. Called after the faults and deliveries of that instant.
  func advance(_ run: TestRun)
  /// Takes the start or the end of a program.
  func take(_ event: HostEvent, from node: Int, _ run: TestRun)
  /// Takes a line that a program has written for the test. The run has already recorded its assertions.
  func take(_ line: EventLine, _ run: TestRun)
  /// Takes what the start or the end of a fault asks of a node.
  func take(_ order: NodeOrder, for node: Int, _ run: TestRun)
  /// Sees a packet before the network does. Returns whether it is lost.
  func intercept(_ packet: SocketTransmission, id: Int) -> Bool
  /// Called after the orders of faults that have started or ended.
  func faultsDidChange(_ run: TestRun)
  func status(of node: Int) -> NodeStatus
  /// The name of the signal that stops a node.
  func stopSignal(of node: Int) -> String
  /// When something other than the history was last checked; nil if nothing was. Later faults have not been tested.
  func timeOfLastCheck(_ run: TestRun) -> Instant?
  /// Starts the remaining test commands later than they were drawn.
  func delayCommands(by delay: Duration)
  /// Whether a message to this name is dropped instead of failing the run.
  func discardsMessages(to destination: String) -> Bool
  /// Runs the checkers that apply to this kind of load.
  func results(of run: TestRun, checker: any Checker) -> Results
}

extension LoadDriver {
  package func intercept(_ packet: SocketTransmission, id: Int) -> Bool { false }
  package func delayCommands(by delay: Duration) {}
  package func stopSignal(of node: Int) -> String { StopSignal.standard }
}

/// What a driver knows of a node beyond the active faults.
package enum NodeStatus: Equatable {
  case normal
  /// It waits for the test to create it.
  case absent
  /// It has exited for good.
  case exited
  /// It has yet to exit after a stop. If it then restarts, the stop lasts in the history until that start.
  case stopping(restarts: Bool)
  /// It is down, and a deployment will start it.
  case awaitingDependencies
}

/// How the nemesis chooses random faults.
package struct FaultProfile: Sendable, Equatable {
  /// Whether the first fault of each kind starts up to an interval after the load, so that a driver is not killed before
  /// it has done anything.
  var delaysFirstFault = false
  /// Whether half of the kills and pauses hit a single node, in addition to the usual share.
  var prefersSingleVictims = false
  /// Whether a stop waits for its victim to be at work.
  var aimsStops = false

  /// For a cluster of identical nodes, as in Jepsen.
  package static let replicas = FaultProfile()
  /// For a few different services. A service shows its bugs while it runs and its dependencies fail.
  package static let services = FaultProfile(
    delaysFirstFault: true, prefersSingleVictims: true, aimsStops: true)
}
