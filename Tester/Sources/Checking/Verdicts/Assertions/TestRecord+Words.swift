package import EddyHistory
import EddyTiming
import EddyWire

// Sentences on the entries of a record. Without the names of nodes, as for a file of lines, they have no times and places.

extension TestRecord {
  /// Sentences on the lines that were not used.
  package func remarks(nodes: [String]) -> [String] { notes(nodes: nodes).map(\.text) }

  package func notes(nodes: [String]) -> [Diagnostic] {
    let unread = [ObservationLines.malformedLine, ObservationLines.strayLine].compactMap { name in
      remark(on: name, nodes: nodes)
    }
    let omitted = event(ObservationLines.omitted).map {
      Diagnostic.note(
        .omittedLines,
        "Eddy left out \($0.at.count.counted("line"))\(firstOccurrence($0.at, nodes)). The programs wrote more events or "
          + "different assertions than a run stores. The verdict does not depend on these lines.",
        about: writer(of: $0.at))
    }
    let operations = event(ObservationLines.operation).map {
      Diagnostic.note(
        .unreadOperations,
        "No checker read \($0.at.count.counted("`eddy_operation` line"))\(firstOccurrence($0.at, nodes)). "
          + "To check such lines, use --check instead of -w in 'eddy simulate'.", about: writer(of: $0.at))
    }
    return unread + [omitted, operations].compactMap(\.self)
  }

  /// A sentence on the lines that an event of ``ObservationLines`` stands for; nil if there are none.
  func remark(on name: String, nodes: [String]) -> Diagnostic? {
    guard let (first, value) = event(name) else { return nil }
    let noun = name == ObservationLines.malformedLine ? "assertion or operation line" : "test output line"
    let problem = value["problem"]?.text ?? "it is malformed"
    let line = (value["line"]?.text ?? "").onOneLine
    return
      Diagnostic.note(
        .unreadableLines,
        "Eddy could not read \(first.count.counted(noun))\(firstOccurrence(first, nodes)): \(problem): \(line)",
        about: name, writer(of: first), line.withoutQuantities)
  }

  /// Such as `, the first at 3.120 s in client`; empty if the time and the place are not known.
  private func firstOccurrence(_ observation: Observation, _ nodes: [String]) -> String {
    let place = whenAndWhere(observation, nodes)
    return place.isEmpty || observation.count == 1 ? place : ", the first\(place)"
  }

  /// The node and the command that wrote a line, as the subject of a note.
  private func writer(of observation: Observation) -> String {
    "\(observation.node) \(commandName(of: observation) ?? "")"
  }

  private func commandName(of observation: Observation) -> String? {
    observation.command.flatMap { commands.indices.contains($0) ? commands[$0].name : nil }
  }

  private func event(_ name: String) -> (at: Observation, value: JSONValue)? {
    for observation in observations {
      if case .event(name, let value) = observation.kind { return (observation, value.decoded()) }
    }
    return nil
  }

  /// Such as ` at 3.120 s in client (anytime_read.sh)`.
  private func whenAndWhere(_ observation: Observation, _ nodes: [String]) -> String {
    guard nodes.indices.contains(observation.node) else { return "" }
    let command = commandName(of: observation)
    return " at \(observation.time.seconds) in \(nodes[observation.node])"
      + (command.map { " (\($0))" } ?? "")
  }

  /// The failure of an assertion, with its place in the code and its details.
  func explanation(of assertion: Assertion, _ observation: Observation, nodes: [String]) -> String {
    let line = assertion.line > 0 ? ":\(assertion.line)" : ""
    let place = [assertion.file.isEmpty ? "" : assertion.file + line, assertion.function].filter {
      !$0.isEmpty
    }
    let facts = [
      "\(assertion.verdict)\(whenAndWhere(observation, nodes)).",
      place.isEmpty ? nil : "Location: \(place.joined(separator: ", in "))",
      assertion.details.map { "Details: \($0.description.excerpt(limit: 600))" },
    ]
    return facts.compactMap { $0?.onOneLine }.joined(separator: "\n")
  }
}

extension Assertion {
  /// The message in quotes, with the `id` if that is another.
  var title: String { Self.title(message: message, id: id) }

  static func title(message: String, id: String) -> String {
    "\"\(message)\"\(id == message ? "" : " (\(id))")".onOneLine
  }

  /// What a failure of it is.
  var verdict: String {
    kind == .unreachable ? "Unreachable assertion \(title) was reached" : "Assertion \(title) was false"
  }
}

extension CommandRun {
  static let timeoutWords: String = "was still running at its timeout"

  /// How it has failed, such as `exited with code 1`; nil if it has not.
  package var failure: String? { pass == nil && suspicion != nil ? nil : wordsOfFailure }

  private var wordsOfFailure: String? {
    switch ending {
    case .exited(code: 0), .killed, .restarted, .optional: nil
    case .crashLoop(let code, let restarts):
      "never stayed up: after \(restarts.counted("restart")), it exited with code \(code) again"
    case .exited(let code): "exited with code \(code)"
    case .broken(let cause, _): cause.hasPrefix("SIG") ? "was killed by \(cause)" : "was aborted (\(cause))"
    case .failed(let words, _): words
    case .overdue: deadlock.isEmpty ? Self.timeoutWords : "was in a deadlock"
    case .unhealthy(let check): "was still unhealthy after the faults (its last health check \(check))"
    }
  }

  package var isCrashLoop: Bool { if case .crashLoop = ending { true } else { false } }

  /// Whether it makes its run invalid. A pass of `--suite` may fail under a fault.
  package var failsRun: Bool { pass == nil ? failure != nil : finding != nil }

  /// The failure, followed by the last lines of output.
  ///
  /// - Parameter subject: Such as `Service till`.
  package func explanation(as subject: String) -> String {
    let age: String = ending.isOfChild ? "" : ", \((end - start).short) after it started"
    let sentence =
      "\(subject) \(failure ?? "exited") at \(end.seconds)\(age)."
      + (site.map { " \($0.sentence)" } ?? "")
    var printed: [String] = quote.filter { !$0.allSatisfy(\.isWhitespace) }.map {
      $0.onOneLine.excerpt(limit: 400)
    }
    // Hundreds of tests may have failed.
    if printed.count > 30 {
      let middle: Range<Int> = 15..<(printed.count - 10)
      printed.replaceSubrange(middle, with: ["… more lines"])
    }
    var advice = ""
    if case .crashLoop(code: 0, _) = ending { advice = #" If it is meant to exit, set restart: "no"."# }
    let text: String =
      printed.isEmpty
      ? "\(sentence) It printed nothing\(quote == output ? "" : " before that").\(advice)"
      : (sentence + advice).quoting(printed)
    return text + deadlockEvidence
  }

  /// The lines that follow a sentence on a deadlock; otherwise empty.
  package var deadlockEvidence: String {
    guard !deadlock.isEmpty else { return "" }
    return "\nIts threads wait for each other, without a timeout:".quoting(deadlock)
      + "\nFor whole stacks with their variables, run: eddy debug --stacks"
  }
}
