import EddyHistory
package import EddyVerdicts

/// What the faults of a sweep of `--suite` have tested. It is empty for other sweeps.
package struct SuiteTable {
  package var seeds: [UInt64: SuiteCoverage] = [:]
  /// Sentences on the faults that were left out.
  package var omissions: String?

  package init() {}

  private func seeds(_ kind: SuiteCoverage.Kind) -> [UInt64] {
    seeds.filter { $0.value.kind == kind }.keys.sorted()
  }

  var lines: [String] {
    guard !seeds.isEmpty else { return [] }
    let unchecked: Int = seeds(.unchecked).count
    let rest: String = unchecked > 0 ? " and \(unchecked.grouped) could not be checked" : ""
    var lines: [String] = [
      "Tried \(seeds.count.counted("fault")), of which \(seeds(.recovery).count.grouped) tested only recovery\(rest)."
    ]
    let excused: [String] = seeds(.excused).map { "\($0)" }
    if !excused.isEmpty {
      lines.append(
        "Excused \(excused.count.counted("failure")) of the suite without an error from a service, in "
          + "\(excused.count == 1 ? "seed" : "seeds") \(excused.enumerated(limit: 4)). The HTML report says why."
      )
    }
    return lines + [omissions].compactMap(\.self)
  }

  func write(_ page: inout Markup) {
    let excused: [UInt64] = seeds(.excused)
    guard !excused.isEmpty else { return }
    page.element("h2", text: "Excused failures")
    page.table(["seed", "what happened"]) { page in
      for seed in excused {
        page.element("tr") { row in
          row.element("td", text: "\(seed)")
          row.element("td") { $0.paragraphs(seeds[seed]?.excuse ?? "") }
        }
      }
    }
  }
}
