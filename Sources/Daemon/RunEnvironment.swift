import CEddyStorage
import EddyEventLoop
import EddyNode

/// What the runner of a cluster has given this process: a workload, and a directory that survives a restart.
///
/// Eddy sets variables. Maelstrom sets none, and starts all nodes in one directory. But before it starts a node, it opens
/// `store/WORKLOAD/TIME/node-logs/NODE.log`, which `/proc` shows. Each run has its own `TIME`, so nothing has to be deleted.
package struct RunEnvironment: Sendable {
  package static let current: RunEnvironment = RunEnvironment()

  /// Nil if the runner does not say.
  package let workload: String?
  /// Nil if there is no runner, as in a pipeline. It may contain ``Daemon/Options/nodeWord``.
  let dataDirectory: String?
  /// False if the runner only kills processes. The page cache survives that, and a power loss would end the run too.
  let needsSync: Bool

  private init() {
    let directory: String? =
      Self.value(of: RunVariable.noDisk) == "1" ? "" : Self.value(of: RunVariable.dataDirectory)
    let named: String? = Self.value(of: RunVariable.workload)
    let run: MaelstromRun? = directory == nil || named == nil ? MaelstromRun.ofAncestor() : nil
    workload = named ?? run?.workload
    if let directory {
      dataDirectory = directory.isEmpty ? nil : directory
      needsSync = Self.value(of: RunVariable.sync) != "0"
    } else {
      dataDirectory = run.map { "\($0.path)/node-data/\(Daemon.Options.nodeWord)" }
      needsSync = false
    }
  }

  private static func value(of variable: String) -> String? {
    eddy_storage_variable(variable).map { String(cString: $0) }
  }
}

/// The directory `store/WORKLOAD/TIME`.
private struct MaelstromRun {
  let path: String
  let workload: String
  let time: String

  /// Nil unless the file is a node's log, or the history that `eddy test` keeps open.
  init?(file: String) {
    var names: [Substring] = file.split(separator: "/").dropLast()
    if names.last == "node-logs", file.hasSuffix(".log") {
      names.removeLast()
    } else {
      // With `--no-disk`, Eddy does not create this directory.
      guard file.hasSuffix("/history.jsonl"), Self.isDirectory("/\(names.joined(separator: "/"))/node-data")
      else { return nil }
    }
    guard names.count >= 2 else { return nil }
    path = "/" + names.joined(separator: "/")
    workload = String(names[names.count - 2])
    time = String(names[names.count - 1])
    // Another runner may use one directory for all its runs, which would then share their data.
    guard String(time.prefix(15).map { $0.isNumber ? "0" : $0 }) == "00000000T000000" else { return nil }
  }

  /// The run of the nearest ancestor that writes such a file. The ones in between are wrapper scripts.
  static func ofAncestor() -> MaelstromRun? {
    var process: Int32 = eddy_storage_parent(0)
    while process > 0 {
      // With `--test-count`, a log of an earlier run may still be open.
      let runs: [MaelstromRun] = writtenFiles(of: process).compactMap(MaelstromRun.init)
      if let latest = runs.max(by: { $0.time < $1.time }) { return latest }
      process = eddy_storage_parent(process)
    }
    return nil
  }

  private static func isDirectory(_ path: String) -> Bool {
    let number: Int32 = eddy_storage_open_directory(path)
    if number >= 0 { _ = Descriptor(owning: number) }
    return number >= 0
  }

  private static func writtenFiles(of process: Int32) -> [String] {
    var paths: [String] = []
    withUnsafeMutablePointer(to: &paths) { context in
      eddy_storage_written_files(process, context) { context, path in
        context.assumingMemoryBound(to: [String].self).pointee.append(String(cString: path))
      }
    }
    return paths
  }
}
