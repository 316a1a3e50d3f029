import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

extension HTMLReport {
  func writeTables(_ page: inout Markup) {
    guard report.hasClients || history.invocationCount > 0 else { return }
    section("Results", &page) { section in
      section.element("div", ["class": "columns"]) { columns in
        writeOperationTable(&columns)
        writeNetworkTable(&columns)
      }
      writeWorkloadTable(&section)
    }
  }

  func writeFaults(_ page: inout Markup) {
    let faults = history.faults
    guard !faults.isEmpty else { return }
    let limit = 500
    section("Faults", &page) { section in
      if faults.count > limit {
        section.element(
          "p", ["class": "note"],
          text:
            "Showing the first \(limit) of \(faults.count.grouped) faults. See history.jsonl for the full list."
        )
      }
      section.table(["number", "from", "to", "fault", "\(report.recording.nodeNoun)s"]) { table in
        for (fault, number) in zip(faults.prefix(limit), report.recording.faultNumbers) {
          let title: String = fault.record.title + (fault.record.isByTest ? " (eddy-ctl)" : "")
          table.row([
            "\(number)", fault.start.clock, fault.end?.clock ?? "the end", title,
            fault.record.scope(among: report.recording.nodes),
          ])
        }
      }
    }
  }

  /// The options that mean nothing in a Compose test.
  private static let workloadOptions: Set = [
    "workload", "topology", "key-count", "max-txn-length", "max-writes-per-key", "availability",
    "abort-cause", "event-lines", "history-lines", "receivers", "kafka-start",
  ]

  func writeOptions(_ page: inout Markup) {
    section("Options", &page) { section in
      section.element("dl", ["class": "options"]) { list in
        for (key, value) in report.options where report.hasClients || !Self.workloadOptions.contains(key) {
          list.element("div") { div in
            div.element("dt", text: key)
            div.element("dd", text: value.inWords)
          }
        }
      }
    }
  }
}

// MARK: - Results

extension HTMLReport {
  private func writeOperationTable(_ page: inout Markup) {
    guard case .object(let functions)? = report.results?.stats.details["by-f"], !functions.isEmpty else {
      return
    }
    page.element("div") { div in
      div.element("h3", text: "Operations")
      div.table(["", "ok", "failed", "indeterminate", "median", "p95", "p99", "max"]) { table in
        for (function, counts) in functions {
          let quantiles = Quantiles(latencies.of(function, .ok))
          let cells = [quantiles?.median, quantiles?.p95, quantiles?.p99, quantiles?.maximum].map {
            $0.map { Duration.nanoseconds($0).short } ?? "–"
          }
          table.row(
            [function] + ["ok-count", "fail-count", "info-count"].map { counts[$0]?.inWords ?? "–" } + cells)
        }
      }
    }
  }

  private func writeNetworkTable(_ page: inout Markup) {
    guard report.hasClients, let net = report.results?.net.details else { return }
    page.element("div") { div in
      div.element("h3", text: "Network")
      div.table(["", "sent", "received", "messages", "per operation"]) { table in
        for (key, counts) in net {
          let cells = ["send-count", "recv-count", "msg-count", "msgs-per-op"].map {
            counts[$0]?.inWords ?? "–"
          }
          table.row([key] + cells)
        }
      }
    }
  }

  /// The details of the workload's checker, under their names in `results.json`.
  private func writeWorkloadTable(_ page: inout Markup) {
    guard let details = report.results?.workload.details, !details.isEmpty else { return }
    page.element("h3", text: report.hasClients ? "Workload" : "Checker")
    page.element("dl", ["class": "options"]) { list in
      for (key, value) in details {
        list.element("div") { div in
          div.element("dt", text: key)
          div.element("dd", text: value.inWords.firstUnquotedLine)
        }
      }
    }
  }
}

extension JSONValue {
  /// The value for a table cell: grouped digits, lists without brackets and truncated with a count, quantiles
  /// by name.
  var inWords: String {
    switch self {
    case .integer(let integer): Int(integer).grouped
    case .double(let double): double.short(3)
    case .string(let string): string
    case .bool(let bool): bool ? "yes" : "no"
    case .null: "–"
    case .array(let elements): Self.list(elements)
    case .object(let object):
      object.map { "\(Self.name($0.key)) \($0.value.inWords)" }.joined(separator: ", ")
    }
  }

  private static func list(_ elements: [JSONValue]) -> String {
    if elements.isEmpty { return "none" }
    let limit = 30
    let shown = elements.prefix(limit).map { $0.inWords.shortened(to: 80) }
    let rest = elements.count > limit ? " … and \((elements.count - limit).grouped) more" : ""
    let isNested = elements.contains { if case .object = $0 { true } else { false } }
    return shown.joined(separator: isNested ? "; " : " ") + rest
  }

  private static func name(_ key: String) -> String {
    switch key {
    case "0": "min"
    case "0.5": "median"
    case "0.95": "p95"
    case "0.99": "p99"
    case "1": "max"
    default: key
    }
  }
}
