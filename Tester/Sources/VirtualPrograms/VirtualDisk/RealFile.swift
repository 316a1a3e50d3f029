import CEddyVirtualProcess
package import EddyEventLoop
package import EddyProcess

/// A real file, whatever its names are.
package struct FileID: Hashable {
  var device: UInt64
  var number: UInt64
}

extension FileStatus {
  package var id: FileID { FileID(device: device, number: inode) }
}

/// A file of the machine, opened by this process. Beyond its end it has zeros.
package final class RealFile: UndoTarget {
  private let descriptor: Descriptor

  package init(_ path: String, writes: Bool = false) throws(Errno) {
    descriptor = Descriptor(owning: try Errno.check(eddy_disk_open(path, writes)))
  }

  /// A new file, which has this path only for a moment.
  init(namelessAt path: String) throws(Errno) {
    descriptor = Descriptor(owning: try Errno.check(eddy_disk_open_nameless(path)))
  }

  /// A new file with exactly these permissions.
  package init(creating path: String, permissions: UInt32) throws(Errno) {
    descriptor = Descriptor(owning: try Errno.check(eddy_disk_create(path, permissions)))
  }

  package var size: Int { Int(FileStatus(of: descriptor.number)?.size ?? 0) }

  package func read(_ range: Range<Int>) -> [UInt8] {
    guard !range.isEmpty else { return [] }
    return [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
      _ = eddy_disk_read(descriptor.number, Int64(range.lowerBound), buffer.baseAddress!, Int64(range.count))
      count = range.count
    }
  }

  /// The bytes of a part; of more than `limit`, the first and the last ones.
  func excerpt(of range: Range<Int>, limit: Int) -> [UInt8] {
    range.count <= limit ? read(range) : read(range.prefix(limit / 2)) + read(range.suffix(limit / 2))
  }

  package func write(_ bytes: [UInt8], at offset: Int) throws(Errno) {
    try Errno.check(eddy_disk_write(descriptor.number, Int64(offset), bytes, Int64(bytes.count)))
  }

  func clear(_ range: Range<Int>) throws(Errno) {
    try Errno.check(eddy_disk_clear(descriptor.number, Int64(range.lowerBound), Int64(range.upperBound)))
  }

  package func resize(to size: Int) throws(Errno) {
    try Errno.check(eddy_disk_resize(descriptor.number, Int64(size)))
  }

  /// The parts of a range that differ from another file, or from zeros, each of at most 1 MiB. Holes cost nothing.
  package func differences(from other: RealFile? = nil, in range: Range<Int>) -> [Range<Int>] {
    var found: [Range<Int>] = []
    while true {
      var (start, end) = (Int64(found.last?.upperBound ?? range.lowerBound), Int64(range.upperBound))
      guard eddy_disk_find_difference(descriptor.number, other?.descriptor.number ?? -1, &start, &end) else {
        return found
      }
      found.append(Int(start)..<Int(end))
    }
  }
}

/// A descriptor of a program.
package struct OpenDescriptor: Equatable {
  var process: Int32
  var descriptor: Int32

  /// The path by which this process reaches its file.
  var path: String { "/proc/\(process)/fd/\(descriptor)" }
  package var file: FileID? { FileStatus(path, followsLink: true)?.id }

  /// The open descriptors of a process, in ascending order.
  package static func all(of process: Int32) -> [OpenDescriptor] {
    ((try? FileSystem.entries(of: "/proc/\(process)/fd")) ?? []).compactMap { Int32($0) }.sorted()
      .map { OpenDescriptor(process: process, descriptor: $0) }
  }
}
