import ArgumentParser
import EddyEngine
import EddyRun
import EddySimulatedRuns
import EddySweeps

/// The flags of simulated runs only.
final class SimulationFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      """
      Run a sweep: every seed of a range, such as 1..1000. Also takes lists and files, as in \
      'seeds.txt,7,100..200'.
      """, valueName: "range"),
    transform: SeedList.argument)
  var seeds: SeedList?

  @Flag(help: "Stop --seeds at the first seed that fails.")
  var untilFailure = false

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Stop a sweep after this much real time, such as 10m.", valueName: "seconds"),
    transform: FlagValue.duration)
  var budget: Duration?

  @Option(
    help: ArgumentHelp(
      "Run one shard of --seeds: 2/8 is the second of eight. Also spelled --shard.",
      valueName: "number/count"),
    transform: SimulationFlags.part)
  var part: SweepPart?

  @Option(
    help: ArgumentHelp(
      "Record the results of --seeds in this file, or resume from it. 'eddy summary' merges such files.",
      valueName: "file"),
    transform: FlagValue.path)
  var findings: String?

  @Option(
    name: .shortAndLong, parsing: .unconditional,
    help: ArgumentHelp(
      "The number of seeds or reruns to run in parallel. (default: the number of CPUs)",
      valueName: "number"), transform: FlagValue.positive)
  var jobs: Int?

  /// The number of a call into the nodes' code that traps, for tests of what becomes of a trap.
  @Option(help: .hidden) var plantedTrap: Int64?

  @Flag(
    help: """
      Let each seed choose its own faults and load. Its choices replace the defaults, but not the flags that \
      you give. Some seeds crash a program at one of its sites: the distinct calls by which it changes a file or \
      sends to a peer.
      """)
  var swarm = false

  @Option(help: ArgumentHelp("Leave out some sites of --swarm.", valueName: "sites"))
  var skipSites: TestRequest.SkippedSites?

  @Flag(
    help: """
      Like --swarm, but generate several configurations for each seed, and run the one with the most \
      operations, nodes and faults.
      """)
  var search = false

  @Flag(
    help: "Let each seed choose only the message latencies and the slow nodes. They end at the time limit.")
  var drawTiming = false

  var swarmMode: Swarm.Mode? { search ? .search : swarm ? .swarm : drawTiming ? .timing : nil }

  @Flag(
    help:
      "Minimize a failing run. Removes nodes, operations and faults while it still fails in the same way.")
  var shrink = false

  @Flag(help: "Do not rerun a failing run to find its cause.")
  var noReruns = false

  @Option(.operations, without: "no limit") var operations: PlanArgument?
  @Option(.without) var without: PlanArgument?
  @Option(.faults, without: "no limit") var faults: PlanArgument?
  @Option(repeated: .withoutFaults) var withoutFaults: [PlanArgument] = []
  @Option(repeated: .drop) var drop: [PlanArgument] = []
  @Option(repeated: .deliver) var deliver: [PlanArgument] = []
  @Option(repeated: .delay) var delay: [PlanArgument] = []
  @Option(repeated: .keepWrites) var keepWrites: [PlanArgument] = []
  @Flag(help: ArgumentHelp(PlanOption.keepContainers.help)) var keepContainers = false
  @Option(.nemesisDelay) var nemesisDelay: PlanArgument?
  @Option(.atCalls) var atCalls: PlanArgument?
  @Option(.uptime) var uptime: PlanArgument?
  @Option(.clockSkew) var clockSkew: PlanArgument?
  @Option(.clockDrift) var clockDrift: PlanArgument?
  @Option(.clockJump) var clockJump: PlanArgument?
  @Option(.clockJumpTarget) var clockJumpTarget: PlanArgument?
  @Option(repeated: .excludeFaults) var excludeFaults: [PlanArgument] = []
  @Option(.optionalFaults) var optionalFaults: PlanArgument?
  @Option(repeated: .controlNeeds) var ctlNeeds: [PlanArgument] = []
  @Option(.longPause) var longPause: PlanArgument?
  @Option(.slowNodes) var slowNodes: PlanArgument?
  @Option(.processingDelay) var processingDelay: PlanArgument?
  @Option(.longestStall) var stalls: PlanArgument?
  @Option(.linkSpread) var linkSpread: PlanArgument?
  @Option(.finalLatency) var finalLatency: PlanArgument?

  @Flag(help: ArgumentHelp(PlanOption.randomSchedule.help)) var randomSchedule = false
  @Flag(help: ArgumentHelp(PlanOption.threadPriorities.help)) var threadPriorities = false
  @Flag(help: ArgumentHelp(PlanOption.switchAtLocks.help)) var switchAtLocks = false
  @Flag(help: ArgumentHelp(PlanOption.delayThreads.help)) var delayThreads = false
  @Option(.delaySites) var delaySites: PlanArgument?
  @Option(.maxDelay) var maxDelay: PlanArgument?
  @Option(.delayLength) var delayLength: PlanArgument?

  @Flag(help: ArgumentHelp(PlanOption.disk.help)) var disk = false
  @Flag(help: ArgumentHelp(PlanOption.noDisk.help)) var noDisk = false
  @Option(.diskLatency) var diskLatency: PlanArgument?
  @Option(.diskFaults, without: "none") var diskFaults: PlanArgument?

  @Flag(
    help:
      "Print all messages and log lines of the nodes."
  )
  var transcript = false

  func validate() throws {
    if randomSchedule, threadPriorities {
      throw ValidationError("--random-schedule and --thread-priorities cannot be used together")
    }
    if skipSites != nil, !swarm || search { throw ValidationError("--skip-sites requires --swarm") }
    if drawTiming, swarm || search {
      throw ValidationError(
        "--\(swarm ? "swarm" : "search") already includes --draw-timing. Use only one of the two flags.")
    }
  }

  static func part(_ text: String) throws -> SweepPart {
    guard let part = SweepPart(text) else { throw ValidationError("must be a shard such as 2/8") }
    return part
  }

  static func range(_ text: String) throws -> ClosedRange<UInt64> {
    if let seed = UInt64(text) { return seed...seed }
    let ends = text.split(separator: ".", omittingEmptySubsequences: true).map { UInt64($0) }
    guard text.contains(".."), ends.count == 2, let first = ends[0], let last = ends[1] else {
      throw ValidationError("must be a range such as 1..1000, or one seed")
    }
    guard first <= last else { throw ValidationError("must begin with the smaller seed") }
    guard last - first < UInt64(Int.max) else { throw ValidationError("must be a smaller range") }
    return first...last
  }
}

extension TestRequest.SkippedSites: ExpressibleByArgument {}
