import Foundation
import TesterSupport
import Testing

/// The project's conventions for names and imports of files.
@Suite(.threaded) struct LayoutTests {
  private static let code = SourceTree.sources + ["Examples"]
  private static let everything = code + SourceTree.tests

  /// A file that declares types is named after one of them, or after a type that it extends: `Type.swift`,
  /// `Type+Feature.swift`. A file that only extends types is named after its feature.
  @Test func filesAreNamedAfterWhatTheyDeclare() throws {
    let declaration = try Pattern(
      "(?m)^(?:(?:public|package|final|indirect) )*(?:struct|class|enum|protocol) ")
    let files = try SourceTree.files(Self.code).filter { !$0.path.contains("/Tests/") }
    let misnamed = try files.filter { file in
      let type = file.name.prefix { $0 != "+" }
      let named = try Pattern("\\b(?:struct|class|enum|protocol|extension) (?:\\w+\\.)*\(type)\\b")
      return declaration.isFound(in: file.text) && !named.isFound(in: file.text)
    }
    expectEqual(misnamed.map(\.path), [])
  }

  /// Only the C modules make system calls, so that errno is read in one place. Without Foundation the daemon
  /// starts in milliseconds. A program in `Examples/Nodes` has no part in that, nor has the library for unit tests.
  @Test func onlyTheCModulesReachTheSystem() throws {
    let system = try Pattern(#"\bimport (?:Foundation\w*|Dispatch|Glibc|Musl)\b"#)
    let files = try SourceTree.files(Self.code).filter {
      !$0.path.contains("/Tests/") && !$0.path.hasPrefix("Examples/Nodes/")
        && $0.module != "SimulationTesting"
    }
    expectEqual(files.filter { system.isFound(in: $0.text) }.map(\.path), [])
  }

  @Test(arguments: [
    ("CEddyEventLoop", ["EventLoop", "Process"]), ("CEddyProcess", ["Images", "Process"]),
    ("CEddyStorage", ["Daemon"]),
    ("CEddyAssets", ["Report"]),
  ])
  func fewModulesImportTheCModules(module: String, importers: [String]) throws {
    let line = try Pattern("import \(module)\n")
    let found = try SourceTree.files(SourceTree.sources).filter { line.isFound(in: $0.text) }
    expectEqual(Set(found.map(\.module)), Set(importers))
  }

  /// The daemon starts no process, and opens no files but those of a node's disk: it does not link the module for
  /// processes and files.
  @Test func theDaemonDoesWithoutProcessesAndFiles() throws {
    let files = try SourceTree.files(["Sources"])
    expectEqual(files.filter { $0.text.contains("import EddyProcess\n") }.map(\.path), [])
  }

  /// A `_read` accessor of a large value crashes in debug builds, where a conditional expression reads through it:
  /// a copy is destroyed that was not made. A getter copies instead.
  @Test func noAccessorYieldsForReading() throws {
    let files = try SourceTree.files(Self.code)
    let accessor = try Pattern(#"_read \{"#)
    expectEqual(files.filter { accessor.isFound(in: $0.text) }.map(\.path), [])
  }

  @Test func nothingIsLeftForLater() throws {
    // The words are split so that this file does not match.
    let leftover = try Pattern("(?i)\\b(?:TO" + "DO|FIX" + "ME|X" + "XX)\\b|place" + "holder")
    let files = try SourceTree.files(Self.everything, extensions: ["swift", "c", "h", "py", "js", "mjs"])
    expectEqual(files.filter { leftover.isFound(in: $0.text) }.map(\.path), [])
  }
}
