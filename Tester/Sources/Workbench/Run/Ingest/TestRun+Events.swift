import EddyCheckers
package import EddyHistory
package import EddyTiming
import EddyWire

// The lines that programs write for the test: assertions, operations and other events.

extension TestRun {
  /// What programs have asserted and said, and how commands have ended, on the driver's clock.
  package var testRecord: TestRecord {
    get { context.testRecord }
    _modify { yield &context.testRecord }
  }

  /// Takes a line that a program has written for the test, without its newline.
  package func observe(_ line: UnsafeRawBufferPointer, by writer: EventWriter, at now: Instant) {
    move(to: now)
    let fields = context.observationLines.add(line, by: writer, at: now, to: &context.testRecord)
    driver.take(EventLine(bytes: line, fields: fields, writer: writer), self)
  }

  /// Looks for a sanitizer's report, for the exception of a thread, and for an assertion that does not start its line.
  package func noteFailures(inLogLine line: UnsafeRawBufferPointer, of node: Int) {
    guard hasPrograms else { return }
    loggedFailures.take(line, of: node)
    if options.isSelfDriven, faults.rows.isEmpty {
      loggedFailures.findException(in: line, of: node)
    }
  }

  /// Leaves the run unknown, because not all of a node's lines for the test could be read.
  package func noteLostLines(of node: Int, _ reason: String) {
    let name: String = options.nodes[node]
    addGap(
      .sdk, "output of \(name)", need: .everyRun, "assertions from \(name) may have been lost: \(reason).")
  }

  /// Adds the operations of a line to the history.
  package func recordOperations(of line: EventLine) {
    let node = options.nodes[line.writer.node]
    for field in line.fields where field.name == ObservationLines.operation {
      context.operationLines.add(
        field.value, by: line.writer, on: node, at: timeOfOperations, to: &context.history,
        isFinal: isOfLastCommand(line.writer))
    }
    if line.fields.isEmpty, line.bytes.firstRange(of: ObservationLines.operation.utf8) != nil {
      context.operationLines.refuse(
        String(decoding: line.bytes.prefix(400), as: UTF8.self), of: "\(node) at \(timeOfOperations.clock)",
        because: "expected exactly one JSON object per line", at: timeOfOperations, in: &context.history)
    }
  }

  /// Counts an operation that a program has written while the history belongs to Eddy's clients.
  func noteUncheckedOperation(by writer: EventWriter) {
    context.observationLines.addUnjudgedOperation(by: writer, at: now, to: &context.testRecord)
  }

  /// Completes the open operations of writers that have ended, at the driver's last time: their outcome is unknown.
  package func abandonOperations(where hasEnded: (EventWriter) -> Bool) {
    // The closure may look at the run.
    var lines = exchange(&context.operationLines, with: OperationLines())
    var history = exchange(&context.history, with: History())
    lines.abandon(where: hasEnded, at: timeOfOperations, in: &history)
    (context.operationLines, context.history) = (lines, history)
  }

  /// Whether a writer belongs to the command that ends the run.
  private func isOfLastCommand(_ writer: EventWriter) -> Bool {
    guard let command = writer.command, testRecord.commands.indices.contains(command) else { return false }
    return ["eventually_", "finally_"].contains(where: testRecord.commands[command].name.hasPrefix)
  }

  /// Whether the verdict depends on the times of operations, and not only on their order.
  var checksTimes: Bool { options.check.name.flatMap(CheckerRegistry.entry)?.timeUse == .always }

  /// The time on the history's clock. It has no negative times, so it stands still during the set-up, unless times are judged.
  var timeOfOperations: Instant {
    (phase == .initializing || phase == .setup) && !checksTimes ? .zero : context.relativeNow
  }

  /// Sentences on the lines for the test that were not used.
  var remarksOnEvents: [Diagnostic] {
    // A judge names the lines that were not used in its verdict.
    testRecord.since(origin).notes(nodes: options.nodes)
      + (options.check.name == nil ? context.operationLines.problems : [])
      + [context.operationLines.noteOnFields].compactMap(\.self)
  }
}
