import EddyCheckers
package import EddyHistory

// Plans with milder faults. They show which part of a fault a failure needs.

extension SimulationPlan {
  /// The same run, except that power losses discard no writes. Hosts still reboot.
  package var keepingPower: SimulationPlan { keeping([.all]) }

  package func keeping(_ writes: [KeptWrites]) -> SimulationPlan {
    var plan = self
    plan.giveDisks()
    plan.conditions.disks?.keptWrites += writes
    return plan
  }

  /// The same run, except that injected faults and upgrades restart a service in its old container, with the same files,
  /// address and version.
  package var keepingContainers: SimulationPlan {
    var plan = self
    plan.options.keepsContainers = true
    return plan
  }

  /// The same run on the same disks, without faults of the nemesis, the script or the disks.
  package var withoutFaults: SimulationPlan {
    var plan = self
    if disks != nil { plan.giveDisks() }
    plan.conditions.disks?.faultNames = []
    plan.options.faults = []
    plan.options.script = []
    plan.options.longPause = nil
    return plan
  }

  /// Replaces the fault `power-loss` with kills that lose nothing, on the same disks. Random kills come at other times.
  /// Does nothing if scripted kills would then be in conflict.
  package mutating func replacePowerLossWithKills() {
    var changed = options
    changed.faults = options.faults.map { $0 == .powerLoss ? .kill : $0 }.uniqued()
    for index in changed.script.indices where changed.script[index].fault == .powerLoss {
      (changed.script[index].fault, changed.script[index].state) = (.kill, nil)
    }
    guard changed.conflict == nil else { return }
    if disks != nil { conditions.giveDisks() }
    conditions.disks?.faults.removeAll { $0 == .lose || $0 == .tear }
    options = changed
  }
}
