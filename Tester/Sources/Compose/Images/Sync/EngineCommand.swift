import EddyEventLoop
import EddyProcess
import EddyTiming

/// A command of a container engine, such as `docker pull redis:7`. Its messages go to this process's standard error.
struct EngineCommand {
  let program: String
  var arguments: [String]
  /// The text on its standard input.
  var input = ""

  init(_ program: String, _ arguments: [String]) { (self.program, self.arguments) = (program, arguments) }

  /// Such as `docker pull`.
  var title: String {
    ([String(program.split(separator: "/").last ?? "")] + arguments.prefix(1)).joined(separator: " ")
  }

  func run() throws {
    let terminal = try Descriptor(duplicating: 2)
    try check(start(output: terminal, errors: terminal).wait())
  }

  /// The first word of its output; nil if it fails. Its messages are discarded.
  var firstWord: String? {
    var output = Bytes()
    guard (try? read(isQuiet: true) { output = try FileSystem.bytes(of: $0, limit: 1 << 20) }) != nil else {
      return nil
    }
    return output.text.split(whereSeparator: \.isWhitespace).first.map(String.init)
  }

  /// Calls `body` with the path of a pipe that has the command's output.
  func read(isQuiet: Bool = false, _ body: (String) throws -> Void) throws {
    let (output, child) = try startWithPipe(isQuiet: isQuiet)
    do {
      try body("/proc/self/fd/\(output.descriptor.number)")
    } catch {
      // If the command has failed, that is why its output is incomplete.
      if let exit = child.wait(until: System.monotonicNow + .seconds(1)) { try check(exit) }
      throw error
    }
    while try BufferedSource(output).bytes(1 << 16).isEmpty == false {}
    try check(child.wait())
  }

  /// Closes this process's copy of the pipe's write end when it returns.
  private func startWithPipe(isQuiet: Bool) throws -> (OpenFile, ChildProcess) {
    let pipe = try Pipe()
    let errors = isQuiet ? try FileSystem.open("/dev/null", for: .write) : try Descriptor(duplicating: 2)
    let child = try start(output: pipe.writeEnd, errors: errors)
    return (OpenFile(pipe.readEnd), child)
  }

  private func start(output: borrowing Descriptor, errors: borrowing Descriptor) throws -> ChildProcess {
    try ChildProcess(
      program, arguments, standardInput: FileSystem.memoryFile(with: input), standardOutput: output,
      standardError: errors)
  }

  private func check(_ exit: ChildProcess.Exit) throws {
    guard exit == .code(0) else { throw Problem("\(title) failed (\(exit))") }
  }
}
