package import EddyHistory
package import EddyTiming

extension OutputExcerpt {
  /// The longest time from an error message to the exit that it announces. An earlier line is more likely to be unrelated.
  private static let exitTime = Duration.milliseconds(10)

  package func lines(after ending: CommandRun.Ending, at time: Instant, mayBeScript: Bool = true) -> [String]
  {
    let isKilled: Bool = if case .broken = ending { true } else { false }
    return lines(
      hasPassed: ending == .exited(code: 0), isKilled: isKilled, at: time, mayBeScript: mayBeScript)
  }

  /// The line of its log with which a server said why it ended; empty if it died silently.
  package static func lastWords(in log: [LogLine], before ending: CommandRun.Ending, at time: Instant)
    -> String
  {
    guard let last = log.last else { return "" }
    var excerpt = OutputExcerpt()
    for line in log where time - line.time <= crashTime { excerpt.take(line.text, at: line.time) }
    // A program sends SIGABRT to itself.
    let isDeliberate: Bool = !ending.isBySignal || ending.exitCode == 134
    let lines: [String] = excerpt.lines(after: ending, at: time, mayBeScript: false)
    let message = FailureMessage(lines, isKilled: ending.isBySignal)
    return message.ofService(exitsAtOnce: isDeliberate && time - last.time <= exitTime) ?? ""
  }
}
