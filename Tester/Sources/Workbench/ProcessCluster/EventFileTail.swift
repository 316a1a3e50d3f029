import EddyEventLoop
import EddyProcess
import EddyRun

/// Reads the file into which a node's programs write their assertions, while they write it.
///
/// A simulation empties that file after each turn of a thread. Here the programs run on, so the file only grows. If a
/// program truncates or overwrites it, lines may be lost between two reads, and ``wasRewritten`` says so.
final class EventFileTail {
  /// The number of last bytes by which a rewritten file is recognized.
  private static let comparedLength = 4_096
  /// The blocks that have been read are given back to the disk in steps of this size.
  private static let releaseStep = 16 << 20

  /// An absolute path.
  let directory: String
  private var path: String { "\(directory)/sdk.jsonl" }
  private var offset = 0
  private var lastBytes: [UInt8] = []
  private var released = 0
  private var lines = LineSplitter(maximumLength: 16 << 20)
  /// Whether lines may have been lost.
  private(set) var wasRewritten = false

  /// Creates the directory and an empty file.
  init(in directory: String) throws(Errno) {
    try FileSystem.makeDirectories(directory)
    self.directory = try FileSystem.realPath(directory)
    _ = try FileSystem.open(path, for: .replace)
    // A program may switch to another user.
    try FileSystem.setPermissions(0o666, of: path)
  }

  deinit { try? FileSystem.removeTree(directory) }

  /// The variables by which programs find the file.
  var variables: [String: String] {
    ["ANTITHESIS_OUTPUT_DIR": directory, "ANTITHESIS_SDK_LOCAL_OUTPUT": path]
  }

  /// Passes on the lines that were completed since the last call.
  ///
  /// - Parameter isLast: Whether no program writes any more. A complete object then needs no newline.
  func read(isLast: Bool = false, _ take: (UnsafeRawBufferPointer) -> Void) throws(Errno) {
    guard let status = FileStatus(path), status.isRegular else {
      wasRewritten = true
      return
    }
    guard status.size > 0 || offset > 0 else { return }
    let file = try FileSystem.open(path, for: .read)
    if try bytes(before: offset, of: file) != lastBytes {
      (wasRewritten, offset, released, lastBytes) = (true, 0, 0, [])
      _ = lines.finish()
    }
    while offset < status.size {
      let count = try lines.fill { (room) throws(Errno) in
        let count: Int = try file.read(into: room, at: offset)
        lastBytes = Array(
          (lastBytes + room[..<count].suffix(Self.comparedLength)).suffix(Self.comparedLength))
        return count
      }
      guard let count, count > 0 else { break }
      offset += count
      while let line = lines.next() {
        if case .complete(let bytes) = line { take(bytes) } else { wasRewritten = true }
      }
    }
    if isLast, case .complete(let rest)? = lines.finish(), EventLine.isWholeObject(ArraySlice(rest)) {
      take(rest)
    }
    if offset - released > Self.releaseStep {
      released = offset - Self.comparedLength
      try? FileSystem.open(path, for: .write).release(0..<released)
    }
  }

  private func bytes(before end: Int, of file: borrowing Descriptor) throws(Errno) -> [UInt8] {
    let room = UnsafeMutableRawBufferPointer.allocate(byteCount: lastBytes.count, alignment: 1)
    defer { room.deallocate() }
    return Array(room[..<(try file.read(into: room, at: end - room.count))])
  }
}
