import EddyEventLoop
import EddyRecords
import EddyRun
import EddyVirtualDisk
import EddyVirtualKernel

// Records the states that a crash at each call can leave, for a census.

extension StopHandler {
  /// Takes a call that a census has just listed. Single pages and names can be lost until the next sync, so their states are
  /// saved only before a call that may end that chance, or that publishes them.
  func noteCensusVisit(_ call: TrappedCall, by thread: VirtualThread, _ request: CensusRequest) {
    guard request.states != .none else { return }
    points.open.append(FaultPoints.OpenPoint(thread: thread, call: call, request: request))
    let kind: CallKind = call.site.call.kind
    if [.chmod, .utime].contains(kind), call.disk.contains(.touches) { points.hasChangedAttributes = true }
    let isFirst: Bool = exchange(&points.hasCrashPoint, with: true) == false && request.isOfCommand
    if kind == .exit || kind == .fsync || kind == .msync || call.disk.contains(.syncs) {
      reportCrashPoint(at: call, isEntering: true, .all, request)
    } else if [.rename, .link, .unlink].contains(kind) && call.disk.contains(.touches) || isFirst {
      reportCrashPoint(at: call, isEntering: true, .recent, request)
    }
  }

  /// Takes the end of the last call that a census has listed of a thread.
  func closeCrashPoint(of thread: VirtualThread, _ scope: ProgramDisk.StateScope) {
    guard let index = points.open.firstIndex(where: { $0.thread === thread }) else { return }
    let open: FaultPoints.OpenPoint = points.open.remove(at: index)
    reportCrashPoint(at: open.call, isEntering: false, scope, open.request)
  }

  private func reportCrashPoint(
    at call: TrappedCall, isEntering: Bool, _ scope: ProgramDisk.StateScope, _ request: CensusRequest
  ) {
    guard let disk else { return }
    var point = CrashPoint(isEntering: isEntering)
    if request.states == .counts {
      guard !isEntering else { return }
      point.stateCount = disk.countStates()
    } else if let blobs = setup.blobs {
      output.finishTurn()
      point.states = disk.saveStates(
        request.states == .kills ? .onlyKill : scope, with: fileTimes, into: blobs)
      if request.hasOutput { point.output = disk.save(output.commandOutput, into: blobs) }
    }
    point.hasUsedDisk = !disk.activity.isUnused || points.hasChangedAttributes
    point.isInexact = disk.activity.isInexact
    point.leavesProcesses =
      call.site.call.kind == .exit && table.processes.count { table.sessions[$0.id] != nil } > 1
    var trapped: TrappedCall = call
    trapped.crashPoint = point
    report(trapped, to: [.crashPoint])
  }
}
