import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// Uncaught exceptions in the descendants of a service's program, after the setup and before any fault.

extension RunningProject {
  /// Fails a service that has ended with such a child, as behind `| tee`. A server that runs on may expect the exception,
  /// which leaves the run unknown.
  func recordExceptionsOfChildren() {
    guard !hasErrorsWithoutTime, !test.isOnlySetup else { return }
    let action: Instant? = run.testRecord.observations.first { $0.action != nil }?.time
    let fault: Instant? = run.history.faults.first.map { run.origin + ($0.start - .zero) }
    let end: Instant = Instant.earliest(action, fault) ?? now
    for (node, time) in hosts.failedChildren where time > run.origin && time < end && node != test.until {
      // A job says itself whether its children have failed.
      guard !states[node].hasExited, let (message, site) = exception(of: node, at: time) else { continue }
      let soon: ClosedRange<Instant> = time...(time + OutputExcerpt.crashTime)
      guard
        let index = run.testRecord.endedServices.firstIndex(where: {
          $0.node == node && soon.contains($0.end)
        })
      else {
        let gap: String =
          "an uncaught exception ended a process of \(services[node].name) before any fault: "
          + "`\(message.excerpt(limit: 200))`. If that is expected, catch it."
        run.addGap(.service, "children of \(services[node].name)", need: .everyRun, gap)
        continue
      }
      guard run.testRecord.endedServices[index].ending == .restarted(code: 0) else { continue }
      run.testRecord.endedServices[index].ending = .failed(
        "had an uncaught exception before any fault", code: 1)
      (run.testRecord.endedServices[index].site, run.testRecord.endedServices[index].lastWords) = (
        site, message
      )
    }
  }

  /// Nil if the log has none at that time, or if the process could not reach another service.
  private func exception(of node: Int, at time: Instant) -> (message: String, site: CrashSite)? {
    let log: [LogLine] = hosts.log
    let recent: [LogLine] = log[..<log.partitioningIndex { $0.time > time }].reversed()
      .prefix { time - $0.time <= OutputExcerpt.crashTime }.filter { $0.node == node && !isOfCommand($0) }
    let message: String = OutputExcerpt.lastWords(in: recent.reversed(), before: .exited(code: 1), at: time)
    guard !message.lowercased().contains("refused"), !message.reportsUnknownHost else { return nil }
    return CrashSite.of(nil, message: message, at: time, reversedLog: recent).map { (message, $0) }
  }
}
