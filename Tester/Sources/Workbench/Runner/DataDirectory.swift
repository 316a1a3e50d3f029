import EddyEventLoop
import EddyProcess
import EddyVirtualProcesses

/// The data directories of the nodes of one run. They survive kills of the nodes, and are removed with this
/// object, or when a signal has ended this process.
///
/// Their path contains the first number that no other run uses. So the path is the same in consecutive runs,
/// and has the same length in all runs: the length of its arguments moves a program's memory.
final class DataDirectory {
  let path: String
  let prefix: String
  /// Nil if no directory could be locked.
  private let removal: FileSystem.Removal?

  /// Whether the nodes have directories here.
  var exists: Bool { removal != nil }

  /// Whether it belongs to the process that has forked this one.
  var isInherited: Bool { removal?.isInherited == true }

  private static let mostRuns = 1_000
  fileprivate static let lockSuffix = ".lock"

  init(prefix: String = Runner.dataDirectoryPrefix) {
    self.prefix = prefix
    for number in 0..<Self.mostRuns {
      let path = prefix + String(Self.mostRuns + number).dropFirst()
      guard let lock = try? FileSystem.lock(path + Self.lockSuffix) else { continue }
      self.path = path
      removal = FileSystem.Removal(of: path, path + Self.lockSuffix, lock)
      return
    }
    path = "/tmp/eddy-data"
    removal = nil
  }

  /// Makes it anew, and returns whether that has worked.
  func create() -> Bool {
    empty()
    // What cannot be removed is another user's.
    return exists && FileStatus(path) == nil && (try? FileSystem.makeDirectories(path)) != nil
  }

  /// Removes the data of the run before.
  func empty() {
    if removal != nil { try? FileSystem.removeTree(path) }
  }
}

extension Runner {
  /// The start of the path of a data directory. Nodes see it, so it is the same on all machines.
  package static let dataDirectoryPrefix = "/tmp/eddy-data-"
  /// The same for services, which do not see it.
  static let serviceDirectoryPrefix: String = ProgramLaunch.layerDirectory + "/eddy-data-"

  /// The directory with the data of a run that holds this file open; nil if the file is not such a lock.
  package static func dataDirectory(lockedBy file: String) -> String? {
    guard file.hasPrefix(dataDirectoryPrefix), file.hasSuffix(DataDirectory.lockSuffix) else { return nil }
    return String(file.dropLast(DataDirectory.lockSuffix.count))
  }
}
