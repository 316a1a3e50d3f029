package import EddyHistory
package import EddyTiming

// The faults of a rolling upgrade. They wait for health checks, so the load driver decides when they start.

extension TestRun {
  /// Sets the first fault numbers aside, so that no number depends on how long a step has waited.
  package func reserveFaultNumbers(_ count: Int) { nemesis?.startedCount += count }

  /// The instant before which the test wants no fault.
  package var endOfQuietPeriod: Instant { nemesis?.quietEnd ?? Instant.zero }

  /// Stops a node, and starts it as soon as it has exited. The fault ends in the history at that start.
  package func restart(_ node: Int, as fault: Fault, number: Int?) {
    let record = FaultRecord(fault, victims: [options.nodes[node]])
    let time: Instant = now
    guard let (started, directives) = nemesis?.enforce(record, number: number, at: time) else { return }
    apply(directives)
    apply(nemesis?.stop(started, at: time) ?? [])
  }
}
