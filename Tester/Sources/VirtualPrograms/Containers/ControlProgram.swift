import CEddyVirtualProcess
import EddyEventLoop
package import EddyProcess
import EddyVirtualDisk

/// The file `eddy-ctl` in the root of a service.
package enum ControlProgram {
  /// Most tests have this directory on their `PATH`, also in a login shell, so their environment need not change.
  static let usualDirectory = "/usr/local/bin"
  private static let name = "eddy-ctl"
  /// The first second of 2020. The real time would differ from run to run.
  private static let modificationTime = 1_577_836_800

  static func write(into directory: String) throws(Errno) {
    let path = "\(directory)/\(name)"
    let bytes = UnsafeRawBufferPointer(start: eddy_control_program.bytes, count: eddy_control_program.length)
    try RealFile(creating: path, permissions: 0o755).write(Array(bytes), at: 0)
    try Errno.check(eddy_file_set_mode(path, 0o755))
    for changed in [path, directory] { _ = eddy_file_set_time(changed, numericCast(modificationTime)) }
  }

  /// Extends the `PATH` of an environment, unless it leads to the program already.
  package static func addingToPath(of environment: [String], in root: RootFolder) -> [String] {
    let prefix = "PATH="
    let entry: String = environment.first { $0.hasPrefix(prefix) } ?? (prefix + ServiceLaunch.usualPath)
    let directories = entry.dropFirst(prefix.count).split(separator: ":")
    for directory in directories.filter({ $0 == usualDirectory }) + directories where directory.hasPrefix("/")
    {
      if root.status(of: "\(directory)/\(name)")?.isRegular == true { return environment }
    }
    return environment.filter { !$0.hasPrefix(prefix) } + ["\(entry):\(EDDY_CONTROL_DIRECTORY)"]
  }
}
