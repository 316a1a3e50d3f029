import EddyRun
import EddyVirtualKernel

/// Something that a program does and that the run, or its reader, learns of.
enum NodeEvent {
  /// Lines of standard output, and the last calls of the thread that ran, if they are recorded.
  case printed(PrintedLines, after: [SystemCall])
  /// Lines of standard error.
  case logged(PrintedLines)
  /// A line for another node's host: what programs say to each other by sockets.
  case transmitted([UInt8], to: Int, isLossy: Bool)
  case failed(RunFailure.Cause)
  /// Something that depends on more than the seed.
  case uncertain(String)
  /// Something that the program was refused.
  case refused(String)
  /// A process runs the executable at this path.
  case executed(String)
}

/// Lines that a node has printed at one instant: a node may print very many.
struct PrintedLines {
  /// Each line ends with a newline.
  private(set) var bytes: [UInt8] = []

  init() {}
  init(bytes: [UInt8]) { self.bytes = bytes }

  mutating func add(_ line: UnsafeRawBufferPointer) {
    bytes += line
    bytes.append(UInt8(ascii: "\n"))
  }

  mutating func add(_ line: String) { Array(line.utf8).withUnsafeBytes { add($0) } }

  /// Calls `body` with each line, without newline.
  func visit(_ body: (UnsafeRawBufferPointer) -> Void) {
    bytes.withUnsafeBytes { bytes in
      var start = 0
      while let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
        body(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
        start = end + 1
      }
    }
  }
}
