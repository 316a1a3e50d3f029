import EddyNode
import EddyTiming

/// Suspicion of an owner that does not write this node's records, and its replacement by this node.
extension Kafka {
  /// The minimum time after which a silent owner is suspected.
  private static let minimumSuspicionTimeout = Duration.milliseconds(500)

  /// Sets the timer for the answer to an `append`.
  func awaitOwner(on node: Node) -> TimerID {
    node.after(max(owner.answers.timeout, Self.minimumSuspicionTimeout) + options.window) {
      [unowned self] in
      suspectOwner(on: $0)
    }
  }

  /// Notes that a segment was applied, and how many of this node's records it has; possibly none.
  func noteAnswer(stored: Int, on node: Node) {
    guard let asked = owner.appended else { return }
    if asked.end > logs.count(from: localOrigin) {
      guard stored > 0 else { return }
      node.cancel(asked.timer)
      owner.appended = .init(
        end: asked.end, since: node.now, isMeasured: false, isFull: asked.isFull, timer: awaitOwner(on: node))
    } else {
      // A record that this node has found in lin-kv measures its own timeout, which would grow without end.
      if asked.isMeasured, owner.isHeard { owner.answers.add(node.now - asked.since) }
      abandonAppend(on: node)
    }
  }

  /// Stops waiting for the owner.
  func abandonAppend(on node: Node) {
    if let appended = owner.appended.take() { node.cancel(appended.timer) }
  }

  /// Reads lin-kv to see whether the records are stored after all, and takes over if they are not.
  private func suspectOwner(on node: Node) {
    let asked = owner.index
    store.catchUp(on: node) { [unowned self] node in
      if owner.appended != nil, owner.index == asked {
        node.log(.info, "took over", ["from": node.cluster[asked], "slot": "\(store.nextSlot)"])
        owner.index = node.index
        abandonAppend(on: node)
      }
    }
  }
}
