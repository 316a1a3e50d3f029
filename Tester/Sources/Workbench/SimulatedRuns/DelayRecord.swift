/// What the thread delays have done in a run.
package struct DelayRecord {
  /// Whether any program with several threads had sites in its code.
  package private(set) var hasCodeSites: Bool = false
  /// The names of the programs and libraries that had none.
  private(set) var unvariedPrograms: [String] = []
  /// The IDs of the sites at which threads were delayed, in the order of their first delays.
  private(set) var sites: [UInt64] = []
  /// Whether one of them was a long delay, which `--nemesis stall` asks for.
  package var hasStalled: Bool { !longSites.isEmpty }
  private(set) var longSites: Set<UInt64> = []
  /// Whether the seed could affect anything but random numbers: threads or processes have run side by side, or a timer was late.
  package var hasVaried: Bool = false
  /// Why the run could not go on with delays, if it has ended for that reason.
  package var obstacle: String?
  /// By node: a clause on the delay that the run's `DelayProbe` has asked for.
  package var descriptions: [Int: String] = [:]
  private var known: Set<UInt64> = []

  package init() {}

  package mutating func add(program: String, hasSites: Bool) {
    if hasSites { hasCodeSites = true }
    if !hasSites, !unvariedPrograms.contains(program) { unvariedPrograms.append(program) }
  }

  package mutating func add(site: UInt64, isLong: Bool) {
    if known.insert(site).inserted { sites.append(site) }
    if isLong { longSites.insert(site) }
  }

  /// Such as ``thread 2 is delayed at `draw (tickets.c:8)` ``.
  func description(among nodes: [String]) -> String? {
    guard let (node, text) = descriptions.min(by: { $0.key < $1.key }) else { return nil }
    // If several nodes run the same code, the probe cannot tell whose delay matters.
    return nodes.count > 1 && descriptions.count == 1 ? "in \(nodes[node]), \(text)" : text
  }
}
