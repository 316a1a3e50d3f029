import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct EmbeddedCodeTests {
  /// The ABI lets the compiler copy an array of 16 bytes or more with instructions that require this alignment.
  @Test func assemblyThatIsCopiedAsAnArrayIsAligned() throws {
    let root = TestPath.root.appending(path: "Tester/Sources/VirtualPrograms/CVirtualProcess")
    var count = 0
    for path in try FileManager.default.subpathsOfDirectory(atPath: root.path) where path.hasSuffix(".c") {
      let lines = try String(contentsOf: root.appending(path: path), encoding: .utf8).split(separator: "\n")
      for (line, next) in zip(lines, lines.dropFirst()) where line.contains(".pushsection") {
        #expect(next.contains(".balign 16"), "\(path)")
        count += 1
      }
    }
    expectGreater(count, 0)
  }
}
