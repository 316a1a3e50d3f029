import EddyStore
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct ResultsDirectoryTests {
  static let cases: [([String], String)] = [
    ([], "store"), (["store/.gitkeep", "store/logs/a.log", "store/out.txt", "store/f.jsonl"], "store"),
    (["store/echo/20260101T000000.000Z/jepsen.log", "store/echo/20260101T000000.000Z/results.edn"], "store"),
    (["store/cart.go", "store/echo/20260101T000000.000+0000/options.json"], "store"),
    (["store/cart.go"], ".eddy"), (["store/latest/cart.go"], ".eddy"), (["store/index.html"], ".eddy"),
    (["store"], ".eddy"),
  ]

  @Test(arguments: cases) func theDefaultAvoidsTheFilesOfAProject(files: [String], expected: String) throws {
    let directory: URL = TestPath.temporary()
    defer { try? FileManager.default.removeItem(at: directory) }
    for name in files {
      let file: URL = directory.appending(path: name)
      try FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      let text: String = name.hasSuffix(".jsonl") ? #"{"sweep":[]}"# : "text"
      try text.write(to: file, atomically: false, encoding: .utf8)
    }
    expectEqual(ResultsDirectory.name(in: directory.path), expected)
  }
}
