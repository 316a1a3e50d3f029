import CEddyProcess
import EddyDigest
import EddyEventLoop
import EddyProcess
import EddyText
import EddyWire

/// The files of a tar archive or of a folder, to be read in any order.
struct Archive {
  private enum Member {
    case content(Range<Int>)
    case link(to: Bytes)
    case other
  }

  /// The longest manifest or configuration in bytes.
  private static let longestDocument = 16 << 20

  /// The folder; nil for a tar archive.
  private(set) var folder: String?
  private var file: OpenFile?
  private var members: [[Bytes]: Member] = [:]

  init(folder: String) { self.folder = folder }

  /// Opens a folder or a tar archive, or for `-` standard input.
  ///
  /// - Parameter copy: A path for the decompressed archive, if it cannot be read where it is.
  init(_ path: String, copy: String, searchPath: String) throws {
    let status = path == "-" ? nil : try Files.status(of: path.bytes)
    if status?.kind == .directory {
      folder = path
      return
    }
    var file = path == "-" ? OpenFile(try Descriptor(duplicating: 0)) : try OpenFile(path.bytes)
    var (source, length) = (BufferedSource(file), Int(status?.size ?? 0))
    let program = try Decompressor.program(for: source)
    if let program { source = BufferedSource(try Decompressor(source, by: program, searchPath: searchPath)) }
    if try source.peek(1).isEmpty { throw Problem("the archive is empty") }
    if try TarHeader(source.peek(TarHeader.length)) == nil {
      throw Problem("not a tar archive, or an archive with no files")
    }
    if program != nil || status?.kind != .regular {
      let output = try FileSystem.open(copy, for: .replace)
      length = try source.consume { try output.writeAll($0) }
      file = try OpenFile(copy.bytes)
      try FileSystem.remove(copy)
    }
    self.file = file
    try findMembers(BufferedSource(FilePart(0..<length, of: file)))
  }

  private mutating func findMembers(_ source: BufferedSource) throws {
    var reader = TarReader(source, mayLackEnd: false)
    while let header = try reader.next() {
      guard let path = header.path.namesBelowRoot else {
        throw Problem("\(header.path.text): the path escapes the root directory")
      }
      if members[Array(path.prefix(1))] == nil { members[Array(path.prefix(1))] = .other }
      // The files of images lie no deeper.
      guard path.count <= 3 else { continue }
      let (end, overflows) = source.position.addingReportingOverflow(header.contentLength)
      members[path] =
        switch header.type {
        case "1": .link(to: header.target)
        case "2": .link(to: Bytes(path.dropLast().joined(separator: [Bytes.slash])).appending(header.target))
        default: overflows ? .other : .content(source.position..<end)
        }
    }
  }

  func has(_ path: String) -> Bool {
    guard let names = path.bytes.namesBelowRoot else { return false }
    return folder.map { Files.kind(of: "\($0)/\(path)") != nil } ?? (members[names] != nil)
  }

  /// Whether it has images with manifests. Otherwise it is a root file system.
  var hasManifests: Bool {
    has("oci-layout")
      || !Files.looksLikeRoot(has) && ["manifest.json", "index.json", "repositories"].contains(where: has)
  }

  /// All bytes of a tar archive; nil for a folder.
  var whole: BufferedSource? { file.map { BufferedSource(FilePart(0..<Int.max, of: $0)) } }

  func open(_ path: String) throws -> any ByteSource {
    guard var names = path.bytes.namesBelowRoot else { throw Problem("the path escapes the archive") }
    if let folder, Files.kind(of: "\(folder)/\(path)") == .regular {
      return try OpenFile("\(folder)/\(path)".bytes)
    }
    // `docker save` writes a layer that is there twice as a link.
    for _ in 0..<8 {
      if case .link(let target)? = members[names] { names = target.namesBelowRoot ?? [] }
    }
    guard let file, case .content(let part)? = members[names] else { throw Problem("the file is missing") }
    return FilePart(part, of: file)
  }

  /// A file of JSON, which must have the digest that its name says.
  func document(_ path: String) throws -> (value: JSONValue, digest: String) {
    try about(path) {
      let bytes = try BufferedSource(open(path)).bytes(Self.longestDocument + 1)
      guard bytes.count <= Self.longestDocument else { throw Problem("the file is larger than 16 MiB") }
      let digest = SHA256(bytes).digest
      try Self.verify(digest, is: Self.digest(inPath: path))
      return (try JSONValue(parsing: TextDecoder.text(bytes)), digest)
    }
  }

  /// The digest that a file is named after: `blobs/sha256/DIGITS` or `DIGITS.json`.
  static func digest(inPath path: String) -> String? {
    let digest =
      "sha256:" + (path.hasPrefix("blobs/sha256/") ? path.suffix(64) : path.dropLast(".json".count))
    return ImageName.isDigest(digest) && (path.hasPrefix("blobs/") || path.hasSuffix(".json")) ? digest : nil
  }

  static func verify(_ digest: String, is expected: String?) throws {
    guard let expected, digest != expected else { return }
    throw Problem("the file is corrupt: expected digest \(expected), found \(digest)")
  }
}
