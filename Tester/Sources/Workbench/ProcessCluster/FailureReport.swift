import EddyEventLoop
import EddyHistory
import EddyProcess
public import EddyRun

/// A run's failure with details from the node: its last unfinished output, the line of its log that says why it crashed,
/// and the end of the log.
public struct FailureReport: Error, Sendable {
  /// The failure.
  public var failure: RunFailure
  /// The beginning of the node's last output line, if the line has no newline; otherwise empty.
  public var unfinishedLine: [UInt8]
  /// The last lines of the node's log; if the line that says why it crashed comes earlier, the lines from there.
  public var logTail: [String]
  /// The lines of the log that state the reason of a crash; empty if there are none.
  public private(set) var reason: [String] = []
  /// Whether ``logTail`` begins with the reason, and is not the end of the log.
  private var beginsWithReason = false
  /// The path of the log.
  public var logPath: String

  /// The number of log lines shown.
  private static let tailLength = 20

  init(_ failure: RunFailure, unfinishedLine: [UInt8], logPath: String) {
    self.failure = failure
    self.unfinishedLine = unfinishedLine
    self.logPath = logPath
    logTail = []
    var excerpt = Excerpt(of: failure)
    try? Self.read(logPath, from: failure.isCrash ? Self.dumpSize : Self.tailSize) { excerpt.take($0) }
    show(excerpt)
  }

  /// A report on a node whose log lines are in memory.
  package init(_ failure: RunFailure, unfinishedLine: [UInt8], log: [String], logPath: String) {
    self.failure = failure
    self.unfinishedLine = unfinishedLine
    self.logPath = logPath
    logTail = []
    var excerpt = Excerpt(of: failure)
    for line in failure.site?.output ?? log { excerpt.take(line) }
    show(excerpt)
  }

  private mutating func show(_ excerpt: Excerpt) {
    reason = excerpt.reason.lines
    beginsWithReason = excerpt.fromReason.count > Self.tailLength
    logTail = beginsWithReason ? Array(excerpt.fromReason.prefix(Self.tailLength)) : excerpt.last
  }

  /// The lines to show of a log that is read once.
  private struct Excerpt {
    private let findsReason: Bool
    private(set) var reason: CrashLogLines
    private(set) var last: [String] = []
    /// The lines from the reason on; one more than are shown if there are more.
    private(set) var fromReason: [String] = []

    init(of failure: RunFailure) {
      findsReason = failure.isCrash
      reason = CrashLogLines(isKilled: failure.termination?.signalNumber != nil)
    }

    mutating func take(_ line: String) {
      if last.count == tailLength { last.removeFirst() }
      last.append(line)
      guard findsReason else { return }
      let before = reason.number
      reason.take(line)
      if reason.number != before { fromReason = [] }
      if reason.number != nil, fromReason.count <= tailLength { fromReason.append(line) }
    }
  }

  /// The number of bytes read from the log's end.
  private static let tailSize = 256 << 10
  /// The same after a crash, when a runtime may have written the stacks of thousands of threads.
  private static let dumpSize = 32 << 20

  /// Reads the lines among the last bytes of a log.
  private static func read(
    _ path: String, from size: Int, _ body: (String) -> Void
  ) throws(Errno) {
    let file = try FileSystem.open(path, for: .read)
    var splitter = LineSplitter(maximumLength: 10_000)
    func take(_ line: LineSplitter.Line) {
      switch line {
      case .complete(let bytes): body(String(decoding: bytes, as: UTF8.self))
      case .overlong(let length): body("(a line of \(length) bytes)")
      }
    }
    // The first line may be cut; it is skipped unless the file is read from its start.
    var isCut = try file.seek(backFromEnd: size) > 0
    // Stop after `size` bytes: a process that the node has started may still be writing.
    var unread = size
    while unread > 0 {
      let count = try splitter.fill { (room) throws(Errno) in
        try file.read(into: UnsafeMutableRawBufferPointer(rebasing: room.prefix(unread)))
      }
      guard let count, count > 0 else { break }
      unread -= count
      while let line = splitter.next() {
        if !isCut { take(line) }
        isCut = false
      }
    }
    if let line = splitter.finish() { take(line) }
  }
}

extension FailureReport: CustomStringConvertible {
  /// Several lines for a person.
  public var description: String {
    // Summaries show only the first quote, so an error in the log comes before an unfinished line.
    let evidence =
      reason.isEmpty ? unfinishedLineExplained + logExplained : logExplained + unfinishedLineExplained
    return ([failure.description] + [failure.site?.sentence].compactMap(\.self) + evidence).joined(
      separator: "\n")
  }

  /// For a run whose log is not stored. The error is quoted only within the log.
  package var withoutPath: String {
    let log: [String] = logTail.map { .quotePrefix + Self.shortened($0) }
    let heading: [String] = [failure.description, failure.site?.sentence].compactMap(\.self)
    return (heading + log + unfinishedLineExplained).joined(separator: "\n")
  }

  private var unfinishedLineExplained: [String] {
    guard !unfinishedLine.isEmpty else { return [] }
    let text = String(decoding: unfinishedLine, as: UTF8.self)
    return [
      "Its last output does not end with a newline, so it is not a complete message:".quoting([
        Self.shortened(text)
      ]),
      "End each message with a newline, and flush the output.",
    ]
  }

  private var logExplained: [String] {
    if logTail.isEmpty, case .notStarted = failure.cause { return [] }
    let isBeforeSignal: Bool = failure.site?.isSignal == true
    if logTail.isEmpty, isBeforeSignal { return ["It logged nothing before that: \(logPath)"] }
    guard !logTail.isEmpty else { return ["Its log (standard error) is empty: \(logPath)"] }
    let why = reason.isEmpty ? [] : ["The error in its log:".quoting(reason)]
    let part =
      beginsWithReason
      ? "Its log, starting at the error" : isBeforeSignal ? "Its log before the crash" : "The end of its log"
    return why + ["\(part) (\(logPath)):".quoting(logTail.map(Self.shortened))]
  }

  /// The beginning of a line, about as much as two rows of a terminal show.
  private static func shortened(_ line: String) -> String { line.excerpt(limit: 200) }
}
