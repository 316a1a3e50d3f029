import EddyEventLoop
import EddyProcess
import EddyTiming

/// A node's program with all processes that it starts, and pipes to and from it.
///
/// It reports events to its owner until it is killed. It is killed at the latest when this object is
/// released.
final class NodeProcess {
  enum Event {
    /// A line on standard output, without its newline. The bytes are valid until the handler returns.
    case line(UnsafeRawBufferPointer)
    /// A line longer than the limit; `length` is in bytes.
    case overlong(length: Int)
    /// The program has closed this stream but runs on.
    case closed(Stream)
    /// The program ended by itself, and all its output has been reported. This is the last event.
    case ended(ChildProcess.Exit)
    /// The program could not be executed. This is the only event.
    case notStarted(reason: String)
  }

  /// A pipe that the program needs.
  enum Stream: String {
    case input = "standard input"
    case output = "standard output"
  }

  /// The longest line accepted, 64 MiB.
  static let maximumLineLength = LineSplitter.defaultMaximumLength

  /// The working directory of every node, as under Maelstrom.
  private static let workingDirectory = "/tmp"

  /// The maximum time between the end of the program and that of its pipes, in either order. A process of the
  /// node that cannot be killed may hold a pipe open for ever. The kernel closes the pipes of an
  /// ending program before it reports the end.
  private static let endTimeout = Duration.seconds(1)

  private unowned let loop: EventLoop
  private let child: KeptProgram
  private let input: BufferedOutput
  private var output: LineInput?
  /// Standard error, if this process reads it.
  private var errors: LineInput?
  /// Every line uses it. It is read before it is called, so it may be replaced meanwhile.
  @exclusivity(unchecked) private var handler: ((Event) -> Void)?
  private var exit: ChildProcess.Exit?
  /// The number of pipes from the program that have not ended.
  private var openPipes = 0

  /// Starts the program, without waiting for it.
  ///
  /// - Parameters:
  ///   - host: Where it runs; nil for this process's own host.
  ///   - variables: Environment variables that it gets beside those of this process.
  ///   - logPath: The file to which the program's standard error is appended.
  ///   - onLogLine: Called with each line of standard error, without its newline.
  init(
    _ program: Program, host: HostSpace? = nil, variables: [String: String?] = [:], logPath: String,
    on loop: EventLoop,
    onLogLine: ((UnsafeRawBufferPointer) -> Void)? = nil, handler: @escaping (Event) -> Void
  ) throws(Errno) {
    let inputPipe = try Pipe()
    let outputPipe = try Pipe()
    let log = try FileSystem.open(logPath, for: .append)
    self.loop = loop
    self.handler = handler
    let launch = Launch(
      program.path, program.arguments, workingDirectory: Self.workingDirectory, host: host,
      variables: variables)
    if let onLogLine {
      let errorPipe = try Pipe()
      child = try Self.start(launch, inputPipe.readEnd, outputPipe.writeEnd, errorPipe.writeEnd)
      input = try BufferedOutput(inputPipe.writeEnd, on: loop)
      errors = try copy(errorPipe.readEnd, to: LogFile(log), onLogLine)
    } else {
      // The program writes to its log directly.
      child = try Self.start(launch, inputPipe.readEnd, outputPipe.writeEnd, log)
      input = try BufferedOutput(inputPipe.writeEnd, on: loop)
    }
    output = try read(outputPipe.readEnd)
    input.onFailure = { [weak self] _ in self?.streamEnded(.input) }
    try child.onEnd(on: loop) { [weak self] end in
      switch end {
      case .ended(let exit): self?.programEnded(exit)
      case .notStarted(let error):
        self?.reportLast(.notStarted(reason: error.explanation(ofStarting: program.path)))
      }
    }
  }

  private static func start(
    _ launch: Launch, _ input: borrowing Descriptor, _ output: borrowing Descriptor,
    _ error: borrowing Descriptor
  ) throws(Errno) -> KeptProgram {
    try KeptProgram(
      launch, standardInput: input,
      standardOutput: output, standardError: error)
  }

