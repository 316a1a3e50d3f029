/// A root file system, and what its makers say of the program in it.
package struct Image: Sendable, Equatable {
  /// The absolute path of the folder with its files.
  package var root: String
  /// `sha256:` and 64 digits that name its content, the same on every machine. Nil for a folder that is used in place.
  package var digest: String?
  package var entrypoint: [String] = []
  package var command: [String] = []
  /// Entries `NAME=VALUE`.
  package var environment: [String] = []
  package var workingDirectory: String?
  package var user: String?
  /// The folders that get a volume unless something else is mounted there, sorted.
  package var volumes: [String] = []
  package var healthCheck: HealthCheck?
  /// The name or number in `STOPSIGNAL`.
  package var stopSignal: String?

  package init(root: String) { self.root = root }
}
