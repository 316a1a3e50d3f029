/// Holds the Python bytecode that the runs of one command share. Its name hides it from the services.
struct BytecodeDirectory {
  private let directory = DataDirectory(prefix: Runner.serviceDirectoryPrefix)

  /// Exists once a run has collected some bytecode.
  var files: String { directory.path + "/bytecode" }
  /// Has a file named after the first message of a suite that bytecode changes, which spares all forks a run to be discarded.
  var differences: String { directory.path + "/differences" }

  init?() { guard directory.create() else { return nil } }
}
