import CEddyVirtualProcess
import EddyVirtualDisk
import EddyVirtualKernel

// Most stops of a starting interpreter would be those of stat(2). The code of eddy_status.h avoids them.

extension StopHandler {
  /// A redirection costs about as much as three calls, and a program may make its calls from several places.
  private static let callsPerRedirection = 12

  /// The dynamic linker makes few calls, from its own code. Those of the C library begin after set_tid_address(2).
  func expectStatusCalls(of process: VirtualProcess) {
    process.statusStopCount = Self.callsPerRedirection - 1
  }

  /// Takes a thread that has stopped after a call.
  func redirectStatusIfFrequent(_ call: Syscall, _ thread: VirtualThread) {
    guard StatusResult.address(in: call) != nil, call.number != .statx else { return }
    let process = thread.process
    process.statusStopCount += 1
    guard process.statusStopCount.isMultiple(of: Self.callsPerRedirection),
      let cache = table.namespaces?.statusCache, let clock = process.sharedClock
    else { return }
    eddy_status_redirect(thread.id, Int64(cache.memory - UnsafeMutableRawPointer(clock.page)))
  }

  /// Answers a call that has missed the cache, and returns true. Misses depend on the host, so the models must not see them.
  func answersCacheMiss(_ call: Syscall, of thread: VirtualThread) -> Bool {
    guard call.arguments[5] == UInt64(EDDY_STATUS_MISSED), StatusResult.address(in: call) != nil else {
      return false
    }
    fileTimes.replaceStatus(in: call, host, thread.process, addingTo: table.namespaces?.statusCache)
    _ = emulate(0, thread)
    return true
  }

  var cachedCallCount: Int { table.namespaces?.statusCache?.callCount ?? 0 }

  /// Charges the calls that a thread has made without a stop. Returns their number.
  func chargeCachedCalls(to thread: VirtualThread) -> Int {
    let count = cachedCallCount
    guard count > 0 else { return 0 }
    table.namespaces?.statusCache?.callCount = 0
    scheduler.charge(count * SyscallNumber.stat.traits.cost)
    thread.unbilledCallCount += count
    return count
  }
}
