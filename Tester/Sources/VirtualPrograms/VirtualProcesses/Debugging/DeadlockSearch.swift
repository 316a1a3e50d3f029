import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyVirtualKernel

/// Finds out whether the threads of a program and of its children wait for each other. It does not change the run.
struct DeadlockSearch {
  private let node: TracedNode
  private let query: DeadlockQuery
  private let processes: [VirtualProcess]

  init(in node: TracedNode, _ query: DeadlockQuery) {
    self.node = node
    self.query = query
    processes = node.table.processes.filter { node.table.sessions[$0.id]?.purpose == query.purpose }
  }

  var result: ThreadDeadlock? {
    let cycle: Int =
      processes.map { node.kernel.longestWaitCycle(in: $0) { eddy_inner_id($0.id) } }.max() ?? 0
    let waits: Waits? = closedWaits
    // A thread that locks a mutex twice may expect that another thread unlocks it.
    let hasCycle: Bool = cycle > (waits == nil ? 1 : 0)
    guard hasCycle || waits.map(isUnintended) == true else { return nil }
    let inspector = Inspector(node: node, inspection: Inspection(node: node.number))
    return ThreadDeadlock(
      threads: inspector.describe(processes, withStacks: node.setup.takesStacks), hasCycle: hasCycle)
  }

  /// The threads that wait for more than a child or its output, and whether one of them waits in shared memory.
  private typealias Waits = (lockedCount: Int, hasSharedMemory: Bool)

  /// Nil unless all threads wait without a timeout for something that only the program can do.
  private var closedWaits: Waits? {
    var lockedCount: Int = 0
    var hasSharedMemory: Bool = false
    for thread in processes.flatMap(\.threads) {
      switch EndlessWait(of: thread) {
      case nil: return nil
      case .child?: continue
      case .read(let fd)?:
        guard holds(.writeEnd, of: fd, thread) else { return nil }
        continue
      case .write(let fd)?: guard holds(.readEnd, of: fd, thread) else { return nil }
      case .fileLock(let fd)?: guard holds(.lock, of: fd, thread) else { return nil }
      case .futex(let isShared)?: if isShared { hasSharedMemory = true }
      }
      lockedCount += 1
    }
    return (lockedCount, hasSharedMemory)
  }

  private func isUnintended(_ waits: Waits) -> Bool {
    let (lockedCount, hasSharedMemory) = waits
    if query.isOverdue { return hasSharedMemory ? lockedCount > 1 : !processes.isEmpty }
    // Another program may still wake a thread in shared memory.
    if hasSharedMemory, processes.count < node.table.processes.count || !node.kernel.peers().isEmpty {
      return false
    }
    // A program stays alive on purpose by blocking one thread, or by waiting for its stop signal.
    let stop: Int32 = node.setup.services?.all[node.number].stop.signal ?? Signal.terminate.rawValue
    return lockedCount > 1 && (query.purpose != nil || !processes.contains { awaitsSignal(stop, $0) })
  }

  /// A wrapper that waits for its child only passes the signal on.
  private func awaitsSignal(_ signal: Int32, _ process: VirtualProcess) -> Bool {
    node.kernel.catches(signal, process) && process.threads.contains { EndlessWait(of: $0) != .child }
  }

  private enum Share { case readEnd, writeEnd, lock }

  /// Whether one of the processes has the other end of a thread's pipe, or a lock on its file.
  private func holds(_ share: Share, of fd: Int32, _ thread: VirtualThread) -> Bool {
    guard let file = try? FileSystem.targetOfLink("/proc/\(thread.id)/fd/\(fd)"),
      share == .lock || file.hasPrefix("pipe:")
    else { return false }
    return processes.contains { (process: VirtualProcess) -> Bool in
      let fields: [Substring] = process.descriptorFields(of: file)
      if share == .lock { return fields.contains { $0.hasPrefix("lock:") } }
      // The last octal digit of the flags is the access mode.
      return fields.contains { $0.hasPrefix("flags:") && $0.hasSuffix(share == .readEnd ? "0" : "1") }
    }
  }
}
