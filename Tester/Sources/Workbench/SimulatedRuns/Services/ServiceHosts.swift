package import EddyHistory
package import EddyNetwork
package import EddyRun
package import EddyServices
package import EddyTiming

/// Nodes that run test commands and health checks in addition to their main programs, and whose programs may exit.
package protocol ServiceHosts: VirtualNodes {
  /// Called when a program starts or ends.
  var hostReported: (HostEvent, _ node: Int) -> Void { get set }

  var failedChildren: [FailedChild] { get }
  /// The last of each kind on each node.
  var refusedCalls: [RefusedCall] { get }

  /// Starts a program in the environment of the node's main program. If the node is down, the program ends at once, as killed.
  func start(_ program: SideProgram, on node: Int)
  /// Kills such a program and its children, if it runs.
  func kill(_ purpose: SideProgram.Purpose, on node: Int)
  /// Ends a call of `eddy-ctl`. Does nothing if the caller has been killed meanwhile.
  func reply(_ reply: ControlReply, to id: Int, on node: Int)
  /// Sends a signal to the node's main program, as `docker kill` does, if the node is up. Without `init: true`, the program
  /// gets only SIGKILL, SIGSTOP, SIGCONT and the signals that it handles. If it dies, its end is reported as broken by the signal.
  func send(signal: Int32, to node: Int)
  /// Makes a service's next start use a new container of `ServiceDefinition.versions[index]`. A run begins with version 0.
  func setVersion(_ index: Int, of node: Int)
  /// Makes a service's next start use a new container, and new volumes with these names. The order `wipe` kills a service
  /// and does this for its `disposableVolumes`, or else for its `ownVolumes(of:)`.
  func wipe(volumes: [String], of node: Int)
  /// Takes effect before any node runs again, so that services that start together can resolve each other.
  func setEndpoint(_ endpoint: ServiceEndpoint, of node: Int)
  func setTimeFlow(_ flow: TimeFlow, of node: Int)
  /// Lets the forwarded DNS queries of these nodes time out, and no others.
  func setSlowDNS(of victims: Set<Int>)
  /// Ends the TCP connection on which a write was lost.
  func cutConnection(of write: SocketTransmission, by cut: ConnectionCut)
  /// Sends the TCP segments between a node's own programs through the network.
  func exposeLoopback(of node: Int)
  /// Reads the stack of the thread that will write a segment, which is known from an earlier run. That changes this run.
  func findSender(of segment: [UInt8], on node: Int)
  /// Whether another node has ever established a TCP connection to this one.
  func hasAcceptedConnection(_ node: Int) -> Bool
  /// When a node next runs by itself; nil if it waits for other nodes.
  func nextDeadline(of node: Int) -> Instant?
  /// Nil unless the threads of a program wait for each other without a timeout.
  func deadlock(_ query: DeadlockQuery) -> ThreadDeadlock?
  /// The connections and file locks that the programs of all nodes wait for.
  func waits() -> [Wait]
  /// The setup is over. `origin` is time 0 of the test.
  func testDidStart(origin: Instant)
  /// Tells where trapped calls go. To be called before the first node starts.
  func observeCalls(_ observer: @escaping CallObserver)
  /// Replaces the traps of all nodes.
  func setCallTraps(_ traps: [CallTrap])
}

package typealias CallObserver = (TrappedCall, CallTrap.Owner, _ node: Int, Instant) -> CallOutcome?

package struct DeadlockQuery {
  package let node: Int
  /// Nil for the node's main program.
  package let purpose: SideProgram.Purpose?
  /// Whether the program should have ended long ago, so that it cannot be idle on purpose.
  package let isOverdue: Bool
}

package struct ThreadDeadlock {
  /// Lines that describe the threads.
  package let threads: [String]
  /// Whether the owners of mutexes prove it. Otherwise all threads wait, as those of an idle pool do too.
  package let hasCycle: Bool

  package init(threads: [String], hasCycle: Bool) { (self.threads, self.hasCycle) = (threads, hasCycle) }
}

/// How time passes for all programs, clocks and timers of a node.
package enum TimeFlow: Sendable, BitwiseCopyable {
  /// A node that was behind catches up, as after a pause.
  case normal
  /// Its host still receives packets.
  case stopped
  /// It continues from where it stopped.
  case behind
}

extension ServiceHosts {
  package func testDidStart(origin: Instant) {}
  package func exposeLoopback(of node: Int) {}
  package func findSender(of segment: [UInt8], on node: Int) {}
  package func observeCalls(_ observer: @escaping CallObserver) {}
  package func setCallTraps(_ traps: [CallTrap]) {}
}
