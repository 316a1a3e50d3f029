import CEddyProcess
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyText
import EddyWire
import Synchronization

/// The images that were unpacked on this machine.
///
///     catalogue.json       the version of the format, names, and archives that are known
///     DIGITS/image.json    an image's configuration and size, by its digest
///     DIGITS/root/         its files
///     DIGITS/has-sdk       whether they contain an Antithesis SDK, once a run has searched them
///     .eddy-work/          with its lock, while a process changes the store
///
/// Readers take no lock of the store: the catalogue and an image's folder each appear by one rename.
package struct ImageStore: Sendable {
  package struct Problem: Error, CustomStringConvertible {
    package let description: String
    /// For an image that was not found, sentences on the images that there are; otherwise nil.
    package var hints: [String]?

    init(_ description: String) { self.description = description }
  }

  /// An image under one of its names.
  package struct Entry: Equatable {
    /// A name, or the path of an archive that a Compose file has used.
    package let name: String
    package let digest: String
    /// The folder with its files, their number, and the sum of their lengths.
    package let root: String
    package let files: Int
    package let bytes: Int
  }

  /// Nil if no variable says where it is.
  private let location: String?
  /// The folders with the programs that decompress.
  let searchPath: String
  /// Whether files get their owners where this process may give them away.
  var setsOwners = true
  /// Whether an image that was found stays until this process ends, even if it loses its name.
  var holdsImages = true

  /// - Parameter variables: This process's, which say where the store is.
  package init(variables: [String: String]) {
    func value(_ name: String) -> String? { variables[name].flatMap { $0.isEmpty ? nil : $0 } }
    let data = value("XDG_DATA_HOME") ?? value("HOME").map { "\($0)/.local/share" }
    location = (value("EDDY_IMAGES") ?? data.map { "\($0)/eddy/images" }).map(Self.absolute)
    searchPath = value("PATH") ?? "/usr/local/bin:/usr/bin:/bin"
  }

  static func absolute(_ path: String) -> String {
    (try? FileSystem.realPath(path))
      ?? (path.hasPrefix("/") ? path : "\((try? FileSystem.workingDirectory()) ?? "")/\(path)")
  }

  var folder: String {
    get throws {
      guard let location else {
        throw Problem("cannot locate the image store. Set the environment variable EDDY_IMAGES or HOME")
      }
      return location
    }
  }

  var cataloguePath: String { get throws { try folder + "/catalogue.json" } }

  func folder(of digest: String) throws -> String {
    guard ImageName.isDigest(digest) else {
      throw Problem("\(try cataloguePath) contains an invalid digest: \(digest)")
    }
    return try folder + "/" + digest.suffix(64)
  }

  /// Nil if the image is not unpacked.
  func entry(_ name: String, digest: String) throws -> Entry? {
    guard ImageName.isDigest(digest), let record = try record(of: digest) else { return nil }
    return Entry(
      name: name, digest: digest, root: try folder(of: digest) + "/root",
      files: record["files"]?.integer ?? 0,
      bytes: record["bytes"]?.integer ?? 0)
  }

  private func record(of digest: String) throws -> JSONValue? {
    try Catalogue.read(folder(of: digest) + "/image.json")
  }

  /// The images by name, and then those of archives by path.
  package func list() throws(Problem) -> [Entry] {
    try about(nil) {
      try Catalogue(cataloguePath).references.compactMap { try entry($0.name, digest: $0.digest) }
    }
  }

  /// The folders on which this process has a shared lock. Their descriptors stay open.
  private static let heldFolders = Mutex<Set<String>>([])

  /// An image for a run; nil if it is not unpacked.
  func image(_ digest: String) throws -> Image? {
    let folder = try folder(of: digest)
    if holdsImages {
      Self.heldFolders.withLock { held in
        guard !held.contains(folder), let file = try? FileSystem.open(folder, for: .read),
          eddy_fs_share(file.number) == 0, Files.kind(of: folder) != nil
        else { return }
        _ = file.release()
        held.insert(folder)
      }
    }
    return try record(of: digest).map {
      Image(root: folder + "/root", digest: digest, configuration: $0["config"] ?? .null)
    }
  }
}

typealias Problem = ImageStore.Problem

/// Runs `body`. Its error becomes a problem that begins with the subject, if there is one.
func about<Value>(_ subject: @autoclosure () -> String?, _ body: () throws -> Value) throws(Problem) -> Value
{
  do {
    return try body()
  } catch {
    guard let subject = subject() else { throw error as? Problem ?? Problem("\(error)") }
    throw Problem("\(subject): \(error)")
  }
}
