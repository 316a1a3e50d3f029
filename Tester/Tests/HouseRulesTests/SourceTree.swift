import Foundation
import TesterSupport

/// The files of both packages, in the directory in which this test was compiled.
enum SourceTree {
  /// The root of the repository.
  static let root = TestPath.root

  static let sources = ["Sources", "Tester/Sources"]
  static let tests = ["Tests", "Tester/Tests"]

  /// The text of a file.
  static func text(_ path: String) throws -> String {
    try String(contentsOf: root.appending(path: path), encoding: .utf8)
  }

  /// The text of the Makefile and of the files that it includes.
  static func makefiles() throws -> String {
    try text("Makefile") + files(["make"], extensions: ["mk"]).map(\.text).joined()
  }

  /// The files below `folders` with one of these extensions, sorted by path. Links to directories, such as
  /// `Tester/Tests/Root`, are not followed.
  static func files(_ folders: [String], extensions: Set<String> = ["swift"]) throws -> [SourceFile] {
    var files: [SourceFile] = []
    for folder in folders {
      // A rule must not pass because its directory has moved.
      _ = try names(in: folder)
      let paths = FileManager.default.enumerator(atPath: root.appending(path: folder).path)
      while let name = paths?.nextObject() as? String {
        // Hidden directories hold builds and installed packages.
        guard !name.contains("/."), extensions.contains(URL(filePath: name).pathExtension) else {
          continue
        }
        let path = "\(folder)/\(name)"
        files.append(SourceFile(path: path, text: try text(path)))
      }
    }
    return files.sorted { $0.path < $1.path }
  }

  /// The directories that contain modules.
  private static let groups: [String] =
    ["Sources/Simulator"]
    + ["Checking", "Compose", "Libraries", "Reporting", "Support", "VirtualPrograms", "Workbench"].map {
      "Tester/Sources/\($0)"
    }

  /// The directories of the modules.
  static func modules() throws -> [String] {
    try sources.flatMap(paths).flatMap { groups.contains($0) ? try paths(in: $0) : [$0] }
  }

  /// The directories of the test modules.
  static func testModules() throws -> [String] {
    try tests.flatMap(paths).filter { $0.hasSuffix("Tests") }
  }

  private static func paths(in folder: String) throws -> [String] {
    try names(in: folder).map { "\(folder)/\($0)" }
  }

  /// The names in a directory, sorted.
  static func names(in folder: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: root.appending(path: folder).path).sorted()
  }
}

/// A file of the repository.
struct SourceFile {
  /// The path relative to the root of the repository.
  var path: String
  var text: String

  /// The folder of its module.
  var module: String {
    let parts = path.split(separator: "/").map(String.init)
    return (try? SourceTree.modules())?.first { path.hasPrefix($0 + "/") }?.split(separator: "/").last
      .map(String.init) ?? parts[1]
  }

  var name: String { URL(filePath: path).deletingPathExtension().lastPathComponent }

  var lines: [String] { text.components(separatedBy: "\n") }

  /// The lines without comments. Text after `//` within a string literal is removed too.
  var code: [String] { lines.map { $0.components(separatedBy: "//")[0] } }
}

/// A regular expression of Foundation, which in debug builds is several times as fast as Swift's `Regex`.
struct Pattern {
  private let expression: NSRegularExpression

  init(_ pattern: String) throws { expression = try NSRegularExpression(pattern: pattern) }

  /// The texts of a group in all matches in which it took part; of whole matches for group 0.
  func matches(in text: String, group: Int = 0) -> [String] {
    let string = text as NSString
    return expression.matches(in: text, range: NSRange(location: 0, length: string.length)).compactMap {
      let range = $0.range(at: group)
      return range.location == NSNotFound ? nil : string.substring(with: range)
    }
  }

  func isFound(in text: String) -> Bool { !matches(in: text).isEmpty }
}
