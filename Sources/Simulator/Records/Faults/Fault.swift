/// A kind of fault; `--nemesis`. Faults are equal by name.
///
/// A kind is one row of this file. Its draws, its notation for `--fault`, its entries in a history, its help, its
/// evidence, its words and its pictures follow from the row.
public struct Fault: RawRepresentable, Hashable, Sendable, CaseIterable, CustomStringConvertible {
  /// The faults that every run can have, in the order in which they are listed and drawn.
  ///
  /// ``powerLoss`` is not among them: it needs disks in virtual time. See ``allWithDisks``.
  public static let allCases: [Fault] = [.partition, .kill, .pause, .loss, .duplicate]
  /// The faults that a run with simulated disks can have.
  public static let allWithDisks: [Fault] = allCases + [.powerLoss]
  /// The faults of `--nemesis`.
  package static let random: [Fault] =
    allWithDisks + [.stop, .wipe, .stall, .reset, .split, .recreate, .close, .cut, .dns]
  /// The faults that a history can have.
  package static let recorded: [Fault] = scriptable + [.upgrade, .rollback, .dependentRestart, .givingUp]
  /// The faults of `--fault`.
  package static let scriptable: [Fault] = random + [.late, .hold, .fail, .full]
  /// The faults that act on disks, and so give the nodes some by default.
  package static let needingDisks: [Fault] = scriptable.filter { $0.storage != nil }
  /// The faults of `--nemesis`, with similar faults next to each other.
  package static let inHelpOrder: [Fault] = random.sorted { $0.helpGroup < $1.helpGroup }

