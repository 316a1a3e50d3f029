import EddyHistory
import EddyTiming
import EddyVerdicts

/// The text of the first screen: the verdict, the causes, the first example and the main statistics.
extension HTMLReport {
  func writeHeader(_ page: inout Markup) {
    page.element("header", ["class": verdict.style, "tabindex": "0"]) { header in
      header.element("p", ["class": "verdict"], text: verdict.word)
      header.element("h1", text: title)
      if let finding = report.finding {
        header.element("div", ["class": "first-failure", "id": "finding"]) { $0.finding(finding.text) }
        writeCauses(&header)
      } else {
        header.paragraphs(lead, ["class": "lead"])
        writeAllCauses(&header)
        writeFirstFailure(&header)
      }
      writeRemarks(&header)
      writeFigures(&header)
    }
  }

  /// Whether the header has the explanation of the first example, so that its anomaly does not repeat it.
  var explainsFirstExample: Bool { report.failure == nil && report.finding == nil }

  /// The causes scroll by themselves, so that long ones cannot push the example off the first screen.
  private func writeAllCauses(_ page: inout Markup) {
    guard report.firstExample?.cause != nil || !report.causes.isEmpty else { return }
    page.element("div", ["class": "causes", "tabindex": "0"]) { causes in
      if let cause = report.firstExample?.cause {
        causes.element("div", ["class": "cause"]) {
          $0.paragraphs(cause.sentence, label: cause.label, hasLinks: hasMessages)
        }
      }
      writeCauses(&causes)
    }
  }

  /// Writes why the run was aborted, in short, or else the first example.
  private func writeFirstFailure(_ page: inout Markup) {
    if let failure = report.failure {
      let blocks: [TextBlock] = TextBlock.all(in: failure)
      let facts = blocks.first?.text.factLines ?? []
      let sentences: String = facts.prefix(6).joined(separator: "\n")
      let reason: [String] = blocks.first(where: \.isQuote)?.crashReason(orLast: 3) ?? []
      page.element("div", ["class": "first-failure"]) { box in
        box.paragraphs(sentences.quoting(reason), hasLinks: hasMessages)
        box.element("a", ["href": "#failure"], text: "Show the whole failure")
      }
    } else if let anomaly = report.results?.anomalies.first, let example = anomaly.examples.first {
      let account: Markup.Attributes = report.hasStory(example) ? ["id": "account-0"] : [:]
      page.element("div", ["class": "first-failure"]) { box in
        if !anomaly.isOneCase { box.paragraphs(anomaly.explanation) }
        box.element("div", account) { writeExplanation(of: example, after: nil, &$0) }
      }
    }
  }

  /// Writes the warnings and notes. Several of them are folded if the run has failed, because the failure matters more.
  private func writeRemarks(_ page: inout Markup) {
    let said = report.results?.allWarnings.map(\.text) ?? []
    let warnings: [Diagnostic] = report.results?.warnings ?? []
    let notes = report.notes.filter { !said.contains($0) }.map { Diagnostic.note(.remark, $0) }
    let lines: [String] = (warnings + notes).map(\.line)
    let remarks =
      lines
      + [report.missingFaults, report.results?.remarkOnMalformedReplies, report.results?.silentNodes]
      .compactMap(\.self)
    guard remarks.count > 1, verdict.style == "invalid" else {
      for remark in remarks { page.paragraphs(remark) }
      return
    }
    page.element("details") { details in
      details.element("summary", text: "\(remarks.count) warnings and notes")
      for remark in remarks { details.paragraphs(remark) }
    }
  }

  private var lead: String {
    if report.failure != nil { return "The run was aborted before it finished." }
    return report.results?.conclusion ?? "The run was not checked."
  }

  /// The main statistics.
  private func writeFigures(_ page: inout Markup) {
    var figures = recordFigures
    let summary = report.results?.summary
    if let count = summary?.operations, let ok = summary?.okOperations, count > 0 || report.hasClients {
      let share = count == 0 ? "" : ", \((100 * Double(ok) / Double(count)).short(2)) % ok"
      figures.append((count.grouped, "operations\(share)"))
    }
    if let messages = summary?.messagesPerOperation, report.hasClients, !isImported {
      figures.append((messages.short(2), "messages per operation"))
    }
    if let lost = summary?.lostValues {
      figures.append((lost.grouped, lost == 1 ? "value lost" : "values lost"))
    } else if let median = summary?.medianLatency, let longest = summary?.longestLatency {
      for (time, name) in [(median, "median"), (longest, "max")] {
        figures.append(("\(Int(exactly: time)?.grouped ?? time.short(3)) ms", "\(name) time until stable"))
      }
    } else if history.hasTimes,
      let quantiles = Quantiles(latencies.functions.flatMap { latencies.of($0, .ok) })
    {
      figures.append((Duration.nanoseconds(quantiles.median).short, "median latency (ok only)"))
      figures.append((Duration.nanoseconds(quantiles.maximum).short, "max latency (ok only)"))
    }
    page.element("dl", ["class": "figures"]) { list in
      for figure in figures {
        list.element("div") { div in
          div.element("dt", text: figure.name)
          div.element("dd", text: figure.value)
        }
      }
    }
  }
}
