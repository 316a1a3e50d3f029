import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine

/// `eddy new`: its nodes build and run, and only the echo node solves its challenge. `make examples` builds those in Swift.
@Suite(.threaded) final class NewCommandTests {
  private let directory = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: directory) }

  var folder: URL { directory.appending(path: "my node") }

  func new(_ arguments: String...) throws -> (code: Int32, text: String) {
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

  @Test(.needsPtrace, arguments: [("echo", true)])
  func theScriptRunsTheChallenge(name: String, isSolved: Bool) throws {
    let result = try new(name)
    expectSuffix(result.text, "Next: cd '\(folder.path)' && ./test.sh\n")
    expectNotEqual(result.text.contains("Fill in the handlers"), isSolved)
    let tested = try test("1..1")
    expectEqual(tested.code == 0, isSolved, "\(tested.text)")
    expectContains(tested.text, isSolved ? "Challenge 1 is solved" : "topology is not implemented")
  }

  @Test(.needsPtrace) func theScriptTakesAChallengeWithoutSeeds() throws {
    _ = try new("echo")
    try expectContains(test("2").text, "workload unique-ids")
  }

  @Test(arguments: ["python", "go", "rust", "ruby", "js"])
  func eachChallengeHasHandlersToFillIn(name: String) throws {
    let language = try require(TemplateLanguage(argument: name))
    for challenge in Challenge.all + Challenge.further where challenge.workload != "echo" {
      let files = try require(NodeTemplate(challenge.word, in: language)).files
      expectContains(files[0].text, "Request: {")
      expectLacks(files[0].text, "echo")
      expectAny(files) { $0.text.contains("${2:-\(challenge.word)}") }
    }
  }

  @Test func aSwiftPackageDependsOnThisClone() throws {
    try expectEqual(new("4", "-l", "swift").code, 0)
    let manifest = try String(contentsOf: folder.appending(path: "Package.swift"), encoding: .utf8)
    expectContains(manifest, TestPath.root.resolvingSymlinksInPath().path.debugDescription)
    let main = try String(contentsOf: folder.appending(path: "Sources/Starter/Main.swift"), encoding: .utf8)
    expectContains(main, "Daemon.run(CounterNode())")
  }

  @Test(arguments: [true, false])
  func eddySourceChoosesTheSwiftLibrary(isClone: Bool) throws {
    let clone = directory.appending(path: "my-clone").path
    try FileManager.default.createDirectory(
      atPath: isClone ? clone + "/Sources/Eddy" : clone, withIntermediateDirectories: true)
    let words = ["EDDY_SOURCE=\(clone)", Files.executable("eddy"), "new", "4", "-l", "swift", folder.path]
    let result = try output(of: "/usr/bin/env", words)
    expectNotEqual(result.text.contains("Set EDDY_SOURCE"), isClone)
    let manifest = try String(contentsOf: folder.appending(path: "Package.swift"), encoding: .utf8)
    expectEqual(manifest.contains("/my-clone"), isClone)
  }

  @Test(arguments: [("3a", "n0"), ("3b", "n1")])
  func theSwiftTestAsksNoMoreThanItsChallenge(name: String, reader: String) throws {
    let files = try require(NodeTemplate(name, in: .swift)).files
    let line = "let reader = \"\(reader)\""
    expectAny(files) { $0.text.contains(line) }
  }

  @Test(arguments: [
    ("usr/bin/eddy", "usr/share/eddy-swift"), ("moved/.build/tests/release/eddy", "moved"),
    ("bin/eddy", "clone"),
  ])
  func theSwiftLibraryIsFound(program: String, library: String) throws {
    let root = directory.path
    let (path, file) = ("\(root)/\(program)", "\(root)/clone/Tester/Sources/CommandLine/A.swift")
    expectEqual(SwiftStarter.findLibrary(of: path, builtFrom: file), nil)
    for name in ["clone", library] {
      try FileManager.default.createDirectory(
        atPath: "\(root)/\(name)/Sources/Eddy", withIntermediateDirectories: true)
    }
    expectEqual(SwiftStarter.findLibrary(of: path, builtFrom: file), "\(root)/\(library)")
  }

  @Test func aFolderWithFilesIsNotTouched() throws {
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try "mine".write(to: folder.appending(path: "node.py"), atomically: false, encoding: .utf8)
    let result = try new("3c", "-l", "go")
    expectEqual(result.code, 254)
    expectContains(result.text, "eddy new 3c --language go DIRECTORY")
    expectContains(result.text, "is not empty")
    try expectEqual(FileManager.default.contentsOfDirectory(atPath: folder.path), ["node.py"])
  }

  @Test(
    arguments: [
      (["brodcast"], "unknown workload brodcast. Workloads: broadcast, echo"),
      (["kafka", "-l", "c"], "there is no C template for kafka"),
      (["lin-kv", "-l", "swift"], "Use --language python"),
      (["echo", "-l", "cobol"], "'cobol' is invalid"),
    ])
  func whatThereIsNotIsNamed(arguments: [String], reason: String) throws {
    let result = try eddy(["new"] + arguments)
    expectEqual(result.code, 254)
    expectContains(result.text, reason)
  }
}
