import EddyEventLoop
import EddyHistory
import EddyProcess

/// The files to read for the paths that the user gave, and the files in their directories that are left out.
///
/// In a directory, Eddy reads the files of JSON lines. If there are none, it reads the files that are named like logs or CSV, or
/// else EDN. Rotated files such as `ops.jsonl.1` are read before the file that they continue in.
struct InputFiles {
  /// Each log, as its files from the oldest to the newest.
  private(set) var logs: [[String]] = []
  /// The other files of the directories, and of their subdirectories.
  private(set) var others: [String] = []
  /// Sentences on operations that may be missing.
  private(set) var problems: [String] = []

  private static let entryLimit = 10_000
  private static let extensionsByRank: [Set<String>] = [
    ["jsonl", "ndjson"], ["log", "json", "txt", "out", "csv", "tsv"], ["edn"],
  ]
  /// What `eddy check --output` writes.
  private static let outputs: Set = ["results.json", "results.edn", "index.html", "sources.json"]

  init(_ paths: [String]) {
    var chosen: [String] = []
    for path in paths {
      guard FileSystem.info(of: path)?.isDirectory == true, path != ByteStream.standardInput else {
        chosen.append(path)
        continue
      }
      let root = path.hasSuffix("/") && path != "/" ? String(path.dropLast()) : path
      let files = Self.logs(in: root)
      var unreadable: [String] = []
      let below = FileSystem.files(
        below: root, limit: Self.entryLimit, followsLinks: true,
        unreadable: { unreadable.append("\($0) may hold operations, but Eddy cannot read it: \($1).") },
        skips: { name, entries in
          name == ".git" || ["options.json", "results.json"].allSatisfy(entries.contains)
        })
      problems += unreadable
      chosen += files
      others += below.files.map(\.path).filter { !Self.isOutput($0) }
      if !below.isComplete {
        problems.append("\(path) has too many files to search for operations. Specify the files to check.")
      }
    }
    var seen: Set<String> = []
    func isNew(_ path: String) -> Bool { seen.insert((try? FileSystem.realPath(path)) ?? path).inserted }
    logs = Self.groupedByRotation(chosen.filter(isNew))
    others = others.filter(isNew)
    for log in logs {
      let numbers = log.map { Self.rotation(of: $0).age }.filter { $0.0 < 0 }.map { -$0.0 }
      // A number without small numbers beside it is a process ID.
      guard log.count > 1, numbers.contains(where: { $0 < 10 }), let oldest = numbers.max(), oldest < 1_000,
        let gap = (1...oldest).first(where: { !numbers.contains($0) })
      else { continue }
      problems.append(
        "\(Self.rotation(of: log[0]).base).\(gap) is missing from a rotated log. If the files are not parts of one log, rename them."
      )
    }
  }

  /// The ``others`` that may be Jepsen's histories.
  var ednFiles: [String] { others.filter { Self.has(["edn"], $0) } }

  /// The file to read, if no other may be the history instead.
  var onlyFile: String? {
    guard logs.joined().count == 1, let file = logs.first?.first else { return nil }
    return ednFiles.isEmpty || Self.has(Self.extensionsByRank[0], file) ? file : nil
  }

  /// Whether `eddy check --output` has written a file.
  private static func isOutput(_ path: String) -> Bool {
    let name = name(of: path)
    guard name == "history.edn" || name.hasSuffix(".svg") else { return outputs.contains(name) }
    return FileSystem.info(of: path.dropLast(name.count) + "results.json") != nil
  }

  /// Whether a file's name is that of data, as opposed to source code or a document that may quote an operation.
  static func isNamedLikeData(_ path: String) -> Bool {
    let parts = name(of: path).lowercased().split(separator: ".").map(String.init)
    return ["stdout", "stderr", "output"].contains(parts.last)
      || parts.dropFirst().contains { part in
        part == "err" || extensionsByRank.contains { $0.contains(part) }
      }
  }

  /// The paths of the files to read in a directory, sorted.
  static func logs(in directory: String) -> [String] {
    let all = Set((try? FileSystem.entries(of: directory)) ?? [])
    let names = all.sorted().filter { name in
      !outputs.contains(name) && !(name.hasSuffix(".gz") && all.contains(String(name.dropLast(3))))
        && FileSystem.info(of: "\(directory)/\(name)")?.isDirectory != true
    }
    for extensions in extensionsByRank {
      let found: [String] = names.filter { has(extensions, $0) }
      if !found.isEmpty { return found.map { "\(directory)/\($0)" } }
    }
    return []
  }

  /// Whether a file has one of some extensions, apart from rotation and compression.
  static func has(_ extensions: Set<String>, _ path: String) -> Bool {
    let parts: [Substring] = rotation(of: name(of: path)).base.lowercased().split(separator: ".")
    return parts.count > 1 && extensions.contains(String(parts[parts.count - 1]))
  }

  private static func name(of path: String) -> String { String(path.split(separator: "/").last ?? "") }

  /// The file that a rotated file continues in, and a key that sorts older files first.
  ///
  /// logrotate and Docker number older files higher (`ops.log.2.gz`), or append the date (`ops.log-20260101`).
  private static func rotation(of path: String) -> (base: String, age: (Int, String)) {
    let plain = path.lowercased().hasSuffix(".gz") ? path.dropLast(3) : path[...]
    let suffix = String(
      plain.reversed().prefix { $0.isASCII && $0.isNumber || "-_.".contains($0) }.reversed())
    guard suffix.count > 1, ".-".contains(suffix[suffix.startIndex]),
      case let base = String(plain.dropLast(suffix.count)),
      name(of: base).contains(".")
    else { return (String(plain), (1, "")) }
    let number = suffix.count < 8 ? Int(suffix.dropFirst()) : nil
    return (base, number.map { (-$0, "") } ?? (0, suffix))
  }

  /// Numbered files without their base may be those of different clients, so they stay apart.
  private static func groupedByRotation(_ paths: [String]) -> [[String]] {
    let bases = Set(paths.map(rotation).filter { $0.age == (1, "") }.map(\.base))
    let keys = paths.map { bases.contains(rotation(of: $0).base) ? rotation(of: $0).base : $0 }
    let groups = Dictionary(grouping: paths.indices) { keys[$0] }
    return keys.uniqued().map { key in
      groups[key, default: []].map { paths[$0] }.sorted { rotation(of: $0).age < rotation(of: $1).age }
    }
  }
}
