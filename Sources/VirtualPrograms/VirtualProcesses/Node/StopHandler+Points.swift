import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel

// Stops threads at the calls that faults wait for.

extension StopHandler {
  /// The run starts a fault at the instant of the report, so any later instant would do.
  private static let holdTime = Duration.microseconds(1)

  /// Handles a thread that is about to make a call. Returns whether its turn is over; it then makes the call again later.
  func holdsAtCall(_ thread: VirtualThread) -> Bool {
    let isRepeated = thread.repeatsCall
    thread.repeatsCall = false
    guard !isRepeated, !points.traps.isEmpty else { return false }
    if let index = points.pending.firstIndex(where: { $0.thread === thread }) {
      let pending = points.pending.remove(at: index)
      var point = pending.point
      // Only now does the socket have a peer.
      if point.kind == .connect, let call = pending.call { point = faultPoint(of: call, thread) ?? point }
      hold(thread, at: point, for: pending.owners, .restart)
      return true
    }
    guard let call = Ptrace.call(of: thread.id), let point = faultPoint(of: call, thread) else {
      return false
    }
    thread.repeatsCall = holds(thread, at: point, call: call, resumption: .restart)
    return thread.repeatsCall
  }

  /// Reports that a thread has come to a point. Returns whether its turn is over; it then continues as `resumption` says.
  func holds(_ thread: VirtualThread, at point: FaultPoint, call: Syscall? = nil, resumption: Resumption?)
    -> Bool
  {
    guard !points.traps.isEmpty, table.isUnderTest(thread.process) else { return false }
    let traps = points.visit(point, by: thread, at: scheduler.now)
    let before: [CallTrap.Owner] = traps.filter { $0.isForStall }.map(\.owner)
    let after: [CallTrap.Owner] = traps.filter { !$0.isForStall }.map(\.owner)
    if !after.isEmpty {
      points.pending.append(FaultPoints.Pending(thread: thread, owners: after, point: point, call: call))
    }
    if !before.isEmpty { hold(thread, at: point, for: before, resumption) }
    return !before.isEmpty
  }

  private func hold(
    _ thread: VirtualThread, at point: FaultPoint, for owners: [CallTrap.Owner], _ resumption: Resumption?
  ) {
    for owner in owners { points.report(NodeEvent(.trapped(owner, thread: thread.id), point.text)) }
    scheduler.sleep(thread, resumption, for: Self.holdTime)
  }

  /// Nil for a call that changes no file, sends nothing to another node and prints nothing.
  private func faultPoint(of call: Syscall, _ thread: VirtualThread) -> FaultPoint? {
    let process = thread.process
    switch call.number {
    case .connect, .sendto, .sendmsg, .sendmmsg, .sendfile, .write, .writev:
      guard let endpoint = kernel.net.endpoint(call.fd, of: process) else { break }
      // Loopback is the only network of a command that runs alone on the host.
      let isAlone: Bool = setup.services?.all.count == 1 && setup.services?.all[0].host.localhost != nil
      if endpoint.isLocal, !isAlone { return nil }
      let peer: String = endpoint.peer.map { "to \(setup.hosts.names[$0])" } ?? ""
      let kind: CallKind = call.number == .connect ? .connect : .send
      return FaultPoint(kind: kind, object: peer, isRequest: endpoint.isClient)
    default: break
    }
    guard call.number.traits.usesDisk, let fileCall = FileCall(call, host, process) else { return nil }
    if let path = host.stateFile(of: fileCall, in: process) {
      // Outside a container, the directories have different names in each run.
      let name = String(path.split(separator: "/").last ?? "")
      return FaultPoint(kind: Self.callKind(of: fileCall), object: setup.services == nil ? name : path)
    }
    guard call.number.isOutput, call.fd == 1 || call.fd == 2 else { return nil }
    return FaultPoint(kind: call.fd == 1 && setup.stdout != .log ? .send : .log)
  }

  private static func callKind(of call: FileCall) -> CallKind {
    switch call {
    case .write, .mmap, .fallocate: .write
    case .truncate, .ftruncate: .truncate
    case .open: .open
    case .mkdir: .mkdir
    case .sync, .msync: .fsync
    case .changeEntries(_, .remove): .unlink
    case .changeEntries(_, .rename), .changeEntries(_, .exchange): .rename
    case .changeEntries: .link
    }
  }
}
