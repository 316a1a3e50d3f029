import EddyHistory
import EddyTiming
public import EddyVerdicts
public import EddyWire

/// The report on a run: an HTML page, and its pictures as separate files.
///
///     let report = Report(recording, results: results, options: options.json, command: command)
///     for (name, text) in report.files { … }
///
/// The page needs no other file and no network. The same run yields the same bytes.
public struct Report {
  let recording: Recording
  let results: Results?
  let failure: String?
  let notes: [String]
  package let options: JSONObject
  /// The step of the Raft lab that the run belongs to, for the title.
  package var raftStep: String?
  let command: String
  /// The entries of the record that have failed at a known instant.
  private let failures: Set<Anomaly.Sighting>

  /// - Parameters:
  ///   - recording: The data of the run.
  ///   - results: The results of the checkers; nil if the run was not checked.
  ///   - failure: Why the run was aborted; nil if it was not.
  ///   - notes: Sentences about the verdict.
  ///   - options: The options of the run, under the names of the flags.
  ///   - command: The command that repeats the run.
  public init(
    _ recording: Recording, results: Results?, failure: String? = nil, notes: [String] = [],
    options: JSONObject, command: String
  ) {
    var recording = recording
    recording.abortReason = failure ?? recording.abortReason
    self.recording = recording
    self.results = results
    self.failure = failure
    self.notes = notes
    self.options = options
    self.command = command
    failures = Set(recording.recordMarks.filter { $0.style == .failed }.map(\.entry))
  }

  /// Names and contents of the files: `index.html`, the Lamport diagram `messages.svg`, the plots, and the
  /// anomalies' figures `figure-1.svg`, ….
  ///
  /// - Complexity: O(n log n) in the operations and messages of the run.
  public var files: [(name: String, text: String)] {
    contents.map { ($0.name, String(decoding: $0.text, as: UTF8.self)) }
  }

  /// ``files`` in UTF-8.
  package var contents: [(name: String, text: [UInt8])] {
    let trace = Trace(recording, around: focus)
    let isIdle = !hasClients && recording.history.invocationCount == 0
    let operationPlots = isIdle ? [] : OperationPlots(recording.history).all
    let messagePlots = MessagePlots(trace).all
    let figures = (results?.anomalies ?? []).flatMap(\.examples).compactMap(\.figure).enumerated().map {
      $0.element.picture("figure-\($0.offset + 1)")
    }
    let spread: ValueSpread? = self.spread
    let valuePictures: [Picture] = [spread?.picture, CounterPlot(recording.history)?.picture].compactMap {
      $0
    }
    let route: ValueRoute? = stories.isEmpty ? spread.flatMap { ValueRoute($0, trace) } : nil
    let diagram = LamportDiagram(trace, filter: route?.filter ?? filter)
    let page = HTMLReport(
      self, trace, diagram, route: route, valuePictures: valuePictures, operationPlots: operationPlots,
      messagePlots: messagePlots)
    return [
      ("index.html", page.html),
      ("messages.svg", Array(diagram.svg.utf8)),
    ]
      + (valuePictures + operationPlots + messagePlots + figures).map {
        ("\($0.name).svg", Array($0.svg.utf8))
      }
  }

  /// Whether Eddy's clients generated the load. An aborted run has no results, so its options tell.
  var hasClients: Bool { results.map { $0.clients != nil } ?? (options["workload"] != "own-test") }

  /// Nil unless Eddy's clients added values to a set.
  private var spread: ValueSpread? {
    hasClients ? ValueSpread(recording, hasLosses: results?.summary.lostValues != nil) : nil
  }

  /// The maximum number of stories on a page.
  private static let storyLimit = 12

  /// The examples of anomalies that entries of the history or the record prove, with the anomaly's name. The page shows the part of
  /// the run that explains each.
  var stories: [(name: String, example: Anomaly.Example)] {
    let all = (results?.anomalies ?? []).flatMap { anomaly in anomaly.examples.map { (anomaly.name, $0) } }
    let proven: [(name: String, example: Anomaly.Example)] = all.filter { hasStory($0.1) } + suspicions
    return proven.prefix(Self.storyLimit)
      + causes.filter { !$0.operations.isEmpty }.map { ("likely cause", $0) }
  }

  /// The first example of the first anomaly.
  var firstExample: Anomaly.Example? { results?.anomalies.first?.examples.first }

  /// The numbers of the faults that the cause of the first anomaly names.
  var decidingFaults: [Int] { firstExample?.cause?.faults ?? [] }

  /// Whether the diagram can show an example.
  func hasStory(_ example: Anomaly.Example) -> Bool {
    !example.operations.isEmpty || example.moment != nil || example.sighting.map(failures.contains) == true
  }

  /// The likely causes. Those that cite operations are the last ``stories``.
  var causes: [Anomaly.Example] { results?.likelyCauses ?? [] }

  /// The number of ``stories`` that are examples of anomalies.
  var anomalyStoryCount: Int { stories.count - causes.count { !$0.operations.isEmpty } }

  private var examples: [Anomaly.Example] { (results?.anomalies ?? []).flatMap(\.examples) + causes }

  /// The targets of the links in the report's explanations, such as `#op-17`.
  var linkTargets: [String] {
    examples.flatMap { ReferenceText($0.text.withoutQuotedLines).parts.compactMap(\.target) }
  }

  /// The entries of the history and the `id`s of the messages that the page's accounts link to.
  var references: (entries: [Int], messages: [Int]) {
    let targets = linkTargets
    func numbers(_ prefix: String) -> [Int] {
      targets.compactMap { $0.hasPrefix(prefix) ? Int($0.dropFirst(prefix.count)) : nil }
    }
    return (examples.flatMap(\.operations) + numbers("#op-"), numbers("#m-"))
  }

  /// The entries of the history that the page is about, the most important one last.
  private var focus: [Int] {
    let history = recording.history
    if let moment = stories.first?.example.moment {
      return references.entries + history.indices.prefix { history[$0].time <= moment.time }.suffix(1)
    }
    if let story = stories.first { return references.entries + story.example.operations.prefix(1) }
    if recording.abortReason != nil { return references.entries + history.indices.suffix(1) }
    let fault = history.faults.isEmpty ? [] : history.entries { !$0.isClient }.prefix(1).map(\.index)
    return references.entries + (fault.isEmpty ? [0] : fault)
  }

  /// The most relevant part of the run: the proof of the first anomaly; the end of a run that was aborted; the time
  /// around the first fault; else the beginning.
  private var filter: DiagramFilter {
    if let story = stories.first { return DiagramFilter(story.example) }
    var filter = DiagramFilter(limit: DiagramFilter.excerptLimit)
    filter.keepsEnd = recording.abortReason != nil
    if !filter.keepsEnd, let fault = recording.history.faults.first {
      filter.from = max(.zero, fault.start - .milliseconds(200))
    }
    return filter
  }
}

extension Report {
  /// ``History/missingFaults(among:)`` for the faults in the report's options.
  var missingFaults: String? {
    // A run that Eddy has stored already has this warning.
    guard recording.evidence == nil, case .array(let requested)? = options["nemesis"] else { return nil }
    return recording.history.missingFaults(
      among: requested.compactMap { if case .string(let name) = $0 { Fault(rawValue: name) } else { nil } })
  }
}
