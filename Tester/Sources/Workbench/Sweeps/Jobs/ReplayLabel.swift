/// The labels of the console lines that say how to replay a run. Scripts read them, and a grade leaves these lines out.
package enum ReplayLabel: String, CaseIterable {
  case replay, digest
  case seed = "Seed"

  package func line(_ value: String) -> String { "\(rawValue): \(value)" }

  static func begins(_ line: String) -> Bool { allCases.contains { line.hasPrefix($0.line("")) } }
}
