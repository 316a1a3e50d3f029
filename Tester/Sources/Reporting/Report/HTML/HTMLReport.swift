import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyVerdicts
import EddyWire

/// The HTML report: a header with the verdict and its explanation, and sections that become tabs.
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
      writeHeader(&main)
      var content = Markup()
      for write in sections { write(&content) }
      writeContents(content.sections, &main)
      main.element("div", ["id": "sections"]) { $0.raw(content.bytes) }
    } data: {
      if hasMessages { writeData(&$0) }
    }
  }

  /// The sections in order: what happened, then statistics.
  private var sections: [(inout Markup) -> Void] {
    [
      writeWalk, writeMergedLog, writeAnomalies, writeAssertions, writeCommands, writeValues, writeTimeline,
      writeRerun, writeOverTime, writeMessages, writeTables, writeFaults, writeDisks, writeOptions, writeLogs,
    ]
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

// MARK: - Anomalies

extension HTMLReport {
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
      for (number, anomaly) in anomalies.enumerated() {
        let isInHeader: Bool = number == 0 && explainsFirstExample
        section.element("article", ["class": "anomaly"]) {
          write(anomaly, isInHeader: isInHeader, &stories, &$0)
        }
      }
    }
  }

  /// Writes an anomaly: name, count and explanation, then the examples with their operations. `stories` are the numbers of
  /// the stories that are left for them.
  ///
  /// - Parameter isInHeader: Whether the header has the explanations of the anomaly and of its first example.
  private func write(
    _ anomaly: Anomaly, isInHeader: Bool, _ stories: inout Range<Int>, _ article: inout Markup
  ) {
    article.element("h3", text: anomaly.heading)
    if !anomaly.isOneCase, !isInHeader { article.paragraphs(anomaly.explanation) }
    for (number, example) in anomaly.examples.enumerated() {
      let story = report.hasStory(example) ? stories.popFirst() : nil
      if number > 0 || !isInHeader {
        article.element("div", story.map { ["id": "account-\($0)"] as Markup.Attributes } ?? [:]) {
          writeExplanation(of: example, after: number > 0 ? anomaly.examples[0] : nil, &$0)
        }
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
  private func writeTimeline(_ page: inout Markup) {
    let operations: [Int] = report.firstExample?.operations ?? []
    let overview: RunOverview? = RunOverview(
      report.recording, failure: failurePoint, operations: operations, deciding: report.decidingFaults)
    guard let overview else { return }
    section("Timeline", &page) { overview.write(&$0) }
  }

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
