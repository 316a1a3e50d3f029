/// A kind of fault; `--nemesis`. Faults are equal by name.
///
/// A kind is one row of this file. Its draws, its notation for `--fault`, its entries in a history, its words and its
/// pictures follow from the row.
public struct Fault: RawRepresentable, Hashable, Sendable, CaseIterable, CustomStringConvertible {
  /// The faults that every run can have, in the order in which they are listed and drawn.
  ///
  /// ``powerLoss`` is not among them: it needs disks in virtual time. See ``allWithDisks``.
  public static let allCases: [Fault] = [.partition, .kill, .pause, .loss, .duplicate]
  /// The faults that a run with simulated disks can have.
  public static let allWithDisks: [Fault] = allCases + [.powerLoss]
  /// The faults of `--nemesis`.
  package static let random: [Fault] = allWithDisks + [.stop, .wipe]
  /// The faults that a history can have.
  package static let recorded: [Fault] = scriptable + [.givingUp]
  /// The faults of `--fault`.
  package static let scriptable: [Fault] = random + [.late, .hold]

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
  /// Nodes lose their power, and later start again. Their disks lose what is not synced.
  public static let powerLoss = Fault(
    "power-loss", .nodes(.unpowered, "without power"), entries: ("cut-power", "restore-power"),
    ending: "restart")
  /// Nodes get SIGTERM, then SIGKILL after ``gracePeriod``, and later start again.
  package static let stop = Fault(
    "stop", .nodes(.terminated, "stopped with SIGTERM"), entries: ("terminate", "start-terminated"),
    ending: "restart")
  /// Nodes are killed, and later start with an empty data directory.
  package static let wipe = Fault(
    "wipe", .nodes(.wiped, "disk wiped"), entries: ("wipe", "start-wiped"), ending: "restart")
  /// Some messages between nodes take longer, so that other messages overtake them.
  package static let late = Fault(
    "late", .messages(.late), entries: ("start-late", "stop-late"), ending: "stop")
  /// The messages of other nodes to some nodes are kept, and delivered later.
  package static let hold = Fault(
    "hold", .nodes(.held, "incoming messages held"), entries: ("start-hold", "stop-hold"), ending: "stop")
  /// A node has ended by itself after an error of its disk, and is started again. Nobody can ask for this fault, and
  /// `--without-faults` has no number for it.
  package static let givingUp = Fault(
    "gave-up", .nodes(.ended, "exited after a disk error"), entries: ("give-up", "start-again"),
    ending: "restart")

  /// The time that a node has to exit after SIGTERM, as in `docker stop`.
  package static let gracePeriod = Duration.seconds(10)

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
    guard let fault = Self.random.first(where: { $0.rawValue == rawValue }) else { return nil }
    self = fault
  }

  /// Whether nodes lose what is in their memory.
  package var endsNodes: Bool {
    if case .nodes(let condition, _) = effect { condition != .paused && condition != .held } else { false }
  }

  /// Whether the nemesis picks a single node, as a rolling restart or a broken disk does.
  package var hitsOneNode: Bool { self == .stop || self == .wipe }

  /// Whether `--no-heal` keeps it. Under lasting packet loss no time limit for progress would be certain to suffice.
  package var canLast: Bool { if case .messages = effect { false } else { self != .hold } }

  public var description: String { rawValue }
}
