package import EddyEventLoop
import Glibc
import Testing

/// `eddy-node` as its users run it: a process on three pipes, all of which one loop serves,
/// so that no test can lock up with it.
package final class DaemonProcess {
  /// What a run left behind.
  package struct Outcome {
    package var output: [String]
    package var log: [String]
    package var exit: SpawnedProgram.Exit
  }

  package let loop: EventLoop
  package let child: SpawnedProgram
  package let input: BufferedOutput

  /// The lines on standard output and standard error so far.
  package private(set) var output: [String] = []
  package private(set) var log: [String] = []
  package private(set) var outputReader: LineInput?
  package private(set) var logReader: LineInput?
  /// The very open file that is the daemon's standard input.
  private let stdin: Ends
  private var openStreams = 2

  package static let path = builtProgram("eddy-node")

  package init(_ arguments: [String] = ["echo"], program: String = DaemonProcess.path) throws {
    System.ignoreBrokenPipes()
    loop = try EventLoop()
    stdin = Ends(try Pipe())
    let (stdout, stderr) = (Ends(try Pipe()), Ends(try Pipe()))
    child = try SpawnedProgram(
      // Another test of this process may have the logs of a run open, which the daemon must not take for its own.
      program, arguments, variables: ["EDDY_DATA_DIR": "", "EDDY_WORKLOAD": ""],
      standardInput: stdin.read!, standardOutput: stdout.write!,
      standardError: stderr.write!)
    input = try BufferedOutput(stdin.write.take()!, on: loop)
    outputReader = try LineInput(stdout.read.take()!, on: loop) { [unowned self] in note($0, in: \.output) }
    logReader = try LineInput(stderr.read.take()!, on: loop) { [unowned self] in note($0, in: \.log) }
  }

  /// The number of the open file that is the daemon's standard input too.
  package var sharedInput: Int32 { stdin.read?.number ?? -1 }

  /// Whether the daemon has taken all that was written to its input.
  package var inputIsRead: Bool {
    var state = pollfd(fd: sharedInput, events: Int16(POLLIN), revents: 0)
    return poll(&state, 1, 0) == 0
  }

  /// Runs the daemon on `lines` and the end of input, to its end.
  package static func run(_ arguments: [String] = ["echo"], on lines: [String]) throws -> Outcome {
    let daemon = try DaemonProcess(arguments)
    for line in lines { daemon.write(line) }
    return try daemon.finish()
  }

  package func write(_ line: String) {
    input.write(line)
    input.write("\n")
  }

  /// Runs the loop until `condition` holds, which may depend on what the loop does not see.
  package func run(until condition: () -> Bool) throws {
    var turns = 0
    while !condition() {
      turns += 1
      try #require(turns < 300_000, "the daemon has not done what the test waits for")
      try loop.runOnce(maximumWait: .milliseconds(1))
    }
  }

  /// Sends a request and waits for one more line of output, which is returned.
  package func ask(_ line: String) throws -> String {
    let count = output.count
    write(line)
    try run { output.count > count }
    return output[count]
  }

  /// Ends the input and waits for the daemon's end.
  package func finish() throws -> Outcome {
    input.finish()
    return try waitForEnd()
  }

  /// Waits for the end of both outputs and of the process.
  package func waitForEnd() throws -> Outcome {
    try run { openStreams == 0 }
    return Outcome(output: output, log: log, exit: child.wait())
  }

  private func note(_ event: LineInput.Event, in lines: ReferenceWritableKeyPath<DaemonProcess, [String]>) {
    switch event {
    case .line(let bytes): self[keyPath: lines].append(String(decoding: bytes, as: UTF8.self))
    case .overlong(let length): Issue.record("a line of \(length) bytes")
    case .end(let error):
      expectEqual(error, nil)
      openStreams -= 1
    }
  }
}
