import EddyHistory
import EddyTiming
import EddyVerdicts

/// The tables of the disks: their syncs, and what each power loss discarded.
extension HTMLReport {
  /// The maximum number of losses, besides those that accounts name, and of the files of each.
  private static let diskLimit = (losses: 200, files: 12)

  func writeDisks(_ page: inout Markup) {
    let disks = NodeDisk.all(in: report.recording.disks, of: report.recording.nodes)
    guard !disks.isEmpty else { return }
    section("Disks", &page) { section in
      if let time = report.recording.disks.lastDroppedSync {
        section.element(
          "p", ["class": "note"], text: "Some fsyncs up to \(time.seconds) were not recorded.")
      }
      section.table([
        report.recording.nodeNoun, "fsyncs", "failed", "interrupted", "median", "max", "disk full",
        "power losses",
      ]) { table in
        for disk in disks { table.row(Self.summary(of: disk)) }
      }
      writeLosses(of: disks, &section)
    }
  }

  private static func summary(of disk: NodeDisk) -> [String] {
    let times = Quantiles(disk.syncs.filter { $0.outcome == .done }.map { ($0.end - $0.start).nanoseconds })
    let counts = [DiskEvent.SyncOutcome.failed, .cut].map { outcome in
      disk.syncs.count { $0.outcome == outcome }.grouped
    }
    let durations = [times?.median, times?.maximum].map { $0.map { Duration.nanoseconds($0).short } ?? "–" }
    let full = disk.fullPeriods.map { "\($0.lowerBound.seconds) to \($0.upperBound.seconds)" }
    return [disk.name, disk.syncs.count.grouped] + counts + durations
      + [full.isEmpty ? "never" : full.enumerated(limit: 4), disk.losses.count.grouped]
  }

  private func writeLosses(of disks: [NodeDisk], _ page: inout Markup) {
    let all = disks.flatMap { disk in disk.losses.map { (disk: disk, loss: $0) } }
      .sorted { ($0.loss.time, $0.disk.node) < ($1.loss.time, $1.disk.node) }
    guard !all.isEmpty else { return }
    let named = Set(report.linkTargets)
    let shown = all.enumerated().filter {
      $0.offset < Self.diskLimit.losses || named.contains("#\($0.element.loss.anchor)")
    }.map(\.element)
    page.element("h3", text: "Changes lost in each power loss")
    if shown.count < all.count {
      page.element(
        "p", ["class": "note"],
        text:
          "Showing \(shown.count) of \(all.count.grouped) power losses. See disks.jsonl for the full list.")
    }
    var anchors: Set<String> = []
    let heads = [
      "power loss", report.recording.nodeNoun, "file", "lost changes", "written", "reason", "last fsync",
    ]
    page.table(heads) { table in
      for (disk, loss) in shown {
        for (index, cells) in Self.rows(of: loss, on: disk).enumerated() {
          table.element("tr", anchors.insert(loss.anchor).inserted ? ["id": loss.anchor] : [:]) { row in
            row.element("td") { if index == 0 { writeTime(loss.time, &$0) } }
            row.element("td", text: index == 0 ? disk.name : "")
            row.element("td") { $0.element("code", text: cells[0]) }
            for cell in cells.dropFirst() { row.element("td", text: Self.unbroken(cell)) }
          }
        }
      }
    }
  }

  /// A text in which no line ends between a time and its unit.
  private static func unbroken(_ text: String) -> String {
    String((text + " ").replacing(" s ", with: "\u{A0}s ").dropLast())
  }

  /// A time, as a link into the diagram if there is one.
  private func writeTime(_ time: Instant, _ cell: inout Markup) {
    let text = Self.unbroken(time.seconds)
    guard hasMessages else { return cell.text(text) }
    cell.element("a", ["href": "#t-\(time.seconds.dropLast(2))"], text: text)
  }

  /// The cells from the file on; at least one row.
  private static func rows(of loss: NodeDisk.Loss, on disk: NodeDisk) -> [[String]] {
    let files = FileLoss.all(of: loss)
    let rows = files.prefix(diskLimit.files).map { file in
      [
        file.file.asFileName, file.what, file.when, file.why,
        disk.lastSync(of: file.file, .done, until: loss.time)?.end.seconds ?? "none",
      ]
    }
    let rest = files.dropFirst(diskLimit.files).reduce(loss.omitted) { $0 + $1.changes.count }
    guard rest > 0 || rows.isEmpty else { return rows }
    return rows + [["", rest > 0 ? rest.counted("more change") : "nothing", "", "", ""]]
  }
}
