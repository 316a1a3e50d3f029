package import EddyHistory
import EddyNetwork
import EddyTiming

/// Everything that determines a simulated run: its options, its conditions, and the flags of the nodes.
public struct SimulationPlan: Sendable, Equatable {
  /// The options of the run, including the seed.
  public var options: TestOptions
  /// Conditions that only a simulation can impose.
  public var conditions: Conditions
  /// The flags of the node program, such as `--window 1550`.
  public var nodeArguments: [String]
  /// The words of the command line that name the program that the nodes run, such as `--bin node.py`; empty for Eddy's
  /// own nodes.
  public var programFlags: [String] = []

  /// The path of the Compose file or of its directory; nil if the nodes are not services.
  package var composePath: String?

  /// The seed by which the user has selected the plan, if that is not the seed of its run. See ``SiteWalk``.
  package var selectingSeed: UInt64?
  /// The seed under which a sweep reports the run.
  package var seed: UInt64 { selectingSeed ?? options.seed }
  /// Whether a node crashes during the setup.
  package var crashesInFirstStart: Bool { options.script.contains { $0.trigger?.isInSetup == true } }

  package var target: TargetKind {
    if options.isSelfDriven { return composePath == nil ? .selfDrivenProgram : .compose }
    return programFlags.isEmpty ? .builtIn : .program
  }

  /// The disks that the run has: those of the conditions, or default ones if nodes lose their power.
  package var disks: DiskConditions? { conditions.disks(with: options) }

  /// The value of `--date` among the ``programFlags``.
  package var date: Int? {
    programFlags.suffix(2).first == "--date" ? programFlags.last.flatMap { Int($0) } : nil
  }

  /// Whether `--no-disk` was given for programs, and no other flag overrides it.
  package var withholdsDisks: Bool { disks == nil && programFlags.contains("--no-disk") }

  /// Whether disks lose what is not synced: by the fault `power-loss`, or by kills that count as such.
  package var losesPower: Bool {
    disks.map { options.has(.powerLoss) || kills && $0.killsLosePower } ?? false
  }

  /// Whether nodes are killed or lose their power.
  public var kills: Bool { (options.faults + options.script.map(\.fault)).contains(where: \.endsNodes) }

  /// Gives the nodes disks with default conditions, unless they have some.
  public mutating func giveDisks() { conditions.giveDisks() }

  /// Takes the nodes' disks, even if they lose power.
  package mutating func removeDisks() {
    (conditions.disks, conditions.rebootsWithoutDisks) = (nil, options.has(.powerLoss))
  }

  /// Creates a plan, by default without special conditions.
  public init(_ options: TestOptions, conditions: Conditions = Conditions(), nodeArguments: [String] = []) {
    self.options = options
    self.conditions = conditions
    self.nodeArguments = nodeArguments
  }
}
