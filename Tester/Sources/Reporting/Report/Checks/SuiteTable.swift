import EddyHistory
package import EddyVerdicts

/// What the faults of a sweep of `--suite` have tested. It is empty for other sweeps.
package struct SuiteTable {
  package var seeds: [UInt64: SuiteCoverage] = [:]
  /// Those of all faults, from seed 1 on. Files of earlier versions have none.
  package var names: [SuiteFaultName] = []
  /// The seeds whose verdict is unknown.
  package var unknown: Set<UInt64> = []
  /// Sentences on the faults that were left out.
  package var omissions: String?

  package init() {}

  private func seeds(_ kind: SuiteCoverage.Kind) -> [UInt64] {
    seeds.filter { $0.value.kind == kind }.keys.sorted()
  }

  private static func words(for seeds: [UInt64]) -> String {
    "\(seeds.count == 1 ? "seed" : "seeds") \(seeds.map { "\($0)" }.enumerated(limit: 6))"
  }

  var lines: [String] {
    guard !seeds.isEmpty else { return [] }
    let unchecked: Int = seeds(.unchecked).count
    let raised: Int = seeds(.raised).count
    let parts: [String?] = [
      raised > 0 ? "\(raised.grouped) raised an error in a test" : nil,
      "\(seeds(.recovery).count.grouped) tested only recovery",
      unchecked > 0 ? "\(unchecked.grouped) could not be checked" : nil,
    ]
    var lines: [String] = [
      "Tried \(seeds.count.counted("fault")), of which \(parts.compactMap(\.self).enumerated(limit: 3))."
    ]
    let excused: [UInt64] = seeds(.excused)
    if !excused.isEmpty {
      lines.append(
        "Excused \(excused.count.counted("failure")) of the suite without an error status, in "
          + "\(Self.words(for: excused)). The sweep report lists the reasons."
      )
    }
    return lines + [omissions].compactMap(\.self)
  }

  /// The worst first.
  private enum Outcome: String, CaseIterable {
    case failed, unknown
    case known = "known failure"
    case excused, passed
    case raised = "raised an error"
    case recovery = "tested only recovery"
    case notTried = "not tried"

    var style: String { self == .failed ? "fail" : self == .passed ? "pass" : "note" }
  }

  private func outcome(of seed: UInt64, _ failures: [FailureGroup]) -> Outcome {
    let own: [FailureGroup] = failures.filter { $0.seeds.contains(seed) }
    if !own.allSatisfy(\.isKnown) { return .failed }
    if unknown.contains(seed) { return .unknown }
    if !own.isEmpty { return .known }
    switch seeds[seed]?.kind {
    case .full?: return .passed
    case .recovery?: return .recovery
    case .raised?: return .raised
    case .excused?: return .excused
    case .unchecked?: return .unknown
    case nil: return .notTried
    }
  }

  /// - Parameter links: The reports of stored runs, by seed.
  func write(_ page: inout Markup, failures: [FailureGroup], links: [UInt64: String]) {
    writeExcuses(&page)
    guard !names.isEmpty else { return }
    let outcomes: [Outcome] = names.indices.map { outcome(of: UInt64($0 + 1), failures) }
    let sorted: [Int] = Outcome.allCases.flatMap { one in names.indices.filter { outcomes[$0] == one } }
    let byTarget: [String: [Int]] = Dictionary(grouping: sorted) { names[$0].target }
    page.element("h2", text: "Calls and their faults")
    page.paragraphs("To try a row, pass --suite-fault 'FAULT CALL'.", ["class": "note"])
    page.table(["call", "fault", "outcome"]) { page in
      for target in sorted.map({ names[$0].target }).uniqued() {
        let own: [Int] = byTarget[target] ?? []
        let kinds: [SuiteFaultName.Kind] = own.map { names[$0].kind }.uniqued()
        for kind in kinds {
          page.element("tr") { row in
            if kind == kinds[0] { row.element("td", ["rowspan": "\(kinds.count)"], text: target) }
            row.element("td", text: kind.rawValue)
            let faults: [Int] = own.filter { names[$0].kind == kind }
            row.element("td") { Self.write(faults.map { (UInt64($0 + 1), outcomes[$0]) }, links, &$0) }
          }
        }
      }
    }
  }

  private static func write(
    _ results: [(seed: UInt64, outcome: Outcome)], _ links: [UInt64: String], _ cell: inout Markup
  ) {
    for outcome in results.map(\.outcome).uniqued() {
      let seeds: [UInt64] = results.filter { $0.outcome == outcome }.map(\.seed)
      let text: String = "\(outcome.rawValue): \(Self.words(for: seeds))"
      cell.element("div") {
        guard let link = links[seeds[0]] else {
          return $0.element("span", ["class": outcome.style], text: text)
        }
        $0.element("a", ["class": outcome.style, "href": link], text: text)
      }
    }
  }

  private func writeExcuses(_ page: inout Markup) {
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
