public import EddyCheckers
public import EddyEventLoop
public import EddyHistory
public import EddyNetwork
import EddyProcess
import EddyRaftLab
public import EddyReport
public import EddyRun
public import EddyWire

/// The directory of a run's files: `STORE/WORKLOAD/TIME`, as in Maelstrom's store.
///
///     options.json     the options of the run
///     results.json     the results of the checkers
///     history.jsonl    every operation, as `HistoryFile` describes
///     messages.jsonl   every message, as `MessageRecord` describes
///     states.jsonl     what the nodes know after each step, as `StateRecord` describes; of simulated runs only
///     disks.jsonl      syncs and losses of power, as `DiskFile` describes; only if the disks had any
///     events.jsonl     commands, assertions and events, as `RecordFile` describes; only if there were any
///     logs.jsonl       the log lines with their times, as `LogFile` describes; of simulated runs only
///     replay.json      what a replay must find unchanged; of simulated runs only
///     node-logs/       the standard error of each node
///     node-data/       the files that the nodes have written
///     index.html       the report; its pictures are `.svg` files beside it
///     earlier/         the results and reports that `eddy check` has replaced
///
/// Each file is written beside its name and then renamed, so that none is ever half written. Only the history and the
/// messages of real processes grow during the run. Files that `gzip` has compressed since are read too.
///
/// The file `STORE/index.html` lists the runs; see `StoreIndex`. The links `STORE/latest` and
/// `STORE/WORKLOAD/latest` point to the run that was started last.
public struct RunDirectory: Sendable {
  /// The path of the directory, relative if the store's path is.
  public let path: String

  /// Creates the directory and points the links to it.
  ///
  /// - Parameters:
  ///   - store: The path of the store.
  ///   - workload: The name of the workload.
  ///   - time: The start of the run, since 1970-01-01T00:00:00Z.
  public init(store: String, workload: String, time: Duration) throws(StoreError) {
    try self.init(unlinkedIn: store, workload: workload, time: time)
    try makeLatest(in: store, workload: workload)
  }

  /// Points the links to the directory.
  package func makeLatest(in store: String, workload: String) throws(StoreError) {
    let name = String(path.split(separator: "/").last ?? "")
    let workload = Self.directoryName(for: workload)
    let links: [(String, String)] = [
      ("\(store)/\(workload)/latest", name), ("\(store)/latest", "\(workload)/\(name)"),
    ]
    // If something else has the name, `RunName` does without the link.
    for (link, target) in links {
      try Self.perform(on: link) { (path) throws(Errno) in try RunName.setLink(path, to: target) }
    }
    try? RunName.setLink(RunName.latestSweep(in: store), to: nil)
    RunName.setLatestPage("\(path)/index.html", in: store)
  }

  /// Creates the directory; the links still point to the run that was started last.
  public init(unlinkedIn store: String, workload: String, time: Duration) throws(StoreError) {
    let workload = Self.directoryName(for: workload)
    var time = time
    var name = CalendarTime(time).description
    // The name is taken by another run of this millisecond.
    while (try? FileSystem.realPath("\(store)/\(workload)/\(name)")) != nil {
      time += .milliseconds(1)
      name = CalendarTime(time).description
    }
    path = "\(store)/\(workload)/\(name)"
    try Self.perform(on: nodeLogs) { (path) throws(Errno) in try FileSystem.makeDirectories(path) }
    ResultsDirectory.hideFromGit(store)
  }

  /// The name of the directory for the runs of a workload or a project. The store itself uses two names.
  private static func directoryName(for workload: String) -> String {
    ["latest", "sweeps"].contains(workload) ? workload + "-runs" : workload
  }

  /// Uses the directory at `path`, and creates it if it does not exist. The links do not change.
  public init(at path: String) throws(StoreError) {
    self.path = path
    try Self.perform(on: path) { (path) throws(Errno) in try FileSystem.makeDirectories(path) }
  }

  /// Uses an existing directory, for reading.
  init(existing path: String) { self.path = path }

  /// The path of the directory of the nodes' logs.
  public var nodeLogs: String { "\(path)/node-logs" }

  /// The path of the directory of the nodes' own directories, which may not exist.
  package var nodeData: String { "\(path)/node-data" }

  /// Writes `results.json`.
  public func write(_ results: Results) throws(StoreError) { try write(results.text, to: "results.json") }

  /// Writes `results.json` for a run that could not be judged, with the reason.
  public func write(withoutResultsBecause reason: String) throws(StoreError) {
    try write(withoutResultsBecause: reason, cause: nil, replay: nil)
  }

