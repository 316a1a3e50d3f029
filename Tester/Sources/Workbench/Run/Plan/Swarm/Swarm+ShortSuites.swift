import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// How long the suite of `--run` takes without faults. Computation takes no virtual time, so latency is often all of it.
package struct SuiteTiming: Sendable {
  /// The latencies at which it is measured, in milliseconds.
  package static let latencies: [Double] = [1, 10]
  /// Its duration at each of them.
  package let nanoseconds: [Int]

  package init?(nanoseconds: [Int]) {
    guard nanoseconds.count == Self.latencies.count, nanoseconds.allSatisfy({ $0 >= 0 }) else { return nil }
    self.nanoseconds = nanoseconds
  }

  /// The number of messages that it waits for, one after the other.
  var hops: Double {
    let added: Double = Double(nanoseconds[1] - nanoseconds[0]) / 1e6
    return max(0, added / (Self.latencies[1] - Self.latencies[0]))
  }

  func milliseconds(atLatency latency: Double) -> Double {
    let first: Double = Double(nanoseconds[0]) / 1e6
    return first + hops * (latency - Self.latencies[0])
  }
}

extension Swarm {
  /// With any of these, the user decides when and where faults hit.
  package static let placingOptions: [PlanOption] = [
    .nemesis, .fault, .nemesisInterval, .nemesisDelay, .atCalls, .partitions,
  ]
  /// With fewer messages, chance does not even out: in their latencies, or in which of them a fault hits.
  private static let manyHops: Double = 100

  /// Replaces the random faults that could come after the suite with one scripted fault that begins during it.
  ///
  /// A shorter `--nemesis-interval` would make faults too brief for any timeout, and restart a service thousands of times
  /// while a suite retries.
  func fit(_ plan: inout SimulationPlan, to timing: SuiteTiming) {
    let options: TestOptions = plan.options
    let length: Double = timing.milliseconds(atLatency: options.latency.mean)
    // A random fault starts within three intervals.
    let latest: Duration = min(options.nemesisInterval * 3, options.timeLimit)
    guard length > 0, length < latest.milliseconds else { return }
    let hasFewHops: Bool = timing.hops < Self.manyHops
    // Faults at system calls find the suite by themselves, except that a long pause waits for a rare call.
    plan.options.faults = options.faults.filter { options.startsAtCalls($0) && $0 != .pause }
    if plan.options.faults.isEmpty {
      (plan.options.nemesisInterval, plan.options.callFaultChance) = (asked.options.nemesisInterval, 0)
    } else if hasFewHops, options.callFaultChance > 0 {
      plan.options.callFaultChance = options.callFaultChance * 2
    }
    var kinds: [Fault] = options.faults.filter {
      !plan.options.faults.contains($0) && $0 != .split && $0 != .dns
    }
    if plan.options.faults.isEmpty { kinds += options.script.map(\.fault) }
    plan.options.script = []
    if options.faults.contains(.split) {
      var split = ScriptedFault(kind: .split, from: .zero, to: nil)
      split.percent = 100
      plan.options.script.append(split)
    }
    if asked.lacksPowerLoss, kinds.contains(.powerLoss) { kinds = [.powerLoss] }
    var random = SeededGenerator(seed: options.seed, stream: .suiteFault)
    guard let kind = random.pick(kinds) else { return }
    if hasFewHops {
      (plan.options.latency.distribution, plan.conditions.linkSpread) = (
        .constant, asked.conditions.linkSpread
      )
    }
    // In steps of 0.1 ms, and not in the last tenth, because the length is an estimate.
    let start: Duration = .microseconds(100 * random.below(1 + Int(length * 9)))
    var fault = ScriptedFault(kind: kind, from: start, to: start + options.nemesisInterval)
    if kind.hitsNodes || kind == .partition {
      fault.groups = drawGroups(of: kind, &random)
    } else {
      fault.percent = hasFewHops ? 100 : 30
    }
    plan.options.script.append(fault)
  }

  /// One victim, a server if possible, and for a partition the other side.
  private func drawGroups(of kind: Fault, _ random: inout SeededGenerator) -> [[String]] {
    let all: [String] = names(hitBy: kind).filter {
      kind != .powerLoss || target.project?.writers.contains($0) == true
    }
    let victim: String = random.pick(all.filter { !clients.contains($0) }) ?? all[0]
    return kind == .partition ? [[victim], all.filter { $0 != victim }] : [[victim]]
  }
}
