import EddyVirtualKernel

// The calls that make the ``SignalCache`` stale.

extension StopHandler {
  /// Runs a call that has stopped only for the cache, and returns true. The models do not see that stop.
  func notesSignalSource(_ call: Syscall, of thread: VirtualThread) -> Bool {
    guard call.addsSignalSource else { return false }
    sharedHost.hasUnannouncedSignals = true
    _ = run(thread)
    return true
  }

  func expectSignal(of call: Syscall, by thread: VirtualThread) {
    switch call.signalReach {
    case nil: break
    case .process(let id):
      host.signalCache.willSignal(table.processes.filter { $0.innerID == id }, from: thread)
    case .anyProcess: host.signalCache.willSignal([], from: thread)
    case .unknown: sharedHost.hasUnannouncedSignals = true
    }
  }
}
