import EddyCheckers
import EddyEventLoop
import EddyProcess

/// Runs a range of seeds in batches, and prints what they find. Each batch is a process of its own; `jobs` of them run
/// at a time.
///
/// A batch is this program with its own `--seeds` and `--batch`. It prints a ``SweepFinding`` for each failing seed, and
/// for each whose run is in doubt, and after each seed that it has run it. If its process ends early, the seed that it
/// was at counts as a failure too, and another process goes on behind that seed.
final class SeedSweep {
  /// The seeds of a batch, and those of them that are left for a process.
  private typealias Rest = (batch: ClosedRange<UInt64>, seeds: ClosedRange<UInt64>)

  private static let largestBatch: UInt64 = 50
  /// A run of programs takes so long that the start of a process for a few of them does not count. Small batches show
  /// progress, and an interrupted sweep loses little.
  private static let largestBatchOfPrograms: UInt64 = 5

  private let arguments: [String]
  private let seeds: ClosedRange<UInt64>
  /// The seeds that no batch has begun.
  private var waiting: SeedRanges
  /// What is left of batches whose processes have ended early.
  private var rests: [Rest] = []
  private let recorder: SweepRecorder?
  private let jobs: Int
  private let console: Console
  /// Small enough that each job gets several batches, so that the last batch does not delay the end for long.
  private let batchSize: UInt64
  /// Whether each job and its programs keep to one processor.
  private let isPinned: Bool
  private var finished = 0
  private var findings: SweepFindings
  /// The signal that interrupted the sweep; nil if none did.
  private(set) var interruption: Signal?

  /// Whether no more seeds are begun once one has failed.
  var endsAtFailure = false
  /// The command that repeats the run of a seed; nil if there is none.
  var command: (_ seed: UInt64) -> String? = { _ in nil }

  /// - Parameters:
  ///   - arguments: The arguments of this program.
  ///   - isPinned: Whether each job keeps to one processor, as it does with programs.
  ///   - recorder: Writes the findings to a file, and knows those of an earlier sweep that was interrupted.
  init(
    _ arguments: [String], seeds: ClosedRange<UInt64>, jobs: Int, isPinned: Bool, console: Console,
    recorder: SweepRecorder? = nil
  ) {
    let jobs = min(jobs, seeds.count)
    self.arguments = Self.withoutSweep(arguments)
    self.seeds = seeds
    self.isPinned = isPinned
    let largest = isPinned ? Self.largestBatchOfPrograms : Self.largestBatch
    batchSize = max(1, min(largest, UInt64(seeds.count / jobs / 4)))
    self.jobs = jobs
    self.console = console
    findings = SweepFindings(from: seeds.lowerBound)
    self.recorder = recorder
    let done = recorder?.earlier?.done ?? SeedRanges()
    waiting = done.missing(from: seeds)
    finished = done.count
    for finding in recorder?.earlier?.findings ?? [] {
      if let range = done.ranges.first(where: { $0.contains(finding.seed) }) {
        findings.add(finding, of: range)
      }
    }
    for range in done.ranges { findings.end(range) }
  }

  /// Whether every seed was run.
  var isComplete: Bool { finished == seeds.count }

  /// The verdict on all seeds.
  ///
  /// - Parameter areDrawn: Whether each seed has a plan of its own.
  func verdict(areDrawn: Bool) -> Validity { findings.counts.verdict(on: seeds.count, areDrawn: areDrawn) }

  /// The seed to look at first; nil if there is none.
  var first: UInt64? { findings.first }

  /// The figures of the sweep, such as `50 seeds, 19 failing`, or `20 of 50 seeds, 3 failing` if it is not complete.
  var summary: String {
    let count = isComplete ? "" : "\(finished) of "
    let noun = seeds.count == 1 ? "seed" : "seeds"
    return "\(count)\(seeds.count) \(noun), \(findings.counts.summary)"
  }

  /// Runs all batches, or until a signal interrupts them. Prints the findings as they come. No process is left.
  func run() throws {
    showProgress()
    defer {
      console.clear()
      for finding in findings.take() + findings.takeRest() { console.report(finding.line) }
    }
    do { interruption = try JobQueue(atOnce: jobs, next: nextBatch).run() } catch let error
      as JobQueue.NotStarted
    {
      console.print("\(error)")
    }
  }

  /// The line with which a batch says that it has run a seed, and printed its findings.
  static func receipt(for seed: UInt64) -> String { "{\"ran\":\(seed)}" }

  private func nextBatch(in slot: Int) -> Job? {
    // A batch runs all its seeds, and those of programs take long.
    let size = endsAtFailure && isPinned ? 1 : batchSize
    guard let rest = rests.popLast() ?? waiting.takeFirst(size).map({ Rest($0, $0) }) else { return nil }
    let pin = isPinned ? ["--processor", "\(slot % System.processorCount)"] : []
    var last: UInt64?
    return Job(
      arguments: [arguments[0], "--seeds", "\(rest.seeds.lowerBound)..\(rest.seeds.upperBound)"] + pin
        + arguments.dropFirst(),
      reported: { fields in
        if let seed = fields.number("ran"), rest.seeds.contains(seed) { last = seed }
        if let finding = SweepFinding(fields) { self.take(finding, of: rest.batch) }
      },
      ended: { self.end(rest, after: last, $0) })
  }

  private func take(_ finding: SweepFinding, of batch: ClosedRange<UInt64>) {
    findings.add(finding, of: batch)
    if endsAtFailure, finding.kind == .failing || finding.kind == .ended { waiting = SeedRanges() }
    recorder?.append(finding)
    showProgress()
  }

  /// Takes the end of a process. Its exit code does not say whether it has run all seeds: a node's code may call `exit`.
  ///
  /// - Parameter last: The last seed that it has run; nil if none.
  private func end(_ rest: Rest, after last: UInt64?, _ end: Job.End) {
    defer { showProgress() }
    if let last { finished += (rest.seeds.lowerBound...last).count }
    if last == rest.seeds.upperBound {
      // A sweep that goes on from the file tries a seed again whose process has ended.
      if rest.seeds == rest.batch { recorder?.append(done: rest.batch) }
    } else if !end.wasStopped {
      let seed = last.map { $0 + 1 } ?? rest.seeds.lowerBound
      let text = ["seed \(seed)", "its process ended early (\(end.exit))", command(seed)].compactMap(\.self)
      take(SweepFinding(seed: seed, kind: .ended, text: text.joined(separator: ": ")), of: rest.batch)
      finished += 1
      if seed < rest.seeds.upperBound {
        return rests.append((rest.batch, (seed + 1)...rest.seeds.upperBound))
      }
    }
    findings.end(rest.batch)
  }

  /// Prints the findings that may be shown, and below them, on a terminal, how far the sweep is.
  private func showProgress() {
    for finding in findings.take() { console.report(finding.line) }
    console.show("\(finished) of \(seeds.count) seeds, \(findings.counts.summary)")
  }

  /// The arguments without the flags that say which seeds are run, and how; those after `--` belong to the nodes.
  ///
  /// - Parameter others: More flags with a value to leave out.
  static func withoutSweep(_ arguments: [String], or others: [String] = []) -> [String] {
    var result: [String] = []
    var index = 0
    while index < arguments.count {
      let argument = arguments[index]
      if argument == "--" { return result + arguments[index...] }
      let isSweep = (["--seeds", "--jobs", "--part", "--findings"] + others).contains {
        argument == $0 || argument.hasPrefix($0 + "=")
      }
      if !isSweep { result.append(argument) }
      index += isSweep && !argument.contains("=") ? 2 : 1
    }
    return result
  }
}
