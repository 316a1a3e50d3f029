import EddyHistory

/// Finds final reads of a grow-only counter that are lower than an earlier read of a connected node.
///
/// With `--no-heal`, an add of a dead or cut-off node need not reach a component. But once one node of the component has
/// counted the add, the others must count it too. A counter that can shrink allows no such conclusion.
struct CounterWitnesses {
  /// A final read, and an earlier read of a larger sum in its component.
  struct Shortfall {
    let read, witness: Operation
  }

  let add, read: String

  /// O(length of the history · kills).
  func shortfalls(of finalReads: [Operation], in history: History) -> [Shortfall] {
    guard let components = LastingFaults(history)?.componentIndices,
      !history.entries(of: add, .invoke).contains(where: { $0.integer ?? 0 < 0 })
    else { return [] }
    let kills = history.faults.filter { $0.fault.endsNodes }
    let firstFinal = finalReads.compactMap { history.invocation(of: $0)?.index }.min() ?? 0
    var largest: [Int: (sum: Int, read: Operation)] = [:]
    for witness in history.entries(of: read, .ok) where witness.index < firstFinal {
      guard let node = witness.node, let component = components[node], let sum = witness.integer,
        sum > largest[component]?.sum ?? .min,
        // A node that restarts later may forget what it has learned from others. It can still answer after SIGTERM.
        !kills.contains(where: {
          $0.end ?? witness.time >= (history.invocation(of: witness) ?? witness).time
            && $0.record.victims.contains(node)
        })
      else { continue }
      largest[component] = (sum, witness)
    }
    return finalReads.compactMap { read in
      guard let witness = read.node.flatMap({ components[$0] }).flatMap({ largest[$0] }),
        let sum = read.integer, sum < witness.sum
      else { return nil }
      return Shortfall(read: read, witness: witness.read)
    }
  }

  static func anomalies(_ shortfalls: [Shortfall]) -> [Anomaly] {
    Anomaly.group(
      "diverged", .stale, shortfalls,
      "\(shortfalls.count.counted("final read")) missed adds that a connected node had counted.",
      explain: explain)
  }

  private static func explain(_ shortfall: Shortfall) -> Anomaly.Example {
    let (read, witness) = (shortfall.read, shortfall.witness)
    return Anomaly.Example(
      "The final read \(read.whereAndWhen) returned \(read.shortValue), but the read \(witness.whereAndWhen) had already "
        + "returned \(witness.shortValue). The counter only grows, and the two nodes stayed connected.",
      operations: [read.index, witness.index])
  }
}