  /// Messages between some nodes are dropped.
  public static let partition = Fault(
    "partition", .links, entries: ("start-partition", "stop-partition"), ending: "heal")
  /// Nodes are killed, and later started again.
  public static let kill = Fault(
    "kill", .nodes(.down, "killed"), entries: ("kill", "start"), ending: "restart", help: "crash and restart")
  /// Nodes are stopped, and later resumed.
  public static let pause = Fault(
    "pause", .nodes(.paused, "paused"), entries: ("pause", "resume"), ending: "resume")
  /// Messages between nodes are lost at random.
  public static let loss = Fault(
    "loss", .messages(.lost), entries: ("start-loss", "stop-loss"), ending: "stop", help: "of messages")
  /// Messages between nodes are delivered twice at random.
  public static let duplicate = Fault(
    "duplicate", .messages(.duplicated), entries: ("start-duplicate", "stop-duplicate"), ending: "stop")
  /// Nodes lose their power, and later start again. Their disks lose what is not synced.
  public static let powerLoss = Fault(
    "power-loss", .nodes(.unpowered, "without power"), entries: ("cut-power", "restore-power"),
    ending: "restart", help: "lose unsynced writes; only in 'eddy simulate'",
    traits: [.needsSimulation], storage: "a simulated disk")
  /// Nodes get SIGTERM, then SIGKILL after ``gracePeriod``, and later start again.
  package static let stop = Fault(
    "stop", .nodes(.terminated, "stopped"), entries: ("terminate", "start-terminated"),
    ending: "restart", help: "SIGTERM and restart", traits: [.hitsOneNode, .endsGracefully])
  /// Services are stopped, and later start in a new container, with a new address and an empty writable layer.
  package static let recreate = Fault(
    "recreate", .nodes(.removed, "recreated in a new container"), entries: ("recreate", "start-recreated"),
    ending: "restart", help: "a container",
    traits: [.hitsOneNode, .endsGracefully, .replacesContainer, .needsSimulation])
  /// A service is recreated in its new version. The project asks for this fault, not a flag.
  package static let upgrade = Fault(
    "upgrade", .nodes(.removed, "upgraded to the new version"), entries: ("upgrade", "start-upgraded"),
    ending: "restart", traits: [.hitsOneNode, .endsGracefully])
  /// A service is recreated in its previous version.
  package static let rollback = Fault(
    "rollback", .nodes(.removed, "rolled back to the previous version"),
    entries: ("rollback", "start-rolled-back"), ending: "restart", traits: [.hitsOneNode, .endsGracefully])
  /// A service with `restart: true` is stopped while that dependency gets a new container. This is part of another fault, so
  /// `--without-faults` has no number for it.
  package static let dependentRestart = Fault(
    "restart-dependent", .nodes(.terminated, "restarted with its dependency"),
    entries: ("stop-dependent", "start-dependent"), ending: "restart",
    traits: [.hitsOneNode, .endsGracefully])
  /// Nodes are killed, and later start with an empty data directory.
  package static let wipe = Fault(
    "wipe", .nodes(.wiped, "disk wiped"), entries: ("wipe", "start-wiped"), ending: "restart",
    help: "of the disk", traits: [.hitsOneNode, .erasesDisk],
    storage: "the data directory")
  /// TCP connections between nodes are reset while both ends live, as by a firewall or a load balancer.
  package static let reset = Fault(
    "reset", .messages(.reset), entries: ("start-reset", "stop-reset"), ending: "stop",
    help: "of TCP", traits: [.needsSimulation, .needsTCP])
  /// A TCP write is lost, and both ends get FIN, as from a proxy or a connection pooler.
  package static let close = Fault(
    "close", .messages(.closed), entries: ("start-close", "stop-close"), ending: "stop",
    help: "with FIN", traits: [.needsSimulation, .needsTCP])
  /// A part of a TCP write arrives, and then both ends get FIN or RST.
  package static let cut = Fault(
    "cut", .messages(.cut), entries: ("start-cut", "stop-cut"), ending: "stop",
    traits: [.needsSimulation, .needsTCP])
  /// TCP writes that are longer than an Ethernet frame arrive in pieces.
  package static let split = Fault(
    "split", .messages(.split), entries: ("start-split", "stop-split"), ending: "stop",
    help: "of TCP writes", traits: [.needsSimulation, .needsTCP])
  /// The upstream DNS server does not answer, so a lookup of any name but a running container's fails slowly.
  package static let dns = Fault(
    "dns", .lookups, entries: ("start-dns", "stop-dns"), ending: "stop",
    traits: [.needsSimulation])
  /// One thread of a node waits before a system call or a lock, while its other threads run.
  package static let stall = Fault(
    "stall", .nodes(.stalled, "stalled in one thread"), entries: ("start-stall", "stop-stall"),
    ending: "resume", help: "of one thread", traits: [.hitsOneNode, .needsSimulation, .precedesCall])
  /// One call on a file fails with EIO.
  package static let fail = Fault(
    "fail", .nodes(.diskError, "EIO"), entries: ("start-fail", "stop-fail"), ending: "stop",
    traits: [.hitsOneNode, .needsSimulation, .precedesCall], storage: "a simulated disk")
  /// A node's disk has no free blocks.
  package static let full = Fault(
    "full", .nodes(.diskError, "ENOSPC"), entries: ("start-full", "stop-full"), ending: "stop",
    traits: [.hitsOneNode, .needsSimulation, .precedesCall], storage: "a simulated disk")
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
    /// The queries that the DNS server of some nodes forwards time out.
    case lookups
  }

  /// A way in which a fault differs from other faults with a similar effect.
  package enum Trait: Sendable {
    /// The nemesis picks a single node, as a rolling restart or a broken disk does.
    case hitsOneNode
    /// Nodes have a grace period in which to exit. The fault lasts until they have, and does nothing to a killed node.
    case endsGracefully
    /// Nodes lose even what they have synced.
    case erasesDisk
    /// Services get new containers, so only a Compose test can have the fault.
    case replacesContainer
    /// A run in real time cannot have the fault.
    case needsSimulation
    /// The fault acts on the TCP connections of programs.
    case needsTCP
    /// The fault starts before a system call, and acts on that call.
    case precedesCall
  }

  /// The name, such as `partition`.
  public let rawValue: String
  package let effect: Effect
  /// The functions of its two entries in a history, unique among the faults.
  package let entries: (start: String, stop: String)
  /// The word that ends it in `--fault`: `kill n2 at 3, restart at 4`.
  package let ending: String
  /// The name with its explanation in `--help`, such as `kill (crash and restart)`.
  package let help: String
  /// Where a node must have written for the fault to have an effect, in words; nil if the fault needs no disk.
  package let storage: String?
  private let traits: [Trait]

  package init(
    _ name: String, _ effect: Effect, entries: (start: String, stop: String), ending: String,
    help: String? = nil, traits: [Trait] = [], storage: String? = nil
  ) {
    rawValue = name
    self.effect = effect
    self.entries = entries
    self.ending = ending
    self.help = help.map { "\(name) (\($0))" } ?? name
    self.traits = traits
    self.storage = storage
    assert(entries.start != entries.stop, "a history must tell the start of a fault from its end")
    assert(storage != nil || !has(.erasesDisk), "a fault that erases a disk needs one")
    assert(endsNodes || !has(.endsGracefully), "only a fault that ends nodes has a grace period")
  }

  /// The fault with this name; nil if there is none.
  public init?(rawValue: String) {
    guard let fault = Self.random.first(where: { $0.rawValue == rawValue }) else { return nil }
    self = fault
  }

  /// Whether nodes lose what is in their memory.
  package var endsNodes: Bool {
    if case .nodes(let condition, _) = effect {
      condition == .ended || condition.definition.ending != nil
    } else {
      false
    }
  }

  /// See ``MessageFate/endOfConnection``.
  package var endOfConnection: String? {
    if case .messages(let fate) = effect { fate.endOfConnection } else { nil }
  }

  package var hitsNodes: Bool { if case .nodes = effect { true } else { effect == .lookups } }

  /// Whether it can be limited to some links.
  package var takesLinks: Bool { !hitsNodes || self == .hold }

  /// Whether it acts only on a kind of traffic that a busy system may never have.
  package var mayMeetNoTraffic: Bool { !hitsNodes || self == .dns }

  package func has(_ trait: Trait) -> Bool { traits.contains(trait) }

  /// The faults of `--fault` that have a trait.
  package static func all(with trait: Trait) -> [Fault] { scriptable.filter { $0.has(trait) } }

  private var helpGroup: Int {
    if has(.needsSimulation) { return 4 }
    switch effect {
    case .links: return 0
    case .nodes, .lookups: return endsNodes ? 1 : 2
    case .messages: return 3
    }
  }

  /// Whether `--no-heal` keeps it. Under lasting packet loss no time limit for progress would be certain to suffice.
  package var canLast: Bool {
    if case .messages = effect { false } else { self != .hold && !has(.precedesCall) }
  }

  public var description: String { rawValue }
}

