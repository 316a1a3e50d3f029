import EddyEventLoop
import EddyProcess
import EddyText
import EddyWire

/// The file of a store that says which names and archives stand for which images. It is replaced in one step.
struct Catalogue {
  /// The version of a store's format. Every release opens those of earlier ones.
  static let format = 1

  /// What is known of an archive or a layout that a Compose file has used, or had beside it.
  struct KnownArchive {
    /// Changes whenever the archive does.
    var stamp: String
    var labels: [ImageLabel]
  }

  /// The image of each ``ImageName/text``.
  var names: [String: ImageLabel] = [:]
  /// By their absolute paths.
  var archives: [String: KnownArchive] = [:]

  /// Empty if the file is missing.
  init(_ path: String) throws {
    guard let json = try Self.read(path) else { return }
    guard let format = json["format"]?.integer, case .object(let names)? = json["names"],
      case .object(let archives)? = json["archives"], format == Self.format
    else {
      let isLater = json["format"]?.integer ?? 0 > Self.format
      throw Problem("\(path) is " + (isLater ? "from a newer version of Eddy" : Self.damaged))
    }
    for (name, label) in names { self.names[name] = ImageLabel(label) }
    for (path, archive) in archives {
      self.archives[path] = KnownArchive(
        stamp: archive["stamp"]?.text ?? "", labels: (archive["images"]?.elements ?? []).map(ImageLabel.init))
    }
  }

  private static let damaged = "corrupt. Delete the image store and add the images again"

  /// A file of a store; nil if it is missing.
  static func read(_ path: String) throws -> JSONValue? {
    let bytes: Bytes
    do { bytes = try FileSystem.bytes(of: path) } catch {
      if error == .noSuchFile { return nil }
      throw Problem("\(path): \(error)")
    }
    guard let json = try? JSONValue(parsing: bytes.text) else { throw Problem("\(path) is \(damaged)") }
    return json
  }

  func write(to path: String) throws {
    let archives = archives.sorted { $0.key < $1.key }.map { path, archive -> (String, JSONValue) in
      (path, ["stamp": .string(archive.stamp), "images": .array(archive.labels.map(\.json))])
    }
    let json: JSONValue = [
      "format": .integer(Self.format),
      "names": .object(JSONObject(names.sorted { $0.key < $1.key }.map { ($0.key, $0.value.json) })),
      "archives": .object(JSONObject(archives)),
    ]
    try about(path) { try FileSystem.replace(path, with: json.prettyPrinted + "\n") }
  }

  /// Each name, and then each archive's path for each of its images, with the image's digest.
  var references: [(name: String, digest: String)] {
    names.sorted { $0.key < $1.key }.map { ($0.key, $0.value.digest) }
      + archives.sorted { $0.key < $1.key }.flatMap { path, archive in
        archive.labels.map { (path, $0.digest) }
      }
  }

  func label(of name: ImageName) -> ImageLabel? {
    names[name.text] ?? name.local.flatMap { names[$0.text] }
      ?? names.sorted { $0.key < $1.key }.map(\.value).first { $0.isCalled(name) }
  }
}
