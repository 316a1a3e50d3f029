import CEddyVirtualProcess
import EddyContainers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel
import EddyWire

/// All nodes of a run, which run one after the other on one processor.
final class Tracer {
  /// The interval at which a running thread is looked at, in milliseconds.
  private static let tick: Int32 = 10

  private var nodes: [TracedNode] = []
  private var reports: [NodeReport] = []
  private let sharedHost: SharedHost
  private var roots: ServiceRoots?

  /// - Parameters:
  ///   - seeds: One for each node.
  ///   - processor: The processor that this process and the programs share.
  ///   - sharesNamespaces: Whether all nodes are in one namespace of process ids.
  init(_ original: NodeSetup, seeds: [UInt64], processor: Int32, sharesNamespaces: Bool) {
    let services: [ServiceDefinition] = original.services?.all ?? []
    sharedHost = SharedHost(original)
    var setup: NodeSetup = original
    setup.services?.all = services.map(\.beforeUpgrade)
    _ = eddy_use_processor(processor)
    _ = eddy_tick(Self.tick)
    let shared = sharesNamespaces ? Namespaces(node: 0, hosts: setup.hosts, isShared: true) : nil
    roots =
      sharesNamespaces
      ? nil
      : original.roots.map {
        ServiceRoots(
          $0.all, hosts: setup.hosts, folder: $0.folder, bytecode: setup.bytecode,
          hasDisks: setup.disks != nil,
          access: $0.access)
      }
    nodes = seeds.enumerated().map { number, seed in
      let namespaces =
        sharesNamespaces
        ? shared
        : Namespaces(
          node: number, hosts: setup.hosts, roots: roots, directories: setup.directories(of: number),
          isRestored: setup.isRestored)
      var setup = setup
      // Other nodes could send it a signal.
      if sharesNamespaces || namespaces == nil {
        setup.callsBeforeNotifications = 0
        sharedHost.hasUnannouncedSignals = true
      }
      return TracedNode(number, setup, seed: seed, namespaces, sharedHost) { [unowned self] in
        reports.append(NodeReport(node: number, event: $0))
      }
    }
    for node in nodes {
      node.kernel.peers = { [unowned self, number = node.number] in
        // The nodes are gone when the last processes are killed.
        nodes.isEmpty ? [] : sharedHost.peers[number].map { nodes[$0].kernel }
      }
    }
    if let roots, setup.services != nil {
      let containers = ContainerReplacer(services, roots, setup.hosts, sharedHost.fileTimes)
      containers.nodes = { [unowned self] in self.nodes }
      for node in nodes { node.containers = containers }
    }
    if let breakpoint = setup.breakpoint { watch(for: breakpoint) }
  }

  /// The node that fails need not be the node to inspect.
  private func watch(for breakpoint: Breakpoint) {
    switch breakpoint.trigger {
    case .time: break
    case .exit(let failing, _, _), .assertion(let failing, _):
      nodes[failing].handler.didHitBreakpoint = { [unowned self] thread, signal in
        nodes[breakpoint.inspection.node].inspect(after: (thread, signal))
        for node in nodes { node.halt() }
      }
    }
  }

  /// Ends all programs.
  func end() {
    nodes = []
    _ = eddy_tick(0)
    eddy_take_counter()
    _ = eddy_use_processor(-1)
    roots.take()?.collectBytecode()
  }

  func carryOut(_ step: GroupStep) -> GroupReport {
    switch step.query {
    case .deadlock(let query)?:
      return GroupReport(deadlock: DeadlockSearch(in: nodes[query.node], query).result)
    case .waits?: return GroupReport(waits: WaitSearch(nodes: nodes).result)
    case nil: break
    }
    eddy_give_up_counter()
    for change in step.endpoints { nodes[change.node].containers?.apply(change) }
    var changed = step.steps.map(\.node)
    for next in step.steps {
      let node = nodes[next.node]
      for command in next.commands { node.execute(command, at: step.time) }
      node.advance(to: step.time)
      guard node.wakeUps.hasNewsForPeers else { continue }
      node.wakeUps.hasNewsForPeers = false
      // A woken peer runs in the next step, at the same instant.
      changed += sharedHost.peers[next.node].filter { nodes[$0].wakeAfterPeer(at: step.time) }
    }
    defer { reports = [] }
    return GroupReport(reports: reports, states: changed.map { state(of: nodes[$0]) })
  }

  private func state(of node: TracedNode) -> NodeState {
    NodeState(
      node: node.number, nextDeadline: node.nextDeadline,
      unreadCount: node.output.streams?.unwrittenCount ?? 0,
      unfinishedLine: node.output.streams?.unfinishedLine ?? [], disk: node.diskActivity,
      busyCall: node.scheduler.busyCall, hasAcceptedConnection: node.kernel.net.hasAcceptedConnection)
  }
}
