import EddyHistory
import EddyTiming
import EddyWire

/// The events of the disks as the page embeds them. `Tester/Sources/Reporting/CAssets/run/disks.js` reads them.
struct EmbeddedDisks {
  /// The maximum number of successful syncs of all disks together.
  private static let syncLimit = 60_000

  let disks: [NodeDisk]
  /// The time that matters most. Of too many syncs those around it are embedded.
  let focus: Instant

  func write(_ writer: inout JSONWriter) {
    writer.array { list in for disk in disks { list.object { write(disk, &$0) } } }
  }

  private func write(_ disk: NodeDisk, _ writer: inout JSONWriter) {
    let limit = Self.syncLimit / disks.count
    let first = max(
      0, min(disk.syncs.partitioningIndex { $0.end >= focus } - limit / 2, disk.syncs.count - limit))
    let syncs = disk.syncs.enumerated().filter {
      (first..<first + limit).contains($0.offset) || $0.element.outcome != .done
    }.map(\.element)
    let files = syncs.map(\.object).uniqued()
    let numbers = Dictionary(uniqueKeysWithValues: zip(files, 0...))
    var (column, time) = (NumberColumn(), 0)
    for sync in syncs {
      column.append(NumberColumn.unsigned(sync.end.microseconds - time))
      time = sync.end.microseconds
      column.append(time - sync.start.microseconds)
      column.append(
        (numbers[sync.object] ?? 0) * 3 + (sync.outcome == .done ? 0 : sync.outcome == .failed ? 1 : 2))
    }
    writer.field("node", disk.node)
    writer.field("files", files)
    writer.field("count", syncs.count)
    writer.field("total", disk.syncs.count)
    writer.field("syncs", column.text)
    writer.field("full", disk.fullPeriods.map { [$0.lowerBound.microseconds, $0.upperBound.microseconds] })
    writer.field("losses") { list in
      list.array { list in
        for loss in disk.losses {
          list.object {
            $0.field("time", loss.time.microseconds)
            $0.field("label", loss.label)
            $0.field("files", FileLoss.all(of: loss).prefix(4).map(\.line))
          }
        }
      }
    }
  }
}
