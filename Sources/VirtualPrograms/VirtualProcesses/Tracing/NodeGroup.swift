import CEddyVirtualProcess
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualKernel
import EddyWire

/// All nodes of a run, which run one after the other on one processor.
final class NodeGroup {
  /// The interval at which a running thread is looked at, in milliseconds.
  private static let tick: Int32 = 10

  private var nodes: [TracedNode] = []
  private var reports: [NodeReport] = []

  /// - Parameters:
  ///   - seeds: One for each node.
  ///   - processor: The processor that this process and the programs share.
  ///   - sharesWorld: Whether all nodes are in one namespace of process ids.
  init(_ setup: NodeSetup, seeds: [UInt64], processor: Int32, sharesWorld: Bool) {
    _ = eddy_use_processor(processor)
    _ = eddy_tick(Self.tick)
    let shared = sharesWorld ? ProgramWorld(node: 0, hosts: setup.hosts, isShared: true) : nil
    let roots = sharesWorld ? nil : setup.services.map { ServiceRoots($0, hosts: setup.hosts, folder: $1) }
    nodes = seeds.enumerated().map { number, seed in
      let world = sharesWorld ? shared : ProgramWorld(node: number, hosts: setup.hosts, roots: roots)
      var setup = setup
      // Other nodes could send it a signal.
      if sharesWorld || world == nil { setup.callsBeforeNotifications = 0 }
      return TracedNode(number, setup, seed: seed, world) { [unowned self] in
        reports.append(NodeReport(node: number, event: $0))
      }
    }
  }

  /// Ends all programs.
  func end() {
    nodes = []
    _ = eddy_tick(0)
    eddy_take_counter()
    _ = eddy_use_processor(-1)
  }

  func carryOut(_ step: GroupStep) -> GroupReport {
    eddy_give_up_counter()
    for next in step.steps {
      let node = nodes[next.node]
      for command in next.commands { node.carryOut(command, at: step.time) }
      node.advance(to: step.time)
    }
    defer { reports = [] }
    return GroupReport(reports: reports, states: step.steps.map { state(of: nodes[$0.node]) })
  }

  private func state(of node: TracedNode) -> NodeState {
    NodeState(
      node: node.number, nextDeadline: node.nextDeadline, unreadCount: node.unreadCount,
      unfinishedLine: node.unfinishedLine, disk: node.disk?.activity ?? DiskActivity())
  }
}

/// Settings that all nodes of a run share.
struct NodeSetup {
  /// What the lines of standard output are.
  enum StandardOutput {
    /// Every line is a Maelstrom message.
    case messages
    /// A line is a message, an event for the test, or part of the log.
    case mixed
    /// A line is an event for the test, or part of the log.
    case log
  }

  /// What happens when a node's main program exits.
  enum ExitPolicy {
    /// The run fails.
    case fail
    /// The starts and exits of all programs are reported to the run's driver.
    case report
  }

  let program: ProgramLaunch
  var hosts: Hosts
  /// The order in which threads run.
  let order: RunQueue.Order
  /// The wall clocks at the start, in seconds since 1970; nil for the usual date.
  var date: Int?
  var limits = ResourceLimits()
  /// Whether printed lines are reported with the last calls of their thread.
  var recordsCalls = false
  /// The number of a thread's calls after which its process stops by notifications; 0 for never. The change takes time, and
  /// cannot be undone.
  var callsBeforeNotifications: Int32 = 256
  /// The nodes' simulated disks, and the folder that has their directories by their names; nil if a sync does nothing.
  var disks: (conditions: DiskConditions, folder: String)?
  /// The service of each node, and the folder for what they write; nil if all run ``program`` on the machine's files.
  var services: (all: [ServiceDefinition], folder: String)?
  /// The host's directory that holds what the nodes write; nil if they have none.
  var dataDirectory: String?
  var stdout = StandardOutput.messages
  var onExit = ExitPolicy.fail

  /// Whether output into the standard streams stops from the start.
  var stopsAtOutput: Bool { order != .fair || disks != nil }
}
