import EddyHistory
import EddyProcess
import EddyRun
import EddyVirtualKernel

/// Lists the connections and file locks that the programs of all nodes wait for. It does not change the run.
struct WaitSearch {
  let nodes: [TracedNode]

  var result: [Wait] {
    let stacks: [NetStack] = nodes.map(\.kernel.net)
    var all: [Wait] = []
    for node in nodes {
      for thread in node.table.processes.flatMap(\.threads) {
        let process: VirtualProcess = thread.process
        let waits: [Wait] =
          lockWait(of: thread, in: node).map { [$0] }
          ?? node.kernel.net.waits(of: thread, among: stacks) { interests(of: $0, in: process) }
        guard !waits.isEmpty else { continue }
        let name: String = String(process.procLines("task/\(thread.id)/comm").first ?? "")
        for var wait in waits {
          wait.thread = name
          if case .command(let index)? = node.table.sessions[process.id]?.purpose {
            wait.state.command = index
          }
          all.append(wait)
        }
      }
      all += node.kernel.net.abandonedWaits(among: stacks)
    }
    for index in all.indices where all[index].state.peerState == .open {
      if nodes[all[index].state.peer].scheduler.isPaused { all[index].state.peerState = .paused }
    }
    return all
  }

  /// Reads lines such as `tfd: 5 events: 19 data: 5`, which Linux orders by the addresses of their files.
  private func interests(of epoll: Int32, in process: VirtualProcess) -> [PollRequest] {
    process.procLines("fdinfo/\(epoll)").compactMap { (line: Substring) -> PollRequest? in
      let words: [Substring] = line.split(separator: " ")
      guard words.count > 3, words[0] == "tfd:", let fd = Int32(words[1]),
        let events = UInt32(words[3], radix: 16)
      else { return nil }
      return PollRequest(fd, Int16(truncatingIfNeeded: events))
    }.sorted { $0.fd < $1.fd }
  }

  /// Nil unless another process holds a lock on the file. Another service must have it at the same path.
  private func lockWait(of thread: VirtualThread, in node: TracedNode) -> Wait? {
    guard let (fd, found) = node.kernel.lockWait(of: thread),
      let file = try? FileSystem.targetOfLink("/proc/\(thread.id)/fd/\(fd)")
    else { return nil }
    let inode: Substring? = thread.process.procLines("fdinfo/\(fd)").first { $0.hasPrefix("ino:") }
    let peers: [Kernel] = node.kernel.peers()
    for other in [node] + nodes.filter({ (one: TracedNode) -> Bool in peers.contains { $0 === one.kernel } })
    {
      for process in other.table.processes where process !== thread.process {
        let fields: [Substring] = process.descriptorFields(of: file)
        guard fields.contains(where: { $0.hasPrefix("lock:") }),
          other === node || fields.contains(where: { $0 == inode })
        else { continue }
        var wait: Wait = found
        (wait.file, wait.holder) = (file, String(process.procLines("comm").first ?? ""))
        wait.state.peer = other.number
        return wait
      }
    }
    return nil
  }
}
