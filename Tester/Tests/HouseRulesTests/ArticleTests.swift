import Foundation
import TesterSupport
import Testing

/// An article that shows an example shows the code that is built.
@Suite(.threaded) struct ArticleTests {
  private func unindented(_ text: String) -> String {
    text.split(separator: "\n").map { $0.drop { $0 == " " } }.joined(separator: "\n")
  }

  @Test func theHostOfTheRaftEngineIsThatOfTheExample() throws {
    let article = try SourceTree.text("Sources/Raft/Documentation.docc/HostingTheEngine.md")
    let blocks = try Pattern("(?s)```swift\n(.*?)```").matches(in: article, group: 1).map(unindented)
    let sources = try SourceTree.files(["Examples/Bank/Sources"]).map { unindented($0.text) }
    expectAtLeast(blocks.count, 5)
    expectEqual(blocks.filter { block in !sources.contains { $0.contains(block) } }, [])
  }
}
