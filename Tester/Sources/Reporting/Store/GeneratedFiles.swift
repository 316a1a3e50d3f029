import EddyEventLoop
import EddyProcess

/// Tells what Eddy and other tools have written from the files of a project.
package enum GeneratedFiles {
  /// Whether a directory is a cache, an image store, or a part of a results directory, which may be incomplete.
  package static func isDirectory(_ name: String, entries: [String]) -> Bool {
    if name == "sweeps", entries.contains(where: { $0.firstRange(of: "+0000-") != nil }) { return true }
    if CalendarTime.isName(name) || entries.contains("jepsen.log") { return true }
    // The runs of a workload must not use up the limit of a search.
    if entries.count > 1, entries.allSatisfy({ $0 == "latest" || $0.hasSuffix("+0000") }) { return true }
    // A copy of a run may have any name, and may be compressed.
    if entries.contains(where: { $0.hasPrefix("history.jsonl") }),
      entries.contains(where: { $0.hasPrefix("options.json") })
    {
      return true
    }
    if entries.contains("catalogue.json"), entries.contains(where: { $0.count == 64 }) { return true }
    return [".git", "__pycache__", ".pytest_cache", ResultsDirectory.fallback].contains(name)
  }

  /// Whether a file has the findings of a shard, which may not have written its first line yet.
  package static func isFindings(_ path: String) -> Bool {
    var start = [UInt8](repeating: 0, count: 9)
    let count: Int? = try? start.withUnsafeMutableBytes {
      (buffer: UnsafeMutableRawBufferPointer) throws -> Int? in
      let file: Descriptor = try FileSystem.open(path, for: .read)
      return try file.read(into: buffer)
    }
    return count == 0 ? path.hasSuffix(".jsonl") : start.elementsEqual(#"{"sweep":"#.utf8)
  }

  /// Whether a file looks like a report or the saved console output of this sweep, or of another part of it.
  package static func isOutput(_ path: String) -> Bool {
    let name = path.split(separator: "/").last ?? ""
    // In a Git worktree, this file has the path of the repository.
    if name == ".git" || name == RunName.latestPageName { return true }
    // A report has a suffix while it is written.
    if name.hasPrefix("index.html") || name.hasPrefix("compare.html") {
      return OutputFormat.page.mayReplace(path)
    }
    // An archive may replace this link with a file that names the run.
    if name == "latest", let bytes = try? FileSystem.bytes(of: path) {
      return bytes.suffix(5).elementsEqual("+0000".utf8)
    }
    return name.hasSuffix(".xml") && OutputFormat.junit.mayReplace(path)
      || name.hasPrefix("slurm-") && (name.hasSuffix(".out") || name.hasSuffix(".err"))
      || name.hasSuffix(".sarif") || name.hasSuffix(".log") || name == "nohup.out"
  }

  /// Whether a file is one of those in a Python virtual environment that contain a path of this machine.
  package static func hasInstallPath(_ path: String) -> Bool {
    let names: [String] = path.pathNames
    func isEnvironment(_ directory: ArraySlice<String>) -> Bool {
      Paths.real("/" + directory.joined(separator: "/") + "/pyvenv.cfg") != nil
    }
    guard let name = names.last, name != "pyvenv.cfg" else { return true }
    if let index = names.firstIndex(of: "site-packages") {
      let endings: [String] = ["RECORD", "direct_url.json", "uv_cache.json", ".pth", ".egg-link"]
      let isRecord: Bool = name.hasPrefix("__editable__") || endings.contains { name.hasSuffix($0) }
      return isRecord && isEnvironment(names[..<index].dropLast(2))
    }
    guard names.dropLast().last == "bin", isEnvironment(names.dropLast(2)) else { return false }
    if name.lowercased().hasPrefix("activate") || name.hasPrefix("python") { return true }
    let bytes: [UInt8] = (try? FileSystem.bytes(of: path)) ?? []
    let start: String = String(decoding: bytes.prefix(300), as: UTF8.self)
    return start.firstRange(of: "/bin/python") != nil && !start.hasPrefix("#!/usr/bin/")
  }

  /// Whether a file may be in a directory that is only for results.
  package static func belongsWithResults(_ path: String) -> Bool {
    let suffixes: [String] = ["/.gitkeep", "/.keep", "/.gitignore", "/.DS_Store", ".out", ".err"]
    return suffixes.contains(where: { path.hasSuffix($0) }) || isOutput(path) || isFindings(path)
  }
}
