import EddyServices
import Foundation
import TesterSupport
import Testing

@testable import EddyImages

/// A temporary folder with a store in it.
final class Scene {
  let folder = TestPath.temporary().resolvingSymlinksInPath().path
  var store: ImageStore

  init() throws {
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    store = ImageStore(variables: ["EDDY_IMAGES": "\(folder)/store"])
    store.holdsImages = false
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  @discardableResult
  func write(_ name: String, _ bytes: [UInt8]) throws -> String {
    let url = URL(filePath: "\(folder)/\(name)")
    try FileManager.default.createDirectory(
      at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
    try Data(bytes).write(to: url)
    return url.path
  }

  /// Runs a command of the shell in the folder.
  func run(_ command: String) throws {
    let process = try Process.run(URL(filePath: "/bin/sh"), arguments: ["-ec", "cd \(folder); \(command)"])
    process.waitUntilExit()
    try requireEqual(process.terminationStatus, 0)
  }

  func compressed(_ bytes: [UInt8], by program: String) throws -> [UInt8] {
    try write("plain", bytes)
    try run("\(program) -c < plain > packed")
    return Array(try Data(contentsOf: URL(filePath: "\(folder)/packed")))
  }

  /// Adds an archive, and returns the new names.
  @discardableResult
  func add(_ archive: [UInt8], as name: String? = nil) throws -> [String] {
    try store.add(write("in/source.tar", archive), as: name).entries.map(\.name)
  }

  func find(_ name: String) throws -> Image { try store.find(name, from: folder) }

  /// The root of an image with these layers.
  func unpack(_ layers: [[Tar]]) throws -> String {
    try add(TestImage.saved(TestImage(layers: layers)).archive)
    return try find("app").root
  }

  var storedNames: [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: "\(folder)/store")) ?? []).sorted()
  }

  /// Why an archive is refused. It must leave nothing behind.
  func refusal(_ archive: [UInt8], as name: String? = nil) -> String {
    let before = storedNames
    defer { expectEqual(storedNames, before) }
    return problem { try add(archive, as: name) }
  }
}

func problem(_ body: () throws -> Any) -> String {
  do { return "accepted: \(try body())" } catch { return "\(error)" }
}

func status(_ path: String) -> stat {
  var status = stat()
  expectEqual(lstat(path, &status), 0, "\(path)")
  return status
}

/// The files below a folder, sorted: `folder/`, `file=content`, `link->target`, `fifo|`.
func listing(_ root: String, below prefix: String = "") throws -> [String] {
  try FileManager.default.contentsOfDirectory(atPath: root).sorted().flatMap { name -> [String] in
    let (path, shown) = ("\(root)/\(name)", prefix + name)
    switch status(path).st_mode & S_IFMT {
    case S_IFDIR: return try ["\(shown)/"] + listing(path, below: "\(shown)/")
    case S_IFLNK: return ["\(shown)->\(try FileManager.default.destinationOfSymbolicLink(atPath: path))"]
    case S_IFREG: return ["\(shown)=\(try String(contentsOfFile: path, encoding: .utf8))"]
    default: return ["\(shown)|"]
    }
  }
}
