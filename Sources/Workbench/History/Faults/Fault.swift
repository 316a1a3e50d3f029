/// A kind of fault; `--nemesis`. Faults are equal by name.
///
/// A kind is one row of this file. Its draws, its notation for `--fault`, its entries in a history, its words and its
/// pictures follow from the row.
public struct Fault: RawRepresentable, Hashable, Sendable, CaseIterable, CustomStringConvertible {
  /// All faults, in the order in which they are listed and drawn.
  public static let allCases: [Fault] = [.partition, .kill, .pause, .loss, .duplicate]

  /// Messages between some nodes are dropped.
  public static let partition = Fault(
    "partition", .links, entries: ("start-partition", "stop-partition"), ending: "heal")
  /// Nodes are killed, and later started again.
  public static let kill = Fault(
    "kill", .nodes(.down, "killed"), entries: ("kill", "start"), ending: "restart")
  /// Nodes are stopped, and later resumed.
  public static let pause = Fault(
    "pause", .nodes(.paused, "paused"), entries: ("pause", "resume"), ending: "resume")
  /// Messages between nodes are lost at random.
  public static let loss = Fault(
    "loss", .messages(.lost), entries: ("start-loss", "stop-loss"), ending: "stop")
  /// Messages between nodes are delivered twice at random.
  public static let duplicate = Fault(
    "duplicate", .messages(.duplicated), entries: ("start-duplicate", "stop-duplicate"), ending: "stop")

  /// The part of a ``ClusterState`` that a fault changes.
  package enum Effect: Sendable, Equatable {
    /// Some nodes do not hear others.
    case links
    /// Some nodes are in a condition. The word says what was done to them.
    case nodes(NodeCondition, String)
    /// A share of the messages between nodes has this fate.
    case messages(MessageFate)
  }

  /// The name, such as `partition`.
  public let rawValue: String
  package let effect: Effect
  /// The functions of its two entries in a history, unique among the faults.
  package let entries: (start: String, stop: String)
  /// The word that ends it in `--fault`: `kill n2 at 3, restart at 4`.
  package let ending: String

  package init(_ name: String, _ effect: Effect, entries: (start: String, stop: String), ending: String) {
    (rawValue, self.effect, self.entries, self.ending) = (name, effect, entries, ending)
  }

  /// The fault with this name; nil if there is none.
  public init?(rawValue: String) {
    guard let fault = Self.allCases.first(where: { $0.rawValue == rawValue }) else { return nil }
    self = fault
  }

  /// Whether nodes lose what is in their memory.
  package var endsNodes: Bool { if case .nodes(.down, _) = effect { true } else { false } }

  public var description: String { rawValue }
}
