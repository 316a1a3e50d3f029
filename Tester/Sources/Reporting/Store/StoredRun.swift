package import EddyCheckers
import EddyEventLoop
package import EddyHistory
package import EddyNetwork
import EddyProcess
package import EddyReport
import EddyRun
import EddyTiming
package import EddyWire

/// A stored run: Eddy's own directory, one of Maelstrom's, or a history file alone.
package struct StoredRun: Sendable {
  /// The recording to draw and report. It has messages only if Eddy recorded them.
  package let recording: Recording
  /// For each anomaly in the stored results, the entries of the history that show it.
  package let anomalies: [[Int]]
  /// The proof of the first of them, as the run's `messages.svg` shows it; nil if there is none.
  package let proof: DiagramFilter?
  /// The members of `options.json`, or else those options that Maelstrom's log names; empty if there is neither.
  package let options: JSONObject
  /// The workload that the options or the path name; nil if neither does.
  package let workload: String?
  /// The message counts in the stored results; nil if there are none.
  package let network: NetworkStatistics?
  /// Sentences on what the files lack.
  package let warnings: [String]
  /// The directory, if Eddy wrote it.
  package let ownDirectory: String?
  /// Whether Maelstrom ran the workload.
  package let isMaelstroms: Bool
  /// The verdict in the stored results: true, false or "unknown"; nil if there is none.
  package let verdict: JSONValue?
  /// The command that repeats the run; nil if it was not stored.
  package let replay: String?
  /// The lines on the cause of the failure that aborted the run; nil if none were stored.
  package let causeOfAbort: String?
  /// The verdict of the run itself, which a check may have replaced since.
  package let originalVerdict: JSONValue?
  /// The field `reproducible` of the run's own results.
  package let reproducibility: JSONValue?
  /// Why the run ended before its end, in a sentence; nil if it did not.
  package let interruption: String?
  /// Whether the history was made of `eddy_operation` lines in files.
  package let isOfLines: Bool
  /// Whether those lines are one file of plain operations, which is checked as a recorded history is.
  package let isPlainLog: Bool
  /// Whether the history comes from another source than the clients of Eddy or Maelstrom, so that it may have any form.
  package let isImported: Bool
  /// Sentences that say how much of the history has been lost since the run; nil if nothing has.
  package let truncation: String?
  /// The ``warnings`` that are not part of the recording's evidence.
  package let warningsBesideEvidence: [String]

  /// The first example of each stored anomaly, by the anomaly's name. The wording differs between versions.
  private let examples: [String: JSONValue]
  private let likelyCauses: [String]

  /// Reads the directory of a run.
  package init(directory: String) throws(StoredRunError) { try self.init(path: directory) }

  /// Reads the directory of a run, or a history file.
  package init(path: String) throws(StoredRunError) { try self.init(path: path, and: []) }

  /// The same, with further files of `eddy_operation` lines.
  ///
  /// - Parameter timeUnit: The unit of `--time-unit`.
  package init(path: String, and others: [String], timeUnit: TimeUnit? = nil) throws(StoredRunError) {
    let location = try Location(path)
    let reader = try location.reader(and: others, unit: timeUnit)
    isOfLines = reader.record != nil
    isPlainLog = reader.isPlainLog
    var history = reader.history
    let options = try location.options()
    if options != nil { history.source = try location.source(entryCount: history.count) }
    let log = options == nil ? location.maelstromLog() : nil
    if case .object(let members)? = options {
      self.options = Self.upgraded(options: members)
    } else {
      self.options = log?.options ?? [:]
    }
    workload = Self.workload(.object(self.options), path)
    let (results, warning) = location.results()
    let summary = results.map { RunSummary($0) }
    let original: JSONValue? = location.directory.flatMap { EarlierResults(of: $0).original } ?? results
    let originalSummary: RunSummary? = original.map { RunSummary($0) }
    originalVerdict = originalSummary?.validity?.json
    reproducibility = original?["reproducible"]
    let parts: JSONObject = if case .object(let parts)? = original { parts } else { [:] }
    let found: [JSONValue] = parts.flatMap { $0.value["anomalies"]?.elements ?? [] }
    likelyCauses = originalSummary?.likelyCauses ?? []
    let named = found.compactMap { anomaly in
      anomaly["examples"]?[0].map { (anomaly["name"]?.text ?? "", $0) }
    }
    examples = Dictionary(named) { first, _ in first }
    verdict = summary?.validity?.json
    replay = original?["replay"]?.text ?? options?["replay"]?.text
    causeOfAbort = original?["cause"]?.text
    interruption = Self.interruption(options, originalSummary)
    network = original?["net"].flatMap(NetworkStatistics.init)
    anomalies = summary?.anomalies.map(\.operations).filter { !$0.isEmpty } ?? []
    ownDirectory = options == nil ? nil : location.directory
    isMaelstroms = options == nil && (network != nil || log?.isMaelstroms == true)

    var recording = try Self.recording(of: history, options, at: location, path, isOfLines: isOfLines)
    recording.abortReason = interruption
    recording.abortCause =
      options?[AbortCause.option].map(AbortCause.init(json:))
      ?? Self.abortCause(inReason: interruption, nodes: recording.nodes)
    if let record = reader.record { recording.take(recordOfFiles: record) }
    isImported = options == nil ? !isMaelstroms : options?["checked"] != nil
    // The evidence of a run says more about a truncated history than the file can.
    let isInEvidence = options == nil && !isMaelstroms
    if isInEvidence { recording.evidence = reader.report.evidence }
    // A history that is merged from several files has another length than the run's own history.
    let ownHistory =
      isOfLines && options?[HistoryLength.option] != nil
      ? try location.reader(and: [], unit: nil).history : history
    let loss = HistoryLength.truncation(of: ownHistory, options)
    truncation = loss?.gap
    if let loss {
      recording.evidence = recording.evidence ?? Evidence()
      recording.evidence?.add(loss)
    }
    self.recording = recording
    warnings = reader.warnings + [warning].compactMap(\.self)
    warningsBesideEvidence = isInEvidence ? [warning].compactMap(\.self) : warnings
    proof = summary.flatMap { Self.proof(of: $0.anomalies, recording) }
  }

  /// The results with the circumstances that the run stored. They come from reruns, which a check cannot do.
  package func recalling(in results: Results) -> Results {
    var recalled: Results = results.mapAnomalies { anomaly in
      guard let (index, known) = storedExample(of: anomaly, in: results) else { return anomaly }
      var anomaly = anomaly
      anomaly.examples.swapAt(0, index)
      anomaly.examples[0].circumstances = known["circumstances"]?.strings ?? []
      anomaly.examples[0].cause = FailureCause(json: known["cause"])
      anomaly.examples[0].messages = known["messages"]?.elements.compactMap(\.integer) ?? []
      anomaly.examples[0].blamesFaults = known["blames-faults"] == true
      anomaly.examples[0].relevantFaults = known["relevant-faults"]?.elements.compactMap(\.integer)
      return anomaly
    }
    // Reruns may have refuted what the messages suggest.
    if results.clients != nil, let first = results.anomalies.first,
      storedExample(of: first, in: results) != nil
    {
      recalled.likelyCauses = likelyCauses.map { (text: String) -> Anomaly.Example in
        results.likelyCauses.first(where: { $0.explanation == text }) ?? Anomaly.Example(text, operations: [])
      }
    }
    return recalled
  }

  /// The example that the run has stored first, and its index now; nil if no rerun can have explained it.
  private func storedExample(of anomaly: Anomaly, in results: Results) -> (Int, JSONValue)? {
    guard anomaly.category != .raft, let known = examples[anomaly.name] else { return nil }
    if results.clients == nil || anomaly.isSighted {
      return known["operations"]?.elements.compactMap(\.integer) == anomaly.operations ? (0, known) : nil
    }
    let text: String? = known["explanation"]?.text
    guard options["replay"] != nil, known["cause"] != nil || !recording.history.faults.isEmpty,
      let index = anomaly.examples.firstIndex(where: { $0.explanation == text })
    else { return nil }
    return (index, known)
  }

  /// The proof of the first anomaly that operations, Raft states or the record show.
  private static func proof(of anomalies: [RunSummary.Finding], _ recording: Recording) -> DiagramFilter? {
    if let first = anomalies.first, let moment = first.moment {
      return DiagramFilter(proof: first.operations, messages: first.messages, moment: moment)
    }
    if let first = anomalies.first, first.operations.isEmpty, let sighting = recording.firstFailure {
      return DiagramFilter(proof: [], messages: first.messages, sighting: sighting)
    }
    return anomalies.first { !$0.operations.isEmpty }.map {
      DiagramFilter(proof: $0.operations, messages: $0.messages)
    }
  }

  /// Reads the messages, logs, states, events of disks and the record beside a history.
  private static func recording(
    of history: History, _ options: JSONValue?, at location: Location, _ path: String, isOfLines: Bool
  ) throws(StoredRunError) -> Recording {
    let nodes = options?["nodes"]?.strings ?? location.nodes(in: history)
    let concurrency = options?["concurrency"]?.integer ?? (isOfLines ? 1 : history.concurrency)
    guard concurrency > 0, options == nil || !nodes.isEmpty else {
      throw StoredRunError("\(path)/options.json does not specify the nodes and the concurrency")
    }
    let messages = try location.messages()
    let logs = nodes.map { node in location.directory.map { LogExcerpt.lines(of: node, in: $0) } ?? [] }
    var recording = Recording(
      nodes: nodes, concurrency: concurrency, history: history, messages: messages?.records ?? [], logs: logs,
      marks: instant(options?["origin"]).map { LogText.marks(of: logs, origin: $0) } ?? [])
    recording.notes = options?["notes"]?.strings ?? []
    recording.abortTime = instant(options?["aborted"])
    recording.skippedFaults = skippedFaults(options)
    recording.injectedNumbers = options?["fault-numbers"]?.elements.map(\.integer) ?? []
    if messages == nil { recording.notes.append(location.missingMessages) }
    if let line = messages?.cut {
      recording.notes.append("messages.jsonl is truncated at line \(line). Later messages are not shown.")
    }
    if let file = try location.states(nodes: nodes.count) {
      recording.states = file.states.records
      recording.notes += file.notes
    }
    if let file = location.timedLog(nodes: nodes) {
      recording.marks = file.lines
      if file.isCut {
        let warning = Diagnostic.warning(
          .damagedLog, "\(LogFile.name) is truncated or damaged. Later log lines are only in node-logs.")
        recording.warningOnLog = warning
        recording.notes.append(warning.text)
      } else {
        recording.logs = file.lines.byNode(of: nodes.count)
      }
    }
    if let file = try location.disks(nodes: nodes.count) {
      recording.disks = file.record
      if file.isCut {
        recording.notes.append("\(DiskFile.name) is truncated. Later fsyncs and power losses are not shown.")
      }
    }
    if let length = options?[RecordFile.lengthOption]?.integer, let directory = location.directory {
      recording.testRecord = try RecordFile(in: directory, nodes: nodes.count, length: length).record
    }
    if let json = options?["evidence"] {
      recording.evidence = Evidence(json)
      if recording.evidence == nil {
        throw StoredRunError("\(path)/options.json: the \"evidence\" field is corrupt")
      }
    }
    recording.project = options?["project"]?.text
    recording.raft = RaftFile.read(in: location.directory, options: options, nodes: nodes)
    return recording
  }

  /// The workload that the options name, or else a component of the path: a store has a directory for each
  /// workload.
  private static func workload(_ options: JSONValue?, _ path: String) -> String? {
    if case .string(let name)? = options?["workload"] { return name }
    let parts = ((try? FileSystem.realPath(path)) ?? path).split(separator: "/").reversed()
    return parts.prefix(3).lazy.map(String.init).first(where: WorkloadRegistry.names.contains)
  }

  /// Why a run ended before its end, in a sentence; nil if it did not.
  private static func interruption(_ options: JSONValue?, _ results: RunSummary?) -> String? {
    if let failure = results?.failure { return failure }
    if instant(options?["aborted"]) != nil { return "The run was aborted." }
    // The options are written again, with the start of operations, when a run is over.
    let isOver = results != nil || options == nil || options?["origin"] != nil
    return isOver ? nil : "The Eddy process was killed."
  }

  /// The numbers of the faults that a simulated run left out.
  private static func skippedFaults(_ options: JSONValue?) -> Set<Int> {
    guard case .string(let numbers)? = options?[PlanOption.withoutFaults.name] else { return [] }
    return (try? SimulationPlan([PlanOption.withoutFaults.name: numbers]))?.options.skippedFaults ?? []
  }

  /// The instant that a number of nanoseconds names; nil for any other value.
  private static func instant(_ value: JSONValue?) -> Instant? {
    guard case .integer(let nanoseconds)? = value else { return nil }
    return try? Instant(recorded: nanoseconds)
  }
}

extension Recording {
  /// Takes the assertions and events of files of lines. Their writer is not known, and gets a node of its own.
  fileprivate mutating func take(recordOfFiles record: TestRecord) {
    testRecord = record
    guard !record.isEmpty else { return }
    nodes = ["test"] + nodes.filter { $0 != "test" }
    logs = nodes.map { _ in [] }
  }
}

/// The reason why a directory or a file cannot be read as a run or a history.
package struct StoredRunError: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

extension NetworkStatistics {
  /// Reads the member `net` of results; nil if it is missing.
  fileprivate init?(_ json: JSONValue) {
    func counts(_ name: String) -> Class? {
      guard let sent = json[name]?["send-count"]?.integer, let received = json[name]?["recv-count"]?.integer
      else { return nil }
      return Class(sendCount: sent, receiveCount: received)
    }
    guard let clients = counts("clients"), let servers = counts("servers") else { return nil }
    self.init(clients: clients, servers: servers)
  }
}
