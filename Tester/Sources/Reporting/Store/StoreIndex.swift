import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyRun
import EddyWire

/// The list of a store's runs, `index.html` in the store.
package enum StoreIndex {
  /// Writes the list anew, in one step: no reader finds a part of it. Does nothing if there are no runs.
  ///
  /// - Complexity: O(n log n) in the number of runs, and two small files are read of the newest
  ///   `StoreIndexReport.limit`.
  package static func update(_ store: String) throws(StoreError) {
    let runs = runs(in: store)
    guard !runs.isEmpty else { return }
    let entries = runs.prefix(StoreIndexReport.limit).map { entry($0, in: store) }
    let path = "\(store)/index.html"
    guard OutputFormat.page.mayReplace(path) else { throw StoreError(path: path, reason: .fileExists) }
    do throws(Errno) {
      try FileSystem.replace(
        path, with: StoreIndexReport(entries, total: runs.count).html.masked, isSynchronized: false)
    } catch {
      throw StoreError(path: path, reason: error)
    }
  }

  /// The paths of all runs below the store, the newest first.
  static func runs(in store: String) -> [[String]] {
    var runs: [[String]] = []
    for workload in (try? FileSystem.entries(of: store)) ?? [] {
      // `latest` is a link to a run, not a workload.
      for name in (try? FileSystem.entries(of: "\(store)/\(workload)")) ?? [] where CalendarTime.isName(name)
      {
        runs.append([workload, name])
      }
    }
    return runs.sorted { ($0[1], $0[0]) > ($1[1], $1[0]) }
  }

  private static func entry(_ path: [String], in store: String) -> StoreIndexEntry {
    let directory = "\(store)/\(path[0])/\(path[1])"
    var entry = StoreIndexEntry(path: path)
    let options = members(
      ["workload", "nodes", "seed", "nemesis", "fault", "bin", "program", "project"],
      of: "\(directory)/options.json")
    if case .string(let name)? = options["workload"] { entry.workload = name }
    // Of a program in virtual time the flags are there.
    let path = options["bin"] ?? options["program"]?[1]
    if case .string(let path)? = path { entry.program = path.split(separator: "/").last.map(String.init) }
    entry.nodes = options["nodes"]?.strings?.count
    entry.seed = options["seed"].map { $0.text ?? $0.description }
    entry.faults = [options["nemesis"], options["fault"]].flatMap { $0?.strings ?? [] }
    var reader = JSONReader((try? StoredFile("\(directory)/results.json")?.contents()) ?? [])
    if let summary = try? RunSummary(reading: &reader) {
      (entry.verdict, entry.anomaly) = (summary.verdict, summary.anomalies.first?.name)
      (entry.operations, entry.messagesPerOperation) = (summary.operations, summary.messagesPerOperation)
    }
    if entry.workload == TestOptions.selfDriven {
      entry.workload = options["project"]?.text ?? "custom test"
      // The first word of a project's flags is its Compose file.
      let file = options["project"] == nil ? nil : options["program"]?[0]?.text
      if let file { entry.program = file.split(separator: "/").last.map(String.init) }
      (entry.operations, entry.messagesPerOperation) = (entry.operations == 0 ? nil : entry.operations, nil)
    }
    entry.hasPage = (try? FileSystem.realPath("\(directory)/index.html")) != nil
    return entry
  }

  /// The members of an object in a file that have one of these names; none if there is no such file or it is no
  /// object. The others, which may be long, are skipped.
  private static func members(_ names: Set<String>, of path: String) -> JSONObject {
    var members = JSONObject()
    guard let bytes = try? StoredFile(path)?.contents() else { return members }
    var reader = JSONReader(bytes)
    do {
      try reader.beginObject()
      while let key = try reader.nextKey() {
        guard names.contains(key) else {
          try reader.skip()
          continue
        }
        // A seed may be larger than any integer of JSONValue.
        let value = try reader.readRaw()
        members[key] =
          key == "seed" && value.reader.peek() == .number ? .string(value.description) : value.decoded()
      }
    } catch {
      // A file that another process is writing.
    }
    return members
  }
}
