import EddyNode
import EddyTiming

/// Requests that wait for a read of lin-kv.
struct StaleReads {
  /// By number, in the order of arrival: the request, and the timer that ends its wait.
  fileprivate var held: [Int: (request: Message, timer: TimerID)] = [:]
  /// The number of the next request, and of the first request that no finished read has covered.
  fileprivate var (next, first) = (0, 0)
  fileprivate var isReading = false
}

/// Catching up before an answer. A node that has missed a segment would otherwise reject offsets that exist.
extension Kafka {
  /// Answers a request after a read of lin-kv that starts after this call. Throws error 11 if too many requests wait.
  func holdUntilCaughtUp(_ request: Message, on node: Node) throws(RPCError) {
    try admission.checkRoom()
    admission.add(request)
    let number = staleReads.next
    let patience = KeyValueStore.linearizable.expectedTimeout(on: node) * 2
    let timer = node.after(patience) { [unowned self] in release(number, isCaughtUp: false, on: $0) }
    staleReads.held[number] = (request, timer)
    staleReads.next += 1
    catchUpForHeldRequests(on: node)
  }

  private func catchUpForHeldRequests(on node: Node) {
    guard !staleReads.isReading, !staleReads.held.isEmpty else { return }
    staleReads.isReading = true
    // A read that is under way may have found the end of the log before these requests arrived.
    let end = store.isCatchingUp ? staleReads.first : staleReads.next
    store.catchUp(on: node) { [unowned self] node in
      for number in staleReads.held.keys.sorted() where number < end {
        release(number, isCaughtUp: true, on: node)
      }
      (staleReads.first, staleReads.isReading) = (end, false)
      catchUpForHeldRequests(on: node)
    }
  }

  /// Answers a held request from what this node knows now.
  private func release(_ number: Int, isCaughtUp: Bool, on node: Node) {
    guard let (request, timer) = staleReads.held.removeValue(forKey: number) else { return }
    node.cancel(timer)
    admission.remove(request)
    do {
      try read(request, on: node)
    } catch {
      let isUncertain = !isCaughtUp && error.code == RPCError.Code.preconditionFailed
      node.reject(
        request, isUncertain ? .temporarilyUnavailable("lin-kv does not answer, and \(error.text)") : error)
    }
  }
}
