import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
package import EddyTiming

/// A descendant of a service's program that has exited with a code other than 0.
package struct FailedChild: Equatable {
  let node: Int
  let time: Instant
  let lastLine: String?

  /// - Parameter lastLine: What the service had logged last at that instant.
  package init(node: Int, time: Instant, lastLine: String?) {
    (self.node, self.time, self.lastLine) = (node, time, lastLine)
  }
}

extension RunningProject {
  /// Records the uncaught exceptions of such children, after the setup and before any fault.
  func recordExceptionsOfChildren() {
    guard !hasErrorsWithoutTime, !test.isOnlySetup, !hosts.failedChildren.isEmpty else { return }
    let action: Instant? = run.testRecord.observations.first { $0.action != nil }?.time
    let fault: Instant? = run.history.faults.first.map { run.origin + ($0.start - .zero) }
    let end: Instant = Instant.earliest(action, fault) ?? now
    let log: [LogLine] = hosts.log
    for child in hosts.failedChildren where child.time > run.origin && child.time < end {
      // A job says itself whether its children have failed.
      guard child.node != test.until, !states[child.node].hasExited else { continue }
      let recent: [LogLine] = log[..<log.partitioningIndex { $0.time > child.time }].reversed()
        .prefix { child.time - $0.time <= OutputExcerpt.crashTime }
        .filter { $0.node == child.node && !isOfCommand($0) }
      record(child, reversedLog: recent)
    }
  }

  /// Fails a service that has ended with its child, as behind `| tee`. A server that runs on may expect the exception,
  /// which leaves the run unknown.
  private func record(_ child: FailedChild, reversedLog recent: [LogLine]) {
    let soon: ClosedRange<Instant> = child.time...(child.time + OutputExcerpt.crashTime)
    let exit: Int? = run.testRecord.endedServices.firstIndex {
      $0.node == child.node && soon.contains($0.end)
    }
    if let exit, run.testRecord.endedServices[exit].ending != .restarted(code: 0) { return }
    // Later lines are the parent's, unless a pipe has delayed them.
    let lines: [LogLine] = exit == nil ? Array(recent.drop { $0.text != child.lastLine }) : recent
    let message: String = OutputExcerpt.lastWords(
      in: lines.reversed(), before: .exited(code: 1), at: child.time)
    guard let site = CrashSite.of(nil, message: message, at: child.time, reversedLog: lines) else { return }
    if let exit, !CrashLoops.reportsMissingPeer(message) {
      run.testRecord.endedServices[exit].ending = .failed(
        "had an uncaught exception before any fault", code: 1)
      run.testRecord.endedServices[exit].site = site
      run.testRecord.endedServices[exit].lastWords = message
    } else if exit != nil || !CrashLoops.reportsMissingPeer(message) {
      let name: String = services[child.node].name
      let gap: String =
        "an uncaught exception ended a process of \(name) before any fault: `\(message.excerpt(limit: 200))`. "
        + "If that is expected, catch it."
      run.addGap(.service, "children of \(name)", need: .everyRun, gap)
    }
  }
}
