package import EddyHistory

/// How a rerun differs from a failing run. Faults are given by their indices in the history.
package struct RunVariant: Hashable, Sendable {
  /// Other latencies, clock readings and random numbers.
  package struct Timing: Hashable, Sendable {
    package let number: Int
    /// The fault at whose start the timing begins to differ; nil for the whole run.
    package let fault: Int?
  }

  /// The faults that stay.
  package var faults: Set<Int>
  /// Whether the rerun may come to faults that the failing run did not have.
  package var allowsNewFaults = false
  /// The conditions that are turned off, by their indices among those of the run.
  package var removedConditions: Set<Int> = []
  /// The lost messages that arrive.
  package var deliveries: Set<Int> = []
  package var keptWrites: [KeptWrites] = []
  /// Whether services only restart instead of getting new containers.
  package var keepsContainers = false
  /// The sites that still delay threads, by their indices among those of the run; nil for all.
  package var delaySites: Set<Int>?
  /// In microseconds: the length of every delay, and the length to which longer ones are cut.
  package var delayLength: Int?
  package var longestDelay: Int?
  package var delayProbe: DelayProbe<Int>?
  package private(set) var timing: Timing?

  package init(faults: [Int]) { self.faults = Set(faults) }

  /// A run with `count` faults that goes its own way after a few changes.
  package init(ofFaults count: Int, without omitted: Set<Int> = [], delivering messages: Set<Int> = []) {
    faults = Set(0..<count).subtracting(omitted)
    allowsNewFaults = !faults.isEmpty || omitted.isEmpty
    deliveries = messages
  }

  package func withOtherTimings(_ count: Int, from fault: Int?) -> [RunVariant] {
    (1...count).map { (number: Int) -> RunVariant in
      var variant: RunVariant = self
      variant.timing = Timing(number: number, fault: fault)
      return variant
    }
  }
}

/// Leaves a site only its first delays and describes the last of them, to find the one that a failure needs.
///
/// The description can change the rest of the run.
package struct DelayProbe<Site: Hashable & Sendable>: Hashable, Sendable {
  package let site: Site
  package let count: Int

  package init(site: Site, count: Int) { (self.site, self.count) = (site, count) }
}
