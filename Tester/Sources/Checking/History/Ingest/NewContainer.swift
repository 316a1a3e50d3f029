package import EddyTiming

/// What changed when a service started in a new container.
package struct NewContainer: Sendable {
  package var node: Int
  package var time: Instant
  /// A sample of the files in the old container's writable layer. A path that ends with a slash is a directory that
  /// the container had created, and precedes its files.
  package var discardedPaths: [String] = []
  /// The mount points of the volumes that were emptied.
  package var wipedVolumes: [String] = []
  /// Nil if the address is the same.
  package var oldAddress: String?
  /// The nodes that tried to reach the old address afterwards, and when each last did.
  package var staleCallers: [Int: Instant] = [:]
  /// The names of the two versions; nil if the version is the same.
  package var versions: (from: String, to: String)?
  /// The running services that were on the other side of the upgrade.
  package var otherVersions: [(node: Int, version: String)] = []
  /// The services that depend on it with `restart: true`.
  package var followers: [Int] = []

  package init(node: Int, time: Instant) { (self.node, self.time) = (node, time) }
}
