import EddyNode
import EddyTiming

/// Timing of the writes and `append` messages for waiting records and offsets.
extension Kafka {
  func isOwner(_ node: Node) -> Bool { owner.index == node.index }

  /// Writes or forwards what waits if it is due. Otherwise sets a timer.
  func flushIfDue(on node: Node) {
    if let timer = flushTimer.take() { node.cancel(timer) }
    guard isReady, !(isOwner(node) && isBusy), let deadline = flushDeadline(on: node) else { return }
    if deadline <= node.now || (isIdle(node) && isBatchComplete(on: node)) {
      lastFlush = node.now
      if isOwner(node) { write(on: node) } else { forward(on: node) }
    } else {
      flushTimer = node.after(deadline - node.now) { [unowned self] node in
        flushTimer = nil
        flushIfDue(on: node)
      }
    }
  }

  /// The time at which something has waited long enough; nil if nothing waits, or only for the owner's answer.
  private func flushDeadline(on node: Node) -> Instant? {
    if owner.appended?.isFull == true, !isOwner(node) { return nil }
    let window = node.isStopping ? .zero : options.window
    // While the owner is asked to write, offsets that came later wait for its answer.
    let arrivals: [Instant?] = [unsentArrival(node), owner.appended == nil ? backlog.oldestCommit : nil]
    return arrivals.compactMap(\.self).min().map { arrival in
      options.countsFromLastBatch ? lastFlush.map { min($0, arrival) + window } ?? arrival : arrival + window
    }
  }

  /// The arrival time of the first record that was neither written nor forwarded.
  private func unsentArrival(_ node: Node) -> Instant? {
    let sent = owner.appended.map { $0.end - logs.count(from: localOrigin) } ?? 0
    let first = backlog.sends.dropFirst(sent).first?.arrival
    return isOwner(node) ? ([first] + backlog.forwarded.map(\.arrival)).compactMap(\.self).min() : first
  }

  /// Whether no write and no append is pending. Otherwise waiting costs nothing, because an answer is due
  /// anyway.
  private func isIdle(_ node: Node) -> Bool { isOwner(node) ? !isBusy : owner.appended == nil }

  /// Whether the next slot is being written, or is not known.
  private var isBusy: Bool { owner.isWriting || store.isCatchingUp }

  private func isBatchComplete(on node: Node) -> Bool {
    let peers = backlog.forwarded.map { node.cluster[$0.batch.origin.node] }
    return groupCommit.isComplete(at: node.now) { admission.isWaiting($0) || peers.contains($0) }
  }
}
