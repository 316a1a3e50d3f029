import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// The log lines that point at a defect: those that still distinguish a failing run from its passing reruns after the faults
/// have ended. Lines that differ only in numbers and IDs count as the same.
final class LogComparison {
  /// Sentences that each quote a line, the most telling first.
  private(set) var sentences: [String] = []

  private struct Pattern: Hashable {
    let node: Int
    let text: String

    init(_ line: LogLine) { (node, text) = (line.node, line.text.shortened(to: 400).withoutIdentifiers) }
  }

  /// The lines of a log, without stack frames and separators.
  private struct Log {
    let lines: [LogLine]
    /// In the order of their first lines.
    private(set) var patterns: [Pattern] = []
    private var groups: [Pattern: [LogLine]] = [:]

    init(_ all: [LogLine]) {
      lines = all.filter { $0.text.first?.isWhitespace == false && $0.text.contains(where: \.isLetter) }
      for line in lines {
        let pattern = Pattern(line)
        if groups[pattern] == nil { patterns.append(pattern) }
        groups[pattern, default: []].append(line)
      }
    }

    subscript(pattern: Pattern) -> [LogLine] { groups[pattern] ?? [] }
  }

  private let recording: Recording
  private let failing: Log
  private let passing: [Log]
  private let since: Instant
  private let failure: Instant
  /// When the last fault ended, or started if it is permanent.
  private let calm: Instant

  private static let sentenceLimit: Int = 3
  /// Fewer occurrences of a line may be chance.
  private static let minimumCount: Int = 3
  /// A failing run often lasts longer than a passing one. What begins this long after the faults may just be on a slow timer.
  private static let onsetLimit: Duration = .seconds(30)
  /// A node that is silent for less time may just be idle.
  private static let quietTime: Duration = .seconds(5)

  /// - Parameters:
  ///   - passing: The logs of reruns without the failure. The last one has no faults.
  ///   - since: The start of the fault that decides the failure.
  /// - Complexity: O(log lines + messages) for each node.
  init(_ recording: Recording, passing: [[LogLine]], since: Instant, failure: Instant) {
    (self.recording, self.since, self.failure) = (recording, since, failure)
    calm = recording.history.faults.map { $0.end ?? $0.start }.max() ?? since
    let isOfTest: (LogLine) -> Bool = Self.testOutput(in: recording)
    failing = Log(recording.marks.filter { !isOfTest($0) })
    self.passing = passing.map { Log($0.filter { !isOfTest($0) }) }
    let differences: [String] = passing.isEmpty ? [] : recurringLines() + silence()
    sentences = Array((differences + firstError(besides: differences)).prefix(Self.sentenceLimit))
  }

  /// Matches what test commands print, which is logged after a label such as `[sh] `, and what a failed service's
  /// failure already quotes.
  static func testOutput(in recording: Recording) -> (LogLine) -> Bool {
    let record: TestRecord = recording.testRecord
    let printed: Set<String> = Set(record.commands.flatMap(\.output))
    let quoted: Set<String> = Set(record.endedServices.filter { $0.failure != nil }.flatMap(\.output))
    var labels: Set<Substring> = Set(record.commands.map { "[\($0.name)]" })
    for line in recording.marks where line.text.hasPrefix("[") {
      let parts: [Substring] = line.text.split(separator: " ", maxSplits: 1)
      if parts.count == 2, printed.contains(String(parts[1])) { labels.insert(parts[0]) }
    }
    return { line in labels.contains(line.text.prefix { $0 != " " }) || quoted.contains(line.text) }
  }

  /// The first error since the fault, unless the service also logs it in its setup or without faults.
  private func firstError(besides quoted: [String]) -> [String] {
    let line: LogLine? = failing.lines.first { (line: LogLine) -> Bool in
      guard line.time >= since, line.time <= failure else { return false }
      return line.text.mentionsError
        && failing[Pattern(line)][0].time >= .zero && passing.last?[Pattern(line)].isEmpty ?? true
    }
    guard let line else { return [] }
    let sentence: String = quote(line, "logged this after the fault, at \(line.time.seconds)")
    let pattern: Substring = sentence.withoutIdentifiers.drop { $0 != "\n" }
    return quoted.contains { $0.withoutIdentifiers.hasSuffix(pattern) } ? [] : [sentence]
  }

