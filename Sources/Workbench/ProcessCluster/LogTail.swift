import EddyEventLoop
import EddyProcess

/// Reads the new lines of a log file while a node writes it.
final class LogTail {
  private let path: String
  /// Nil until the file has some content, because a large cluster may not have a descriptor to spare for each node.
  private var file: Descriptor?
  private var lines = LineSplitter(maximumLength: 1 << 20)
  /// The number of bytes read.
  private(set) var offset = 0

  init(path: String) { self.path = path }

  /// Passes on the lines that were completed since the last call, as long as `isWanted` returns true.
  func read(while isWanted: () -> Bool, _ take: (UnsafeRawBufferPointer) -> Void) throws(Errno) {
    guard isWanted(), let length = try? FileSystem.length(of: path), length > offset else { return }
    if file == nil { file = try FileSystem.open(path, for: .read) }
    while offset < length, isWanted() {
      let count = try lines.fill { (room) throws(Errno) in try file?.read(into: room) ?? nil }
      guard let count, count > 0 else { return }
      offset += count
      while let line = lines.next() {
        if case .complete(let bytes) = line { take(bytes) }
      }
    }
  }
}
