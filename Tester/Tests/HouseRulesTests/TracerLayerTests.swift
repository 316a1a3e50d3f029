import Foundation
import TesterSupport
import Testing

/// The layers of the C tracer: a file may use the functions of its own layer and of lower layers,
/// and no files use each other in a cycle.
@Suite(.threaded) struct TracerLayerTests {
  private static let tracer = "Tester/Sources/VirtualPrograms/CVirtualProcess"

  /// The folders of the layers, lowest first. The empty name stands for the files at the top.
  private static let layers = ["base", "ptrace", "stops", "inject", "sites", "sandbox", ""]

  /// The sources and private headers. The stubs of `unsupported.c` belong to every layer, so it is left out.
  private static func files() throws -> [SourceFile] {
    try SourceTree.files([tracer], extensions: ["c", "h"]).filter {
      folder(of: $0) != "include" && $0.name != "unsupported"
    }
  }

  private static func folder(of file: SourceFile) -> String {
    let parts = file.path.dropFirst(tracer.count).split(separator: "/")
    return parts.count > 1 ? String(parts[0]) : ""
  }

  /// The position of a file's folder in `layers`; -1 for an unknown folder.
  private static func layer(of file: SourceFile) -> Int {
    layers.firstIndex(of: folder(of: file)) ?? -1
  }

  /// The file that defines each non-static `eddy_` function.
  private static func definitions() throws -> [String: SourceFile] {
    let definition = try Pattern(#"(?m)^(?!static\b)\w[\w *]*\b(eddy_\w+)\([^;{]*\)\s*\{"#)
    var result: [String: SourceFile] = [:]
    for file in try files() where file.path.hasSuffix(".c") {
      for name in definition.matches(in: file.code.joined(separator: "\n"), group: 1) {
        result[name] = file
      }
    }
    return result
  }

  /// The `eddy_` names that a file mentions, sorted.
  private static func names(in file: SourceFile) throws -> [String] {
    Set(try Pattern(#"\beddy_\w+"#).matches(in: file.code.joined(separator: "\n"))).sorted()
  }

  @Test func everyFileIsInALayer() throws {
    let strays = try Self.files().filter { Self.layer(of: $0) < 0 }
    expectEqual(strays.map(\.path), [])
  }

  /// Without this check, a pattern that finds nothing would pass the next tests.
  @Test func theFunctionsOfEveryLayerAreFound() throws {
    let definitions = try Self.definitions()
    expectGreater(definitions.count, 120)
    expectEqual(Set(definitions.values.map(Self.layer)).count, Self.layers.count)
  }

  @Test func noFileUsesAFunctionOfAHigherLayer() throws {
    let definitions = try Self.definitions()
    var violations: [String] = []
    for file in try Self.files() {
      let layer = Self.layer(of: file)
      for name in try Self.names(in: file) {
        if let other = definitions[name], Self.layer(of: other) > layer {
          violations.append("\(file.path) uses \(name)")
        }
      }
    }
    expectEqual(violations, [])
  }

  @Test func noFilesUseEachOtherInACycle() throws {
    let definitions: [String: SourceFile] = try Self.definitions()
    var uses: [String: Set<String>] = [:]
    for file in try Self.files() {
      let used: [String] = try Self.names(in: file).compactMap { definitions[$0]?.path }
      uses[file.path] = Set(used).subtracting([file.path])
    }
    let inCycles: [String] = uses.keys.filter { start in
      var reached: Set<String> = []
      var pending: [String] = [start]
      while let path = pending.popLast() {
        pending += uses[path, default: []].filter { reached.insert($0).inserted }
      }
      return reached.contains(start)
    }
    expectEqual(inCycles.sorted(), [])
  }
}
