import ArgumentParser
import EddySimulation

/// The flags of simulated runs only.
struct SimulationFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      """
      Run every seed of a range, such as 1..1000, and list those that fail. The first of them is then repeated and \
      stored. A number alone is the range of that one seed.
      """, valueName: "range"),
    transform: Self.range)
  var seeds: ClosedRange<UInt64>?

  @Flag(help: "End the range at the first seed that fails.")
  var untilFailure = false

  @Option(
    help: ArgumentHelp(
      "Run only a part of the range: 2/8 is the second of eight parts, for eight machines.",
      valueName: "number/count"),
    transform: Self.part)
  var part: SweepPart?

  @Option(
    help: ArgumentHelp(
      """
      Append what is found to this file, an object of JSON per line. If the file exists, the sweep goes on with the \
      seeds that were not run. 'eddy summary' merges such files.
      """, valueName: "file"),
    transform: FlagValue.path)
  var findings: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The number of processes that run the seeds of a range (default: the number of processors).",
      valueName: "number"), transform: FlagValue.positive)
  var jobs: Int?

  /// The number of a call into the nodes' code that traps, for tests of what becomes of a trap.
  @Option(help: .hidden) var plantedTrap: Int64?

  @Flag(
    help: """
      Draw nodes, clients, rate, latencies, faults and clocks from the seed. Values given by other flags are not drawn.
      """)
  var swarm = false

  @Flag(
    help: """
      Draw as --swarm does, several times from each seed, and run the plan in which most is likely to happen. It finds \
      most bugs in half of the runs.
      """)
  var search = false

  @Flag(
    help: """
      Draw from the seed how long messages take and how slow nodes are, and nothing else. Values given by other flags are \
      not drawn.
      """)
  var drawTiming = false

  /// Whether the seed determines what flags do not.
  var isDrawn: Bool { swarm || search }

  @Flag(
    help: "Shrink a failing run to one with fewer nodes, operations and faults that fails in the same way.")
  var shrink = false

  @Option(.operations, without: "no limit") var operations: PlanArgument?
  @Option(.without) var without: PlanArgument?
  @Option(.faults, without: "no limit") var faults: PlanArgument?
  @Option(repeated: .withoutFaults) var withoutFaults: [PlanArgument] = []
  @Option(repeated: .drop) var drop: [PlanArgument] = []
  @Option(repeated: .deliver) var deliver: [PlanArgument] = []
  @Option(repeated: .delay) var delay: [PlanArgument] = []
  @Option(.clockSkew) var clockSkew: PlanArgument?
  @Option(.clockDrift) var clockDrift: PlanArgument?
  @Option(.clockJump) var clockJump: PlanArgument?
  @Option(.slowNodes) var slowNodes: PlanArgument?
  @Option(.processingDelay) var processingDelay: PlanArgument?
  @Option(formerly: .processingDelay) var sluggishness: PlanArgument?
  @Option(.longestStall) var stalls: PlanArgument?
  @Option(.linkSpread) var linkSpread: PlanArgument?

  @Flag(help: ArgumentHelp(PlanOption.disk.help)) var disk = false
  @Flag(help: ArgumentHelp(PlanOption.noDisk.help)) var noDisk = false
  @Option(.diskLatency) var diskLatency: PlanArgument?
  @Option(.diskFaults, without: "none") var diskFaults: PlanArgument?

  @Flag(help: "Print all messages and log lines of the nodes.")
  var transcript = false

  func validate() throws {
    if drawTiming, isDrawn {
      throw ValidationError("--\(swarm ? "swarm" : "search") draws what --draw-timing does: leave one out")
    }
  }

  static func part(_ text: String) throws -> SweepPart {
    guard let part = SweepPart(text) else { throw ValidationError("must be a part such as 2/8") }
    return part
  }

  static func range(_ text: String) throws -> ClosedRange<UInt64> {
    if let seed = UInt64(text) { return seed...seed }
    let ends = text.split(separator: ".", omittingEmptySubsequences: true).map { UInt64($0) }
    guard text.contains(".."), ends.count == 2, let first = ends[0], let last = ends[1] else {
      throw ValidationError("must be a range such as 1..1000, or one seed")
    }
    guard first <= last else { throw ValidationError("must begin with the smaller seed") }
    guard last - first < UInt64(Int.max) else { throw ValidationError("must name fewer seeds") }
    return first...last
  }
}
