import EddyDigest
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyStore

/// Digests of what a target consists of. They depend on its paths, unless ``SweepIdentity`` has derived them.
package struct Fingerprint: Equatable {
  /// The name of the input that stands for the services as Eddy has read them. It differs between machines.
  package static let configuration = "the configuration or the environment of the services"

  static let images = "the images"
  static let hostCode = "the code in the working directory"

  /// The number of directory entries of an input that count.
  package static let entryLimit = 200_000
  /// A directory with more entries has one digest for all of them, so a change cannot be narrowed down.
  private static let namedEntryLimit = 100

  /// By the name of the input, such as `./test`. Of several digests with spaces between them, one must match.
  package private(set) var digests: [String: String]
  /// The inputs that have more than ``entryLimit`` entries.
  package private(set) var oversizedInputs: [String] = []

  /// The digests of files and directories.
  var files: [String: String] {
    digests.filter { ![Self.configuration, Self.images, Self.hostCode].contains($0.key) }
  }

  package init(_ digests: [String: String]) { self.digests = digests }

  /// - Parameters:
  ///   - otherPaths: Further files and directories that count.
  ///   - outputs: Files and directories that Eddy writes. They may be inside a mounted directory.
  ///   - namedFileLimit: Each file of an input with at most this many files has a separate digest.
  ///   - byteLimit: The bytes that are read in all. Further files count by their size and their modification time.
  ///     If nil, times never count, and only a file of more than 1 GiB is not read.
  ///   - isPortable: Leaves out the files of virtual environments that contain paths of this machine.
  package init(
    of target: Target, and otherPaths: [String] = [], ignoring outputs: [String], namedFileLimit: Int = 0,
    byteLimit: Int? = nil, isPortable: Bool = false
  ) {
    let directory = (try? FileSystem.workingDirectory()) ?? "/"
    func name(_ path: String) -> String {
      (path + "/").hasPrefix(directory + "/") ? "." + path.dropFirst(directory.count) : path
    }
    // An output may be a symbolic link, which is listed under its own name.
    let links: [String] = outputs.compactMap { (path: String) -> String? in
      Paths.real(Paths.folder(of: path)).map { Paths.join($0, path.pathNames.last ?? "") }
    }
    let ignored: [String] =
      (outputs + ["/proc/self/fd/1", "/proc/self/fd/2"]).compactMap(Paths.real)
      + links.filter { FileStatus($0)?.kind == .symbolicLink }
    var budget = byteLimit
    digests = [:]
    let paths: [String] = target.inputPaths + otherPaths
    for root in paths.compactMap({ try? FileSystem.realPath($0) }).uniqued() {
      let (all, isComplete) = Self.files(below: root, ignoring: ignored)
      let files: Files = all.filter {
        !isPortable || $0.path == root || !GeneratedFiles.hasInstallPath($0.path)
      }
      if !isComplete { oversizedInputs.append(name(root)) }
      let entries = Dictionary(grouping: files) { file in
        root + (file.path.dropFirst(root.count).split(separator: "/").first.map { "/" + $0 } ?? "")
      }
      // Other shards' findings must not change how the files are grouped.
      let isCrowded: Bool =
        entries.count > Self.namedEntryLimit
        && entries.count(where: { !GeneratedFiles.isFindings($0.key) }) > Self.namedEntryLimit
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
    // A stored run has a digest for each of these files.
    if isPortable, project.hostService != nil {
      let code: [String] = target.digestsOfNearbyCode(in: directory).filter { !$0.key.isAbsolute }.map {
        "\($0) \($1)"
      }
      digests[Self.hostCode] = Self.digest(of: "\(code.sorted())")
    }
    if !project.images.isEmpty { digests[Self.images] = Self.digest(of: "\(project.images)") }
  }

  /// The names of the inputs that differ, sorted.
  package func differences(from other: Fingerprint) -> [String] {
    let names: [String] = Set(digests.keys).union(other.digests.keys).sorted()
    return names.filter { (name: String) -> Bool in
      guard let own = digests[name], let theirs = other.digests[name] else { return true }
      return Set<Substring>(own.split(separator: " ")).isDisjoint(with: theirs.split(separator: " "))
    }
  }

  typealias Files = [(path: String, info: FileStatus)]

  static func files(below root: String, ignoring ignored: [String]) -> (Files, isComplete: Bool) {
    let (files, isComplete) = FileSystem.files(
      below: root, limit: entryLimit, skips: GeneratedFiles.isDirectory)
    var inputs: Files = files.filter {
      $0.path == root || !GeneratedFiles.isOutput($0.path) && !ignored.contains($0.path)
    }
    for output in ignored where output.hasPrefix(root + "/") {
      // A results directory may have the project's files too.
      let prefix: String = output + "/"
      let isMixed: Bool = inputs.contains {
        $0.path.hasPrefix(prefix) && !GeneratedFiles.belongsWithResults($0.path)
      }
      if !isMixed { inputs.removeAll { $0.path.hasPrefix(prefix) } }
    }
    return (inputs, isComplete)
  }

  /// Nil if none of the files counts.
  private static func digest(of files: Files, below root: String, budget: inout Int?) -> String? {
    var hash: SHA256?
    for (path, info) in files {
      let limit: Int = budget ?? 1 << 30
      if info.size <= limit, GeneratedFiles.isFindings(path) { continue }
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
