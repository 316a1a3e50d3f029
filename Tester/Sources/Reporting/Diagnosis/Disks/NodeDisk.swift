package import EddyHistory
package import EddyTiming
import EddyVerdicts

/// The events of one node's disk by their kinds, each in the order of time.
package struct NodeDisk {
  /// The words before the time of a power loss in an explanation.
  package static let lossPrefix = "power was lost at "

  package struct Sync {
    let file: String
    package let start, end: Instant
    package let outcome: DiskEvent.SyncOutcome

    /// What was synced, in words.
    package var object: String {
      file.isEmpty
        ? "all files" : file.hasSuffix("/") ? String.directory(named: file.dropLast()) : file.asFileName
    }

    /// The same for a sentence, with the name in backticks.
    var quotedObject: String {
      if file.isEmpty { return object }
      return file.hasSuffix("/")
        ? String.directory(named: file.dropLast(), isQuoted: true) : file.quotedFileName
    }
  }

  /// A power loss.
  package struct Loss {
    package let time: Instant
    let changes: [LostChange]
    /// The number of changes that were lost too, and are not recorded.
    package let omitted: Int

    var count: Int { changes.count + omitted }
    /// The words by which accounts name it; the HTML report makes them a link.
    var phrase: String { NodeDisk.lossPrefix + time.seconds }
    /// The `id` of its rows on the page, which the losses of one millisecond share.
    package var anchor: String { "loss-\(time.seconds.dropLast(2))" }
    /// Such as "power loss, 3 changes lost".
    package var label: String {
      "power loss, \(count == 0 ? "no unsynced changes" : "\(count.counted("change")) lost")"
    }
  }

  package let node: Int
  package let name: String
  package private(set) var syncs: [Sync] = []
  package private(set) var fullPeriods: [ClosedRange<Instant>] = []
  package private(set) var losses: [Loss] = []
  /// By file: the indices of its syncs.
  private var syncsOfFile: [String: [Int]] = [:]

  /// The disks that have events, in the order of the nodes. O(events).
  package static func all(in record: DiskRecord, of nodes: [String]) -> [NodeDisk] {
    guard !record.events.isEmpty else { return [] }
    var disks = nodes.enumerated().map { NodeDisk(node: $0.offset, name: $0.element) }
    for event in record.events where disks.indices.contains(event.node) { disks[event.node].take(event) }
    return disks.filter { !$0.syncs.isEmpty || !$0.fullPeriods.isEmpty || !$0.losses.isEmpty }
  }

  private init(node: Int, name: String) { (self.node, self.name) = (node, name) }

  private mutating func take(_ event: DiskEvent) {
    switch event.kind {
    case .sync(let file, let start, let outcome):
      syncsOfFile[file, default: []].append(syncs.count)
      syncs.append(Sync(file: file, start: min(start, event.time), end: event.time, outcome: outcome))
    case .full(let end): fullPeriods.append(event.time...max(end, event.time))
    case .loss(let changes, let omitted):
      losses.append(Loss(time: event.time, changes: changes, omitted: omitted))
    case .crash: break
    }
  }

  /// The successful syncs that began at `start` or later and were over by `end`. O(log n + their number).
  func syncs(from start: Instant, to end: Instant) -> [Sync] {
    syncs[syncs.partitioningIndex { $0.end >= start }...].prefix { $0.end <= end }
      .filter { $0.start >= start && $0.outcome == .done }
  }

  /// The last sync of a file, or of all files, that had ended in this way by a time.
  package func lastSync(of file: String, _ outcome: DiskEvent.SyncOutcome, until time: Instant) -> Sync? {
    [file, ""].compactMap { name in
      let all = syncsOfFile[name] ?? []
      return all[..<all.partitioningIndex { syncs[$0].end > time }].last { syncs[$0].outcome == outcome }
    }.max().map { syncs[$0] }
  }
}

extension String {
  /// The name of a file in a sentence. A long one keeps its end.
  package var asFileName: String { (count > 100 ? "…" + suffix(99) : self).visible(limit: 100) }

  /// The same in backticks, for a sentence.
  var quotedFileName: String { "`\(asFileName)`" }

  /// The directory that has this file, in words.
  var directoryInWords: String { Self.directory(named: directoryPart) }

  private var directoryPart: Substring { self[..<(lastIndex(of: "/") ?? startIndex)] }

  fileprivate static func directory(named name: Substring, isQuoted: Bool = false) -> String {
    if name.isEmpty || name == "." { return "the data directory" }
    return "the directory \(isQuoted ? String(name).quotedFileName : String(name).asFileName)"
  }
}
