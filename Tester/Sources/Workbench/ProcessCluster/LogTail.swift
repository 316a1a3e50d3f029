import EddyEventLoop
import EddyProcess
import EddyRun
import EddyWire

/// Reads the new lines of a log file while a node writes it.
final class LogTail {
  private let path: String
  /// Nil until the file has some content, because a large cluster may not have a descriptor to spare for each node.
  private var file: Descriptor?
  private var lines = LineSplitter(maximumLength: 16 << 20)
  /// The number of bytes read.
  private(set) var offset = 0

  init(path: String) { self.path = path }

  /// Passes on the lines that were completed since the last call.
  ///
  /// - Parameter wantsAllLines: While it returns false, lines that mean nothing to the test may be skipped. That keeps up
  ///   with a node that floods its log.
  func read(wantsAllLines: () -> Bool, _ take: (UnsafeRawBufferPointer) -> Void) throws(Errno) {
    guard let length = try? FileSystem.length(of: path), length > offset else { return }
    if file == nil { file = try FileSystem.open(path, for: .read) }
    while offset < length {
      let mayBeSkipped: Bool = !wantsAllLines()
      var count = 0
      _ = try lines.fill { (room) throws(Errno) in
        count = try file?.read(into: room) ?? 0
        return mayBeSkipped ? Self.dropPlainLines(of: .init(rebasing: room[..<count])) : count
      }
      guard count > 0 else { return }
      offset += count
      while let line = lines.next() {
        if case .complete(let bytes) = line { take(bytes) }
      }
    }
  }

  /// Removes and returns what follows the last newline.
  func takeUnfinishedLine() -> [UInt8] {
    if case .complete(let bytes)? = lines.finish() { Array(bytes) } else { [] }
  }

  /// Removes the lines between the first and the last newline, unless they may matter. Returns the new length.
  private static func dropPlainLines(of part: UnsafeMutableRawBufferPointer) -> Int {
    let newline = UInt8(ascii: "\n")
    guard let first = UnsafeRawBufferPointer(part).firstIndex(ofByte: newline),
      !LoggedFailures.mayMatter(UnsafeRawBufferPointer(part)), let last = part.lastIndex(of: newline)
    else { return part.count }
    UnsafeMutableRawBufferPointer(rebasing: part[first...]).copyMemory(from: .init(rebasing: part[last...]))
    return part.count - (last - first)
  }
}