/// A condition in which a fault holds a node, the most destructive first. A pause is independent of the others: a node that
/// is started during its pause is paused again.
package enum NodeCondition: CaseIterable, Sendable {
  case wiped, unpowered, down, terminated, paused
  /// It is stopped, and will start in a new container.
  case removed
  /// It has ended by itself, so it needs no order to end.
  case ended
  /// It runs, but the network keeps the messages of other nodes to it.
  case held
  /// It runs, except for one thread.
  case stalled
  /// It runs, but its disk gives it an error.
  case diskError

  /// The order that ends the node, if any; the words after "n0 was"; and the tint of the node's lane.
  var definition: (ending: NodeOrder?, words: String, tint: FaultTint) {
    switch self {
    case .wiped: (.wipe, "down", .down)
    case .unpowered: (.cutPower, "without power", .down)
    case .down: (.kill, "down", .down)
    case .terminated, .removed: (.terminate, "down", .down)
    case .paused: (nil, "paused", .paused)
    case .ended: (nil, "down", .down)
    case .stalled: (nil, "stalled in one thread", .paused)
    case .held: (nil, "cut off", .deaf)
    case .diskError: (nil, "hit by a disk error", .paused)
    }
  }
}

/// What a driver does to a node.
package enum NodeOrder: Sendable, BitwiseCopyable {
  /// Start its program. Its `init` follows.
  case start
  /// End it at once; what is in its memory is lost.
  case kill
  /// End it if it runs. Its disk loses what is not synced.
  case cutPower
  /// Send it SIGTERM. The driver reports its exit.
  case terminate
  /// End it if it runs, and empty its data directory.
  case wipe
  /// Give a service a new container at its next start. This neither stops nor starts it.
  case recreate
  /// Stop it: its input and its timers wait.
  case pause
  case resume

  /// Whether the node is down as soon as the order is carried out.
  package var endsAtOnce: Bool {
    switch self {
    case .kill, .cutPower, .wipe: true
    case .start, .terminate, .recreate, .pause, .resume: false
    }
  }
}

/// What happens to messages at random, in words.
package enum MessageFate: String, CaseIterable, Sendable {
  case lost
  case duplicated = "delivered twice"
  case late = "delayed"
  case reset = "lost to connection resets"
  case split = "delivered in pieces"
  case closed = "lost to closed connections"
  case cut = "cut short"

  /// What happens to the connection, after "was"; nil if it goes on.
  package var endOfConnection: String? {
    switch self {
    case .reset: "reset"
    case .closed: "closed"
    case .cut: "cut in the middle of a write"
    default: nil
    }
  }
}
