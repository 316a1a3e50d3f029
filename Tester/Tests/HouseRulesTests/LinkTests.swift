import Foundation
import TesterSupport
import Testing

/// Links within the repository work, and every page can be found. Links to other sites are not followed.
@Suite(.threaded) struct LinkTests {
  @Test func linkedFilesExist() throws {
    for document in try Document.all() {
      let paths = try document.links().map(\.path)
      let missing = paths.filter {
        !FileManager.default.fileExists(atPath: SourceTree.root.appending(path: $0).path)
      }
      expectEqual(missing, [], "\(document.path)")
    }
  }

  @Test func linkedHeadingsExist() throws {
    let documents = try Document.all()
    var anchors: [String: Set<String>] = [:]
    for document in documents { anchors[document.path] = try document.anchors() }
    for document in documents {
      for link in try document.links() {
        guard let anchor = link.anchor, let known = anchors[link.path] else { continue }
        let exists = known.contains(anchor)
        expectTrue(exists, "\(document.path) links to \(link.path)#\(anchor)")
      }
    }
  }

  /// The programs of the last release print these paths in their help and messages.
  @Test func pagesThatReleasesNameExist() throws {
    let named = """
      guides/check-a-history guides/grade-a-course guides/server-adapter guides/swift-nodes \
      reference/faults reference/raft-lab
      """
    let pages = Set(try Document.pages().map(\.path))
    expectEqual(named.split(separator: " ").filter { !pages.contains("docs/\($0).md") }, [])
  }

  /// The chapters of the tutorials have separate tables of contents.
  @Test func everyPageIsInTheTableOfContents() throws {
    let contents = try Document("docs/README.md")
    let linked = Set(try contents.links().map(\.path))
    let exempt = try Pattern(#"^docs/(?:README\.md|tutorials/\w+/\d)"#)
    let pages = try Document.pages().map(\.path)
    let unlinked = pages.filter { !linked.contains($0) && !exempt.isFound(in: $0) }
    expectGreater(pages.count, 30)
    expectEqual(unlinked, [])
  }
}
