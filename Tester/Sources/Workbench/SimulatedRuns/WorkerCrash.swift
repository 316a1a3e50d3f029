import EddyCheckers
package import EddyHistory
import EddyRun
package import EddyTiming

/// The crash of a process that a node's own program has started. A server may replace the worker, and run on.
package struct WorkerCrash {
  package static let signalNames: [Int32: String] = [6: "SIGABRT", 7: "SIGBUS", 8: "SIGFPE", 11: "SIGSEGV"]
  /// The number that a run records.
  package static let limit: Int = 100

  let node: Int
  let signal: Int32
  let time: Instant
  let site: CrashSite?

  package init(node: Int, signal: Int32, time: Instant, site: CrashSite?) {
    (self.node, self.signal, self.time, self.site) = (node, signal, time, site)
  }
}

extension TestRun {
  /// Fails the nodes whose workers have crashed. Call it when the run is over.
  func record(_ crashes: [WorkerCrash]) {
    guard failure == nil else { return }
    let failures: [CommandRun] = testRecord.endedServices.filter { $0.failure != nil }
    for crash in crashes {
      // A wrapper script ends with its child, and that is one failure.
      let soon: ClosedRange<Instant> = crash.time...(crash.time + OutputExcerpt.crashTime)
      guard !failures.contains(where: { $0.node == crash.node && soon.contains($0.end) }) else { continue }
      var record = CommandRun(node: crash.node, name: options.nodes[crash.node], start: crash.time)
      let name: String = WorkerCrash.signalNames[crash.signal] ?? "a signal"
      record.ending = .failed("had a child process that was killed by \(name)", code: 128 + Int(crash.signal))
      (record.site, record.lastWords) = (crash.site, "")
      testRecord.endedServices.insert(record, at: testRecord.endedServices.count { $0.end <= crash.time })
    }
  }
}