  func write(withoutResultsBecause reason: String, cause: String?, replay: String?) throws(StoreError) {
    var json: JSONObject = ["failure": .string(reason)]
    json["cause"] = cause.map { .string($0) }
    json["replay"] = replay.map { .string($0) }
    json["valid?"] = Validity.unknown.json
    try write(JSONValue.object(json).prettyPrinted + "\n", to: "results.json")
  }

  /// Writes `options.json`: the options and additional members.
  public func write(_ options: TestOptions, with others: JSONObject) throws(StoreError) {
    var json = options.json
    for (key, value) in others { json[key] = value }
    try write(JSONValue.object(json).prettyPrinted + "\n", to: "options.json")
  }

  /// Writes `history.jsonl`.
  public func write(_ history: History) throws(StoreError) {
    try write(to: "history.jsonl", masking: .data, parts: stride(from: 0, to: history.count, by: 256)) {
      start, writer in
      history.write(start..<min(start + 256, history.count), into: &writer)
    }
    if !history.source.isEmpty { try write(lines: [SourceFile(history.source)], to: SourceFile.name) }
  }

  /// Writes `history.edn` and `results.edn` in Jepsen's format.
  package func writeEDN(_ history: History, _ results: Results?) throws(StoreError) {
    try Self.perform(on: "\(path)/history.edn") { (path) throws(Errno) in
      try FileSystem.replace(path) { (file) throws(Errno) in
        try EDNHistoryWriter.encode(history) { (line) throws(Errno) in
          try line.span.bytes.withUnsafeBytes { (bytes) throws(Errno) in try file.writeMasked(bytes, .data) }
        }
      }
    }
    if let results { try writeEDN(results) }
  }

  /// Writes `results.edn`.
  package func writeEDN(_ results: Results) throws(StoreError) {
    try write(EDNResults.text(results.json), to: "results.edn")
  }

  /// Writes the log of a node.
  public func write(log lines: [String], of node: String) throws(StoreError) {
    // A real node's log does not wait for the disk either.
    try Self.perform(on: "\(nodeLogs)/\(node).log") { (path) throws(Errno) in
      try FileSystem.replace(path, with: lines.map { $0 + "\n" }.joined().masked, isSynchronized: false)
    }
  }

  /// Writes `logs.jsonl`, unless the nodes have logged nothing.
  func write(timedLog lines: [LogLine], of nodes: [String]) throws(StoreError) {
    guard !lines.isEmpty else { return }
    try write(lines: lines.lazy.map { LogFile.Line(line: $0, node: nodes[$0.node]) }, to: LogFile.name)
  }

  /// Reads the log of a node, line by line. Empty if there is none. The middle of a long log is replaced by a
  /// line that counts what is left out.
  public func log(of node: String) -> [String] { LogExcerpt.lines(of: node, in: path) }

  /// Writes `index.html` and the pictures.
  public func write(_ report: Report) throws(StoreError) {
    var report = report
    report.raftStep = (try? TestOptions(json: report.options))?.raftStepTitle
    let contents: [(name: String, text: [UInt8])] = report.contents
    // `EarlierResults` has a copy of the pictures of a run.
    for (name, _) in contents where name.hasSuffix(".svg") && !OutputFormat.svg.mayReplace("\(path)/\(name)")
    {
      if FileStatus("\(path)/earlier/1") == nil {
        throw StoreError(path: "\(path)/\(name)", reason: .fileExists)
      }
    }
    for (name, text) in contents {
      try Self.perform(on: "\(path)/\(name)") { (path) throws(Errno) in
        // `eddy check` makes it again from the other files.
        try FileSystem.replace(path, isSynchronized: false) { (file) throws(Errno) in
          try text.span.bytes.withUnsafeBytes { (bytes) throws(Errno) in try file.writeMasked(bytes) }
        }
      }
    }
  }

  /// Creates `messages.jsonl`, to be written during the run.
  package func makeMessageWriter() -> MessageWriter { MessageWriter(path: "\(path)/\(Self.messages)") }

  /// Creates `history.jsonl`, to be written during the run.
  package func makeHistoryWriter() -> HistoryWriter { HistoryWriter(path: "\(path)/history.jsonl") }

  /// Writes `messages.jsonl`.
  public func write(_ messages: some Sequence<MessageRecord>) throws(StoreError) {
    try write(lines: messages, to: Self.messages)
  }

  /// Writes `states.jsonl`.
  public func write(_ states: [StateRecord]) throws(StoreError) {
    try write(lines: states, to: StateReader.name)
  }

