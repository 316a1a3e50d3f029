/// Chooses the entries for a message if not all of them fit. No origin waits for another's backlog.
struct Slicer {
  struct Slice {
    var ranges: [EntryRange] = []
    var bytes: Int = 0
  }

  /// The origin whose backlog is next.
  private var turn: Int = 0

  /// The ranges that fit into an equal share of `room`.
  func shortOnes(of ranges: [EntryRange], in log: GossipLog, room: Int) -> Slice {
    var slice = Slice()
    for range in ranges {
      guard let bytes = log.length(of: CollectionOfOne(range), within: room / ranges.count) else { continue }
      slice.ranges.append(range)
      slice.bytes += bytes
    }
    return slice
  }

  /// The short ranges, and then the long ones in turn. An entry that is longer than `room` travels alone.
  mutating func slice(of ranges: [EntryRange], in log: GossipLog, room: Int) -> Slice {
    var slice: Slice = shortOnes(of: ranges, in: log, room: room)
    let long: [EntryRange] = ranges.filter { !slice.ranges.contains($0) }
    for range in long.filter({ $0.origin >= turn }) + long.filter({ $0.origin < turn }) {
      let prefix = log.prefix(of: range, within: room - slice.bytes)
      guard slice.ranges.isEmpty || slice.bytes + prefix.bytes <= room else { break }
      slice.ranges.append(prefix.range)
      slice.bytes += prefix.bytes
      turn = range.origin + 1
    }
    return slice
  }
}
