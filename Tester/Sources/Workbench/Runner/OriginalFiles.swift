import EddyContainers
import EddyDigest
import EddyEventLoop
import EddyProcess
import EddyVirtualDisk

/// Tells which files in the data directory of a finished run have content from before the run.
///
/// Such content may be private, as that of `.env` is. It gets there because Eddy copies single files and fills volumes, and
/// because overlayfs copies a file for `chmod`, `chown`, `touch`, `ln`, `mv` and each open for writing.
struct OriginalFiles {
  enum Content {
    case written
    case original
    /// The file of the host cannot be read, or has changed since the run began.
    case unknown
  }

  private static let chunkSize = 1 << 20

  private let start: UInt64
  /// By inode, so that it also covers hard links.
  private var contents: [FileID: Content] = [:]
  private var mountPoints: Set<String> = []
  /// The host's files that the run has removed or replaced, and so may have renamed, by their sizes.
  private var displaced: [Int: [String]] = [:]
  /// Their digests, once a written file has had that size.
  private var digests: [Int: Set<String>] = [:]

  /// - Complexity: Linear in the files of the directory, and in those that the run has removed.
  init(in directory: String) {
    start = FileOrigin.startTime(in: directory) ?? 0
    for origin in FileOrigin.all(in: directory) {
      switch origin {
      case .layer(let place, let source): compare(place, with: source + "/", isComplete: false)
      case .copy(let place, let source):
        if FileStatus(source) == nil, let status = FileStatus(place) { contents[status.id] = .unknown }
        compare(place, with: source, isComplete: true)
      case .added(let place, let text):
        guard let status = FileStatus(place), status.isRegular, status.size == text.utf8.count else {
          continue
        }
        if (try? FileSystem.bytes(of: place)) == Array(text.utf8) { contents[status.id] = .original }
      case .mountPoint(let stamp): mountPoints.insert(stamp)
      }
    }
  }

  func isMountPoint(_ status: FileStatus) -> Bool { mountPoints.contains(FileOrigin.stamp(of: status)) }

  /// For a regular file or a symbolic link.
  mutating func content(of path: String, _ status: FileStatus) -> Content {
    if let known = contents[status.id] { return known }
    // A new empty file has nothing to reveal, and may be what a power loss has left.
    guard status.size > 0 else { return isMountPoint(status) ? .original : .written }
    guard let sources = displaced[status.size], let digest = Self.digest(of: path) else { return .written }
    if digests[status.size] == nil { digests[status.size] = Set(sources.compactMap(Self.digest)) }
    return digests[status.size]?.contains(digest) == true ? .original : .written
  }

  /// Compares a file or a tree with that of the host.
  ///
  /// - Parameters:
  ///   - place: Nil if the run has removed its directory.
  ///   - isComplete: Whether a missing file has been removed. In a layer, it is otherwise untouched.
  private mutating func compare(_ place: String?, with source: String, isComplete: Bool) {
    guard let original = FileStatus(source) else { return }
    let status: FileStatus? = place.flatMap { FileStatus($0) }
    if original.isDirectory {
      guard status.map(isMountPoint) != true else { return }
      let directory: String? = status?.isDirectory == true ? place : nil
      let isComplete: Bool = isComplete || directory.map(FileOrigin.isOpaque) ?? true
      for name in (try? FileSystem.entries(of: isComplete ? source : directory ?? source)) ?? [] {
        compare(directory.map { "\($0)/\(name)" }, with: "\(source)/\(name)", isComplete: isComplete)
      }
      return
    }
    guard original.isRegular || original.kind == .symbolicLink else { return }
    if let place, let status, status.kind == original.kind {
      let isSame: Bool? = status.size == original.size ? Self.haveSameContent(place, source, status) : false
      if isSame == true {
        contents[status.id] = .original
        return
      }
      if isSame == nil || original.changed > start, contents[status.id] == nil {
        contents[status.id] = .unknown
      }
    }
    displaced[original.size, default: []].append(source)
  }

  /// For files of the same kind and size. Nil if one cannot be read.
  private static func haveSameContent(_ path: String, _ other: String, _ status: FileStatus) -> Bool? {
    guard status.isRegular else { return digest(of: path) == digest(of: other) }
    guard let file = try? RealFile(path), let second = try? RealFile(other) else { return nil }
    return file.differences(from: second, in: 0..<status.size).isEmpty
  }

  /// For a symbolic link, its target. Nil if the file cannot be read.
  private static func digest(of path: String) -> String? {
    if let target = try? FileSystem.targetOfLink(path) { return "link " + target }
    guard let file = try? RealFile(path) else { return nil }
    var hash = SHA256()
    let size: Int = file.size
    for offset in stride(from: 0, to: size, by: chunkSize) {
      hash.add(file.read(offset..<min(size, offset + chunkSize)))
    }
    return hash.hexadecimal
  }
}
