/// The files that a service's programs see. What they write changes neither the image nor the machine.
package struct ServiceFiles: Sendable, Equatable {
  /// The absolute path of the folder that is its root; nil for the machine's own files.
  package var image: String?
  /// In the order in which they are mounted: a folder before what is in it.
  package var mounts: [Mount] = []

  package init() {}

  /// The path on the machine of a file that is mounted from there; nil for other files.
  package func source(of path: String) -> String? {
    guard let mount = mounts.last(where: { path == $0.target || path.hasPrefix($0.target + "/") }),
      case .path(let source) = mount.source
    else { return nil }
    return source + path.dropFirst(mount.target.count)
  }

  package struct Mount: Sendable, Equatable {
    package enum Source: Sendable, Equatable {
      /// A file or a folder of the machine, by its absolute path.
      case path(String)
      /// The same without a layer, so that writes reach the machine. No Compose file has this kind, or the next.
      case host(String)
      /// A folder of the machine below a layer that no other service shares.
      case layer(String)
      /// A volume, by a name that can be a file's. It begins as a copy of the folder that it covers.
      case volume(String)
      /// The directory that it covers, on the service's disk. It is a copy at least of these paths below it.
      case partialCopy(changed: [String])
      /// An empty folder at each start.
      case memory
      /// A file with this content.
      case text(String, mode: UInt32)
    }

    package var source: Source
    /// An absolute path without `.` and `..`.
    package var target: String
    package var isReadOnly: Bool
    /// Whether a new volume starts as a copy of the directory that it covers.
    package var copiesCoveredFiles = true
    package var tmpfs = TmpfsOptions()
    /// Whether the volume is declared `external`, so that `down -v` keeps it.
    package var isExternal = false

    package init(_ source: Source, at target: String, isReadOnly: Bool = false) {
      (self.source, self.target, self.isReadOnly) = (source, target, isReadOnly)
    }
  }
}

/// The mount options of a tmpfs.
package struct TmpfsOptions: Sendable, Equatable {
  package var mode: UInt32 = 0o1777
  package var uid: UInt32?
  package var gid: UInt32?
  /// In bytes; nil for no limit.
  package var size: Int?

  package init() {}
}
