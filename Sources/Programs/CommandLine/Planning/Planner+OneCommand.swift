import ArgumentParser
import EddyCompose
import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulation

// `--run` without services, which runs one test under many thread schedules, and the errors that lead there.

extension Planner {
  var runsCommandAlone: Bool { target.project?.test.composition.isOneCommand == true }

  /// Whether `--bin` is used for the same purpose.
  var runsProgramAlone: Bool {
    target.kind == .selfDrivenProgram && !target.hasDataDirectories
      && texts[PlanOption.check.name] == "none" && texts[PlanOption.nodeCount.name] == "1"
  }

  /// Threads take turns by default, which would give every seed the same schedule.
  func chooseSchedule(of plan: inout SimulationPlan) {
    let options: [PlanOption] = [.randomSchedule, .threadPriorities]
    guard runsCommandAlone, !flags.project.asGiven, options.allSatisfy({ texts[$0.name] == nil }) else {
      return
    }
    plan.conditions.threadOrder = plan.options.seed.isMultiple(of: 2) ? .random : .priorities
  }

  /// Lines for a user who has passed a test command in another way.
  static func runAdvice(for words: [String]) -> String {
    let line: String =
      words.count > 1 ? words.map(\.shellQuoted).joined(separator: " ") : words.first ?? "COMMAND"
    return """
      To run a test command in this directory under many seeds, use: eddy simulate --run \(line.shellQuoted) --seeds 1..100
      To find bugs in a Compose project with it, use: eddy simulate --suite \(line.shellQuoted)
      """
  }

  static func rejectCommandWithoutProject(_ flags: PlanFlags, hasProject: Bool) throws {
    guard !hasProject, let flag = flags.project.firstFlag,
      let command = flags.project.suite ?? flags.project.run.first
    else { return }
    guard flags.programs.bins.isEmpty, flags.run.workload == nil, flags.nodeArguments.isEmpty else {
      throw ValidationError("\(flag) cannot be combined with --bin, --workload or arguments for nodes")
    }
    let hasService: Bool = ComposeFile.namesService(command)
    let reason: String =
      hasService ? "its command begins with a service" : "it injects faults into calls to services"
    throw ValidationError(
      """
      \(flag) requires a Compose file, because \(reason). This directory has none, so pass one with -f.
      To run a command without services, use: eddy simulate --run \(hasService ? "COMMAND" : command.shellQuoted) --seeds 1..100
      """)
  }
}
