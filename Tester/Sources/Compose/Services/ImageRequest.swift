/// An image that a service needs, and how to get it.
package struct ImageRequest: Sendable, Equatable {
  package enum PullPolicy: Sendable, Comparable { case never, ifMissing, always }

  /// The names under which the image may be stored. A new image gets the first name.
  package var names: [String]
  /// The directory in which relative image paths and archives are looked up.
  package var directory: String
  /// Nil for an image that is pulled.
  package var build: ImageBuild?
  package var pullPolicy = PullPolicy.ifMissing

  package init(names: [String], directory: String) { (self.names, self.directory) = (names, directory) }

  package var name: String { names[0] }
}

/// The `build` section of a service.
package struct ImageBuild: Sendable, Equatable {
  /// An absolute path, or the URL of a Git repository.
  package var context: String
  /// Relative to the context, unless it is absolute; nil for the engine's default.
  package var dockerfile: String?
  /// The text of `dockerfile_inline`.
  package var inlineDockerfile: String?
  package var target: String?
  /// Entries `NAME=VALUE`, sorted by name.
  package var arguments: [String] = []
  /// Further flags that `docker build`, `podman build` and `buildah build` have in common.
  package var flags: [String] = []
  /// The environment variables that hold build secrets. Their values must not appear on a command line.
  package var secretVariables: [String: String] = [:]

  package init(context: String) { self.context = context }
}
