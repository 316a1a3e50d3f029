import EddyHistory
import EddyVerdicts

// The tables of sweeps and runs for other tools.

extension CheckTable {
  /// What is to be said of a row; nil if it has passed.
  func problem(of row: Row) -> (kind: JUnitFile.Case.Problem, text: String)? {
    if row.tally.kind == .judge, !fails(row), let doubt { return (.error, doubt) }
    if row.outcome == .failed {
      let count = row.failed + row.passed > 1 ? "\nFailed in \(row.failed.counted("seed"))." : ""
      let why: String = cause(of: row).map { "\n" + $0 } ?? ""
      let text = "\(row.account)\(why)\(count)\nreplay: \(row.command)"
      return row.tally.isKnown ? (.skipped, "Known failure. " + text) : (.failure, text)
    }
    return row.outcome == .passed ? nil : (fails(row) ? .failure : .skipped, "Never seen. \(row.account)")
  }
}

extension CheckTally {
  /// A name that no other of its kind has.
  fileprivate var uniqueName: String { id == name ? name : "\(name) (\(id))" }
}

extension [CheckTable] {
  /// A file of JUnit's form: a suite for each table, a case for each assertion, command and service, and for the checker.
  package var junit: String {
    let suites = map { table in
      let cases = table.cases.map {
        JUnitFile.Case(
          name: $0.tally.uniqueName, className: $0.tally.kind.rawValue, problem: table.problem(of: $0))
      }
      return (table.title, cases)
    }
    return JUnitFile(name: "eddy", suites: suites, output: map(\.warnings)).text
  }
}
