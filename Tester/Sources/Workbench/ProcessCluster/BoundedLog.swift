import EddyEventLoop
import EddyProcess

/// The log of a node, which its program writes straight to a file: the beginning and the end are kept.
///
/// While the program writes, the blocks of the middle are given back to the disk, and the file is as long as before. When
/// it has ended, the file is written anew without the gap.
struct BoundedLog {
  let path: String
  /// The bytes of the middle that were given back, as offsets in the file.
  private var gap = 0..<0

  init(path: String) { self.path = path }

  /// Gives the middle back if the log takes more than `limit` bytes. Returns its size if that is not possible.
  mutating func shorten(to limit: Int) -> Int? {
    guard let length = try? FileSystem.length(of: path), length - gap.count > limit else { return nil }
    let middle = (gap.isEmpty ? limit / 4 : gap.lowerBound)..<(length - limit / 4)
    do throws(Errno) {
      try FileSystem.open(path, for: .write).release(middle)
    } catch {
      return length - gap.count
    }
    gap = middle
    return nil
  }

  /// Closes the gap. Nobody writes any more.
  func finish() throws(Errno) {
    guard !gap.isEmpty else { return }
    let log = try FileSystem.open(path, for: .read)
    let length = try log.seek(backFromEnd: 0)
    let new = try FileSystem.open("\(path).new", for: .replace)
    try log.seek(backFromEnd: length)
    try copy(gap.lowerBound, of: log, to: new)
    let note = "…\n… \(gap.count) bytes are left out here.\n…"
    try Array(note.utf8).span.bytes.withUnsafeBytes { (bytes) throws(Errno) in try new.writeAll(bytes) }
    try log.seek(backFromEnd: length - gap.upperBound)
    try copy(length - gap.upperBound, of: log, to: new)
    try FileSystem.rename("\(path).new", to: path)
  }

  private func copy(_ count: Int, of log: borrowing Descriptor, to new: borrowing Descriptor) throws(Errno) {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 20, alignment: 1)
    defer { buffer.deallocate() }
    var rest = count
    while rest > 0 {
      let part = UnsafeMutableRawBufferPointer(rebasing: buffer.prefix(rest))
      guard let count = try log.read(into: part), count > 0 else { return }
      try new.writeAll(UnsafeRawBufferPointer(rebasing: part[..<count]))
      rest -= count
    }
  }
}
