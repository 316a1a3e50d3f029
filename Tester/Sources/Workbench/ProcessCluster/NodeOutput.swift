import EddyEventLoop
import EddyHistory
import EddyRun
import EddyTiming

/// Passes what a node writes beside its messages to the run: its log, and the lines for the test.
final class NodeOutput {
  /// The number of bytes at the start of each log in which the first Raft state line must be.
  private static let searchedLogLength = 4 << 20

  private let node: Int
  private let run: TestRun
  private let loop: EventLoop
  /// Nil if the node logs through a pipe.
  private let log: LogTail?
  private let eventDirectory: String
  /// Nil while the node is down.
  private var events: EventFileTail?
  private var hasLostLines = false

  /// - Parameters:
  ///   - logPath: The file that the node logs to; nil if it logs through a pipe.
  ///   - eventDirectory: Where to create the file for the SDKs.
  init(node: Int, of run: TestRun, logPath: String?, eventDirectory: String, on loop: EventLoop) {
    self.node = node
    self.run = run
    self.loop = loop
    self.eventDirectory = eventDirectory
    log = logPath.map(LogTail.init)
  }

  /// The directory of the file for the SDKs; nil while the node is down.
  var directory: String? { events?.directory }

  var logsThroughPipe: Bool { log == nil }

  /// Creates the file for the SDKs. Returns the environment variables that lead to it.
  func begin() throws(Errno) -> [String: String] {
    let file = try EventFileTail(in: eventDirectory)
    events = file
    return file.variables
  }

  /// Reads what the node has added to its files.
  func read() {
    readLog()
    readEvents(isLast: false)
  }

  /// Reads the rest, and removes the file for the SDKs. To be called when the node's processes have ended.
  func finish() {
    readLog()
    take(unfinishedLine: log?.takeUnfinishedLine() ?? [])
    readEvents(isLast: true)
    events = nil
  }

  func take(logLine line: UnsafeRawBufferPointer) {
    if EventLine.isEvent(line) { take(event: line) } else { run.noteLogLine(line, of: node, at: loop.now) }
  }

  /// Takes the text after the last newline of a stream that has ended.
  func take(unfinishedLine line: [UInt8]) {
    if EventLine.isWholeEvent(line) {
      line.withUnsafeBytes(take(event:))
    } else if line.withUnsafeBytes(LoggedFailures.hasFailedAssertion) {
      line.withUnsafeBytes { run.noteFailures(inLogLine: $0, of: node) }
    }
  }

  func take(event line: UnsafeRawBufferPointer) {
    run.observe(line, by: EventWriter(node: node), at: run.isFinished ? run.now : loop.now)
  }

  private func readLog() {
    guard let log else { return }
    func wantsAllLines() -> Bool { run.hasRaftStates || log.offset < Self.searchedLogLength }
    do throws(Errno) {
      try log.read(wantsAllLines: wantsAllLines) { line in
        if wantsAllLines() || EventLine.isEvent(line) { return take(logLine: line) }
        run.noteFailures(inLogLine: line, of: node)
      }
    } catch {
      run.noteUnreadableLog(of: node, "\(error)")
    }
  }

  private func readEvents(isLast: Bool) {
    guard let events else { return }
    do throws(Errno) {
      try events.read(isLast: isLast, take(event:))
      guard events.wasRewritten else { return }
      noteLostLines(
        "a program truncated or overwrote sdk.jsonl. In real time, append to that file, or write to standard error"
      )
    } catch {
      noteLostLines("sdk.jsonl could not be read: \(error)")
    }
  }

  private func noteLostLines(_ reason: String) {
    if !hasLostLines { run.noteLostLines(of: node, reason) }
    hasLostLines = true
  }
}
