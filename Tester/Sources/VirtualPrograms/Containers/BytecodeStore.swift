import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess

/// A directory with the Python bytecode that one run has written, which later runs get as a read-only layer.
///
/// It has a tree for each part of an ``Overlay``. Its methods must be called on the stage.
package struct BytecodeStore {
  private let path: String
  /// Whether this run fills it, instead of reading it.
  let isCollecting: Bool
  private var parts: [(name: String, source: String, upper: String)] = []

  package init(path: String, isCollecting: Bool) { (self.path, self.isCollecting) = (path, isCollecting) }

  /// Notes a part of an overlay, and returns its layer of bytecode if it has one.
  mutating func add(_ source: String, of owner: String, upper: String, stage: String) -> String? {
    let name: String = ([owner] + source.pathNames).joined(separator: "@")
    // A later container may have the same source, and starts without bytecode.
    guard !parts.contains(where: { $0.name == name }) else { return nil }
    parts.append((name, source, upper))
    guard !isCollecting, FileStatus("\(path)/\(name)") != nil else { return nil }
    // Overlayfs rejects a lower layer that is inside another.
    let copy: String = "\(stage)/@bytecode@\(name)"
    return eddy_file_copy("\(path)/\(name)", copy) == 0 ? copy : nil
  }

  /// Replaces the directory. It does not exist afterwards if there is no bytecode, or if a copy has failed.
  func collect() {
    try? FileSystem.removeTree(path)
    do throws(Errno) {
      // The sources may be protected only by directories above them.
      try Errno.check(eddy_file_set_mode(path.parentPath, 0o700))
      for (name, source, upper) in parts {
        try copy(upper, over: source, to: "\(path)/\(name)")
      }
    } catch {
      try? FileSystem.removeTree(path)
    }
  }

  private func copy(_ upper: String, over source: String, to target: String) throws(Errno) {
    for name in (try? FileSystem.entries(of: upper)) ?? []
    where FileStatus("\(upper)/\(name)")?.isDirectory == true {
      if name == "__pycache__" {
        try copyCache(in: upper, over: source, to: "\(target)/\(name)")
      } else if FileStatus("\(source)/\(name)")?.isDirectory == true {
        try copy("\(upper)/\(name)", over: "\(source)/\(name)", to: "\(target)/\(name)")
      }
    }
    if FileStatus(target) != nil { try Errno.check(eddy_file_resemble(target, source + "/")) }
  }

  /// Copies the bytecode of the sources that the run has not changed.
  private func copyCache(in upper: String, over source: String, to target: String) throws(Errno) {
    let cache: String = upper + "/__pycache__"
    let names: [String] = ((try? FileSystem.entries(of: cache)) ?? []).filter { (name: String) -> Bool in
      let module: String = "/\(name.prefix { $0 != "." }).py"
      return name.hasSuffix(".pyc") && FileStatus("\(cache)/\(name)")?.isRegular == true
        && FileStatus(upper + module) == nil && FileStatus(source + module)?.isRegular == true
    }
    guard !names.isEmpty else { return }
    try FileSystem.makeDirectories(target)
    for name in names {
      try Errno.check(eddy_file_copy("\(cache)/\(name)", "\(target)/\(name)"))
      try Errno.check(eddy_file_set_time("\(target)/\(name)", Overlay.timeOfAddedFiles))
    }
    try Errno.check(eddy_file_resemble(target, cache))
    try Errno.check(eddy_file_set_time(target, Overlay.timeOfAddedFiles))
  }
}
