import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// The explanation of an anomaly: its sentences, and the table of the operations that prove it.
extension HTMLReport {
  /// Writes the likely causes, each with a link to its story if it has one.
  func writeCauses(_ page: inout Markup) {
    var stories = report.anomalyStoryCount..<report.stories.count
    for cause in report.causes {
      let story = cause.operations.isEmpty ? nil : stories.popFirst()
      page.element("div", ["class": "cause"]) { box in
        box.element("div", story.map { ["id": "account-\($0)"] as Markup.Attributes } ?? [:]) { account in
          account.paragraphs(
            cause.explanation, label: "\(report.results?.causeLabel ?? ""): ", hasLinks: true)
        }
        guard let story, hasMessages else { return }
        box.element("p") { $0.element("a", ["href": "#story-\(story)"], text: "Show in the diagram") }
      }
    }
  }

  /// Writes what was guaranteed and what was observed, then what happened in between.
  ///
  /// - Parameter previous: The anomaly's first example, for a later one. Steps that it has too are not written again.
  func writeExplanation(of example: Anomaly.Example, after previous: Anomaly.Example?, _ page: inout Markup) {
    let (claim, steps, rest) = example.parts
    let isRepeated = !steps.isEmpty && steps == previous?.parts.steps
    page.paragraphs(claim, hasLinks: true)
    if isRepeated { page.element("p", text: "The steps are the same as in the first example.") }
    if !steps.isEmpty, !isRepeated {
      page.element("ol") { list in
        for step in steps { list.element("li") { $0.lines(step, hasLinks: true) } }
      }
    }
    if !rest.isEmpty { page.paragraphs(rest, hasLinks: true) }
    guard !example.circumstances.isEmpty else { return }
    page.element(
      "p",
      text: !report.hasClients || example.sighting != nil || example.moment != nil
        ? "Context:" : "What happened in between:")
    page.element("ul") { list in
      for sentence in example.circumstances {
        list.element("li") { $0.lines(sentence, hasLinks: true) }
      }
    }
  }

  /// Writes the operations that prove an anomaly, in the order of time: what clients asked, and what they were told.
  func writeOperations(of example: Anomaly.Example, _ page: inout Markup) {
    // An operation has the number by which the account calls it: that of its invocation or of its completion.
    var numbers: [Int: Int] = [:]
    for index in example.operations where history.indices.contains(index) {
      let invocation = history.invocationIndex(of: index)
      numbers[invocation] = numbers[invocation] ?? index
    }
    guard !numbers.isEmpty else { return }
    page.scrollable("table", ["class": "entries"]) { table in
      table.element("tr") { row in
        let place: String = report.recording.nodes.isEmpty ? "client" : report.recording.nodeNoun
        for head in ["operation", place] + (history.hasTimes ? ["invoked", "completed"] : []) + [
          "request", "outcome",
        ] {
          row.element("th", ["scope": "col"], text: head)
        }
      }
      for (invocation, number) in numbers.sorted(by: { $0.key < $1.key }) {
        writeRow(history[invocation], number, about: example.value, &table)
      }
    }
  }

  private func writeRow(
    _ invocation: Operation, _ number: Int, about value: RawJSON?, _ table: inout Markup
  ) {
    let completion = history.completion(of: invocation)
    table.element("tr") { row in
      row.element("td", ["class": "number"]) { cell in
        cell.element("a", ["href": "#op-\(number)", "aria-label": "operation \(number)"], text: "\(number)")
      }
      row.element(
        "td",
        text: report.recording.nodes.isEmpty
          ? history.clientName(of: invocation.index) : invocation.node ?? "")
      if history.hasTimes {
        row.element("td", ["class": "number"], text: invocation.time.seconds)
        row.element("td", ["class": "number"], text: completion?.time.seconds ?? "never")
      }
      let request = [
        invocation.transactionText == nil ? invocation.function : "", Self.value(of: invocation),
      ].filter { !$0.isEmpty }
      row.element("td") { $0.element("code", text: request.joined(separator: " ")) }
      row.element("td") { cell in
        cell.text(completion?.kind.rawValue ?? "unknown")
        guard let completion else { return }
        if let error = completion.error {
          cell.text(": \(error)")
        } else if let result = completion.value, result != invocation.value {
          cell.text(" ")
          if let summary = value.flatMap(result.summary) { return cell.text(summary) }
          cell.element("code", text: Self.value(of: completion))
        }
      }
    }
  }

  private static func value(of entry: Operation) -> String {
    entry.transactionText ?? entry.value.map {
      $0.description == "null" ? "" : $0.description.shortened(to: 120)
    } ?? ""
  }
}

extension RawJSON {
  /// Of a long list, its length and whether it has a value: "86 values, without 21". Nil for others.
  fileprivate func summary(about value: RawJSON) -> String? {
    var (reader, count, isFound) = (self.reader, 0, false)
    guard reader.peek() == .array, (try? reader.beginArray()) != nil else { return nil }
    while (try? reader.nextElement()) == true, let element = try? reader.readRaw() {
      count += 1
      isFound = isFound || element == value
    }
    return count > 12 ? "\(count.counted("value")), \(isFound ? "with" : "without") \(value.excerpt)" : nil
  }
}
