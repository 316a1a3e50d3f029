import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel

/// Values as bytes, for a process that was forked from this one. Both have the same code and the same machine, so a value
/// without references travels as it lies in memory.
struct IPCMessage {
  private(set) var bytes: [UInt8] = []
  private var position = 0

  init(_ bytes: [UInt8] = []) { self.bytes = bytes }

  /// Appends a value without references.
  mutating func put<Plain>(_ value: Plain) {
    precondition(_isPOD(Plain.self), "a reference means nothing in another process")
    withUnsafeBytes(of: value) { bytes += $0 }
  }

  mutating func take<Plain>(_ type: Plain.Type = Plain.self) -> Plain {
    defer { position += MemoryLayout<Plain>.size }
    return bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: position, as: Plain.self) }
  }

  mutating func put(bytes value: [UInt8]) {
    put(value.count)
    bytes += value
  }

  mutating func takeBytes() -> [UInt8] {
    let count: Int = take()
    defer { position += count }
    return Array(bytes[position..<position + count])
  }

  mutating func takeText() -> String { String(decoding: takeBytes(), as: UTF8.self) }

  mutating func put<Element>(list: [Element], _ write: (inout IPCMessage, Element) -> Void) {
    put(list.count)
    for element in list { write(&self, element) }
  }

  mutating func takeList<Element>(_ read: (inout IPCMessage) -> Element) -> [Element] {
    (0..<take(Int.self)).map { _ in read(&self) }
  }
}

// Each type is read in the order in which it is written.

extension IPCMessage {
  init(_ group: GroupStep) {
    put(group.time)
    put(list: group.endpoints) { $0.put($1) }
    put(list: group.steps) { message, step in
      message.put(step.node)
      message.put(list: step.commands) { $0.put($1.kind, $1.bytes) }
    }
    put(group.query)
  }

  mutating func takeStep() -> GroupStep {
    GroupStep(
      time: take(), endpoints: takeList { $0.take(EndpointChange.self) },
      steps: takeList {
        NodeStep(
          node: $0.take(), commands: $0.takeList { NodeCommand(kind: $0.take(), bytes: $0.takeBytes()) })
      }, query: take(GroupStep.Query?.self))
  }

  init(_ group: GroupReport) {
    put(list: group.reports) { message, report in
      message.put(report.node)
      message.put(report.event.kind, report.event.bytes)
    }
    put(list: group.states) { message, state in
      message.put(state.node)
      message.put(state.nextDeadline)
      message.put(state.unreadCount, state.unfinishedLine)
      message.put(state.disk)
      message.put(state.busyCall)
      message.put(state.hasAcceptedConnection)
    }
    put(group.deadlock?.hasCycle)
    if let threads = group.deadlock?.threads { put(list: threads) { $0.put(bytes: Array($1.utf8)) } }
    put(list: group.waits) { message, wait in
      message.put(wait.state)
      message.put(list: wait.addresses) { $0.put(bytes: Array($1.utf8)) }
      for text in [wait.thread, wait.file, wait.holder] { message.put(bytes: Array(text.utf8)) }
    }
  }

  mutating func takeReport() -> GroupReport {
    GroupReport(
      reports: takeList { NodeReport(node: $0.take(), event: NodeEvent($0.take(), bytes: $0.takeBytes())) },
      states: takeList {
        NodeState(
          node: $0.take(), nextDeadline: $0.take(Instant?.self), unreadCount: $0.take(),
          unfinishedLine: $0.takeBytes(), disk: $0.take(), busyCall: $0.take(SyscallNumber?.self),
          hasAcceptedConnection: $0.take(Bool.self))
      }, deadlock: take(Bool?.self).map { ThreadDeadlock(threads: takeList { $0.takeText() }, hasCycle: $0) },
      waits: takeList { $0.takeWait() })
  }

  private mutating func takeWait() -> Wait {
    var wait: Wait = Wait(take(Wait.State.self))
    wait.addresses = takeList { $0.takeText() }
    (wait.thread, wait.file, wait.holder) = (takeText(), takeText(), takeText())
    return wait
  }

  private mutating func put<Plain>(_ value: Plain, _ bytes: [UInt8]) {
    put(value)
    put(bytes: bytes)
  }
}

// MARK: - Events of disks

extension IPCMessage {
  private enum DiskKind { case sync, full, loss }

  init(_ event: DiskEvent) {
    put((event.node, event.time))
    switch event.kind {
    case .sync(let file, let start, let outcome):
      put(DiskKind.sync, Array(file.utf8))
      put(start)
      put(outcome)
    case .full(let end):
      put(DiskKind.full)
      put(end)
    case .loss(let changes, let omitted):
      put(DiskKind.loss)
      put(list: changes) { message, change in
        message.put((change.kind, change.cause, change.start, change.time), Array(change.file.utf8))
        message.put(bytes: Array((change.formerName ?? "").utf8))
        message.put(change.range, change.bytes)
        message.put(change.isTorn)
        message.put(change.leavesZeros)
        message.put(change.number)
      }
      put(omitted)
    case .crash: preconditionFailure("only the run knows that a fault has started")
    }
  }

  mutating func takeDiskEvent() -> DiskEvent {
    let (node, time) = take((Int, Instant).self)
    let kind: DiskEvent.Kind =
      switch take(DiskKind.self) {
      case .sync: .sync(file: takeText(), start: take(), outcome: take())
      case .full: .full(until: take())
      case .loss: .loss(takeList { $0.takeLostChange() }, omitted: take())
      }
    return DiskEvent(node: node, time: time, kind)
  }

  private mutating func takeLostChange() -> LostChange {
    let (kind, cause, start, time) = take((LostChange.Kind, LostChange.Cause, Instant, Instant).self)
    let (file, former) = (takeText(), takeText())
    var change = LostChange(
      kind, cause, start: start, time: time, file: file, formerName: former.isEmpty ? nil : former,
      range: take(),
      bytes: takeBytes(), isTorn: take(), leavesZeros: take())
    change.number = take()
    return change
  }
}

// MARK: - Exits of programs

extension IPCMessage {
  private enum EndingKind { case exited, broken, killed }

  init(_ ending: CommandRun.Ending, output: [String]) {
    switch ending {
    case .exited(let code): put((EndingKind.exited, code))
    case .broken(let words, let signal):
      put((EndingKind.broken, signal ?? 0))
      put(bytes: Array(words.utf8))
    case .killed, .overdue, .unhealthy, .restarted, .crashLoop, .optional, .failed:
      put((EndingKind.killed, 0))
    }
    put(list: output) { $0.put(bytes: Array($1.utf8)) }
  }

  mutating func takeEnd() -> (CommandRun.Ending, output: [String]) {
    let (kind, code) = take((EndingKind, Int).self)
    let ending: CommandRun.Ending =
      switch kind {
      case .exited: .exited(code: code)
      case .broken: .broken(takeText(), signal: code == 0 ? nil : code)
      case .killed: .killed
      }
    return (ending, takeList { $0.takeText() })
  }
}
