import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyRun

/// The pipes to and from a node's program.
final class NodeStreams {
  /// The ends that the program gets.
  struct ProgramEnds: ~Copyable {
    let input: Descriptor
    let output: Descriptor
    let errors: Descriptor
  }

  /// The longest line accepted, 64 MiB.
  static let maximumLineLength = LineSplitter.defaultMaximumLength

  private let input: Descriptor
  private let output: Descriptor
  private let errors: Descriptor
  private var outputLines = LineSplitter(maximumLength: maximumLineLength)
  private var errorLines = LineSplitter(maximumLength: maximumLineLength)
  /// Whether the last line of output was taken before its newline, which then is no empty message.
  private var awaitsNewline = false
  /// Input that the program's pipe has no room for yet.
  private var unwritten: [UInt8] = []
  /// The last line that the program is known to have read, and all later lines. Kept only for ``BusyWatch``.
  private var recentLines: [[UInt8]] = []
  private var recentLineLimit = 0
  private(set) var isInputClosed = false
  private(set) var isOutputClosed = false

  private init(
    _ input: consuming Descriptor, _ output: consuming Descriptor, _ errors: consuming Descriptor
  ) throws(Errno) {
    try Self.prepare(&input)
    try Self.prepare(&output)
    try Self.prepare(&errors)
    self.input = input
    self.output = output
    self.errors = errors
  }

  /// Makes this process's end of a pipe ready for use.
  static func prepare(_ pipe: inout Descriptor) throws(Errno) {
    _ = eddy_pipe_enlarge(pipe.number)
    try pipe.makeNonBlocking()
  }

  /// What a log has in place of a line that is too long.
  static func note(onLineOf length: Int) -> String { "… a line of \(length) bytes is left out here." }

  /// Opens the pipes, and calls `start` with the program's ends, which are closed afterwards.
  static func open(_ start: (borrowing ProgramEnds) throws -> Void) throws -> NodeStreams {
    let input = try Pipe()
    let output = try Pipe()
    let errors = try Pipe()
    let streams = try NodeStreams(input.writeEnd, output.readEnd, errors.readEnd)
    try start(ProgramEnds(input: input.readEnd, output: output.writeEnd, errors: errors.writeEnd))
    return streams
  }

  /// Whether a descriptor is open on a regular file, or on a pipe or a socket that is not the node's output or log, nor the output of `session`.
  func isOtherChannel(_ descriptor: Int32, session: ExecSession?) -> Bool {
    let id = eddy_channel_id(descriptor)
    let own = [output.number, errors.number] + (session.map { [$0.output.number] } ?? [])
    return id >= 0
      ? !own.contains { eddy_channel_id($0) == id } : FileStatus(of: descriptor)?.isRegular == true
  }

  /// Whether a descriptor leads to the node's log.
  ///
  /// - Parameter includesOutput: Whether standard output is part of the log.
  func isLog(_ descriptor: Int32, includesOutput: Bool, session: ExecSession?) -> Bool {
    let id = eddy_channel_id(descriptor)
    let logs =
      [errors.number] + (includesOutput ? [output.number] : []) + (session.map { [$0.output.number] } ?? [])
    return id >= 0 && logs.contains { eddy_channel_id($0) == id }
  }

  /// The number of bytes that the program's pipe has no room for.
  var unwrittenCount: Int { unwritten.count }

  /// Queues a line, without newline, and writes what there is room for.
  func send(_ line: [UInt8]) {
    unwritten += line
    unwritten.append(UInt8(ascii: "\n"))
    flush()
    guard BusyWatch.observer != nil else { return }
    recentLines.append(line)
    if recentLines.count > recentLineLimit {
      _ = lastLineRead()
      recentLineLimit = 2 * recentLines.count + 16
    }
  }

  /// The start of the last line that the program has read in full; nil if there is none. Forgets earlier lines.
  func lastLineRead() -> String? {
    var unread = unwritten.count + max(0, Int(eddy_socket_unread(input.number)))
    var index = recentLines.count - 1
    while index >= 0, unread > 0 {
      unread -= recentLines[index].count + 1
      index -= 1
    }
    guard index >= 0 else { return nil }
    recentLines.removeFirst(index)
    return String(decoding: recentLines[0].prefix(1_000), as: UTF8.self)
  }

  func flush() {
    guard !unwritten.isEmpty, !isInputClosed else { return }
    do throws(Errno) {
      let count = try unwritten.span.bytes.withUnsafeBytes { (bytes) throws(Errno) in try input.write(bytes) }
      if let count { unwritten.removeFirst(count) }
    } catch {
      isInputClosed = true
    }
  }

