import EddyHistory
package import EddyVerdicts

/// How the threads of a run's programs are delayed: `--delay-threads` and `--nemesis stall`.
package struct DelayPlan: Sendable {
  /// The limit in seeds whose main purpose is something else, in milliseconds. It is about a time slice of Linux.
  package static let shortLimit: Double = 4
  /// The limit without `--max-delay`. A throttled container holds a thread back for about that long.
  package static let usualLimit: Duration = .milliseconds(128)

  /// Whether a thread can be delayed between two system calls. Otherwise only calls, starts and waits are sites.
  package let hasCodeSites: Bool
  /// Whether system calls must be sites, whatever the seed chooses.
  package let needsCalls: Bool
  /// The chance of a long delay at the first visit of a site; nil if the seed chooses it.
  package let chance: Double?
  /// The most long delays of a node.
  package let longLimit: Int
  /// The nodes that may get long delays, and the time from the start of the faults to the first one.
  package let nodes: [Int]
  package let quietTime: Duration
  /// The only sites that delay threads; nil for all.
  package let keptSites: Set<UInt64>?
  /// The length of the delays at those sites, and the limit on every delay.
  package let length: Duration?
  package let longest: Duration?
  package let probe: DelayProbe<UInt64>?
}

extension SimulationPlan {
  /// Nil if no thread is delayed.
  package var delays: DelayPlan? {
    let isOff: Bool = conditions.delaySites == []
    let hasCodeSites: Bool = conditions.delaysThreads && !isOff
    let hasStalls: Bool =
      options.faults.contains(.stall) && options.faultLimit > 0
      && !(isOff && options.optionalFaults.contains(.random(.stall)))
    guard hasCodeSites || hasStalls else { return nil }
    func duration(_ milliseconds: Double?) -> Duration? {
      milliseconds.map { .nanoseconds(Int(($0 * 1e6).rounded())) }
    }
    return DelayPlan(
      hasCodeSites: hasCodeSites, needsCalls: hasStalls,
      chance: hasStalls && options.callFaultChance > 0 ? options.callFaultChance : nil,
      longLimit: hasStalls ? options.faultLimit : .max,
      nodes: options.targets(of: .stall), quietTime: options.nemesisDelay ?? .zero,
      keptSites: isOff ? nil : conditions.delaySites,
      length: conditions.delaySites == nil ? nil : duration(conditions.delayLength),
      longest: duration(conditions.longestDelay),
      probe: conditions.delayProbe)
  }

  package mutating func removeDelays() {
    conditions.delaysThreads = false
    options.faults.removeAll { $0 == .stall }
    (conditions.delayLength, conditions.longestDelay) = (nil, nil)
  }
}
