package import Foundation

/// Where tests find the repository's files, and where they write their own.
package enum TestPath {
  /// The root of the repository. The tester's package reaches this file through a link.
  package static let root: URL = URL(filePath: #filePath).resolvingSymlinksInPath()
    .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()

  /// An unused path for a temporary file or directory. The test creates and removes it.
  package static func temporary(_ prefix: String = "eddy-", suffix: String = "") -> URL {
    FileManager.default.temporaryDirectory.appending(path: prefix + UUID().uuidString + suffix)
  }
}
