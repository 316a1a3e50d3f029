package import EddyHistory
import EddyWire

/// The nodes that random faults spare, by their names.
package struct SparedNodes: Sendable, Equatable {
  /// Their messages are never dropped, lost or doubled.
  package var byNetwork: Set<String> = []
  /// Their lookups are never slow. Neither are those of ``byNetwork``.
  package var byDNS: Set<String> = []
  /// They are not killed, and keep their power.
  package var byKills: Set<String> = []
  /// They are not stopped. Neither are those of ``byKills``.
  package var byStops: Set<String> = []
  /// They keep their containers. So do those that are not stopped.
  package var byRecreation: Set<String> = []
  /// They keep their volumes. So do those of ``byKills``.
  package var byWipes: Set<String> = []
  package var byPauses: Set<String> = []
  /// Two of three partitions leave them out, so that they see both sides: they are the clients.
  package var byMostPartitions: Set<String> = []

  /// What flags spare in addition; see ``TestOptions/allSpared``.
  fileprivate var exclusions: [FaultExclusion] = []

  package init() {}

  /// Leaves one target for wipes. Eddy cannot tell when a replica has caught up, so a second could lose the last copy.
  mutating func limitWipes(among nodes: [String], seed: UInt64) {
    var random = SeededGenerator(seed: seed, stream: .wipeVictims)
    guard let victim = random.pick(targets(of: .wipe, among: nodes)) else { return }
    byWipes = Set(nodes).subtracting([nodes[victim]])
  }

  /// The numbers of the nodes that a fault may hit.
  func targets(of fault: Fault, among nodes: [String]) -> [Int] {
    let spared = fault.endsNodes ? byKills : [Fault.pause, .stall].contains(fault) ? byPauses : byNetwork
    var exempt = fault.has(.endsGracefully) ? spared.union(byStops) : spared
    if fault == .dns { exempt.formUnion(byDNS) }
    if fault == .recreate { exempt.formUnion(byRecreation) }
    if fault.has(.erasesDisk) { exempt.formUnion(byWipes) }
    return nodes.indices.filter { node in
      !exempt.contains(nodes[node]) && !exclusions.contains { $0.covers(fault, on: nodes[node]) }
    }
  }
}

extension TestOptions {
  /// The nodes that the project or `--exclude-faults` spares.
  var allSpared: SparedNodes {
    var all: SparedNodes = spared
    all.exclusions = excludedFaults
    return all
  }

  /// The numbers of the nodes that a random fault may hit.
  package func targets(of fault: Fault) -> [Int] { allSpared.targets(of: fault, among: nodes) }

  /// The numbers of the nodes whose messages a fault never affects.
  func nodes(sparedBy fault: Fault) -> Set<Int> { Set(nodes.indices).subtracting(targets(of: fault)) }

  /// Whether a random fault of a kind has anything to hit. Between Eddy's nodes and Maelstrom's services one node is enough.
  package func canHit(_ fault: Fault) -> Bool {
    targets(of: fault).count > (isSelfDriven && !fault.hitsNodes ? 1 : 0)
  }
}
