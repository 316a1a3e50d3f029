import EddyHistory
import EddyRun
import EddySimulation
import EddyTiming
import EddyVirtualKernel
import EddyWire

// What a node reads, prints and logs.

extension TracedNode {
  /// The number of bytes of input that the program's pipe has no room for.
  var unreadCount: Int { execution.streams?.unwrittenCount ?? 0 }

  /// The beginning of the last output line, if the line has no newline; otherwise empty.
  var unfinishedLine: [UInt8] { execution.streams?.unfinishedLine ?? [] }

  func deliver(_ line: [UInt8]) {
    guard conditions.processingDelay > .zero else { return receive(line) }
    let delay = Duration.nanoseconds(Int(random.unit() * Double(conditions.processingDelay.nanoseconds)))
    events.insert(.line(line, incarnation: incarnation), at: now + delay)
  }

  func receive(_ line: [UInt8]) {
    guard let streams = execution.streams else { return }
    streams.send(line)
    if streams.isInputClosed, !setup.isOwnTest { return fail(.closed(stream: "standard input")) }
    recheck()
  }

  /// The most bytes that the node may log at one instant.
  private var logLimit: Int { setup.limits.logsInMemory / 4 }

  /// Whether a part of what it has logged at this instant is left out.
  var isLoggingTooMuch: Bool { output.logLength > logLimit }

  /// Reports the node's new output and log. Returns whether there was any.
  ///
  /// - Parameter isLast: Whether lines without newline count too.
  @discardableResult
  func drain(isLast: Bool = false) -> Bool {
    guard let streams = execution.streams else { return false }
    let side = execution.sides.isEmpty ? nil : execution.lastThread.flatMap { execution.sides[$0.process.id] }
    let hasWritten = side.map { drain($0, isLast: false) } ?? false
    var lines = Lines()
    var excess: RunFailure.Cause?
    let hasPrinted = streams.drain(
      line: { line in
        guard isMessage(line) else { return log(line, into: &lines) }
        if excess == nil, output.mayPrint(limit: setup.limits.messagesPerInstant) { lines.printed.add(line) }
      },
      overlong: { excess = excess ?? .overlongLine(length: $0, limit: NodeStreams.maximumLineLength) },
      overlongLog: { lines.logged.add(NodeStreams.note(onLineOf: $0)) },
      logLine: { log($0, into: &lines) })
    if isLast { streams.finish { log($0, into: &lines) } }
    guard !hasFailed else { return hasPrinted }
    pass(lines)
    if let excess { fail(excess) }
    // The run fails when it takes the lines.
    if output.linesAtThisInstant > setup.limits.messagesPerInstant { hasFailed = true }
    return hasPrinted || hasWritten
  }

  @discardableResult
  func drain(_ side: SideExecution, isLast: Bool) -> Bool {
    var lines = Lines()
    defer { pass(lines, of: side) }
    return side.drain(isLast: isLast) { line in
      if side.label != nil || EventFile.isEvent(line) { log(line, after: side.label, into: &lines) }
    }
  }

  /// Reports the lines that the last thread has written into the file of events.
  func drainEvents(hasEnded: Bool = false) {
    guard let eventFile, let process = execution.lastThread?.process else { return }
    pass(events: eventFile.take(from: process.id, hasEnded: hasEnded), of: execution.sides[process.id])
  }

  private struct Lines {
    var printed = PrintedLines()
    var logged = PrintedLines()
    var events = PrintedLines()
  }

  /// Whether a line of standard output is meant for the network. In a test of one's own most are not.
  private func isMessage(_ line: UnsafeRawBufferPointer) -> Bool {
    guard setup.isOwnTest else { return true }
    return setup.services == nil && line.first == UInt8(ascii: "{") && (try? Message(tolerating: line)) != nil
  }

  private func log(_ line: UnsafeRawBufferPointer, after label: String? = nil, into lines: inout Lines) {
    if setup.isOwnTest, EventFile.isEvent(line) { return lines.events.add(line) }
    let wasTooMuch = isLoggingTooMuch
    output.logLength += line.count
    if !isLoggingTooMuch {
      lines.logged.add(line, after: label)
    } else if !wasTooMuch {
      lines.logged.add("… lines are left out here: too many at one instant.")
    }
  }

  private func pass(_ lines: Lines, of side: SideExecution? = nil) {
    if !lines.logged.bytes.isEmpty { report(NodeEvent(.logged, bytes: lines.logged.bytes)) }
    pass(events: lines.events.bytes, of: side)
    guard !lines.printed.bytes.isEmpty else { return }
    disk?.faults.isStarting = false
    reportLastCalls()
    report(NodeEvent(.printed, bytes: lines.printed.bytes))
  }

  private func pass(events: [UInt8], of side: SideExecution?) {
    guard !events.isEmpty else { return }
    let thread = execution.lastThread
    var writer = EventWriter(
      node: number, process: Int(thread?.process.innerID ?? 0), thread: Int(thread?.id ?? 0))
    if case .command(let index) = side?.purpose { writer.command = index }
    reportLastCalls()
    report(NodeEvent(.wrote(writer), bytes: events))
  }

  private func reportLastCalls() {
    for call in setup.recordsCalls ? execution.lastThread?.lastCalls.list ?? [] : [] {
      report(NodeEvent(.called(call)))
    }
  }
}
