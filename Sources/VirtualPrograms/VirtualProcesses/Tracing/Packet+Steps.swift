import EddyRun
import EddyTiming
import EddyVirtualKernel

// Each type is read in the order in which it is written.

extension SkewedClock: Transferable {
  func write(to packet: inout Packet) {
    packet.put(offset)
    packet.put(drift)
  }
  init(from packet: inout Packet) { self.init(offset: packet.take(), drift: packet.take()) }
}

extension NodeCommand: Transferable {
  private enum Kind: Int {
    case start, kill, pause, resume, line, segment, clock, clockJumps, processingDelay
  }

  func write(to packet: inout Packet) {
    func put(_ kind: Kind) { packet.put(kind.rawValue) }
    switch self {
    case .start: put(.start)
    case .kill: put(.kill)
    case .pause: put(.pause)
    case .resume: put(.resume)
    case .line(let line):
      put(.line)
      packet.put(line)
    case .segment(let line):
      put(.segment)
      packet.put(line)
    case .clock(let clock):
      put(.clock)
      packet.put(clock)
    case .clockJumps(let largest):
      put(.clockJumps)
      packet.put(largest)
    case .processingDelay(let largest):
      put(.processingDelay)
      packet.put(largest)
    }
  }

  init(from packet: inout Packet) {
    self =
      switch Kind(rawValue: packet.take())! {
      case .start: .start
      case .kill: .kill
      case .pause: .pause
      case .resume: .resume
      case .line: .line(packet.takeBytes())
      case .segment: .segment(packet.takeBytes())
      case .clock: .clock(packet.take())
      case .clockJumps: .clockJumps(packet.take())
      case .processingDelay: .processingDelay(packet.take())
      }
  }
}

extension NodeStep: Transferable {
  func write(to packet: inout Packet) {
    packet.put(node)
    packet.put(commands)
  }
  init(from packet: inout Packet) { self.init(node: packet.take(), commands: packet.take()) }
}

extension GroupStep: Transferable {
  func write(to packet: inout Packet) {
    packet.put(time)
    packet.put(steps)
  }
  init(from packet: inout Packet) { self.init(time: packet.take(), steps: packet.take()) }
}

extension RunFailure.Cause: Transferable {
  private enum Kind: Int {
    case ended, crashed, closed, notStarted, overlongLine, log, processes, memory
  }

  /// Causes that a program has by itself. Others the run finds, from the lines.
  private var parts: (Kind, text: String, Int, limit: Int) {
    switch self {
    case .ended: (.ended, "", 0, 0)
    case .crashed(let status): (.crashed, status, 0, 0)
    case .closed(let stream): (.closed, stream, 0, 0)
    case .notStarted(let reason): (.notStarted, reason, 0, 0)
    case .overlongLine(let length, let limit): (.overlongLine, "", length, limit)
    case .log(let bytes, let limit): (.log, "", bytes, limit)
    case .processes(let count): (.processes, "", count, 0)
    case .memory(let bytes, let limit): (.memory, "", bytes, limit)
    default: preconditionFailure("a program does not fail by itself with \(self)")
    }
  }

  func write(to packet: inout Packet) {
    let (kind, text, count, limit) = parts
    packet.put(kind.rawValue)
    packet.put(text)
    packet.put(count)
    packet.put(limit)
  }

  init(from packet: inout Packet) {
    let kind = Kind(rawValue: packet.take())!
    let (text, count, limit): (String, Int, Int) = (packet.take(), packet.take(), packet.take())
    self =
      switch kind {
      case .ended: .ended
      case .crashed: .crashed(status: text)
      case .closed: .closed(stream: text)
      case .notStarted: .notStarted(reason: text)
      case .overlongLine: .overlongLine(length: count, limit: limit)
      case .log: .log(bytes: count, limit: limit)
      case .processes: .processes(count: count)
      case .memory: .memory(bytes: count, limit: limit)
      }
  }
}

extension NodeEvent: Transferable {
  private enum Kind: Int { case printed, logged, transmitted, failed, uncertain, refused, executed }

  func write(to packet: inout Packet) {
    func put(_ kind: Kind) { packet.put(kind.rawValue) }
    switch self {
    case .printed(let lines, let calls):
      put(.printed)
      packet.put(lines.bytes)
      packet.put(calls.map { Int($0.rawValue) })
    case .logged(let lines):
      put(.logged)
      packet.put(lines.bytes)
    case .transmitted(let line, let node, let isLossy):
      put(.transmitted)
      packet.put(line)
      packet.put(node)
      packet.put(isLossy ? 1 : 0)
    case .failed(let cause):
      put(.failed)
      packet.put(cause)
    case .uncertain(let text):
      put(.uncertain)
      packet.put(text)
    case .refused(let text):
      put(.refused)
      packet.put(text)
    case .executed(let path):
      put(.executed)
      packet.put(path)
    }
  }

  init(from packet: inout Packet) {
    switch Kind(rawValue: packet.take())! {
    case .printed:
      let lines = PrintedLines(bytes: packet.takeBytes())
      let calls: [Int] = packet.take()
      self = .printed(lines, after: calls.compactMap { SystemCall(rawValue: Int32($0)) })
    case .logged: self = .logged(PrintedLines(bytes: packet.takeBytes()))
    case .transmitted:
      self = .transmitted(packet.takeBytes(), to: packet.take(), isLossy: packet.takeInteger() == 1)
    case .failed: self = .failed(packet.take())
    case .uncertain: self = .uncertain(packet.take())
    case .refused: self = .refused(packet.take())
    case .executed: self = .executed(packet.take())
    }
  }
}

extension NodeReport: Transferable {
  func write(to packet: inout Packet) {
    packet.put(node)
    packet.put(event)
  }
  init(from packet: inout Packet) { self.init(node: packet.take(), event: packet.take()) }
}

extension NodeState: Transferable {
  func write(to packet: inout Packet) {
    packet.put(node)
    packet.put(nextDeadline)
    packet.put(unreadCount)
    packet.put(unfinishedLine)
  }
  init(from packet: inout Packet) {
    self.init(
      node: packet.take(), nextDeadline: packet.take(), unreadCount: packet.take(),
      unfinishedLine: packet.takeBytes())
  }
}

extension GroupReport: Transferable {
  func write(to packet: inout Packet) {
    packet.put(reports)
    packet.put(states)
  }
  init(from packet: inout Packet) { self.init(reports: packet.take(), states: packet.take()) }
}
