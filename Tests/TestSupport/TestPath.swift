package import Foundation

/// Where tests find the repository's files, and where they write their own.
package enum TestPath {
  /// The directory that holds `Package.swift`.
  package static let root: URL = URL(filePath: #filePath).deletingLastPathComponent()
    .deletingLastPathComponent()
    .deletingLastPathComponent().deletingLastPathComponent()

  /// An unused path for a temporary file or directory. The test creates and removes it.
  package static func temporary(_ prefix: String = "eddy-", suffix: String = "") -> URL {
    FileManager.default.temporaryDirectory.appending(path: prefix + UUID().uuidString + suffix)
  }
}
