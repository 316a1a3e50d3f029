package import EddyTiming
import EddyWire

/// A DNS query that the fault `dns` has delayed. A history has the first for each fault, node and name.
package struct SlowLookup: Equatable, Sendable {
  private static let function: String = "slow-lookup"

  package let node: String
  package let name: String

  package init(of name: String, by node: String) { (self.node, self.name) = (node, name) }

  /// Nil for other entries of the nemesis.
  init?(_ entry: Operation) {
    guard entry.function == Self.function, let value: JSONValue = entry.value?.decoded(),
      let node = value["node"]?.text, let name = value["name"]?.text
    else { return nil }
    self.init(of: name, by: node)
  }

  package func entry(at time: Instant) -> Operation {
    FaultCodec.entry(Self.function, ["node": .string(node), "name": .string(name)], at: time)
  }
}
