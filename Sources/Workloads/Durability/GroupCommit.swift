import EddyTiming

/// Decides when a batch of requests is complete: when every recently heard client waits in it.
///
/// Group commit stores many requests in one write. Waiting for more pays only while another client may join
/// the batch. A client that waits for its reply sends nothing else.
///
/// Memory is bounded for any number of clients. A name is forgotten after ``memory`` without a request. If
/// too many are left, all are forgotten, and no batch counts as complete for ``memory``. A batch may then
/// wait for its deadline, but is never sent too early.
struct GroupCommit {
  /// The maximum number of known names.
  static let capacity = 4096

  /// The time for which a silent client is expected to send another request.
  let memory: Duration
  private var lastHeard: [String: Instant] = [:]
  /// A client that was not waiting at the last check.
  private var missing: String?
  /// The time at which all names were forgotten.
  private var lastOverflow: Instant?
  /// The number of names at which old ones are looked for again.
  private var pruningThreshold = 64

  init(memory: Duration) { self.memory = memory }

  /// The number of known names, for tests.
  var count: Int { lastHeard.count }

  /// Notes a client, which may ask for something soon. O(1) amortized.
  mutating func hear(_ name: String, at now: Instant) {
    lastHeard[name] = now
    guard lastHeard.count > pruningThreshold else { return }
    prune(at: now)
    if lastHeard.count > Self.capacity / 2 {
      lastHeard = [:]
      lastOverflow = now
    }
    // Twice what is left, so that pruning costs each name a constant.
    pruningThreshold = max(64, 2 * lastHeard.count)
  }

  /// Whether `isWaiting` holds for every recently heard client. O(1) while the same client is missing, otherwise O(names).
  mutating func isComplete(at now: Instant, _ isWaiting: (String) -> Bool) -> Bool {
    if let lastOverflow, now - lastOverflow <= memory { return false }
    lastOverflow = nil
    if let missing, let heard = lastHeard[missing], now - heard <= memory, !isWaiting(missing) {
      return false
    }
    // Any order: only whether there is one.
    missing = lastHeard.first { name, heard in now - heard <= memory && !isWaiting(name) }?.key
    return missing == nil
  }

  private mutating func prune(at now: Instant) { lastHeard = lastHeard.filter { now - $0.value <= memory } }
}

/// The condition under which a node acknowledges a value that a client gives it.
public enum Acknowledgement: String, Sendable, CaseIterable {
  /// The node has the value, on its disk if it has one.
  case local
  /// Another node is known to have the value too, on its disk if it has one, so that it survives the death of any one node. A single-node cluster
  /// acknowledges at once.
  case replicated
}
