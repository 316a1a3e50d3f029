import EddyEventLoop
import EddyHistory
import EddyRun
import EddyTiming
import EddyVirtualKernel

/// A test command or a health check that runs in a node, and the pipe of its output.
///
/// It ends with its first process. Its children may run on, and their output is still read.
final class ExecSession {
  /// A longer line is left out of the log, unless it is meant for the test.
  private static let longestLine = 1 << 20
  /// The beginning of what the SDK for Python prints in each process. It says nothing of the command.
  private static let greeting = "Assertion output will be sent to"

  let purpose: SideProgram.Purpose
  /// What stands before its lines in the node's log; nil if they are not logged.
  let label: String?
  let output: Descriptor
  /// Nil once it has ended.
  var process: VirtualProcess?
  private var lines = LineSplitter(maximumLength: NodeStreams.maximumLineLength)
  /// The number of lines in the log of the node's main program before it started.
  var firstLine: Int = 0
  private(set) var excerpt = OutputExcerpt()
  var tests = TestOutcomeReader()
  /// Nil unless it keeps its whole output.
  var completeLines: [UInt8]?

  var wholeOutput: [UInt8] { (completeLines ?? []) + lines.unfinishedLine(atMost: .max) }

  /// Calls `start` with the descriptor for the program's output, which is closed afterwards.
  init(_ program: SideProgram, start: (Int32) throws -> VirtualProcess) throws {
    let pipe = try Pipe()
    var output = pipe.readEnd
    try NodeStreams.prepare(&output)
    process = try start(pipe.writeEnd.number)
    self.output = output
    purpose = program.purpose
    label =
      switch purpose {
      case .command: SideProgram.label(ofCommand: program.arguments)
      case .exec: SideProgram.execLabel
      case .healthCheck: nil
      }
  }

  /// Reads what it has written. Returns whether there was anything.
  ///
  /// - Parameter isLast: Whether a line without newline counts too.
  func drain(isLast: Bool, at time: Instant, line: (UnsafeRawBufferPointer) -> Void) -> Bool {
    func take(_ bytes: UnsafeRawBufferPointer) {
      if bytes.count > Self.longestLine, !EventLine.isEvent(bytes) { return leaveOut(bytes.count) }
      line(bytes)
      guard !EventLine.isEvent(bytes), !bytes.isEmpty, !bytes.starts(with: Self.greeting.utf8) else { return }
      // A secret is masked before anything shortens it or derives a name from it.
      let start: String = String(decoding: bytes.prefix(8_000), as: UTF8.self).withoutColors.masked
      let text: String = String(decoding: start.utf8.prefix(2_000), as: UTF8.self)
      excerpt.take(text, at: time)
      if purpose.isUnderTest { tests.take(text) }
    }
    func leaveOut(_ length: Int) { Array(NodeStreams.note(onLineOf: length).utf8).withUnsafeBytes(take) }
    func takeLine(_ bytes: UnsafeRawBufferPointer) {
      completeLines? += bytes + [UInt8(ascii: "\n")]
      take(bytes)
    }
    let count = NodeStreams.read(output, 0, &lines, takeLine, leaveOut, awaitsEnd: true).count
    if isLast, case .complete(let bytes)? = lines.finish() {
      completeLines? += bytes
      take(bytes)
    }
    return count > 0
  }
}
