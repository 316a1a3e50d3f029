import EddyRecords

/// Something that is no numbered fault, but that a failure may need. Latencies are none, because every network has them.
///
/// Explanations, shrinking, evidence and the `Never varied:` line all read ``table``.
package struct RunCondition: Sendable {
  /// How to tell whether a requested condition took effect.
  package struct Effect: Sendable {
    package let count: @Sendable (any ConditionEffects) -> Int
    package let reasonForNone: @Sendable (SimulationPlan) -> String
  }

  /// Any of them requests it.
  let options: [PlanOption]
  let words: String
  /// Its words in the `Never varied:` line; nil if it is not listed there.
  package var variation: String?
  /// Whether a user who requests it has requested a fault.
  package var isFault: Bool = false
  /// Nil if it always takes effect.
  package var effect: Effect?
  /// Changes a plan as if the option had not been given.
  package let unset: @Sendable (inout SimulationPlan) -> Void

  package static let table: [RunCondition] = [
    RunCondition(
      options: [.clockJump], words: "clock jumps", variation: "clock jumps", isFault: true, effect: jumps,
      unset: { $0.conditions.clockJump = 0 }),
    threadDelays,
    RunCondition(
      options: [.switchAtLocks], words: "thread switches at locks", variation: "switches at locks",
      effect: hooks,
      unset: { $0.conditions.switchesAtLocks = false }),
    RunCondition(
      options: [.randomSchedule, .threadPriorities], words: "a certain thread order",
      variation: "thread order",
      unset: { $0.conditions.threadOrder = .fair }),
    RunCondition(
      options: [.clockSkew], words: "clock skew", isFault: true, unset: { $0.conditions.clockSkew = 0 }),
    RunCondition(
      options: [.clockDrift], words: "clock drift", isFault: true, unset: { $0.conditions.clockDrift = 0 }),
    RunCondition(
      options: [.slowNodes], words: "slow nodes", variation: "slow nodes",
      unset: { $0.conditions.slowNodes = 0 }),
    RunCondition(options: [.longestStall], words: "frozen nodes", unset: { $0.conditions.longestStall = 0 }),
    diskErrors,
    RunCondition(options: [.uptime], words: "long uptimes", unset: { $0.conditions.longestUptime = 0 }),
    RunCondition(options: [.bandwidth], words: "narrow links", unset: { $0.options.bandwidth = nil }),
    RunCondition(options: [.capacity], words: "a congested network", unset: { $0.options.capacity = nil }),
    RunCondition(
      options: [.staleSeqKV], words: "stale reads after a restart",
      unset: { $0.options.hasStaleRestarts = false }),
  ]

  package static let threadDelays: RunCondition = RunCondition(
    options: [.delayThreads], words: "thread delays, or several CPUs for Go", variation: "thread delays",
    effect: Effect(
      count: { $0.delaySiteCount },
      reasonForNone: { (plan: SimulationPlan) -> String in
        plan.delays?.keptSites == nil
          ? "no thread came to a site that the seed chose"
          : "no thread came to a site of --delay-sites. An edit can change the sites, so run a sweep without that flag"
      }),
    unset: { if $0.delays != nil { $0.removeDelays() } })

  /// The other disk faults only say what a power loss does.
  package static let diskErrors: RunCondition = RunCondition(
    options: [.diskFaults], words: "a slow, full or failing disk", isFault: true,
    unset: { (plan: inout SimulationPlan) in
      plan.conditions.disks?.faultNames.removeAll { ["slow", "full", "fail"].contains($0) }
    })

  package static let delayRequirement: String =
    "that requires CPython 3.11 or later, Go 1.18 or later, or another compiled executable that is not stripped"

  private static let jumps: Effect = Effect(
    count: { $0.clockJumpCount },
    reasonForNone: { (plan: SimulationPlan) -> String in
      plan.conditions.clockJumpTarget == .servers && plan.options.servers.isEmpty
        ? "every service is a client or exempt from pauses. Remove --clock-jump-target"
        : "no jump came before the last check. Make the test longer"
    })

  private static let hooks: Effect = Effect(
    count: { $0.hasHookedLocks ? 1 : 0 },
    reasonForNone: { _ in
      "it applies only to dynamically linked programs that start a thread, and this run had none"
    })

  package static func all(in plan: SimulationPlan) -> [RunCondition] { table.filter { $0.isSet(in: plan) } }

  package func isSet(in plan: SimulationPlan) -> Bool {
    var changed: SimulationPlan = plan
    unset(&changed)
    return changed != plan
  }

  /// The words after "The failure needs".
  package func name(in plan: SimulationPlan) -> String {
    if self == .threadDelays, !plan.conditions.delaysThreads { return "thread delays (--nemesis stall)" }
    let option: PlanOption = options.first { $0.text(plan) != nil } ?? options[0]
    return "\(words) (--\(option.name))"
  }

  /// Removes it for a rerun, in which everything else draws the same random numbers. No command replays that run.
  package func remove(_ plan: inout SimulationPlan) {
    plan.conditions.originalDraws = plan.conditions.draws
    unset(&plan)
  }
}

extension RunCondition: Hashable {
  package static func == (a: RunCondition, b: RunCondition) -> Bool { a.words == b.words }
  package func hash(into hasher: inout Hasher) { hasher.combine(words) }
}

/// What a finished run knows of the effects of its conditions.
package protocol ConditionEffects {
  var hasHookedLocks: Bool { get }
  /// The number of sites at which threads were delayed.
  var delaySiteCount: Int { get }
  var clockJumpCount: Int { get }
}
