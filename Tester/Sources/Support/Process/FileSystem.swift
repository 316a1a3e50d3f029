import CEddyProcess
package import EddyEventLoop

/// Operations on files. Paths are the kernel's, in UTF-8 and without NUL. Each operation is one system
/// call, or a few, and may wait for the device.
package enum FileSystem {
  /// The purpose for which a file is opened.
  package enum Mode {
    /// Reading a file that exists.
    case read
    /// Writing over a file or device that exists.
    case write
    /// Writing a file, created if missing and emptied if not.
    case replace
    /// Writing at a file's end; created if missing.
    case append

    fileprivate var flag: eddy_open_mode {
      switch self {
      case .read: EDDY_OPEN_READ
      case .write: EDDY_OPEN_WRITE
      case .replace: EDDY_OPEN_REPLACE
      case .append: EDDY_OPEN_APPEND
      }
    }
  }

  /// Opens a file.
  package static func open(_ path: String, for mode: Mode) throws(Errno) -> Descriptor {
    Descriptor(owning: try Errno.check(eddy_open(path, mode.flag)))
  }

  /// Opens a nameless file in memory with a text, for reading from its start.
  package static func memoryFile(with text: String) throws(Errno) -> Descriptor {
    let file = Descriptor(owning: try Errno.check(eddy_memory_file()))
    try file.writeAll(text)
    try file.seek(backFromEnd: text.utf8.count)
    return file
  }

  /// The path of a program in one of the directories of a `PATH` value; nil if there is none.
  package static func executable(_ name: String, in searchPath: String) -> String? {
    searchPath.split(separator: ":").lazy.map { "\($0)/\(name)" }.first { (try? checkExecutable($0)) != nil }
  }

  /// Reads a whole file. Throws EFBIG as soon as it has more than `limit` bytes.
  package static func bytes(of path: String, limit: Int = .max) throws(Errno) -> [UInt8] {
    let file = try open(path, for: .read)
    var bytes: [UInt8] = []
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 20, alignment: 1)
    defer { buffer.deallocate() }
    while let count = try file.read(into: buffer), count > 0 {
      bytes += buffer[..<count]
      if bytes.count > limit { throw .fileTooLarge }
    }
    return bytes
  }

  /// Whether a file contains a short text. Uses constant memory.
  package static func contains(_ text: String, in path: String) throws(Errno) -> Bool {
    let file = try open(path, for: .read)
    let result: Int32 = try Errno.check(eddy_file_contains(file.number, text))
    return result == 1
  }

  /// Opens a file, created if missing, and locks it. Throws ``EddyEventLoop/Errno/wouldBlock`` if another process has
  /// locked it so. The lock ends with the descriptor, or with the process.
  package static func lock(_ path: String) throws(Errno) -> Descriptor {
    Descriptor(owning: try Errno.check(eddy_lock(path)))
  }

  /// Removes a directory and the file of a lock once this process has ended, however that happens, or when the object
  /// is released.
  package final class Removal {
    private let directory: String
    private let lockPath: String
    private let lock: Descriptor
    private let process: Int32
    private let creator: Int32 = System.processID

    /// A fork must leave the directory alone. If it removed the lock's file, two runs could get the same directory, and each
    /// would then remove the lock of a third.
    package var isInherited: Bool { System.processID != creator }

    /// - Parameters:
    ///   - directory: It may be missing.
    ///   - lockPath: The path of the file that is locked.
    ///   - lock: The descriptor that ``FileSystem/lock(_:)`` has returned.
    package init(of directory: String, _ lockPath: String, _ lock: consuming Descriptor) {
      self.directory = directory
      self.lockPath = lockPath
      process = eddy_remove_at_end(directory, lockPath, lock.number)
      self.lock = lock
    }

    deinit {
      guard !isInherited else { return }
      // The child takes over if this process is killed meanwhile.
      try? FileSystem.removeTree(directory)
      _ = eddy_end_child(process)
      try? FileSystem.remove(lockPath)
    }
  }

  /// A file's length in bytes.
  package static func length(of path: String) throws(Errno) -> Int {
    try open(path, for: .read).seek(backFromEnd: 0)
  }

  /// Creates a directory and its missing parents. Does nothing if it exists.
  package static func makeDirectories(_ path: String) throws(Errno) {
    do {
      try Errno.check(eddy_make_directory(path))
    } catch .fileExists {
      return
    } catch .noSuchFile {
      guard let slash = path.lastIndex(of: "/"), slash > path.startIndex else { throw .noSuchFile }
      try makeDirectories(String(path[..<slash]))
      do { try Errno.check(eddy_make_directory(path)) } catch .fileExists {
        // The path ends in a slash, so its parent was the directory itself.
      }
    }
  }

  /// Removes a file or a symbolic link.
  package static func remove(_ path: String) throws(Errno) {
    try Errno.check(eddy_remove_file(path))
  }

  /// Removes a directory with everything in it.
  package static func removeTree(_ path: String) throws(Errno) {
    try Errno.check(path.withCString { eddy_remove_tree($0) })
  }

  /// The names of the files in a directory, sorted. O(n log n).
  package static func entries(of path: String) throws(Errno) -> [String] {
    try entries(ofBytes: Array(path.utf8)).map { String(decoding: $0, as: UTF8.self) }.sorted()
  }

  /// The names in a directory, in no order. Neither the path nor the names need be UTF-8.
  package static func entries(ofBytes path: [UInt8]) throws(Errno) -> [[UInt8]] {
    final class Names { var list: [[UInt8]] = [] }
    let names = Names()
    try Errno.check(
      eddy_list_directory(path + [0], Unmanaged.passUnretained(names).toOpaque()) { context, name in
        let bytes = UnsafeRawPointer(name).assumingMemoryBound(to: UInt8.self)
        let length = (0...).first { bytes[$0] == 0 } ?? 0
        Unmanaged<Names>.fromOpaque(context).takeUnretainedValue().list.append(
          Array(UnsafeBufferPointer(start: bytes, count: length)))
      })
    return names.list
  }

  /// Writes a text over a file, or to a new one, in one step; see ``replace(_:by:)``.
  package static func replace(
    _ path: String, with text: String, isSynchronized: Bool = true
  ) throws(Errno) {
    try replace(path, isSynchronized: isSynchronized) { (file) throws(Errno) in try file.writeAll(text) }
  }

  /// Replaces a file, or makes a new one, by what `write` writes. No reader finds a part of it, whenever this process or
  /// the machine stops. The file is the old one if it cannot be written.
  ///
  /// - Parameter isSynchronized: Whether to wait for the disk. A file that can be made again need not: after a power loss
  ///   it may be empty.
  package static func replace(
    _ path: String, isSynchronized: Bool = true, by write: (borrowing Descriptor) throws(Errno) -> Void
  ) throws(Errno) {
    let new = "\(path).\(System.processID)"
    do throws(Errno) {
      let file = try open(new, for: .replace)
      try write(file)
      if isSynchronized { try file.synchronize() }
      try rename(new, to: path)
    } catch {
      try? remove(new)
      throw error
    }
  }

  /// Renames a file; replaces any file at `newPath`. Both must be on one file system.
  package static func rename(_ path: String, to newPath: String) throws(Errno) {
    try Errno.check(eddy_rename(path, newPath))
  }

  /// Makes `path` a symbolic link to `target`. Replaces a link that exists in one step, so that no reader
  /// finds it missing.
  package static func link(_ path: String, to target: String) throws(Errno) {
    let new = "\(path).\(System.processID)"
    try Errno.check(eddy_link(target, new))
    do {
      try rename(new, to: path)
    } catch {
      try? remove(new)
      throw error
    }
  }

  /// Gives a file another name. A symbolic link is not followed.
  package static func hardLink(_ path: String, to existing: String) throws(Errno) {
    try Errno.check(eddy_fs_link(existing, path, true))
  }

  /// The target of a symbolic link. Neither the path nor the target need be UTF-8.
  package static func targetOfLink(bytes path: [UInt8]) throws(Errno) -> [UInt8] {
    var target = [UInt8](repeating: 0, count: Int(EDDY_PATH_CAPACITY))
    let length = try Errno.check(eddy_read_link(path + [0], &target))
    return Array(target.prefix(Int(length)))
  }

  /// The target of the symbolic link `path`.
  package static func targetOfLink(_ path: String) throws(Errno) -> String {
    try string { eddy_read_link(path, $0) }
  }

  /// The absolute path of an existing file, without symbolic links.
  package static func realPath(_ path: String) throws(Errno) -> String {
    try string { eddy_real_path(path, $0) }
  }

  /// This process's working directory.
  package static func workingDirectory() throws(Errno) -> String {
    try string { eddy_working_directory($0) }
  }

  /// Throws the reason if this process may not execute the file.
  package static func checkExecutable(_ path: String) throws(Errno) {
    try Errno.check(eddy_may_execute(path))
  }

  /// Lets everybody who may read a file execute it.
  package static func makeExecutable(_ path: String) throws(Errno) {
    try Errno.check(eddy_make_executable(path))
  }

  /// Sets the mode of a file, as chmod(2) does.
  package static func setPermissions(_ mode: UInt32, of path: String) throws(Errno) {
    try Errno.check(eddy_set_permissions(path, mode))
  }

  /// Runs `fill` on a buffer for a path and returns the string it wrote there.
  private static func string(_ fill: (UnsafeMutablePointer<CChar>) -> Int32) throws(Errno) -> String {
    var buffer = [CChar](repeating: 0, count: Int(EDDY_PATH_CAPACITY))
    let length = buffer.withUnsafeMutableBufferPointer { fill($0.baseAddress!) }
    try Errno.check(length)
    return String(decoding: buffer.prefix(Int(length)).map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}

extension Descriptor {
  /// Waits until the device has what was written to the file.
  package borrowing func synchronize() throws(Errno) { try Errno.check(eddy_sync(number)) }

  /// Moves the file's offset to `count` bytes before its end, or to its beginning if it is shorter. Returns
  /// that offset, in bytes.
  @discardableResult
  package borrowing func seek(backFromEnd count: Int) throws(Errno) -> Int {
    Int(try Errno.check(eddy_seek_back(number, Int64(count))))
  }

  /// Reads at an offset in bytes, without moving the file's own. Returns the number of bytes read.
  package borrowing func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(Errno) -> Int
  {
    guard let start = buffer.baseAddress else { return 0 }
    return Int(try Errno.check(eddy_fs_read_at(number, start, buffer.count, Int64(offset))))
  }

  /// Gives the blocks of a part of the file, in bytes, back to the disk. The file stays as long as it is.
  package borrowing func release(_ part: Range<Int>) throws(Errno) {
    try Errno.check(eddy_release_range(number, Int64(part.lowerBound), Int64(part.upperBound)))
  }
}
