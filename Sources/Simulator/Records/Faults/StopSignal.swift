package import EddyTiming
import EddyWire

/// The signal with which the fault `stop` has ended a service. A history has it only if it is not ``standard``.
package struct StopSignal: Equatable, Sendable {
  package static let standard: String = "SIGTERM"
  private static let function: String = "stop-signal"

  let name: String
  let node: String

  package init(_ name: String, to node: String) { (self.name, self.node) = (name, node) }

  /// Nil for any other entry of the nemesis.
  init?(_ entry: Operation) {
    guard entry.function == Self.function, let value: JSONValue = entry.value?.decoded(),
      let name = value["signal"]?.text, let node = value["node"]?.text
    else { return nil }
    self.init(name, to: node)
  }

  /// The entry that follows the start of the fault.
  package func entry(at time: Instant) -> Operation {
    FaultCodec.entry(Self.function, ["signal": .string(name), "node": .string(node)], at: time)
  }
}
