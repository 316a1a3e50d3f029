import EddyVirtualKernel

/// The signal sets of a node's blocked threads, which would otherwise be read from `/proc` after each event.
///
/// **Invariant.** A process's sets are forgotten when it has run, when it was sent a signal, and when any thread has
/// exited. The cache is not used once a run has ``SharedHost/hasUnannouncedSignals``.
struct SignalCache {
  /// By the IDs of the process and of the thread.
  private var known: [Int32: [Int32: SignalSets]] = [:]
  /// The receivers of the signal that a thread is about to send; empty for any process. Other threads may run first.
  private var receivers: [Int32: [Int32]] = [:]

  mutating func sets(of thread: VirtualThread, read: () -> SignalSets) -> SignalSets {
    if let sets = known[thread.process.id]?[thread.id] { return sets }
    let sets: SignalSets = read()
    if thread.blocked != nil, sets.isSettled { known[thread.process.id, default: [:]][thread.id] = sets }
    return sets
  }

  /// - Parameter processes: Empty if the receivers are not known.
  mutating func willSignal(_ processes: [VirtualProcess], from thread: VirtualThread) {
    receivers[thread.id] = processes.map { $0.id }
  }

  mutating func didRun(_ thread: VirtualThread) {
    forget(thread.process)
    guard !receivers.isEmpty, let ids = receivers.removeValue(forKey: thread.id) else { return }
    if ids.isEmpty { forgetAll() }
    for id in ids { known[id] = nil }
  }

  mutating func forget(_ process: VirtualProcess) { if !known.isEmpty { known[process.id] = nil } }

  mutating func forgetAll() { known = [:] }
}
