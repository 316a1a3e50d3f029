import EddyComposeFiles
import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyVerdicts

// `--run` without services, which runs one test under many thread schedules, and the errors that lead there.

extension Planner {
  private static let simpleSeeds: UInt64 = 10

  /// Whether the command of `--run` or `--suite` is all that runs.
  var hasNoServices: Bool { target.project?.test.composition.isOneCommand == true }
  var runsCommandAlone: Bool { hasNoServices && request.project.suite == nil }

  /// Whether `--bin` is used for the same purpose.
  var runsProgramAlone: Bool {
    target.kind == .selfDrivenProgram && !target.hasDataDirectories
      && texts[PlanOption.check.name] == "none" && texts[PlanOption.nodeCount.name] == "1"
  }

  var runsOneTest: Bool { runsCommandAlone || runsProgramAlone }

  /// Threads take turns by default, which would give every seed the same schedule.
  func chooseSchedule(of plan: inout SimulationPlan) {
    let options: [PlanOption] = [.randomSchedule, .threadPriorities]
    guard runsCommandAlone, !request.project.asGiven, options.allSatisfy({ texts[$0.name] == nil }) else {
      return
    }
    // A short thread makes no system call between two locks, so no order alone would interrupt it there.
    let schedules: [(order: ThreadOrder, atLocks: Bool)] = [
      (.random, false), (.priorities, false), (.fair, true), (.priorities, true), (.random, true),
    ]
    let (order, atLocks) = schedules[Int(plan.options.seed % UInt64(schedules.count))]
    plan.conditions.threadOrder = order
    let given: [OptionalFault] = OptionalFault.conditions.filter { $0.matters(to: plan) }
    if atLocks { plan.conditions.switchesAtLocks = true }
    if !plan.options.seed.isMultiple(of: 2) { plan.conditions.delaysThreads = true }
    plan.options.optionalFaults += OptionalFault.conditions.filter {
      $0.matters(to: plan) && !given.contains($0)
    }
  }

  /// Whether an option limits the delays that ``chooseSchedule(of:)`` gives to some seeds.
  func limitsChosenDelays(_ option: PlanOption) -> Bool {
    option.name == PlanOption.maxDelay.name && runsCommandAlone && !request.project.asGiven
  }

  /// The first seeds with delays give the clearest causes. Their delays are short, so that a race is found before a sleep that is
  /// too short. Their threads take turns, because a random order can fail at a place that no delay names.
  func simplifyFirstDelays(of plan: inout SimulationPlan) {
    let options: [PlanOption] = [.delayThreads, .maxDelay, .nemesis]
    guard plan.options.isOneCommand, plan.delays != nil, plan.options.seed <= Self.simpleSeeds,
      options.allSatisfy({ texts[$0.name] == nil })
    else { return }
    if plan.conditions.delayLength == nil { plan.conditions.longestDelay = DelayPlan.shortLimit }
    let orders: [PlanOption] = [.randomSchedule, .threadPriorities, .switchAtLocks]
    guard plan.conditions.delaysThreads, orders.allSatisfy({ texts[$0.name] == nil }) else { return }
    (plan.conditions.threadOrder, plan.conditions.switchesAtLocks) = (.fair, false)
    plan.options.optionalFaults.removeAll { $0.option.name == PlanOption.switchAtLocks.name }
  }

  /// What the command of `--run` has printed.
  func commandOutput(of outcome: SimulationOutcome) -> [String] {
    guard request.project.runsOnHost else {
      guard request.project.run != nil, let command = outcome.run.testRecord.commands.first(where: \.isDriver)
      else { return [] }
      let label: String = SideProgram.label(ofCommand: command.arguments)
      return outcome.log.filter { $0.node == command.node && $0.text.hasPrefix(label) }.map {
        String($0.text.dropFirst(label.count))
      }
    }
    let host: Int? = target.project?.test.composition.hostCommand?.service
    return outcome.log.filter { $0.node == host && !$0.text.hasPrefix(SideProgram.execLabel) }.map { line in
      // A label such as `[pytest] ` precedes each line.
      line.text.hasPrefix("[") ? String(line.text.drop { $0 != "]" }.dropFirst(2)) : line.text
    }
  }

  static func rejectCommandWithoutProject(_ request: TestRequest, hasProject: Bool) throws {
    guard !hasProject, let flag = request.project.firstFlag,
      let command = request.project.suite ?? request.project.run
    else { return }
    guard request.programs.bins.isEmpty, request.workload == nil, request.nodeArguments.isEmpty else {
      throw UsageError("\(flag) cannot be combined with --bin, --workload or arguments for nodes")
    }
    let hasService: Bool = ComposeFile.namesService(command)
    throw UsageError(
      """
      \(flag) requires a Compose file\(hasService ? ", because its command begins with a service" : ""). This directory has none, so pass one with -f.
      To run a command without services, use: eddy simulate --run \(hasService ? "COMMAND" : command.shellQuoted) --seeds 1..100
      """)
  }
}
