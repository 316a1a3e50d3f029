import EddyRun

/// Something that is no numbered fault, but that a failure may need.
struct RunCondition {
  /// The words after "The failure needs".
  let name: String
  let remove: (inout Conditions) -> Void

  /// The conditions that a plan has. Latencies are none, because every network has them.
  static func all(in plan: SimulationPlan) -> [RunCondition] {
    var found: [RunCondition] = []
    func add(_ name: String, _ remove: @escaping (inout Conditions) -> Void) {
      var changed = plan.conditions
      remove(&changed)
      if changed != plan.conditions { found.append(RunCondition(name: name, remove: remove)) }
    }
    let order = plan.conditions.threadOrder == .random ? "--random-schedule" : "--thread-priorities"
    add("clock jumps (--clock-jump)") { $0.clockJump = 0 }
    add("thread switches at locks (--switch-at-locks)") { $0.switchesAtLocks = false }
    add("a certain thread order (\(order))") { $0.threadOrder = .fair }
    add("clock skew (--clock-skew)") { $0.clockSkew = 0 }
    add("clock drift (--clock-drift)") { $0.clockDrift = 0 }
    add("slow nodes (--slow-nodes)") { $0.slowNodes = 0 }
    add("frozen nodes (--stalls)") { $0.longestStall = 0 }
    // The other disk faults only say what a power loss does.
    add("a slow, full or failing disk (--disk-faults)") { conditions in
      conditions.disks?.faults.removeAll { $0 == .slow || $0 == .full }
      conditions.disks?.syncsFail = false
    }
    return found
  }
}
