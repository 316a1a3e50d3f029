import CEddyProcess
package import EddyEventLoop

/// The kinds of files, by their bits in `st_mode`.
package enum FileKind: UInt32, Sendable {
  case fifo = 0o010000
  /// A device or a socket.
  case device = 0o020000
  case directory = 0o040000
  case regular = 0o100000
  case symbolicLink = 0o120000

  package init(mode: UInt32) { self = FileKind(rawValue: mode & 0o170000) ?? .device }
}

/// What `stat` says about a file.
package struct FileStatus {
  private var raw = eddy_file_status()

  /// The status of no file.
  package init() {}

  /// Nil if there is no such file.
  package init?(_ path: String, followsLink: Bool = false) {
    guard eddy_fs_stat(path, followsLink, &raw) == 0 else { return nil }
  }

  /// For a path that need not be UTF-8.
  package init(bytes path: [UInt8], followsLink: Bool) throws(Errno) {
    try Errno.check(eddy_fs_stat(path + [0], followsLink, &raw))
  }

  /// For an entry of an open directory, which is faster to look up than a long path. A symbolic link is not followed.
  package init?(_ name: String, in directory: borrowing Descriptor) {
    guard eddy_fs_stat_entry(directory.number, name, &raw) == 0 else { return nil }
  }

  package init?(of descriptor: Int32) { guard eddy_fs_fstat(descriptor, &raw) == 0 else { return nil } }

  package var kind: FileKind { FileKind(mode: raw.attributes.mode) }
  package var isRegular: Bool { kind == .regular }
  package var isDirectory: Bool { kind == .directory }
  package var isSocket: Bool { raw.attributes.mode & 0o170000 == 0o140000 }
  package var isCharacterDevice: Bool { raw.attributes.mode & 0o170000 == 0o020000 }
  package var permissions: UInt32 { raw.attributes.mode & 0o7777 }
  package var owner: UInt32 { raw.attributes.user }
  package var group: UInt32 { raw.attributes.group }
  package var device: UInt64 { raw.device }
  package var inode: UInt64 { raw.inode }
  package var links: Int { Int(raw.links) }
  package var size: Int { Int(raw.size) }
  /// The bytes that the file occupies on its disk. Holes do not count.
  package var allocatedSize: Int { Int(raw.allocated) }
  /// The time of the last modification, since 1970.
  package var modified: (seconds: Int64, nanoseconds: Int64) {
    (raw.attributes.seconds, raw.attributes.nanoseconds)
  }
  /// The time of the last change of any kind, in nanoseconds since 1970. No program can set it.
  package var changed: UInt64 { raw.changed }
}
