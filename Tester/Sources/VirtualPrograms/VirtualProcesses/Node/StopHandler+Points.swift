import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel

// Stops threads at the calls that faults wait for, and that are sites of delays.

extension StopHandler {
  /// The run starts a fault at the instant of the report, so any later instant would do.
  private static let holdTime = Duration.microseconds(1)

  private var watchesPoints: Bool {
    !points.traps.isEmpty || table.delays?.wants(.call, at: scheduler.now) == true
  }

  /// Whether this is a run of `eddy crash`, including the one that looks for the files that the command changes.
  private var isInCommand: Bool { setup.crashesCommand || points.traps.contains(where: \.listsCommand) }

  /// Handles a thread that is about to make a call. Returns whether its turn is over; it then makes the call again later.
  func holdsAtCall(_ thread: VirtualThread) -> Bool {
    let isRepeated = thread.repeatsCall
    thread.repeatsCall = false
    guard !isRepeated, watchesPoints else { return false }
    closeCrashPoint(of: thread, .newest)
    if let index = points.pending.firstIndex(where: { $0.thread === thread }) {
      let pending = points.pending.remove(at: index)
      var trapped: TrappedCall = pending.trapped
      // Only now does the socket have a peer.
      if trapped.site.call.kind == .connect, let point = pending.call.flatMap({ faultPoint(of: $0, thread) })
      {
        trapped.text = point.text
      }
      let next: NamedCall? = Ptrace.call(of: thread.id).flatMap { faultPoint(of: $0, thread) }?.call
      trapped.next = next?.kind == .log || next?.kind == .exit ? nil : next
      hold(thread, at: trapped, for: pending.traps, .restart)
      return true
    }
    guard let call = Ptrace.call(of: thread.id), var point = faultPoint(of: call, thread) else {
      return false
    }
    point.lastChange = disk?.countChanges() ?? 0
    thread.repeatsCall = holds(thread, at: point, call: call, resumption: .restart)
    return thread.repeatsCall
  }

  /// Reports that a thread has come to a point. Returns whether its turn is over; it then continues as `resumption` says.
  func holds(_ thread: VirtualThread, at point: FaultPoint, call: Syscall? = nil, resumption: Resumption)
    -> Bool
  {
    guard watchesPoints, table.isUnderTest(thread.process) else { return false }
    let key: UInt64 = point.key(ofVisitBy: thread)
    var (trapped, hits) = points.visit(point, key: key, by: thread, at: scheduler.now)
    trapped.isByTest = table.sessions[thread.process.id] != nil
    report(trapped, to: hits.filter { !$0.stops }.map(\.trap.owner))
    for hit in hits {
      if case .sites(let request) = hit.trap.selection { noteCensusVisit(trapped, by: thread, request) }
    }
    let before: [CallTrap] = hits.filter { $0.stops && $0.trap.stopsBefore }.map(\.trap)
    let after: [CallTrap] = hits.filter { $0.stops && !$0.trap.stopsBefore }.map(\.trap)
    if !after.isEmpty {
      points.pending.append(FaultPoints.Pending(thread: thread, traps: after, trapped: trapped, call: call))
    }
    defer { points.noteCall(at: point) }
    guard !before.isEmpty else {
      return point.call.kind != .exit && delays(thread, before: point, key: key, resumption)
    }
    trapped.next = point.call.kind == .exit ? nil : point.call
    hold(thread, at: trapped, for: before, resumption)
    return true
  }

  /// Takes a write that now waits for the disk, as with `O_SYNC`. Its crash states are those of this moment, in which it can
  /// still be torn.
  func noteSynchronousWrite(by thread: VirtualThread) {
    closeCrashPoint(of: thread, .all)
    guard
      let index = points.pending.firstIndex(where: {
        $0.thread === thread && $0.traps.contains { $0.state != nil }
      })
    else { return }
    let pending: FaultPoints.Pending = points.pending.remove(at: index)
    report(stop: pending.trapped, to: pending.traps)
  }

  private func hold(
    _ thread: VirtualThread, at call: TrappedCall, for traps: [CallTrap], _ resumption: Resumption?
  ) {
    report(stop: call, to: traps)
    scheduler.sleep(thread, resumption, for: Self.holdTime)
  }

  private func report(stop: TrappedCall, to traps: [CallTrap]) {
    for trap in traps where trap.haltsNode {
      // What the node has said before the crash counts.
      output.finishTurn()
      scheduler.halt(for: Self.holdTime)
      if let state = trap.state { disk?.chooseState(state) }
    }
    var call: TrappedCall = stop
    call.recent = points.recent
    points.endStep(lastChange: disk?.countChanges() ?? 0)
    call.steps = points.steps.map { LastCalls.Step(call: $0.call.description, lastChange: $0.lastChange) }
    report(call, to: traps.map(\.owner))
  }

