import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyVerdicts
import EddyWire

/// The HTML page: the verdict and the anomalies, then a diagram and plots, then tables and logs.
final class HTMLReport {
  let report: Report
  let trace: Trace
  let diagram: LamportDiagram
  let route: ValueRoute?
  let valuePictures: [Picture]
  let operationPlots: [Picture]
  let messagePlots: [Picture]
  let latencies: Latencies
  let rows: (assertions: [RecordRow], commands: [RecordRow])
  let failurePoint: FailurePoint?
  var history: History { report.recording.history }
  /// Whether `eddy check` has read the history from files.
  var isImported: Bool { !history.source.files.isEmpty }

  init(
    _ report: Report, _ trace: Trace, _ diagram: LamportDiagram, route: ValueRoute?, valuePictures: [Picture],
    operationPlots: [Picture], messagePlots: [Picture]
  ) {
    self.report = report
    self.trace = trace
    self.diagram = diagram
    self.route = route
    self.valuePictures = valuePictures
    self.operationPlots = operationPlots
    self.messagePlots = messagePlots
    latencies = Latencies(report.recording.history)
    rows = RecordRow.all(report, trace.recordMarks)
    failurePoint = report.recording.failurePoint(
      operations: report.firstExample?.operations ?? [], moment: report.firstExample?.moment)
  }

  /// The page, in UTF-8.
  var html: [UInt8] {
    let style = report.recording.raft.isDrawable ? Stylesheet.raftRun : Stylesheet.run
    let shell = ReportShell(
      title: "\(verdict.word): \(title)", stylesheet: style, script: hasMessages ? ReportScript.run : nil)
    return shell.html { main in
      if let finding = report.finding {
        writeFinding(finding, &main)
        writeOverview(&main)
      } else {
        writeHeader(&main)
      }
      var content = Markup()
      for write in sections { write(&content) }
      writeContents(content.sections, &main)
      main.raw(content.bytes)
    } data: {
      if hasMessages { writeData(&$0) }
    }
  }

  /// The sections in order: what happened, then statistics. The values of a failed run are evidence for its anomalies.
  private var sections: [(inout Markup) -> Void] {
    var all: [(inout Markup) -> Void] = [writeAnomalies, writeAssertions, writeCommands]
    all.append(writeValues)
    if report.finding == nil { all.insert(writeWalk, at: all.count - (verdict.style == "invalid" ? 0 : 1)) }
    // The log of a valid workload explains nothing, so it follows the diagram.
    all.insert(writeMergedLog, at: verdict.style == "valid" && report.hasClients ? all.count : 1)
    all += [
      writeRerun, writeOverTime, writeMessages, writeTables, writeFaults, writeDisks, writeOptions, writeLogs,
    ]
    return all
  }

  var title: String {
    if let project = report.recording.project {
      return "\(project), \(trace.recording.nodes.count.counted("service"))"
    }
    var title = trace.recording.nodes.count.counted("node")
    if isImported {
      let names: [String] = history.source.files.map { String($0.split(separator: "/").last ?? "") }
      return names.enumerated(limit: 3) + (trace.recording.nodes.isEmpty ? "" : ", \(title)")
    }
    if !report.hasClients { return "custom test" + (trace.recording.nodes.isEmpty ? "" : ", \(title)") }
    if case .string(let workload)? = report.options["workload"] { title = "\(workload), \(title)" }
    return report.raftStep.map { "\($0), \(title)" } ?? title
  }

  /// The verdict as a word and as a class in the style sheet.
  var verdict: (word: String, style: String) {
    if report.failure != nil { return ("Aborted", "invalid") }
    return switch report.results?.validity {
    case .valid: ("Valid", "valid")
    case .invalid: ("Invalid", "invalid")
    case .unknown, nil: ("Unknown", "unknown")
    }
  }

  func section(_ title: String, _ page: inout Markup, _ content: (inout Markup) -> Void) {
    let id = Self.anchor(of: title)
    page.sections.append(title)
    page.element("section", ["aria-labelledby": id]) { section in
      section.element("h2", ["id": id], text: title)
      content(&section)
    }
  }

  private static func anchor(of title: String) -> String { title.lowercased().replacing(" ", with: "-") }

  /// Writes links to the sections that the page has.
  private func writeContents(_ titles: [String], _ page: inout Markup) {
    page.element("nav", ["aria-label": "Contents"]) { nav in
      for title in titles { nav.element("a", ["href": "#\(Self.anchor(of: title))"], text: title) }
    }
  }
}

// MARK: - Verdict

extension HTMLReport {
  private func writeHeader(_ page: inout Markup) {
    page.element("header", ["class": verdict.style]) { header in
      header.element("p", ["class": "verdict"], text: verdict.word)
      header.element("h1", text: title)
      header.paragraphs(lead, ["class": "lead"])
      if let cause = report.firstExample?.cause {
        header.element("div", ["class": "cause"]) {
          $0.paragraphs(cause.sentence, label: cause.label, hasLinks: hasMessages)
        }
      }
      writeFirstFailure(&header)
      writeOverview(&header)
    }
  }

