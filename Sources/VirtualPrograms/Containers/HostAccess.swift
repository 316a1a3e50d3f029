/// What a root file system over the host's files gets beyond that of a service.
package struct HostAccess {
  /// The directories that must be writable without root too.
  package var directories: [String] = []
  /// Whether its programs share the network of this process, and resolve names as the host does.
  package var keepsNetwork: Bool = false

  package init() {}
}
