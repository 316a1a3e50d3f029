package import EddyHistory
import EddyTiming
import EddyWire

// Sentences on the entries of a record. Without the names of nodes, as for a file of lines, they have no times and places.

extension TestRecord {
  /// Sentences on the lines that were not used.
  package func remarks(nodes: [String]) -> [String] {
    let unread = [ObservationLines.malformedLine, ObservationLines.strayLine].compactMap { name in
      remark(on: name, nodes: nodes)
    }
    let omitted = event(ObservationLines.omitted).map {
      "Programs wrote more events or kinds of assertions than a run keeps: \($0.at.count.counted("line")) left out, the "
        + "first\(whenAndWhere($0.at, nodes)). The verdict is the same without them."
    }
    let operations = event(ObservationLines.operation).map {
      "No judge saw \($0.at.count.counted("`eddy_operation` line")), the first\(whenAndWhere($0.at, nodes)): such lines "
        + "need --check JUDGE in place of -w."
    }
    return unread + [omitted, operations].compactMap(\.self)
  }

  /// A sentence on the lines that an event of ``ObservationLines`` stands for; nil if there are none.
  func remark(on name: String, nodes: [String]) -> String? {
    guard let (first, value) = event(name) else { return nil }
    let noun = name == ObservationLines.malformedLine ? "of an assertion or an operation" : "for the test"
    return "\(first.count.counted("line")) \(noun) could not be read. The first is that"
      + "\(whenAndWhere(first, nodes)); \(value["problem"]?.text ?? "it is malformed"): "
      + (value["line"]?.text ?? "")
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
    let command = observation.command.flatMap { commands.indices.contains($0) ? commands[$0].name : nil }
    return " at \(observation.time.seconds) in \(nodes[observation.node])"
      + (command.map { " (\($0))" } ?? "")
  }

  /// The failure of an assertion, with its place in the code and its details.
  func account(of assertion: Assertion, _ observation: Observation, nodes: [String]) -> String {
    let line = assertion.line > 0 ? ":\(assertion.line)" : ""
    let place = [assertion.file.isEmpty ? "" : assertion.file + line, assertion.function].filter {
      !$0.isEmpty
    }
    let sentences = [
      "\(assertion.verdict)\(whenAndWhere(observation, nodes)).",
      place.isEmpty ? nil : "It stands in \(place.joined(separator: ", in ")).",
      assertion.details.map { "Details: \($0.description.excerpt(limit: 600))." },
    ]
    return sentences.compactMap(\.self).joined(separator: " ").onOneLine
  }
}

extension Assertion {
  /// The message in quotes, with the `id` if that is another.
  var title: String { "\"\(message)\"\(id == message ? "" : " (\(id))")".onOneLine }

  /// What a failure of it is.
  var verdict: String {
    kind == .unreachable ? "\(title) must not be reached, but is" : "\(title) must always hold, but is false"
  }
}

extension CommandRun {
  /// How it has failed, such as `ended with exit code 1`; nil if it has not.
  package var failure: String? {
    switch ending {
    case .exited(code: 0), .killed: nil
    case .exited(let code): "ended with exit code \(code)"
    case .broken(let cause): cause.hasPrefix("SIG") ? "was ended by \(cause)" : "broke off (\(cause))"
    case .overdue: "had not ended when the run stopped waiting for it"
    case .unhealthy(let check): "was still unhealthy after its restart (its last health check \(check))"
    }
  }

  /// Its last line of output as a sentence, with a space after it; empty if it has printed nothing.
  var lastWords: String { printed.last.map { "\($0)\($0.hasSuffix(".") ? "" : ".") " } ?? "" }

  private var printed: [String] {
    output.filter { !$0.allSatisfy(\.isWhitespace) }.map { $0.onOneLine.excerpt(limit: 400) }
  }

  /// Its failure, beginning with its last output.
  ///
  /// - Parameter title: What it is called, such as `the service till`.
  func account(as title: String) -> String {
    let what = "\(failure ?? "ended") at \(end.seconds), \((end - start).short) after its start"
    guard !printed.isEmpty else { return "Without any output, \(title) \(what)." }
    let earlier = printed.dropLast().suffix(3).map { "`\($0.drop(while: \.isWhitespace))`" }
    return "\(lastWords)That is the last output of \(title), which \(what)."
      + (earlier.isEmpty ? "" : " Before it: \(earlier.joined(separator: ", ")).")
  }
}
