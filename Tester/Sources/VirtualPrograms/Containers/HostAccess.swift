/// How a root file system over the host's files differs from that of a Compose service.
package struct HostAccess {
  /// How programs resolve names.
  package enum Names {
    case simulatedDNS
    /// /etc/hosts has all nodes.
    case hostsFile
    /// As on the host, whose network they share.
    case ofHost
  }

  package var names: Names = .simulatedDNS
  /// The directories that must be writable without root too.
  package var directories: [String] = []
  /// The directories to create in place of hidden ones.
  package var emptyDirectories: [String] = []

  package var keepsNetwork: Bool { names == .ofHost }

  package init() {}
}
