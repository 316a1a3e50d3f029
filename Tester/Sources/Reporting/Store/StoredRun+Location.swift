import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyProcess
import EddyWire

extension StoredRun {
  /// The paths of a stored run's files.
  struct Location {
    /// The run's directory; nil if there is only a history.
    let directory: String?
    /// The path of the history.
    let history: String

    init(_ path: String) throws(StoredRunError) {
      if path == ByteStream.standardInput {
        (directory, history) = (nil, path)
      } else if let found = StoredFile.history(in: path) {
        (directory, history) = (path, found.path)
      } else if Self.exists("\(path)/."),
        InputFiles.logs(in: path).isEmpty || Self.exists("\(path)/options.json")
      {
        throw StoredRunError(
          "\(path) contains no history. Expected history.jsonl, history.edn, or files named *.jsonl, *.log or *.csv"
        )
      } else {
        (directory, history) = (nil, path)
      }
    }

    private static func exists(_ path: String) -> Bool { (try? FileSystem.realPath(path)) != nil }

    private func file(_ name: String) -> StoredFile? { directory.flatMap { StoredFile("\($0)/\(name)") } }

    /// Whether Eddy, Maelstrom or Jepsen wrote the directory, so that its other files hold no further operations.
    var isRun: Bool {
      ["options.json", "results.json", "results.edn", "jepsen.log"].contains { file($0) != nil }
    }

    /// Whether the directory has only the results of `eddy check --output`, which may be next to logs that have grown since.
    private var isOutputOfCheck: Bool {
      file("results.json") != nil && file("options.json") == nil && file("jepsen.log") == nil
    }

    /// Reads the history, with further files of `eddy_operation` lines.
    func reader(and others: [String], unit: TimeUnit?) throws(StoredRunError) -> HistoryReader {
      guard let directory, others.isEmpty else {
        return try HistoryReader(paths: [directory ?? history] + others, unit: unit)
      }
      guard isRun, !isOutputOfCheck else {
        return try HistoryReader(file: history, in: directory, unit: unit)
      }
      guard unit == nil || file("options.json") == nil else {
        throw StoredRunError(
          "--time-unit does not apply to the stored run \(directory). Check the original files instead")
      }
      let reader: HistoryReader =
        try file("options.json") == nil
        ? HistoryReader(paths: [history], unit: unit) : HistoryReader(stored: history)
      // A directory of logs may have a file that is named like a run's.
      return reader.record == nil ? reader : try HistoryReader(paths: [directory], unit: unit)
    }

    /// The source of the history of a run that Eddy stored.
    func source(entryCount: Int) throws(StoredRunError) -> HistorySource {
      guard let file = file(SourceFile.name) else { return HistorySource() }
      return try SourceFile(file, entryCount: entryCount).source
    }

    func options() throws(StoredRunError) -> JSONValue? { try file("options.json")?.json() }

    /// The run's options in Maelstrom's log; nil if there is no log.
    func maelstromLog() -> MaelstromLog? { (try? file("jepsen.log")?.contents()).map(MaelstromLog.init) }

    /// The results of the last check. A file that cannot be read counts as none, with a warning: the run can be checked
    /// again.
    func results() -> (json: JSONValue?, warning: String?) {
      guard let directory else { return (nil, nil) }
      do throws(StoredRunError) {
        return (try ResultsReader.load(directory), nil)
      } catch {
        return (nil, "\(error). The run is treated as unchecked")
      }
    }

    /// The records of messages; nil if there are none.
    func messages() throws(StoredRunError) -> MessageReader? {
      try directory.map(RunDirectory.init(existing:))?.messageReader()
    }

    /// The file of the nodes' states after each step; nil if there is none.
    func states(nodes: Int) throws(StoredRunError) -> StateReader? {
      guard let path = file(StateReader.name)?.path else { return nil }
      return try StateReader(path: path, nodes: nodes)
    }

    /// The log lines with their times; nil for a run in real time, or of an earlier version.
    func timedLog(nodes: [String]) -> LogFile? {
      file(LogFile.name).map { LogFile(path: $0.path, nodes: nodes) }
    }

    /// The file of the disks' events; nil if there is none.
    func disks(nodes: Int) throws(StoredRunError) -> DiskFile? {
      guard let path = file(DiskFile.name)?.path else { return nil }
      return try DiskFile(path: path, nodes: nodes)
    }

    /// A sentence that explains why there are no messages.
    var missingMessages: String {
      guard let directory, Self.exists("\(directory)/net-journal") else {
        return "Messages are not shown because they were not recorded."
      }
      return
        "Messages are not shown because Eddy cannot read Maelstrom's binary net-journal format."
    }

    /// The nodes' names, for a run without options: the nodes that have a log, or else those that operations
    /// or partitions name.
    func nodes(in history: History) -> [String] {
      let logged = [0, 1].lazy.map(nodesWithLogs).first { !$0.isEmpty }
      if let logged { return logged }
      var names = Set(history.entryLabels.compactMap(\.node))
      for fault in history.faults { names.formUnion(fault.record.links.isolated.map(\.node)) }
      return names.sorted { ($0.utf8.count, $0) < ($1.utf8.count, $1) }
    }

    /// Names from n`first` on, as long as a node of that name has a log.
    private func nodesWithLogs(from first: Int) -> [String] {
      let names = (first...).lazy.map { "n\($0)" }
      return Array(names.prefix { file("node-logs/\($0).log") != nil })
    }
  }
}

extension History {
  /// The number of client threads, for a run without options.
  ///
  /// A crashed process is replaced by one whose number is higher by this number. The result is the smallest
  /// number for which every higher process has a predecessor that crashed.
  var concurrency: Int {
    var processes: Set<Int> = []
    var crashed: Set<Int> = []
    for index in indices {
      guard case .client(let number) = process(of: index) else { continue }
      processes.insert(number)
      if outline(of: index).kind == .info { crashed.insert(number) }
    }
    let ordered = processes.sorted()
    guard let last = ordered.last, last < Int.max else { return 1 }
    return (1...ordered.count).first { count in
      ordered[ordered.partitioningIndex { $0 >= count }...].allSatisfy { crashed.contains($0 - count) }
    } ?? last + 1
  }
}
