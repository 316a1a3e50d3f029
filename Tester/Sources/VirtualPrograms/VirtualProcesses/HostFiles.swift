import CEddyVirtualProcess
package import EddyContainers
package import EddyServices

/// How the nodes of `--bin` are kept from changing the host's files.
///
/// Without root, a layer costs more than a whole seed of a small node, and most nodes write only to their own directories.
/// So a run begins without layers, and starts over with them at the first write that needs one.
package enum HostFiles {
  /// A write outside of a node's directories ends the run; see ``TracedNodes/needsOtherFiles``.
  case watched
  /// Each node has the root file system of such a service. If this machine allows none, the run ends in the same way.
  case layers([ServiceDefinition], HostAccess)
  /// Such a write fails.
  case readOnly
}

/// The directories of the host that belong to one node of `--bin`.
package struct NodeDirectories {
  /// The path of the working directory in a node's own mount namespace.
  package static let workingPath: String = EDDY_WORKING_DIRECTORY

  package let data: String
  package let working: String
  /// The name of the directory for its private layer, beside the others.
  package let layerName: String

  /// - Parameter run: The directory for the data of the run.
  package init(of node: String, in run: String) {
    (data, working, layerName) = ("\(run)/\(node)", "\(run)/\(node)@cwd", "\(node)@layer")
  }
}
