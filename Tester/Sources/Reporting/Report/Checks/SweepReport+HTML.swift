import EddyHistory
import EddyVerdicts

extension SweepReport {
  package var html: String {
    let style: String = verdict == .valid ? "pass" : verdict == .invalid ? "fail" : "note"
    return ReportShell(title: "\(label) · \(headline)", stylesheet: Stylesheet.sweep).text { page in
      page.element("h1", ["class": style], text: "\(label): \(headline)")
      if isUnclearSuite { page.finding("Result: \(reason)") }
      if verdict != .invalid { writeScope(&page) }
      if let unknown {
        page.element("h2", text: "First seed with an Unknown verdict")
        writeReplay(unknown.command, of: unknown.seed, &page)
      }
      for group in table.failures { writeFailure(group, &page) }
      for group in listedSuspicions { writeSuspicion(group, &page) }
      page.element("h2", text: "What was tested")
      if verdict == .invalid { writeScope(&page) }
      if suite.names.isEmpty { writeFaults(&page) }
      for line in blindSpots(isVerbose: true) { page.paragraphs(line) }
      if !table.warnings.isEmpty {
        page.element("details") { details in
          details.element("summary", text: "Warnings and notes (\(table.warnings.count))")
          for warning in table.warnings { details.paragraphs(warning, ["class": "note"]) }
        }
      }
      sites.write(&page, links: links)
      suite.write(&page, failures: table.failures, links: links)
      page.element("h2", text: "All checks")
      if let remark = table.remarkOnUnseen { page.paragraphs(remark, ["class": "note"]) }
      page.table(CheckTable.headings) { page in
        for row in table.groups.joined() { page.element("tr") { writeRow(row, &$0) } }
      }
    }
  }

  /// The names of the new failures, or else the counts.
  private var headline: String {
    let new: [FailureGroup] = table.failures.filter { !$0.isKnown }
    guard verdict == .invalid, !new.isEmpty else { return summary }
    return new.map { $0.signature.name.shortened(to: 80) }.uniqued().enumerated(limit: 3)
  }

  private func writeScope(_ page: inout Markup) {
    if !isUnclearSuite {
      page.paragraphs(verdict == .invalid ? "\(reason) \(summary)." : reason, label: "Result: ")
    }
    page.element("p") { $0.element("code", text: table.title) }
  }

  private func writeFailure(_ group: FailureGroup, _ page: inout Markup) {
    let (seeds, title) = (group.seeds, group.signature.title)
    page.element("h2", text: group.isKnown ? "Known failure: \(title)" : title)
    if let evidence = table.evidence(of: group) { page.finding(evidence) }
    if let harm = group.harm { page.paragraphs("In all, \(harm).") }
    if let cause = group.cause {
      page.paragraphs(seeds.count > 1 ? "\(cause) (Found in seed \(seeds[0]).)" : cause)
    }
    let numbers: [String] = seeds.map { "\($0)" }
    page.paragraphs(
      "Failed in \(group.frequency(among: table.failures, noun: noun)): \(numbers.enumerated(limit: 50))",
      ["class": "note"])
    writeReplay(group.command, of: seeds[0], &page)
  }

  private func writeSuspicion(_ group: FailureGroup, _ page: inout Markup) {
    page.element("h2", text: group.signature.title)
    if isQuoted(group) {
      page.paragraphs("This result is described at the top of this page.")
    } else if let evidence = group.evidence {
      page.finding(evidence)
    }
    let numbers: String = group.seeds.map { "\($0)" }.enumerated(limit: 50)
    page.paragraphs("Unknown in \(group.seeds.count.counted("seed")): \(numbers)", ["class": "note"])
    writeReplay(group.command, of: group.seeds[0], &page)
  }

  private func writeReplay(_ command: String, of seed: UInt64, _ page: inout Markup) {
    if !command.isEmpty { page.element("p") { $0.element("code", text: command) } }
    if let link = links[seed] {
      page.element("p") { $0.element("a", ["href": link], text: "Report of seed \(seed)") }
    }
  }

  private func writeFaults(_ page: inout Markup) {
    guard let faults else {
      return page.paragraphs(
        "The findings of an earlier version of Eddy do not say which faults took effect.")
    }
    guard !faults.isEmpty else { return page.paragraphs("No fault took effect in any seed.") }
    page.table(["fault", "took effect in"]) { page in
      for (name, count) in faults.sorted(by: { $0.key < $1.key }) {
        page.element("tr") { row in
          row.element("td", text: name)
          row.element("td", text: count.counted("seed"))
        }
      }
    }
  }

  private func writeRow(_ row: CheckTable.Row, _ page: inout Markup) {
    let style = table.fails(row) ? "fail" : row.outcome == .passed ? "pass" : "note"
    page.element("td", ["class": style], text: row.cells[0])
    for cell in row.cells[1...3] { page.element("td", text: cell) }
    page.element("td") { page in
      page.element("p") { $0.element("b", text: row.tally.name(restarts: row.restarts)) }
      for text in [row.tally.place, row.findings.isEmpty ? row.account : ""] where !text.isEmpty {
        page.paragraphs(text, ["class": "note"])
      }
      if row.tally.record != nil { page.element("code", text: row.command) }
    }
  }
}
