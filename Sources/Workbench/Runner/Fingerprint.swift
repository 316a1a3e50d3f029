import EddyDigest
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyRun
import EddyServices
import EddySimulation
import EddyStore

/// Digests of what a target consists of. They depend on its paths, unless ``SweepIdentity`` has derived them.
package struct Fingerprint: Equatable {
  /// The name of the input that stands for the services as Eddy has read them. It differs between machines.
  package static let configuration = "the configuration or the environment of the services"

  static let images = "the images"

  /// The number of directory entries of an input that count.
  package static let entryLimit = 200_000
  /// A directory with more entries has one digest for all of them, so a change cannot be narrowed down.
  private static let namedEntryLimit = 100

  /// By the name of the input, such as `./test`. Of several digests with spaces between them, one must match.
  package private(set) var digests: [String: String]
  /// The inputs that have more than ``entryLimit`` entries.
  package private(set) var oversizedInputs: [String] = []

  package init(_ digests: [String: String]) { self.digests = digests }

  /// - Parameters:
  ///   - otherPaths: Further files and directories that count.
  ///   - outputs: Files and directories that Eddy writes. They may be inside a mounted directory.
  ///   - namedFileLimit: Each file of an input with at most this many files has a separate digest.
  ///   - byteLimit: The bytes that are read in all. Further files count by their size and their modification time.
  ///     If nil, times never count, and only a file of more than 1 GiB is not read.
  package init(
    of target: Target, and otherPaths: [String] = [], ignoring outputs: [String], namedFileLimit: Int = 0,
    byteLimit: Int? = nil
  ) {
    let directory = (try? FileSystem.workingDirectory()) ?? "/"
    func name(_ path: String) -> String {
      (path + "/").hasPrefix(directory + "/") ? "." + path.dropFirst(directory.count) : path
    }
    let ignored = (outputs + ["/proc/self/fd/1", "/proc/self/fd/2"]).compactMap {
      try? FileSystem.realPath($0)
    }
    var budget = byteLimit
    digests = [:]
    let paths: [String] = target.inputPaths + otherPaths
    for root in paths.compactMap({ try? FileSystem.realPath($0) }).uniqued() {
      let (files, isComplete) = Self.files(below: root, ignoring: ignored)
      if !isComplete { oversizedInputs.append(name(root)) }
      let entries = Dictionary(grouping: files) { file in
        root + (file.path.dropFirst(root.count).split(separator: "/").first.map { "/" + $0 } ?? "")
      }
      // Other shards' findings must not change how the files are grouped.
      let isCrowded: Bool =
        entries.count > Self.namedEntryLimit
        && entries.count(where: { !Self.isFindings($0.key) }) > Self.namedEntryLimit
      let groups =
        files.count <= namedFileLimit
        ? Dictionary(grouping: files, by: \.path)
        : isCrowded ? [root: files] : entries
      for (path, files) in groups.sorted(by: { $0.key < $1.key }) {
        digests[name(path)] = Self.digest(of: files, below: path, budget: &budget)
      }
    }
    guard let project = target.project else { return }
    digests[Self.configuration] = Self.configurationDigest(of: project, in: directory)
    if !project.images.isEmpty { digests[Self.images] = Self.digest(of: "\(project.images)") }
  }

  /// The names of the inputs that differ, sorted.
  package func differences(from other: Fingerprint) -> [String] {
    let names: [String] = Set(digests.keys).union(other.digests.keys).sorted()
    return names.filter { (name: String) -> Bool in
      guard let own = digests[name], let theirs = other.digests[name] else { return true }
      // An earlier version knew fewer parts of the configuration.
      if own.hasPrefix("\(theirs)-") || theirs.hasPrefix("\(own)-") { return false }
      return Set<Substring>(own.split(separator: " ")).isDisjoint(with: theirs.split(separator: " "))
    }
  }

  typealias Files = [(path: String, info: FileStatus)]

  static func files(below root: String, ignoring ignored: [String]) -> (Files, isComplete: Bool) {
    let (files, isComplete) = FileSystem.files(below: root, limit: entryLimit, skips: isGenerated)
    let inputs = files.filter { path, _ in
      path == root
        || !isOutput(path) && !ignored.contains { path == $0 || $0 != root && path.hasPrefix($0 + "/") }
    }
    return (inputs, isComplete)
  }

  /// Whether a directory is a cache, an image store, or a part of a results directory, which may be incomplete.
  private static func isGenerated(_ name: String, entries: [String]) -> Bool {
    if name == "sweeps", entries.contains(where: { $0.firstRange(of: "+0000-") != nil }) { return true }
    if name.hasSuffix("+0000"), entries.contains("node-logs") { return true }
    if entries.contains("index.html"), entries.contains("latest") { return true }
    if entries.contains("catalogue.json"), entries.contains(where: { $0.count == 64 }) { return true }
    return [".git", "__pycache__", ".pytest_cache"].contains(name)
  }

  /// Whether a file has the findings of a shard, which may not have written its first line yet.
  private static func isFindings(_ path: String) -> Bool {
    var start = [UInt8](repeating: 0, count: 9)
    let count: Int? = try? start.withUnsafeMutableBytes {
      (buffer: UnsafeMutableRawBufferPointer) throws -> Int? in
      let file: Descriptor = try FileSystem.open(path, for: .read)
      return try file.read(into: buffer)
    }
    return count == 0 ? path.hasSuffix(".jsonl") : start.elementsEqual(#"{"sweep":"#.utf8)
  }

  /// Whether a file looks like a report or the saved console output of this sweep, or of another part of it.
  private static func isOutput(_ path: String) -> Bool {
    let name = path.split(separator: "/").last ?? ""
    // In a Git worktree, this file has the path of the repository.
    if name == ".git" { return true }
    return name.hasSuffix(".xml") && OutputFormat.junit.mayReplace(path)
      || name.hasPrefix("slurm-") && (name.hasSuffix(".out") || name.hasSuffix(".err"))
      || name.hasSuffix(".sarif") || name.hasSuffix(".log") || name == "nohup.out"
  }

  /// Nil if none of the files counts.
  private static func digest(of files: Files, below root: String, budget: inout Int?) -> String? {
    var hash: SHA256?
    for (path, info) in files {
      let limit: Int = budget ?? 1 << 30
      if info.size <= limit, isFindings(path) { continue }
      let bytes: [UInt8]? = info.size <= limit ? try? FileSystem.bytes(of: path, limit: limit) : nil
      budget? -= bytes?.count ?? 0
      let time = info.modified.seconds &* 1_000_000_000 &+ info.modified.nanoseconds
      let countsTime: Bool = bytes == nil && budget != nil
      hash = hash ?? SHA256()
      hash?.add(Array("\(path.dropFirst(root.count)) \(info.size) \(countsTime ? time : 0)\n".utf8))
      hash?.add(bytes ?? [])
    }
    return hash.map { String($0.hexadecimal.prefix(16)) }
  }

  /// For an image that is a plain directory. Its symbolic links would lead to the host's files.
  static func digest(ofImage root: String) -> String? {
    var budget: Int?
    let own: Files = files(below: root, ignoring: []).0.filter { FileStatus($0.path)?.isRegular == true }
    return digest(of: own, below: root, budget: &budget)
  }

  static func digest(of text: String) -> String {
    String(SHA256(Array(text.utf8)).hexadecimal.prefix(16))
  }
}
