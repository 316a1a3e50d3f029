/// The environment variables by which a runner describes the run to a node.
package enum RunVariable {
  /// The name of the workload.
  package static let workload: String = "EDDY_WORKLOAD"
  /// A directory that is empty at the start of the run, and survives restarts. Empty if the node must store nothing.
  package static let dataDirectory: String = "EDDY_DATA_DIR"
  /// `0` if nodes may be killed but never lose power, so that the files of ``dataDirectory`` need no fsync.
  package static let sync: String = "EDDY_FSYNC"
}