  /// Reads the program's output and log. Returns whether there was any.
  ///
  /// - Parameters:
  ///   - overlong: Called with the length of a line of output that is too long, even if its end has not come.
  ///   - overlongLog: The same for a line of the log, once its end has come.
  func drain(
    line: (UnsafeRawBufferPointer) -> Void, overlong: (Int) -> Void, overlongLog: (Int) -> Void,
    logLine: (UnsafeRawBufferPointer) -> Void
  ) -> Bool {
    // Most turns print nothing: one call finds that out.
    let found = withUnsafeTemporaryAllocation(of: pollfd.self, capacity: 2) { streams in
      streams[0] = pollfd(fd: errors.number, events: Int16(POLLIN), revents: 0)
      streams[1] = pollfd(fd: output.number, events: Int16(POLLIN), revents: 0)
      _ = eddy_poll_now(streams.baseAddress!, 2)
      return (errors: streams[0].revents, output: streams[1].revents)
    }
    let hasLogged =
      found.errors != 0
      && Self.read(errors, found.errors, &errorLines, logLine, overlongLog, awaitsEnd: true).count > 0
    guard found.output != 0 else { return hasLogged }
    func take(_ bytes: UnsafeRawBufferPointer) {
      let isRest: Bool = awaitsNewline && bytes.allSatisfy { $0 == UInt8(ascii: "\r") }
      awaitsNewline = false
      if !isRest { line(bytes) }
    }
    let result = Self.read(output, found.output, &outputLines, take, overlong, awaitsEnd: false)
    if result.hasEnded { isOutputClosed = true }
    return hasLogged || result.count > 0
  }

  /// Takes the last lines of output and log, which have no newline.
  func finish(line: (UnsafeRawBufferPointer) -> Void, logLine: (UnsafeRawBufferPointer) -> Void) {
    if case .complete(let bytes)? = outputLines.finish() { line(bytes) }
    if case .complete(let bytes)? = errorLines.finish() { logLine(bytes) }
  }

  /// Takes the lines for the test that lack only their newline, which may never come.
  func takeUnfinishedEvents(line: (UnsafeRawBufferPointer) -> Void, logLine: (UnsafeRawBufferPointer) -> Void)
  {
    if Self.takeEvent(from: &outputLines, line) { awaitsNewline = true }
    _ = Self.takeEvent(from: &errorLines, logLine)
  }

  private static func takeEvent(from lines: inout LineSplitter, _ take: (UnsafeRawBufferPointer) -> Void)
    -> Bool
  {
    guard lines.unfinishedCount > 0 else { return false }
    let isWhole: Bool =
      lines.unfinishedLine(atMost: 64).withUnsafeBytes(EventLine.isEvent)
      ? EventLine.isWholeEvent(lines.unfinishedLine(atMost: .max))
      : lines.unfinishedLine(atMost: searchedLength).withUnsafeBytes(LoggedFailures.hasFailedAssertion)
    guard isWhole, case .complete(let bytes)? = lines.finish() else { return false }
    take(bytes)
    return true
  }

  /// An unfinished line is searched for a failed assertion after each turn, so only this many of its bytes are.
  private static let searchedLength = 16 << 10

  /// More than a pipe has room for: a program that runs on may fill it as fast as it is read.
  private static let mostAtOnce = 4 << 20

  /// Reads a pipe of which a poll has found something.
  static func read(
    _ pipe: borrowing Descriptor, _ found: Int16, _ splitter: inout LineSplitter,
    _ line: (UnsafeRawBufferPointer) -> Void, _ overlong: (Int) -> Void, awaitsEnd: Bool
  ) -> (count: Int, hasEnded: Bool) {
    var total = 0
    while total < mostAtOnce {
      var count: Int?
      var isEmpty = false
      do throws(Errno) {
        count = try splitter.fill { (room) throws(Errno) in
          let count = try pipe.read(into: room)
          isEmpty = (count ?? 0) < room.count
          return count
        }
      } catch {
        return (total, true)
      }
      guard let count else { return (total, false) }
      if count == 0 { return (total, true) }
      total += count
      while let next = splitter.next() {
        switch next {
        case .complete(let bytes): line(bytes)
        case .overlong(let length): overlong(length)
        }
      }
      // Its end may never come.
      if !awaitsEnd, splitter.unfinishedCount > maximumLineLength {
        overlong(splitter.unfinishedCount)
        return (total, false)
      }
      // Another read would find nothing, or the end.
      if isEmpty, found & Int16(POLLHUP) == 0 { return (total, false) }
    }
    return (total, false)
  }

  /// The beginning of the program's last output line, if the line has no newline; otherwise empty.
  var unfinishedLine: [UInt8] { outputLines.unfinishedLine(atMost: 1000) }
}
