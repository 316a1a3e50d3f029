/// The entries that are in the log, but that the workload has not got yet. It gets a long backlog in portions, so that
/// requests and timers are served in between.
struct Deliveries {
  private static let portion: Int = 2048

  /// At most one range per origin.
  private var waiting: [EntryRange] = []

  var isEmpty: Bool { waiting.isEmpty }

  mutating func add(_ new: EntryRange) {
    guard !new.numbers.isEmpty else { return }
    guard let place = waiting.lastIndex(where: { $0.origin == new.origin }) else {
      return waiting.append(new)
    }
    waiting[place].numbers = waiting[place].numbers.lowerBound..<new.numbers.upperBound
  }

  /// The next entries of each origin.
  mutating func takePortion(of log: GossipLog) -> [(origin: Int, entry: GossipLog.Entry)] {
    var taken: [(origin: Int, entry: GossipLog.Entry)] = []
    taken.reserveCapacity(min(Self.portion, waiting.reduce(0) { $0 + min(Self.portion, $1.numbers.count) }))
    for place in waiting.indices {
      let range: EntryRange = waiting[place]
      let limit: Int = taken.count + 1 + Self.portion / waiting.count
      var next: Int = range.numbers.upperBound
      for entry in log.entries(in: range) {
        guard taken.count < limit else {
          next = entry.number
          break
        }
        taken.append((range.origin, entry))
      }
      waiting[place].numbers = next..<range.numbers.upperBound
    }
    waiting.removeAll { $0.numbers.isEmpty }
    return taken
  }
}
