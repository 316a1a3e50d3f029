package import EddyHistory
package import EddyNetwork
package import EddyRun
package import EddySimulation
package import EddyTiming
import EddyWire

/// Nodes in virtual time: objects of this process, or programs.
package protocol VirtualNodes: TimedNodes {
  /// Called with what a node's host sends to another one's.
  var transmitted: (SocketTransmission) -> Void { get set }
  /// Called with each line in which a node's program states an assertion, an operation or another event.
  var wrote: (UnsafeRawBufferPointer, EventWriter) -> Void { get set }
  /// Called with each line that a node logs, if anybody wants to know.
  var logged: ((UnsafeRawBufferPointer, _ node: Int) -> Void)? { get set }
  /// Called when a node has exited after ``NodeOrder/terminate``, or was not running.
  var terminated: (_ node: Int) -> Void { get set }
  /// The nodes' log lines with their virtual instants, in order.
  var log: [LogLine] { get }
  /// The nodes' states after each step that changed them, as far as they are recorded.
  var states: RecordedStates { get }

  /// Whether the nodes would do the same again; nil if that is certain by construction.
  var reproducibility: Reproducibility? { get }
  /// The beginning of a node's last output line, if the line has no newline; otherwise empty.
  func unfinishedLine(of node: Int) -> [UInt8]
  /// Why assertions or operations of a node may have been lost; nil if all were read.
  func reasonForLostLines(of node: Int) -> String?
  /// Where a program has crashed whose end is being reported: the node's own if there is no purpose.
  func fatalSignal(of purpose: SideProgram.Purpose?, on node: Int) -> CrashSite?
  /// The signal with which a descendant of that program has crashed since its start, such as `SIGSEGV`.
  func childSignal(of purpose: SideProgram.Purpose?, on node: Int, since start: Instant) -> String?
  /// The tests of a program whose end is being reported. For the node's own, only the exits of their processes are known.
  func testOutcome(of purpose: SideProgram.Purpose?, on node: Int) -> TestOutcome
  /// In the order of time.
  var workerCrashes: [WorkerCrash] { get }

  /// Delivers a line, without newline, to a node.
  func deliver(_ line: [UInt8], to node: Int, at now: Instant)
  /// Delivers what another node's host has sent to this one's. At one instant this comes after all lines.
  func deliver(segment line: [UInt8], to node: Int, at now: Instant)

  /// Tells what to call when a node does something that ends the run.
  func observeFailures(_ report: @escaping (RunFailure.Cause, _ node: Int, RunFailure.Termination?) -> Void)

  /// Starts, kills, pauses or resumes a node.
  func carryOut(_ order: NodeOrder, on node: Int, at now: Instant)

  func setClock(_ clock: SkewedClock, of node: Int)
  /// Sets a host's monotonic clocks before the run begins. Its wall clock stays as it is.
  func setUptime(_ uptime: Duration, of node: Int)
  /// Sets the largest delay before a node processes a line.
  func setProcessingDelay(_ delay: Duration, of node: Int)
  /// Makes each node stall from time to time, for at most `longest`, as on a busy machine.
  func setStalls(upTo longest: Duration, seed: UInt64)
  /// Makes the wall clocks of some nodes jump from time to time, by at most `largest`. Zero ends the jumps.
  func setClockJumps(upTo largest: Duration, of targets: [Int])
  /// Moves all wall clocks forward by the same step, and gives programs other entropy from now on.
  func vary(clockStep: Duration, entropy: UInt64)
  /// Sets the share of the TCP writes that are reset or split.
  func setTCPFault(_ fate: MessageFate, shares: LinkShares, sparing spared: Set<Int>)

  /// Tells where the disks' events go, and the nodes that end by themselves after an error of their disk.
  func observeDisks(events: @escaping (DiskEvent) -> Void, gaveUp: @escaping (_ node: Int) -> Void)
  /// What a loss of power would meet on a node's disk now.
  func diskActivity(of node: Int) -> DiskActivity
  /// The total length of the files of the node that has the most; nil if the nodes have no directories.
  var largestDirectorySize: Int? { get }
  /// Disks may have faults from now on. The first call makes durable what the nodes have set up.
  func beginDiskFaults()
  /// Disks work from now on.
  func endDiskFaults()
}

extension VirtualNodes {
  package var reproducibility: Reproducibility? { nil }
  /// Programs show their state only in their logs.
  package var states: RecordedStates { RecordedStates() }
  package func unfinishedLine(of node: Int) -> [UInt8] { [] }
  package func reasonForLostLines(of node: Int) -> String? { nil }
  package func fatalSignal(of purpose: SideProgram.Purpose?, on node: Int) -> CrashSite? { nil }
  package func childSignal(of purpose: SideProgram.Purpose?, on node: Int, since start: Instant) -> String? {
    nil
  }
  package func testOutcome(of purpose: SideProgram.Purpose?, on node: Int) -> TestOutcome { TestOutcome() }
  package var workerCrashes: [WorkerCrash] { [] }
  /// Only objects of the simulator stall.
  package func setStalls(upTo longest: Duration, seed: UInt64) {}
  /// Objects of the simulator have no sockets.
  package var transmitted: (SocketTransmission) -> Void {
    get { { _ in } }
    set {}
  }
  package func deliver(segment line: [UInt8], to node: Int, at now: Instant) {}
  package func setTCPFault(_ fate: MessageFate, shares: LinkShares, sparing spared: Set<Int>) {}
  /// Objects of the simulator have no file of events.
  package var wrote: (UnsafeRawBufferPointer, EventWriter) -> Void {
    get { { _, _ in } }
    set {}
  }
  /// Objects of the simulator have no wall clock.
  package func setClockJumps(upTo largest: Duration, of targets: [Int]) {}
  package func vary(clockStep: Duration, entropy: UInt64) {}
  package func observeDisks(events: @escaping (DiskEvent) -> Void, gaveUp: @escaping (Int) -> Void) {}
  package func diskActivity(of node: Int) -> DiskActivity { DiskActivity() }
  package var largestDirectorySize: Int? { nil }
  package func beginDiskFaults() {}
  package func endDiskFaults() {}
}

extension Conditions {
  func apply(to nodes: any VirtualNodes, _ network: inout Network, count: Int, seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    if linkSpread > 0 { network.spreadLinks(by: Double(linkSpread) / 100, &random) }
    for node in 0..<count where draws.clocks {
      // Offsets are from 0 to twice the skew, because a monotonic clock is never negative.
      let skew = Duration.milliseconds(random.below(2 * clockSkew + 1))
      nodes.setClock(
        SkewedClock(offset: skew, drift: random.below(2 * clockDrift + 1) - clockDrift), of: node)
    }
    var boots = SeededGenerator(seed: seed, stream: .uptimes)
    for node in 0..<count where longestUptime > 0 {
      nodes.setUptime(.seconds(1 + boots.below(longestUptime * 86_400)), of: node)
    }
    for node in random.shuffle(Array(0..<count)).prefix(draws.slowNodes) {
      nodes.setProcessingDelay(slowNodes > 0 ? .milliseconds(processingDelay) : Draws.negligible, of: node)
    }
    if longestStall > 0 { nodes.setStalls(upTo: .milliseconds(longestStall), seed: random.next()) }
  }
}
