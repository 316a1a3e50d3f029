import EddyEventLoop
import EddyProcess
import EddyRun

extension ChildProcess {
  /// Runs a command of a challenge to its end. It gets the streams and the signals of this process.
  ///
  /// - Parameters:
  ///   - challenge: The arguments that take this challenge again, without its seeds.
  ///   - collect: Gets its standard output instead.
  static func runThisProgram(
    _ arguments: [String], for challenge: [String], collect: ((String) -> Void)? = nil
  ) throws -> Exit {
    let loop = try EventLoop()
    let output: Descriptor = try collect == nil ? Descriptor(duplicating: 1) : FileSystem.memoryFile(with: "")
    let child = try ChildProcess(
      "/proc/self/exe", ThisProgram.inheritedWords(ofChallenge: challenge) + arguments,
      standardInput: Descriptor(duplicating: 0), standardOutput: Descriptor(duplicating: output.number),
      standardError: Descriptor(duplicating: 2))
    let signals = try loop.onSignals([.interrupt, .terminate, .hangUp]) { child.signal($0) }
    defer { loop.remove(signals) }
    try child.onExit(on: loop) { _ in loop.stop() }
    try loop.run()
    if let collect {
      collect(String(decoding: try FileSystem.bytes(of: "/proc/self/fd/\(output.number)"), as: UTF8.self))
    }
    return child.exit ?? .unknown
  }
}
