/// Rule 6 at the receiver: a peer's entries that cannot enter the log yet.
///
/// They follow a lost slice, or a forgotten entry whose successors have not arrived. If the node skipped that entry and the
/// peer died, it would get neither the successors nor, from other nodes, the entry.
struct Inflow {
  /// Runs without a gap between them.
  private struct Block {
    var numbers: Range<Int>
    var runs: ArraySlice<GossipLog.Run>
    var needsOtherOrigins: Bool
  }

  /// By origin and number.
  private var blocks: [Int: [Block]] = [:]
  /// A vector that includes the successors of all forgotten entries.
  private var needed = VersionVector()

  var isEmpty: Bool { blocks.isEmpty }

  var ranges: [EntryRange] {
    blocks.keys.sorted().flatMap { origin in
      blocks[origin, default: []].map { EntryRange(origin: origin, numbers: $0.numbers) }
    }
  }

  /// - Parameter vector: That of the log from which the runs were taken, or a later one; nil if none is known.
  mutating func add(_ runs: [GossipLog.Run], of vector: VersionVector?, in log: inout GossipLog) {
    if let vector, runs.contains(where: { $0.successors != .none }) { needed.merge(vector) }
    for run in runs where run.count > 0 && (vector != nil || run.successors == .none) {
      Self.insert(run, into: &blocks[log.index(of: run.origin), default: []])
    }
  }

  private static func insert(_ run: GossipLog.Run, into blocks: inout [Block]) {
    let place: Int = blocks.countLeading { $0.numbers.lowerBound <= run.first }
    let block = Block(
      numbers: run.first..<run.end, runs: [run], needsOtherOrigins: run.successors == .anyOrigin)
    blocks.insert(block, at: place)
    let first: Int = place > 0 && blocks[place - 1].numbers.upperBound >= run.first ? place - 1 : place
    while first + 1 < blocks.count, blocks[first + 1].numbers.lowerBound <= blocks[first].numbers.upperBound {
      let next: Block = blocks.remove(at: first + 1)
      guard next.numbers.upperBound > blocks[first].numbers.upperBound else { continue }
      blocks[first].numbers = blocks[first].numbers.lowerBound..<next.numbers.upperBound
      blocks[first].runs += next.runs
      if next.needsOtherOrigins { blocks[first].needsOtherOrigins = true }
    }
  }

  /// Removes and returns the runs that can enter a log with this vector.
  mutating func takeReady(for versions: VersionVector) -> [GossipLog.Run] {
    let origins: [Int] = blocks.keys.sorted()
    var reach: VersionVector = versions
    for origin in origins {
      blocks[origin]?.removeAll { $0.numbers.upperBound <= versions[origin] }
      if let next = blocks[origin]?.first?.numbers, next.contains(versions[origin]) {
        reach.raise(origin, to: next.upperBound)
      }
    }
    let isComplete: Bool = reach.covers(needed)
    var ready: [GossipLog.Run] = []
    for origin in origins {
      if reach[origin] > versions[origin], var block = blocks[origin]?.removeFirst() {
        let hasSuccessors: Bool = isComplete || !block.needsOtherOrigins && reach[origin] >= needed[origin]
        while let run = block.runs.first,
          hasSuccessors || run.successors == .none || run.end <= versions[origin]
        {
          ready.append(block.runs.removeFirst())
        }
        if !block.runs.isEmpty { blocks[origin]?.insert(block, at: 0) }
      }
      if blocks[origin]?.isEmpty == true { blocks[origin] = nil }
    }
    return ready
  }
}