  func report(_ call: TrappedCall, to owners: [CallTrap.Owner]) {
    for owner in owners { points.report(NodeEvent(.trapped(owner), bytes: IPCMessage(call).bytes)) }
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
      let peer: String = endpoint.peer.map { setup.hosts.names[$0] } ?? ""
      let named = NamedCall(call.number == .connect ? .connect : .send, target: peer)
      return FaultPoint(call: named, object: peer.isEmpty ? "" : "to \(peer)", isRequest: endpoint.isClient)
    case .exit_group:
      let isCommand: Bool = table.sessions[process.id]?.process === process
      return isCommand && points.traps.contains(where: \.watchesExits)
        ? FaultPoint(call: NamedCall(.exit)) : nil
    default: break
    }
    if let point = attributePoint(of: call, thread) { return point }
    guard call.number.traits.usesDisk, let fileCall = FileCall(call, host, process) else { return nil }
    // For a command, a mapping stands for the writes to it. It may be the only sign that the file changes.
    if case .mmap = fileCall, !isInCommand { return nil }
    if let path = file(of: fileCall, in: process) {
      let names: [String] = host.absoluteNames(in: fileCall, of: process).map(siteName)
      let (file, target) = (names.first ?? siteName(path), names.dropFirst().first ?? "")
      var point = FaultPoint(call: NamedCall(Self.callKind(of: fileCall), file: file, target: target))
      // Outside a container, the directories have different names in each run.
      point.object = setup.services == nil ? String(path.split(separator: "/").last ?? "") : path
      point.disk = disk?.use(by: call, of: thread, on: host) ?? []
      return point
    }
    guard call.number.isOutput, call.fd == 1 || call.fd == 2 else { return nil }
    return FaultPoint(call: NamedCall(call.fd == 1 && setup.stdout != .log ? .send : .log))
  }

  /// A change of permissions or times is a step of a command, but no site of a server.
  private func attributePoint(of call: Syscall, _ thread: VirtualThread) -> FaultPoint? {
    guard isInCommand, let change = AttributeCall(call, now: 0, host, thread.process),
      let path = host.stateFile(of: change, in: thread.process)
    else { return nil }
    let kind: CallKind = change.access == nil && change.modification == nil ? .chmod : .utime
    var point = FaultPoint(call: NamedCall(kind, file: siteName(path)), object: path)
    point.disk = disk?.use(ofFileAt: path, by: thread) ?? []
    return point
  }

  private func file(of call: FileCall, in process: VirtualProcess) -> String? {
    guard case .msync(let address, _) = call else {
      return host.stateFile(of: call, in: process) ?? linkedFile(of: call, in: process)
    }
    let name: String? = MemoryMapping.all(of: process).first { $0.range.contains(Int(clamping: address)) }?
      .name
    if name?.hasSuffix(" (deleted)") == true, let linked = linkedFile(of: call, in: process) { return linked }
    return name.flatMap { $0.hasPrefix("/") && host.holdsState($0) ? $0 : nil }
  }

  /// Linux shows an open file as deleted once the name that was opened is gone, even if link(2) has given it another.
  private func linkedFile(of call: FileCall, in process: VirtualProcess) -> String? {
    guard let name = disk?.nameOfOpenFile(in: call, of: process) else { return nil }
    let path: String? =
      setup.services == nil ? setup.dataDirectory.map { "\($0)/\(node.name)/\(name)" } : name
    return path.flatMap { host.holdsState($0) ? $0 : nil }
  }

  /// A file's name that is the same in each run and on each replica. The data directory itself is `.`.
  private func siteName(_ path: String) -> String {
    if let service = setup.services?.all[node.number] {
      guard setup.crashesCommand, let inside = path.path(below: service.program.workingDirectory) else {
        return path
      }
      return inside.isEmpty ? "." : String(inside.dropFirst())
    }
    let inside: String? = setup.dataDirectory.flatMap { path.path(below: "\($0)/\(node.name)") }
    let names: [Substring] = (inside ?? path).split(separator: "/")
    return names.isEmpty ? "." : names.suffix(inside == nil ? 1 : names.count).joined(separator: "/")
  }

  private static func callKind(of call: FileCall) -> CallKind {
    switch call {
    case .write, .mmap, .fallocate: .write
    case .truncate, .ftruncate: .truncate
    case .open: .open
    case .mkdir: .mkdir
    case .sync: .fsync
    case .msync: .msync
    case .changeEntries(_, .remove): .unlink
    case .changeEntries(_, .rename), .changeEntries(_, .exchange): .rename
    case .changeEntries: .link
    }
  }
}
