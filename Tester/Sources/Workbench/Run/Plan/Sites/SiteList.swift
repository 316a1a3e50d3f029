import EddyHistory
import EddyTiming

/// The distinct sites of a run, rare ones first. Nodes whose names differ only in numbers are replicas, and share theirs.
struct SiteList {
  struct Key: Hashable {
    let replicas: String
    let pattern: CallSite
    let isInSetup: Bool
  }

  struct Site {
    let key: Key
    /// Indices of the census's visits, in order.
    let visits: [Int]
  }

  /// A crash needs a part of the run after it, in which clients can notice its damage.
  private static let latestShare: Double = 0.8

  let sites: [Site]
  let census: CallCensus
  private let nodes: [String]
  /// The calls that are part of several sites.
  private let ambiguous: Set<Key>
  /// By node: its first visit that uses its disk.
  private var firstDiskUse: [Int: Int] = [:]
  private let latest: Instant

  /// - Parameter isIncluded: Whether a fault may start at a visit.
  init(_ census: CallCensus, nodes: [String], where isIncluded: (CallCensus.Visit) -> Bool) {
    (self.census, self.nodes) = (census, nodes)
    let names = NamePatterns(census.sites.flatMap { [$0.call.file, $0.call.target] })
    let patterns: [CallSite] = census.sites.map { names[$0] }
    let replicas: [String] = nodes.map(NamePatterns.masked)
    let keys: [Key] = census.visits.map {
      Key(replicas: replicas[$0.node], pattern: patterns[$0.site], isInSetup: $0.isInSetup)
    }
    let chosen: [Int] = keys.indices.filter { census.visits[$0].isOpen && isIncluded(census.visits[$0]) }
    sites = Dictionary(grouping: chosen) { keys[$0] }.map { Site(key: $0, visits: $1) }
      .sorted { ($0.key.rank, $0.visits.count, $0.visits[0]) < ($1.key.rank, $1.visits.count, $1.visits[0]) }
    ambiguous = Set(Dictionary(grouping: Set(keys), by: \.withoutPredecessor).filter { $1.count > 1 }.keys)
    // Other calls may fail, as the removal of a file that is not there.
    for (index, visit) in census.visits.enumerated().reversed()
    where visit.disk.contains(.touches) && [.open, .write].contains(patterns[visit.site].call.kind) {
      firstDiskUse[visit.node] = index
    }
    let end: Instant = census.visits.last { !$0.isInSetup }?.time ?? .zero
    latest = .zero + (end - .zero) * Self.latestShare
  }

  /// Early in a run there is little to lose, so this is the last visit that leaves time for checks.
  func lateVisit(of site: Site, needing disk: DiskUse = []) -> Int? {
    let visits: [Int] = site.visits.filter { census.visits[$0].disk.isSuperset(of: disk) }
    return visits.last { site.key.isInSetup || census.visits[$0].time <= latest } ?? visits.first
  }

  func node(of visit: Int) -> String { nodes[census.visits[visit].node] }

  func hasUsedDisk(by visit: Int) -> Bool {
    firstDiskUse[census.visits[visit].node].map { $0 <= visit } ?? false
  }

  /// Such as `rename of state.new to state following unlink of state in n*`.
  func name(of site: Site) -> String {
    let hosts: [String] = site.visits.map(node).uniqued()
    return "\(site.key.pattern) in \(hosts.count == 1 ? hosts[0] : site.key.replicas)"
  }

  /// It names the call before only if that tells sites apart, because a fix often adds a call in between.
  func trigger(at visit: Int, of site: Site) -> FaultTrigger {
    let short: Key = site.key.withoutPredecessor
    let pattern: CallSite =
      short.pattern.call.kind != .exit && (ambiguous.contains(short) || short.pattern.qualifiers.isEmpty)
      ? site.key.pattern : short.pattern
    var trigger = FaultTrigger(
      pattern, number: census.ordinal(ofVisit: visit, among: pattern), in: node(of: visit))
    trigger.isInSetup = site.key.isInSetup
    return trigger
  }
}

extension SiteList.Key {
  /// A thread's first call and a series of removals are rare, but seldom dangerous, so they come last.
  fileprivate var rank: Int {
    guard case .call(let previous) = pattern.previous else { return pattern.call.kind == .rename ? 0 : 1 }
    return previous.kind == .unlink && pattern.call.kind == .unlink ? 1 : 0
  }

  fileprivate var withoutPredecessor: Self {
    Self(replicas: replicas, pattern: CallSite(pattern.call), isInSetup: isInSetup)
  }
}
