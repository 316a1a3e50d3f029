import EddyEventLoop
import EddyProcess
import EddyRun

extension ChildProcess {
  /// Runs another command of this program to its end. It gets the streams and the signals of this process.
  static func runThisProgram(_ arguments: [String]) throws -> Exit {
    let loop = try EventLoop()
    let child = try ChildProcess(
      "/proc/self/exe", ThisProgram.inheritedWords + arguments, standardInput: Descriptor(duplicating: 0),
      standardOutput: Descriptor(duplicating: 1), standardError: Descriptor(duplicating: 2))
    let signals = try loop.onSignals([.interrupt, .terminate, .hangUp]) { child.signal($0) }
    defer { loop.remove(signals) }
    try child.onExit(on: loop) { _ in loop.stop() }
    try loop.run()
    return child.exit ?? .unknown
  }
}
