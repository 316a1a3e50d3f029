import EddyText

/// Finds the failed tests in a program's output, and the lines that say how their runner ended.
package struct FailedTests {
  package typealias Line = (number: Int, text: String)

  package static let lineLimit = 2_000
  /// Stands for the lines beyond the limit.
  package static let overflowNote = "… more tests failed than Eddy stores"

  private(set) var marks = RunnerMarks()
  /// The failed checks of a script, such as `FAIL: too late`. Of those that differ only in IDs, it has the first.
  package private(set) var checks: [Line] = []
  private var checkPatterns: Set<[String]> = []
  private var runners: [any TestRunner] = RunnerName.readers
  private var list = FailureList()
  private var isFull = false
  private var count = 0

  package init(_ output: [String] = []) {
    for line in output { take(line) }
  }

  package var isIncomplete: Bool { isFull || marks.isIncomplete && !list.tests.isEmpty }

  /// In the order of the output. A test may be listed twice.
  package var tests: [FailedTest] {
    var all: [FailedTest] = (list.tests + unlisted.map { $0.test }).sorted { $0.number < $1.number }
    for case (.target(let runner, let name), let source) in marks.entries where runner.type.namesPackages {
      for index in all.indices where all[index].number < source.number && all[index].runner == runner {
        if all[index].target == nil, all[index].isCounted { all[index].target = name }
      }
    }
    return all
  }

  /// The lines from which the same tests and the same ``RunnerReport`` can be read again, numbered from 0.
  package var lines: [Line] {
    let own: [Line] = (list.tests.isEmpty ? [] : list.sources) + unlisted.map { $0.source }
    var numbers: Set<Int> = []
    return own.isEmpty ? [] : (own + marks.lines).filter { numbers.insert($0.number).inserted }
  }

  /// The headings of the runs that list no tests.
  private var unlisted: [(test: FailedTest, source: Line)] {
    var all: [(test: FailedTest, source: Line)] = []
    var start = 0
    for case (.totals(let runner, _, _), let source) in marks.entries
    where runner == .pytest || runner == .cargo {
      let run: Range<Int> = start..<source.number
      if !list.tests.contains(where: { $0.runner == runner && run.contains($0.number) }) {
        all += list.headings.filter { $0.test.runner == runner && run.contains($0.test.number) }
      }
      start = source.number
    }
    let end: Int = max(start, marks.entries.last(where: { $0.mark == .passed(.pytest) })?.source.number ?? 0)
    return list.tests.isEmpty ? all + list.headings.filter { $0.test.number >= end } : all
  }

  package mutating func take(_ printed: String) {
    defer { count += 1 }
    if printed == Self.overflowNote { isFull = true }
    guard max(list.sources.count, list.headings.count) < Self.lineLimit else {
      isFull = true
      return
    }
    let line = PrintedLine(printed, number: count)
    var mark: RunnerMark?
    var isUsed: Bool = false
    for index in 0..<runners.count {
      if mark == nil { mark = runners[index].mark(in: line) }
      if !isUsed { isUsed = runners[index].take(line, into: &list) }
    }
    marks.take(line, mark: mark ?? RunnerMark(ofScript: line))
    if isUsed {
      list.sources.append(line.source)
    } else if ["F", "[", "\u{E2}"].contains(line.first), FailureMessage.isFailedCheck(line.text) {
      if checks.count < Self.lineLimit, checkPatterns.insert(line.text.messagePattern).inserted {
        checks.append(line.source)
      }
    }
  }
}