  /// Writes `disks.jsonl`, unless nothing has happened to the disks.
  func write(_ disks: DiskRecord) throws(StoreError) {
    if !disks.events.isEmpty { try write(lines: DiskFile.lines(of: disks), to: DiskFile.name) }
  }

  /// Writes `raft.jsonl`, unless no node logged a Raft state.
  func write(_ trace: RaftTrace) throws(StoreError) {
    guard !trace.changes.isEmpty else { return }
    try write(lines: trace.changes.lazy.map { $0.json(nodes: trace.nodes) }, to: RaftFile.name)
  }

  /// Writes what a later check needs of a history that was read from `path`.
  package func write(_ recording: Recording, _ options: TestOptions, checked path: String) throws(StoreError)
  {
    let record = recording.testRecord
    var facts: JSONObject = ["checked": .string(path)]
    facts[RecordFile.lengthOption] = record.isEmpty ? nil : .integer(RecordFile.length(of: record))
    facts[HistoryLength.option] = .integer(recording.history.count)
    facts["evidence"] = recording.evidence.map { .object($0.json) }
    if !recording.raft.isEmpty { facts[RaftFile.headerOption] = recording.raft.header }
    try write(recording.raft)
    try write(recording.history)
    try write(record, of: options.nodes)
    try write(options, with: facts)
  }

  /// Writes `events.jsonl`, unless the record is empty.
  func write(_ record: TestRecord, of nodes: [String]) throws(StoreError) {
    if !record.isEmpty { try write(lines: RecordFile.lines(of: record, nodes: nodes), to: RecordFile.name) }
  }

  /// Reads `messages.jsonl` and sorts it in the order of sending. Nil if the file does not exist. An incomplete last
  /// line is ignored.
  ///
  /// - Parameter isWhole: Has no effect.
  package func readMessages(isWhole: Bool = true) throws(StoredRunError) -> [MessageRecord]? {
    try messageReader()?.records
  }

  /// Reads `messages.jsonl`; nil if the file does not exist.
  func messageReader() throws(StoredRunError) -> MessageReader? {
    guard let file = StoredFile("\(path)/\(Self.messages)") else { return nil }
    return try MessageReader(file)
  }

  private static let messages = "messages.jsonl"
}

// MARK: - Files

extension RunDirectory {
  private func write(
    lines: some Sequence<some JSONEncodable>, to name: String
  ) throws(StoreError) {
    try write(to: name, parts: lines) { line, writer in
      writer.value(line)
      writer.endLine()
    }
  }

  private func write<Part>(
    to name: String, masking scope: Secrets.Scope = .text, parts: some Sequence<Part>,
    by encode: (Part, inout JSONWriter) -> Void
  ) throws(StoreError) {
    try Self.perform(on: "\(path)/\(name)") { (path) throws(Errno) in
      try FileSystem.replace(path) { (file) throws(Errno) in
        var writer = JSONWriter()
        for part in parts {
          encode(part, &writer)
          if writer.count >= LineWriter.chunkSize { try Self.flush(&writer, to: file, scope) }
        }
        try Self.flush(&writer, to: file, scope)
      }
    }
  }

  private static func flush(_ writer: inout JSONWriter, to file: borrowing Descriptor, _ scope: Secrets.Scope)
    throws(Errno)
  {
    try writer.withUnsafeBytes { (bytes) throws(Errno) in try file.writeMasked(bytes, scope) }
    writer.removeAll(keepingCapacity: true)
  }

  /// Writes text to a file in the directory.
  public func write(_ text: String, to name: String) throws(StoreError) {
    try Self.perform(on: "\(path)/\(name)") { (path) throws(Errno) in
      try FileSystem.replace(path, with: text.masked)
    }
  }

  private static func perform(
    on path: String, _ body: (String) throws(Errno) -> Void
  ) throws(StoreError) {
    do throws(Errno) {
      try body(path)
    } catch {
      throw StoreError(path: path, reason: error)
    }
  }
}

/// An error in writing a file of the store.
public struct StoreError: Error, Hashable, Sendable {
  /// The path of the file or directory.
  public var path: String
  /// The system's error.
  public var reason: Errno

  /// Creates an error about the file at `path`.
  public init(path: String, reason: Errno) {
    self.path = path
    self.reason = reason
  }
}

extension StoreError: CustomStringConvertible {
  /// Such as `cannot write store/echo/latest: Permission denied (EACCES)`.
  public var description: String { "cannot write \(path): \(reason)" }
}
