import EddyCheckers
package import EddyHistory
package import EddyTiming
package import EddyWire

// The lines that programs write for the test: assertions, operations and other events.

extension TestRun {
  /// What programs have asserted and said, and how commands have ended, on the driver's clock.
  package var testRecord: TestRecord {
    get { context.testRecord }
    _modify { yield &context.testRecord }
  }

  /// Takes a line that a program has written for the test, without its newline.
  ///
  /// - Returns: The members of its object, for a driver that knows more of them; empty if it is no object.
  @discardableResult
  package func observe(
    _ line: UnsafeRawBufferPointer, by writer: EventWriter, at now: Instant
  ) -> [(name: String, value: RawJSON)] {
    move(to: now)
    let members = context.observationLines.add(line, by: writer, at: now, to: &context.testRecord)
    for member in members where member.name == ObservationLines.operation {
      guard options.isOwnTest else {
        context.observationLines.addUnjudgedOperation(by: writer, at: now, to: &context.testRecord)
        continue
      }
      context.operationLines.add(
        member.value, by: writer, on: options.nodes[writer.node], at: timeOfOperations, to: &context.history,
        isFinal: isOfLastCommand(writer))
    }
    if members.isEmpty, options.isOwnTest, line.firstRange(of: ObservationLines.operation.utf8) != nil {
      context.operationLines.refuse(
        String(decoding: line.prefix(400), as: UTF8.self),
        of: "\(options.nodes[writer.node]) at \(timeOfOperations.clock)",
        because: "it is not one JSON object on one line", at: timeOfOperations, in: &context.history)
    }
    return members
  }

  /// Completes the open operations of writers that have ended, at the driver's last time: their outcome is unknown.
  package func abandonOperations(where hasEnded: (EventWriter) -> Bool) {
    // The closure may look at the run.
    var (lines, history) = (OperationLines(), History())
    swap(&lines, &context.operationLines)
    swap(&history, &context.history)
    lines.abandon(where: hasEnded, at: timeOfOperations, in: &history)
    (context.operationLines, context.history) = (lines, history)
  }

  /// Whether a writer belongs to the command that ends the run.
  private func isOfLastCommand(_ writer: EventWriter) -> Bool {
    guard let command = writer.command, testRecord.commands.indices.contains(command) else { return false }
    return ["eventually_", "finally_"].contains(where: testRecord.commands[command].name.hasPrefix)
  }

  /// Whether the verdict depends on the times of operations, and not only on their order.
  var judgesTimes: Bool {
    options.judge.name.flatMap(JudgeRegistry.judge)?.parameters.contains {
      $0.name == PlanOption.leaseDuration.name
    } == true
  }

  /// The time on the history's clock. It has no negative times, so it stands still during the set-up, unless times are judged.
  private var timeOfOperations: Instant {
    (phase == .initializing || phase == .setup) && !judgesTimes ? .zero : context.relativeNow
  }

  /// Sentences on the lines for the test that were not used.
  var remarksOnEvents: [String] {
    // A judge names the lines that were not used in its verdict.
    testRecord.since(origin).remarks(nodes: options.nodes)
      + (options.judge.name == nil ? context.operationLines.problems : [])
  }
}
