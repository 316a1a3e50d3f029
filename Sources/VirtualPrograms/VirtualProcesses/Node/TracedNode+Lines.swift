import EddyRun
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
    if streams.isInputClosed { return fail(.closed(stream: "standard input")) }
    recheck()
  }

  /// The most bytes that the node may log at one instant.
  private var logLimit: Int { setup.limits.logsInMemory / 4 }

  /// Whether a part of what it has logged at this instant is left out.
  var isLoggingTooMuch: Bool { output.logLength > logLimit }

  /// Reports the node's new output and log. Returns whether there was any.
  @discardableResult
  func drain() -> Bool {
    guard let streams = execution.streams else { return false }
    var printed = PrintedLines()
    var logged = PrintedLines()
    var excess: RunFailure.Cause?
    let hasPrinted = streams.drain(
      line: { if excess == nil, output.mayPrint(limit: setup.limits.messagesPerInstant) { printed.add($0) } },
      overlong: { excess = excess ?? .overlongLine(length: $0, limit: NodeStreams.maximumLineLength) },
      overlongLog: { logged.add("… a line of \($0) bytes is left out here.") },
      logLine: { line in
        let wasTooMuch = isLoggingTooMuch
        output.logLength += line.count
        if !isLoggingTooMuch {
          logged.add(line)
        } else if !wasTooMuch {
          logged.add("… lines are left out here: too many at one instant.")
        }
      })
    guard !hasFailed else { return hasPrinted }
    if !logged.bytes.isEmpty { report(NodeEvent(.logged, bytes: logged.bytes)) }
    if !printed.bytes.isEmpty {
      disk?.faults.isStarting = false
      for call in setup.recordsCalls ? execution.lastThread?.lastCalls.list ?? [] : [] {
        report(NodeEvent(.called(call)))
      }
      report(NodeEvent(.printed, bytes: printed.bytes))
    }
    if let excess { fail(excess) }
    // The run fails when it takes the lines.
    if output.linesAtThisInstant > setup.limits.messagesPerInstant { hasFailed = true }
    return hasPrinted
  }
}
