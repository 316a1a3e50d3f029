import EddyHistory

/// The nodes that random faults spare, by their names.
package struct SparedNodes: Sendable, Equatable {
  /// Their messages are never dropped, lost or doubled.
  package var byNetwork: Set<String> = []
  /// They are not killed, and keep their power.
  package var byKills: Set<String> = []
  /// They are not stopped. Neither are those of ``byKills``.
  package var byStops: Set<String> = []
  package var byPauses: Set<String> = []
  /// Two of three partitions leave them out, so that they see both sides: they are the clients.
  package var byMostPartitions: Set<String> = []

  package init() {}

  /// The numbers of the nodes that a fault may hit.
  func targets(of fault: Fault, among nodes: [String]) -> [Int] {
    let spared = fault.endsNodes ? byKills : [Fault.pause, .stall].contains(fault) ? byPauses : byNetwork
    let exempt = fault.has(.endsGracefully) ? spared.union(byStops) : spared
    return nodes.indices.filter { !exempt.contains(nodes[$0]) }
  }
}