  /// For each node, a line that it keeps logging. Exceptions come first, and then the lines that began first.
  private func recurringLines() -> [String] {
    let halfway: Instant = calm + max((failure - calm) / 2, .seconds(1))
    let series: [[LogLine]] = failing.patterns.compactMap { pattern in
      let lines: [LogLine] = failing[pattern].filter { $0.time > calm }
      // A rerun with some of the faults may have the line too, but only while they last.
      let ends: [Instant] = passing.compactMap { $0[pattern].last?.time }.filter { $0 >= .zero }
      guard lines.count >= Self.minimumCount, let last = lines.last, last.time >= halfway,
        last.time > lines[0].time, failing[pattern][0].time <= min(failure, calm + Self.onsetLimit),
        ends.count < passing.count, ends.allSatisfy({ $0 <= calm })
      else { return nil }
      return lines
    }
    return series.map { $0[0].node }.uniqued().map { node in
      let own: [[LogLine]] = series.filter { $0[0].node == node }
      let log: [String] = recording.marks.filter { $0.node == node && $0.time > calm }.map(\.text)
      var stacks: [String: String] = [:]
      for exception in LoggedException.all(in: log) { stacks[log[exception.line]] = exception.stack }
      let lines: [LogLine] = own.first { stacks[$0[0].text] != nil } ?? own[0]
      let span: String = "from \(lines[0].time.seconds) to \(lines[lines.count - 1].time.seconds)"
      let place: String = stacks[lines[0].text].map { ", in \($0)" } ?? ""
      return quote(
        lines[0],
        "kept logging this, unlike in a rerun without the failure (\(lines.count.counted("time")) \(span))\(place)"
      )
    }
  }

  /// A routine line that stops for good, and the last line of a node that has gone quiet.
  private func silence() -> [String] {
    for pattern in passing[0].patterns {
      let last: LogLine? = failing[pattern].last
      let stop: Instant = last?.time ?? since
      let rests: [[LogLine]] = passing.map { $0[pattern].filter { $0.time > stop && $0.time <= failure } }
      guard stop < calm, rests.allSatisfy({ $0.count >= Self.minimumCount && $0[$0.count - 1].time > calm })
      else { continue }
      let what: String = last == nil ? "never logged this" : "stopped logging this at \(stop.seconds)"
      let words: LogLine? = failing.lines.last { $0.node == pattern.node && $0.time <= failure }
      return [
        quote(
          last ?? rests[0][0], "\(what), but a rerun without the failure has \(rests[0].count.grouped) more")
      ]
        + [words].compactMap(\.self).filter { $0.time > stop && $0.time >= since }.map(quoteAsLast)
    }
    guard recording.hasAllMessages, calm < failure else { return [] }
    // Without a routine line, only the network shows that a node has stopped working, rather than recovered silently.
    return recording.nodes.indices.compactMap { node in
      guard let last = failing.lines.last(where: { $0.node == node }), last.time >= since,
        last.time <= failure,
        last.time >= recording.lastRestart(of: node, before: failure) ?? since,
        passing.allSatisfy({ $0[Pattern(last)].isEmpty }),
        !recording.messages.contains(where: {
          $0.sent > max(calm, last.time) && $0.source == recording.nodes[node]
        }),
        failure - max(calm, last.time) >= Self.quietTime
      else { return nil }
      return quoteAsLast(last)
    }
  }

  private func quoteAsLast(_ line: LogLine) -> String {
    quote(line, "logged this at \(line.time.seconds), and then nothing until the failure")
  }

  private func quote(_ line: LogLine, _ predicate: String) -> String {
    "\(recording.nodes[line.node]) \(predicate):".quoting([
      line.text.replacing("\t", with: " ").visible(limit: 200)
    ])
  }
}
