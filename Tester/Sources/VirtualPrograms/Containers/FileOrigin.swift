import CEddyVirtualProcess
import EddyEventLoop
package import EddyProcess

/// What a place in a run's data directory held before any program ran.
///
/// The tracer appends each origin to a file in that directory, because a run's mounts end with it. A run that passes never
/// compares a file.
package enum FileOrigin {
  /// The writable layer over a directory of the host.
  case layer(String, over: String)
  /// A copy of a file or a directory of the host.
  case copy(String, of: String)
  /// The place for changes to a file that Eddy adds, such as /etc/hosts.
  case added(String, text: String)
  /// An empty file or directory that Eddy has created to mount another on it, by its ``stamp(of:)``.
  case mountPoint(stamp: String)

  private static let start = "/@work/start"
  private static let list = "/@work/origins"

  /// Marks the time after which a change of a file of the host may not have reached the run.
  static func begin(in directory: String) throws(Errno) { try FileSystem.make(directory + start) }

  /// That time, as in ``EddyProcess/FileStatus/changed``; nil for a run without containers.
  package static func startTime(in directory: String) -> UInt64? { FileStatus(directory + start)?.changed }

  /// Identifies a file until it changes, both in an overlay and in its layer. Overlayfs may use the high bits of an inode number.
  package static func stamp(of status: FileStatus) -> String {
    "\(UInt32(truncatingIfNeeded: status.inode)) \(status.changed)"
  }

  /// Whether a directory of a layer hides all files of the directory that it is over.
  package static func isOpaque(_ directory: String) -> Bool { eddy_directory_is_opaque(directory) }

  /// Ignores a place in memory, because that is not kept.
  func record(on stage: StagingMount) throws(Errno) {
    let (kind, place, value): (String, String, String) =
      switch self {
      case .layer(let place, let source): ("layer", place, source)
      case .copy(let place, let source): ("copy", place, source)
      case .added(let place, let text): ("added", place, text)
      case .mountPoint(let stamp): ("mount-point", stage.folder, stamp)
      }
    guard place.path(below: stage.path) == nil, let name = place.path(below: stage.folder) else { return }
    try FileSystem.open(stage.folder + Self.list, for: .append).writeAll("\(kind)\0\(name)\0\(value)\0")
  }

  /// The origins that a run has recorded. The directory may have been moved since.
  package static func all(in directory: String) -> [FileOrigin] {
    let bytes: [UInt8] = (try? FileSystem.bytes(of: directory + list)) ?? []
    let fields: [String] = bytes.split(separator: 0, omittingEmptySubsequences: false).map {
      String(decoding: $0, as: UTF8.self)
    }
    return stride(from: 2, to: fields.count, by: 3).compactMap { (last: Int) -> FileOrigin? in
      let (place, value) = (directory + fields[last - 1], fields[last])
      return switch fields[last - 2] {
      case "layer": .layer(place, over: value)
      case "copy": .copy(place, of: value)
      case "added": .added(place, text: value)
      case "mount-point": .mountPoint(stamp: value)
      default: nil
      }
    }
  }
}
