import EddyComposeFiles
import EddyServices
import EddyText
import Foundation
import TesterSupport
import Testing

/// A folder with the files of a project, which is removed with the object.
final class ProjectFolder {
  let path: String
  var file: ComposeFile
  var images: [String: Image] = [:]

  init(_ compose: String = "", _ others: [String: String] = [:]) throws {
    path = FileManager.default.temporaryDirectory.resolvingSymlinksInPath().path + "/compose-\(UUID())"
    file = ComposeFile(path: path + "/compose.yaml")
    try write("compose.yaml", compose)
    for (name, text) in others { try write(name, text) }
  }

  /// A project with the one service `a`, whose keys are `lines` from line 3 on, and which has a command.
  convenience init(service lines: String, _ others: [String: String] = [:]) throws {
    let indented = lines.split(separator: "\n").map { "    \($0)\n" }.joined()
    try self.init("services:\n  a:\n\(indented)    <<: {command: run}\n", others)
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  func write(_ name: String, _ text: String, mode: Int = 0o644) throws {
    try write(name, bytes: Data(text.utf8), mode: mode)
  }

  func write(_ name: String, bytes: Data, mode: Int = 0o644) throws {
    try bytes.write(to: place(for: name))
    try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: "\(path)/\(name)")
  }

  func scripts(_ names: String...) throws {
    for name in names { try write(name, "#!/bin/sh\n", mode: 0o755) }
  }

  func link(_ name: String, to target: String) throws {
    try FileManager.default.createSymbolicLink(atPath: place(for: name).path, withDestinationPath: target)
  }

  private func place(for name: String) throws -> URL {
    let url = URL(fileURLWithPath: "\(path)/\(name)")
    try FileManager.default.createDirectory(
      at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
    return url
  }

  func read() throws(ComposeFile.Problem) -> Composition {
    try file.read { request in
      guard let image = images[request.name] else { throw ComposeFile.MissingImage() }
      return image
    }
  }

  func service(_ name: String = "a") throws -> ServiceDefinition {
    try require(try read().services.first { $0.name == name })
  }

  /// The variables of a service, without the two that each has.
  func environment(_ name: String = "a") throws -> [String] {
    try service(name).program.environment.filter { !$0.hasPrefix("PATH=") && !$0.hasPrefix("HOSTNAME=") }
  }

  /// Why the project is refused, with paths from its folder.
  var refusal: String {
    do { _ = try read() } catch { return short(error.description) }
    return "it is read"
  }

  func notes() throws -> [String] { try read().notes.map(\.text).map(short) }

  func warnings() throws -> [String] { try read().warnings.map(short) }

  private func short(_ text: String) -> String { text.replacingOccurrences(of: path + "/", with: "") }
}
