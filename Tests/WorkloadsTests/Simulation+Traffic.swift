import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming

extension Simulation {
  /// Cuts the link between two nodes in both directions.
  func cut(_ a: Int, _ b: Int) {
    drop(from: a, to: b)
    drop(from: b, to: a)
  }

  /// The messages that nodes send to nodes and services while `body` runs.
  func traffic(during body: () throws -> Void) rethrows -> [MessageRecord] {
    let start = now
    try body()
    return journal.records(since: .zero).filter {
      $0.sent >= start && $0.source.hasPrefix("n") && !$0.destination.hasPrefix("c")
    }
  }
}
