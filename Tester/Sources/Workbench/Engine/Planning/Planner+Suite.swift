import EddyNetwork
import EddyRun

extension Planner {
  /// Rejects the flags that choose faults or load, which `--suite` does itself.
  func rejectFlagsBesideSuite() throws {
    guard request.project.suite != nil else { return }
    func reject(_ names: [String], _ reason: String) throws {
      if let name = names.first {
        throw UsageError("--\(name) cannot be combined with --suite, \(reason)")
      }
    }
    func given(_ options: [PlanOption]) -> [String] { options.map(\.name).filter { texts[$0] != nil } }
    let switches: [(name: String, mode: Swarm.Mode)] = [
      ("swarm", .swarm), ("search", .search), ("draw-timing", .timing),
    ]
    let faults: [PlanOption] = [
      .nemesis, .nemesisTarget, .nemesisInterval, .nemesisDelay, .atCalls, .partitions, .noHeal,
      .faults,
      .withoutFaults, .optionalFaults, .drop, .delay, .deliver, .clockJump, .clockJumpTarget, .longPause,
      .longestStall,
      .diskFaults,
    ]
    try reject(
      given([.fault]), "whose faults have names. See --list-faults, and select one with --suite-fault")
    if request.has(.seed), !request.project.suiteFaults.isEmpty {
      throw UsageError("--seed and --suite-fault cannot be used together")
    }
    try reject(
      request.shrinks ? ["shrink"] : [],
      "whose runs have only one fault. For a shorter run, select fewer tests")
    let names: [String] = switches.filter { $0.mode == request.swarmMode }.map { $0.name }
    try reject(
      names + given(faults), "which chooses one fault per run. To choose the faults yourself, use --run")
    try reject(
      given([.excludeFaults]),
      "which chooses its own faults. To spare a service, give it the label com.antithesis.exclude_from_faults"
    )
    try reject(
      given([.timeLimit, .rate, .concurrency, .operations, .without, .finalLatency]),
      "which runs only the suite, for as long as it takes. To limit a sweep's real time, use --budget")
    if !given([.latency]).isEmpty, try plan().options.latency.mean == 0 {
      try reject(["latency 0"], "which tells calls apart by their times")
    }
  }
}
