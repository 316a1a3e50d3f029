import EddyHistory

/// The list of a store's runs, newest first: `store/index.html`.
///
/// One file that loads nothing. Without its script it is the same list, which cannot be sorted otherwise.
package struct StoreIndexReport: Sendable {
  /// The largest number of runs that the page lists.
  package static let limit = 500

  private let entries: [StoreIndexEntry]
  private let total: Int

  /// - Parameters:
  ///   - entries: The newest runs, in the order in which they are listed.
  ///   - total: The number of runs in the store.
  package init(_ entries: [StoreIndexEntry], total: Int) {
    self.entries = entries
    self.total = total
  }

  package var html: String {
    ReportShell(title: "Runs", stylesheet: Stylesheet.store, script: ReportScript.store).text { page in
      page.element("h1", text: "Runs")
      page.element("p", ["class": "note"], text: summary)
      table(&page)
    }
  }

  private var summary: String {
    let counts = ["valid", "invalid", "unknown", "aborted"].compactMap { word in
      let count = entries.count { $0.verdict.hasPrefix(word) }
      return count == 0 && word == "aborted" ? nil : "\(count.grouped) \(word)"
    }
    let cut =
      total > entries.count ? " Showing the newest \(entries.count.grouped) of \(total.grouped)." : ""
    let scope = total > entries.count ? "the listed runs are " : ""
    return
      "\(total.counted("run")), newest first: \(scope)\(counts.joined(separator: ", ")).\(cut) Click a column heading to sort."
  }

  /// The columns, and whether they hold numbers.
  private static let columns = [
    ("verdict", false), ("workload", false), ("program", false), ("nodes", true), ("seed", true),
    ("faults", false),
    ("operations", true), ("messages per operation", true), ("date (UTC)", false),
  ]

  private func table(_ page: inout Markup) {
    page.element(
      "div", ["class": "scroll", "tabindex": "0", "role": "region", "aria-label": "Table of runs"]
    ) { page in
      page.element("table", ["class": "sortable"]) { page in
        page.element("thead") { page in
          page.element("tr") { page in
            for (name, isNumber) in Self.columns { header(name, isNumber, &page) }
          }
        }
        page.element("tbody") { page in
          for entry in entries { page.element("tr") { row(entry, &$0) } }
        }
      }
    }
  }

  private func header(_ name: String, _ isNumber: Bool, _ page: inout Markup) {
    let style = isNumber ? "number" : ""
    // The list comes sorted by its last column.
    if name == Self.columns.last?.0 {
      page.element("th", ["scope": "col", "class": style, "aria-sort": "descending"]) { button(name, &$0) }
    } else {
      page.element("th", ["scope": "col", "class": style]) { button(name, &$0) }
    }
  }

  private func button(_ name: String, _ page: inout Markup) {
    page.element("button", ["type": "button"], text: name)
  }

  private func row(_ entry: StoreIndexEntry, _ page: inout Markup) {
    let verdict = [entry.verdict.firstUnquotedLine, entry.anomaly].compactMap(\.self).joined(separator: ": ")
    page.element(
      "td", ["class": "verdict \(Self.style(of: entry.verdict))"], text: verdict.shortened(to: 120))
    page.element("td") { page in
      let name = entry.workload.shortened(to: 60)
      guard entry.hasPage else { return page.text(name) }
      page.element("a", ["href": entry.address(of: "index.html")], text: name)
    }
    page.element("td", text: (entry.program ?? "–").shortened(to: 60))
    number(entry.nodes.map(Double.init), entry.nodes?.grouped, &page)
    number(entry.seed.flatMap(Double.init), entry.seed?.shortened(to: 24), &page)
    page.element("td", text: entry.faults.joined(separator: ", ").shortened(to: 120))
    number(entry.operations.map(Double.init), entry.operations?.grouped, &page)
    number(entry.messagesPerOperation, entry.messagesPerOperation?.fixed(2), &page)
    page.element("td", ["class": "date", "data-key": entry.path.last ?? ""], text: entry.date)
  }

  private func number(_ key: Double?, _ text: String?, _ page: inout Markup) {
    page.element("td", ["class": "number", "data-key": key.map(\.shortest) ?? ""], text: text ?? "–")
  }

  private static func style(of verdict: String) -> String {
    verdict.hasPrefix("aborted") ? "invalid" : ["valid", "invalid"].first { verdict == $0 } ?? "unknown"
  }
}