  /// Queues a line, without newline, for the program's standard input.
  ///
  /// It is written at the end of the turn, together with the turn's other lines. A program that does not read
  /// delays no other: its queue grows, by ``unreadCount``.
  func send(_ line: [UInt8]) {
    line.withUnsafeBytes { input.write($0) }
    input.write("\n")
  }

  /// Stops all of the node's processes.
  func pause() { child.pause() }

  /// Lets them go on.
  func resume() { child.resume() }

  func terminate() { child.terminate() }

  /// Kills all of the node's processes without waiting for their end. Its unread output and unwritten input are discarded.
  func kill() {
    handler = nil
    child.kill()
    output?.close()
    errors?.close()
    input.close()
  }

  /// Waits for the end of the killed processes, at most until `deadline`. Returns whether all have ended.
  func waitForEnd(until deadline: Instant) -> Bool { child.wait(until: deadline) }

  /// The program's process ID; nil until it has started.
  var processID: Int32? { child.id }

  /// The number of input bytes that have not been written to the program's pipe.
  var unreadCount: Int { input.count }

  /// The beginning of the program's last output line, if the line has no newline; otherwise empty.
  var unfinishedLine: [UInt8] { output?.unfinishedLine(atMost: 1000) ?? [] }

  /// The text after the last newline of each pipe, in full.
  var unfinishedLines: [[UInt8]] { [output, errors].compactMap { $0?.unfinishedLine(atMost: .max) } }

  /// The length of ``unfinishedLine`` so far, in bytes.
  var unfinishedCount: Int { output?.unfinishedCount ?? 0 }
}

// MARK: - Events

extension NodeProcess {
  private func read(_ pipe: consuming Descriptor) throws(Errno) -> LineInput {
    openPipes += 1
    // A line without its newline is an incomplete message.
    return try LineInput(
      pipe, on: loop, maximumLength: Self.maximumLineLength, acceptsUnterminatedLine: false
    ) { [weak self] event in
      switch event {
      case .line(let line): self?.handler?(.line(line))
      case .overlong(let length): self?.handler?(.overlong(length: length))
      case .end:
        self?.pipeEnded()
        self?.streamEnded(.output)
      }
    }
  }

  private func copy(
    _ pipe: consuming Descriptor, to log: LogFile, _ onLine: @escaping (UnsafeRawBufferPointer) -> Void
  ) throws(Errno) -> LineInput {
    openPipes += 1
    return try LineInput(pipe, on: loop, maximumLength: Self.maximumLineLength) { [weak self] event in
      switch event {
      case .line(let line):
        log.write(line)
        onLine(line)
      case .overlong: break
      case .end: self?.pipeEnded()
      }
    }
  }

  private func streamEnded(_ stream: Stream) {
    loop.schedule(after: Self.endTimeout) { [weak self] in
      guard let self, exit == nil, handler != nil else { return }
      // A program without memory has ended. On a busy machine, the keeper's report can be late.
      guard let id = child.id, System.residentMemory(of: id) > 0 else { return streamEnded(stream) }
      handler?(.closed(stream))
    }
  }

  private func pipeEnded() {
    openPipes -= 1
    if openPipes == 0 { reportEnd() }
  }

  private func programEnded(_ exit: ChildProcess.Exit) {
    self.exit = exit
    if openPipes == 0 { return reportEnd() }
    loop.schedule(after: Self.endTimeout) { [weak self] in self?.reportEnd() }
  }

  private func reportEnd() {
    if let exit { reportLast(.ended(exit)) }
  }

  private func reportLast(_ event: Event) {
    guard let handler else { return }
    self.handler = nil
    handler(event)
  }
}

/// A log file that closures can share.
private final class LogFile {
  private let descriptor: Descriptor

  init(_ descriptor: consuming Descriptor) { self.descriptor = descriptor }

  /// Appends a line. Errors are ignored: the line still reaches `onLogLine`.
  func write(_ line: UnsafeRawBufferPointer) {
    let bytes = line + [UInt8(ascii: "\n")]
    try? bytes.span.bytes.withUnsafeBytes { (bytes) throws(Errno) in try descriptor.writeAll(bytes) }
  }
}
