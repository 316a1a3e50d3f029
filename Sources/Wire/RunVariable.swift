/// The environment variables by which a runner describes the run to a node.
package enum RunVariable {
  /// The name of the workload.
  package static let workload: String = "EDDY_WORKLOAD"
  /// A directory that is empty at the start of the run, and survives restarts.
  package static let dataDirectory: String = "EDDY_DATA_DIR"
  /// `1` in place of ``dataDirectory`` if the node must store nothing. An empty path would make `$EDDY_DATA_DIR/log` a
  /// file of the host's root directory.
  package static let noDisk: String = "EDDY_NO_DISK"
  /// `0` if nodes may be killed but never lose power, so that the files of ``dataDirectory`` need no fsync.
  package static let sync: String = "EDDY_FSYNC"

  /// The variable that gives a node its directory, or says that it has none.
  package static func entry(for directory: String?) -> (name: String, value: String) {
    directory.map { (dataDirectory, $0) } ?? (noDisk, "1")
  }
}
