import Foundation
import Skipping
import TestPaths
import Testing

@testable import EddyCommandLine

/// `eddy new`: each node that it writes passes its own test.
///
/// One after another: compilers and simulations would slow down the tests that run in real time.
@Suite(.serialized) final class NewCommandTests {
  private let directory = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: directory) }

  private var folder: URL { directory.appending(path: "my node") }

  private func new(_ arguments: String...) throws -> (code: Int32, text: String) {
    try eddy(["new"] + arguments + [folder.path])
  }

  /// Runs the test of the folder, with this `eddy` on the path.
  private func test(_ seeds: String) throws -> (code: Int32, text: String) {
    let products = URL(filePath: Files.executable("eddy")).deletingLastPathComponent().path
    return try output(
      of: "/usr/bin/env",
      ["PATH=\(products):\(ProcessInfo.processInfo.environment["PATH"] ?? "")", "./test.sh", seeds],
      in: folder)
  }

  @Test(
    .needsPtrace,
    arguments: sample([
      "echo", "broadcast", "g-counter", "g-set", "kafka", "lin-kv", "pn-counter", "txn-list-append",
      "txn-rw-register", "unique-ids",
    ]))
  func theNodeForEachWorkloadPassesItsTest(workload: String) throws {
    let result = try new(workload)
    #expect(result.code == 0, "\(result.text)")
    #expect(result.text.hasSuffix("Next: cd '\(folder.path)' && ./test.sh\n"))
    let tested = try test("1..1")
    #expect(tested.code == 0, "\(tested.text)")
    #expect(tested.text.contains("1 seed, 0 failing"))
  }

  /// A language that is not installed is skipped.
  @Test(
    .long, .needsPtrace,
    arguments: [
      ("rb", "ruby"), ("js", "node"), ("Go", "go"), ("rust", "rustc"), ("Swift", "swiftc"), ("java", "javac"),
      ("C", "cc"),
      ("shell", "sh"),
    ])
  func theNodeInEachLanguagePassesItsTest(language: String, tool: String) throws {
    // rustc links with cc.
    for tool in [tool] + (tool == "rustc" ? ["cc"] : []) where !isInstalled(tool) {
      return try skip("\(tool) is not installed")
    }
    #expect(try new("3a", "--language", language).code == 0)
    let tested = try test("1..1")
    #expect(tested.code == 0, "\(tested.text)")
    #expect(tested.text.contains("1 seed, 0 failing"))
    let program = ["--bin", "./" + (try #require(TemplateLanguage(argument: language))).program]
    // A real pause interrupts some calls that wait.
    let pause = "test -w echo --node-count 1 --rate 20 --time-limit 0.6".split(separator: " ").map(
      String.init)
    let paused = try output(
      of: Files.executable("eddy"), pause + program + ["--fault", "pause n0 0.2..0.4"], in: folder)
    #expect(paused.code == 0, "\(paused.text)")
    let swept = try ExampleNodeTests.sweep("broadcast", folder.appending(path: program[1]).path, seeds: "1")
    #expect(swept.code == 0, "\(swept.text)")
  }

  @Test(.long, .needsPtrace) func theTestFailsWhenTheNodeIsWrong() throws {
    _ = try new("g-set")
    let node = folder.appending(path: "node.py")
    let text = try String(contentsOf: node, encoding: .utf8)
    let wrong = text.replacing("learn(body[\"elements\"])", with: "pass")
    #expect(wrong != text)
    try wrong.write(to: node, atomically: false, encoding: .utf8)
    let tested = try test("1..1")
    #expect(tested.code == 1)
    #expect(tested.text.contains("1 seed, 1 failing"), "\(tested.text)")
  }

  @Test func aFolderWithFilesIsNotTouched() throws {
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try "mine".write(to: folder.appending(path: "node.py"), atomically: false, encoding: .utf8)
    let result = try new("echo")
    #expect(result.code == 254)
    #expect(result.text.contains("is not empty"))
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["node.py"])
  }

  @Test(
    arguments: [
      (["brodcast"], "unknown workload brodcast. Workloads: broadcast, echo"),
      (["kafka", "-l", "go"], "there is no Go template for kafka"),
      (["kafka", "-l", "go"], "Use --language python"),
      (["echo", "-l", "cobol"], "'cobol' is invalid"),
    ])
  func whatThereIsNotIsNamed(arguments: [String], reason: String) throws {
    let result = try eddy(["new"] + arguments)
    #expect(result.code == 254)
    #expect(result.text.contains(reason), "\(result.text)")
  }
}