  private func writeOverview(_ page: inout Markup) {
    writeCauses(&page)
    let operations = report.firstExample?.operations ?? []
    RunOverview(
      report.recording, failure: failurePoint, operations: operations, deciding: report.decidingFaults)?
      .write(&page)
    writeRemarks(&page)
    writeFigures(&page)
  }

  /// Writes the start of the first failure's text, so that the first screen shows it.
  private func writeFirstFailure(_ page: inout Markup) {
    guard let text = report.failure ?? report.firstExample?.parts.claim else { return }
    let blocks = TextBlock.all(in: text)
    let facts = blocks.first?.text.factLines ?? []
    let sentences = facts.prefix(2).joined(separator: "\n")
    let reason: [String] = blocks.first(where: \.isQuote)?.crashReason(orLast: 3) ?? []
    page.element("div", ["class": "first-failure"]) {
      guard let moment = report.firstExample?.moment, report.failure == nil, report.recording.raft.isDrawable
      else {
        return $0.paragraphs(sentences.quoting(reason), hasLinks: hasMessages)
      }
      // The drawing replaces the quoted logs.
      $0.paragraphs(facts.prefix(6).joined(separator: "\n"), hasLinks: true)
      let logs = RaftLogsDrawing(report.recording.raft, at: moment.time, moment: moment)
      $0.element("div", ["class": "scroll"]) { $0.raw(logs.element) }
      $0.element("a", ["href": "#story-0"], text: "Step through the state changes")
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

  private func writeAnomalies(_ page: inout Markup) {
    if let failure = report.failure {
      section("Failure", &page) { section in
        section.element("div", ["class": "failure"]) { $0.paragraphs(failure) }
      }
    }
    let inHeader: Int = report.finding == nil ? 0 : 1
    let anomalies: ArraySlice<Anomaly> = (report.results?.anomalies ?? []).dropFirst(inHeader)
    guard !anomalies.isEmpty else { return }
    var stories = (0..<report.anomalyStoryCount).dropFirst(inHeader)
    section("Anomalies", &page) { section in
      for anomaly in anomalies {
        section.element("article", ["class": "anomaly"]) { write(anomaly, &stories, &$0) }
      }
    }
  }

  /// Writes an anomaly: name, count and explanation, then the examples with their operations. `stories` are the numbers of
  /// the stories that are left for them.
  private func write(_ anomaly: Anomaly, _ stories: inout Range<Int>, _ article: inout Markup) {
    article.element("h3", text: anomaly.heading)
    if !anomaly.isOneCase { article.paragraphs(anomaly.explanation) }
    for (number, example) in anomaly.examples.enumerated() {
      let story = report.hasStory(example) ? stories.popFirst() : nil
      article.element("div", story.map { ["id": "account-\($0)"] as Markup.Attributes } ?? [:]) {
        writeExplanation(of: example, after: number > 0 ? anomaly.examples[0] : nil, &$0)
      }
      if let figure = example.figure { write(figure.picture("figure"), &article) }
      writeOperations(of: example, &article)
      if let story, hasMessages {
        article.element("p") { $0.element("a", ["href": "#story-\(story)"], text: "Show in the diagram") }
      }
    }
  }

  private func writeRerun(_ page: inout Markup) {
    section("Reproduce this run", &page) { section in
      section.element("pre", ["class": "command"], text: report.command)
      guard report.recording.project != nil, failurePoint != nil else { return }
      let advice = """
        To open a shell just before the failure, run `eddy debug` with this run's directory. To see where a service \
        crashes or hangs, add `--node SERVICE --stacks`.
        """
      section.paragraphs(advice, ["class": "note"], hasLinks: true)
    }
  }
}

// MARK: - Pictures

extension HTMLReport {
  private func writeValues(_ page: inout Markup) {
    guard !valuePictures.isEmpty else { return }
    section("Values", &page) { section in
      for picture in valuePictures { write(picture, &section) }
      guard report.results?.summary.medianLatency != nil else { return }
      let measures: String = """
        The plot measures from the client's request until a value is first seen on a node, while the time until stable \
        runs only from its acknowledgment (or an earlier read of it) to the start of the last read that missed it.
        """
      section.element("p", ["class": "note"], text: measures)
    }
  }

  private func writeOverTime(_ page: inout Markup) {
    guard !latencies.functions.isEmpty, history.hasTimes else { return }
    section("Operations over time", &page) { section in
      for plot in operationPlots { write(plot, &section) }
      if operationPlots.count == 1, report.hasClients, !isImported {
        section.element(
          "p", ["class": "note"],
          text: "All latencies are zero, because clients reach their nodes instantly in virtual time.")
      }
    }
  }

  private func writeMessages(_ page: inout Markup) {
    guard !messagePlots.isEmpty else { return }
    section("Messages", &page) { section in for plot in messagePlots { write(plot, &section) } }
  }

  private func write(_ picture: Picture, _ page: inout Markup) {
    page.element("figure") { $0.raw(picture.element) }
  }
}
