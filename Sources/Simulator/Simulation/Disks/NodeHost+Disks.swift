import EddyNode
import EddyRecords
import EddyTiming

// The nodes' disks. A sync takes virtual time, in which the node continues.

extension NodeHost {
  /// Hands a node's storage work to its disk.
  func passStorageWork(of node: Int, at now: Instant) {
    guard !disks.isEmpty, let work = slots[node].node?.takeStorageWork(),
      let (end, error) = disks[node].take(work, at: now, isStarting: slots[node].node?.owesInitReply == true),
      let position = work.sync
    else { return }
    let sync = Sync(position: position, error: error)
    events.insert(.sync(sync, node: node, incarnation: slots[node].incarnation), at: end)
  }

  /// A sync has ended. A paused or stalled node learns of it when it goes on.
  func end(_ sync: Sync, of node: Int, at now: Instant) {
    guard slots[node].node != nil else { return }
    disks[node].endSync(failed: sync.error != nil)
    if slots[node].isWaiting { slots[node].endedSync = sync } else { report(sync, to: node, at: now) }
  }

  func report(_ sync: Sync, to node: Int, at now: Instant) {
    guard mayExpire(node, at: now) else { return }
    let hasFailed = disks[node].hasFailed
    call(node, at: now) {
      if hasFailed {
        $0.storageHasFailed("cannot sync the log: Input/output error", at: $1)
      } else if let error = sync.error {
        $0.storageDidFail(error, through: sync.position, at: $1)
      } else {
        $0.storageDidSync(through: sync.position, at: $1)
      }
    }
    drain(node, at: now)
    guard hasFailed else { return }
    // The daemon exits then.
    end(node)
    gaveUp(node)
  }

  /// Reads a node's disk when the node starts; nil if it has no disk.
  func recoverStorage(of node: Int) -> NodeStorage? {
    disks.isEmpty ? nil : NodeStorage(disks[node].recover())
  }

  package func observeDisks(events: @escaping (DiskEvent) -> Void, gaveUp: @escaping (_ node: Int) -> Void) {
    self.gaveUp = gaveUp
    for node in disks.indices { disks[node].observe = { events(DiskEvent(node: node, time: $1, $0)) } }
  }

  package func diskActivity(of node: Int) -> DiskActivity {
    disks.isEmpty ? DiskActivity() : disks[node].activity
  }

  package func beginDiskFaults() { for node in disks.indices { disks[node].mayFail = true } }

  package func endDiskFaults() { for node in disks.indices { disks[node].mayFail = false } }
}
