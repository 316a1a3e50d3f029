/// The probability that a message has a fate, on each link between nodes.
package struct LinkShares: Equatable, Sendable {
  private struct Part: Equatable, Sendable {
    let share: Double
    let links: Partition
  }

  /// The share on every link.
  package private(set) var all: Double = 0
  private var parts: [Part] = []

  package init() {}

  /// - Parameter links: Those that the partition would drop; nil for all.
  init(_ share: Double, on links: Partition?) {
    if let links { parts = [Part(share: share, links: links)] } else { all = share }
  }

  /// Of two shares the larger counts.
  func union(_ other: LinkShares) -> LinkShares {
    var union: LinkShares = self
    (union.all, union.parts) = (max(all, other.all), parts + other.parts)
    return union
  }

  package var namesLinks: Bool { !parts.isEmpty }

  /// The share of the faults that name this link.
  package func named(_ link: NodeLink) -> Double {
    parts.reduce(0) { $1.links.contains(link) ? max($0, $1.share) : $0 }
  }
}

/// One direction between two nodes.
package struct NodeLink: Sendable {
  package let sender: Int
  package let receiver: Int

  package init(from sender: Int, to receiver: Int) { (self.sender, self.receiver) = (sender, receiver) }
}

extension Partition {
  package func contains(_ link: NodeLink) -> Bool { drops(from: link.sender, to: link.receiver) }
}
