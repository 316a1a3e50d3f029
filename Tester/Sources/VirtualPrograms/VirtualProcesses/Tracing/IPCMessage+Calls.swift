import EddyHistory
import EddyRun
import EddyTiming

// Traps, and the calls that they select.

extension IPCMessage {
  private enum SelectionKind { case matching, random, sites }

  mutating func put(trap: CallTrap) {
    put((trap.owner, trap.node, trap.period, trap.stopsBefore, trap.passing))
    put((trap.haltsNode, trap.state))
    switch trap.selection {
    case .matching(let site):
      put(SelectionKind.matching)
      put(site: site)
    case .random(let lottery):
      put(SelectionKind.random)
      put(lottery)
    case .sites(let request):
      put(SelectionKind.sites)
      put(request)
    }
  }

  mutating func takeTrap() -> CallTrap {
    let (owner, node, period, stopsBefore, passing) = take(
      (CallTrap.Owner, Int, Range<Instant>, Bool, Int).self)
    let crash: (Bool, Int?) = take()
    let selection: CallTrap.Selection =
      switch take(SelectionKind.self) {
      case .matching: .matching(takeSite())
      case .random: .random(take())
      case .sites: .sites(take())
      }
    var trap = CallTrap(
      owner, node: node, period: period, selection, stopsBefore: stopsBefore, passing: passing)
    (trap.haltsNode, trap.state) = crash
    return trap
  }

  init(_ call: TrappedCall) {
    self.init()
    put((call.thread, call.disk, call.isByTest))
    put(bytes: Array(call.text.utf8))
    put(site: call.site)
    put(list: call.recent) { $0.put(call: $1) }
    put(list: [call.next].compactMap(\.self)) { $0.put(call: $1) }
    put(list: call.steps) { message, step in
      message.put(bytes: Array(step.call.utf8))
      message.put(step.lastChange)
    }
    put(list: [call.crashPoint].compactMap(\.self)) { message, point in
      message.put((point.isEntering, point.stateCount, point.output, point.hasUsedDisk))
      message.put((point.isInexact, point.leavesProcesses))
      message.put(list: point.states) { $0.put($1) }
    }
  }

  private mutating func takeCrashPoint() -> CrashPoint {
    var point = CrashPoint(isEntering: false)
    (point.isEntering, point.stateCount, point.output, point.hasUsedDisk) = take(
      (Bool, Int, BlobID, Bool).self)
    (point.isInexact, point.leavesProcesses) = take((Bool, Bool).self)
    point.states = takeList { $0.take(SavedState.self) }
    return point
  }

  mutating func takeTrappedCall() -> TrappedCall {
    let (thread, disk, isByTest) = take((Int32, DiskUse, Bool).self)
    var call = TrappedCall(thread: thread, text: takeText(), site: takeSite())
    (call.disk, call.isByTest) = (disk, isByTest)
    call.recent = takeList { $0.takeCall() }
    call.next = takeList { $0.takeCall() }.first
    call.steps = takeList { LastCalls.Step(call: $0.takeText(), lastChange: $0.take()) }
    call.crashPoint = takeList { $0.takeCrashPoint() }.first
    return call
  }

  private mutating func put(site: CallSite) {
    put(site.previous == .any)
    var calls: [NamedCall] = [site.call]
    if case .call(let previous) = site.previous { calls.append(previous) }
    put(list: calls) { $0.put(call: $1) }
  }

  private mutating func takeSite() -> CallSite {
    let followsAny: Bool = take()
    let calls: [NamedCall] = takeList { $0.takeCall() }
    return CallSite(calls[0], following: calls.count > 1 ? .call(calls[1]) : followsAny ? .any : .nothing)
  }

  private mutating func put(call: NamedCall) {
    put(call.kind)
    for name in [call.file, call.target] { put(bytes: Array(name.utf8)) }
  }

  private mutating func takeCall() -> NamedCall { NamedCall(take(), file: takeText(), target: takeText()) }
}
