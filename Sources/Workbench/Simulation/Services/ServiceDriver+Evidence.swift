import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// Warnings and evidence on services that ended too early or too late, and on data that faults cannot reach.

extension ServiceDriver {
  /// Warns if the time limit has cut off a test that consists of its services, or the faults of a singleton driver.
  func warnOfTimeLimit() {
    let limit = options.timeLimit.short
    if schedule == nil, test.until == nil, !test.usesMessages {
      let names = services.indices.filter { !startup.hasCompleted($0) }.map { services[$0].name }
      run.evidence.warnings.append(
        "the time limit ended the test after \(limit), with \(names.enumerated(limit: 4)) still running. To let a "
          + "workload finish, pass its service to --until, or raise --time-limit.")
    }
    let singleton = running.first { $0.command.kind == .singletonDriver }?.command.name
    if let name = singleton ?? test.until.map({ services[$0].name }), run.startedFaultCount > 0 {
      run.evidence.warnings.append(
        """
        faults ended after \(limit), and \(name) kept running without faults. To inject faults for longer, \
        raise --time-limit.
        """)
    }
  }

  /// Warns of a service that has exited with code 0, if nothing suggests that it was meant to.
  func warnOfEarlyExit(of node: Int) {
    let name = services[node].name
    guard !test.usesMessages, node != test.until, !services.setupJobs.contains(name),
      !setupReporters.contains(node)
    else { return }
    let isInSetup = run.phase == .setup
    // Without commands and --until, the service may be the workload.
    guard schedule != nil || test.until != nil || isInSetup && services.count > 1 else { return }
    let time = isInSetup ? "during setup" : "at \((Instant.zero + (run.now - run.origin)).seconds)"
    run.evidence.warnings.append("\(name) exited with code 0 \(time) and was not restarted.")
  }

  /// Adds what is known only when the run is over.
  func addEvidence() {
    warnOfRestarts()
    if let until = test.until, restarted.contains(until) {
      run.evidence.warnings.append(
        """
        a fault killed \(services[until].name), so the result of --until comes from the restarted service. \
        To prevent this, give the service the label com.antithesis.exclude_from_faults: kill.
        """)
    }
    if let count = schedule?.drawnCount, let number = options.skippedOperations.filter({ $0 >= count }).min()
    {
      let gap = "--without \(number) has no effect: the run has only \(count.counted("test command"))."
      run.evidence.add(Evidence.Item(.command, "--without", count: 0, need: .optional, gap: gap))
    }
    let jobs = services.setupJobs
    for ended in run.testRecord.endedServices {
      if case .optional = ended.ending { continue }
      // A setup job tests nothing.
      guard case let name = services[ended.node].name, !jobs.contains(name) || ended.node == test.until else {
        continue
      }
      run.evidence.add(Evidence.Item(.checker, "exit code of \(name)", count: 1, need: .optional))
    }
  }
}

extension ServiceTest {
  /// A warning for each volume that disk faults cannot reach because several services write to it.
  var warningsOnSharedVolumes: [String] {
    let volumes = composition.services.flatMap(\.files.mounts).compactMap { mount in
      if case .volume(let name) = mount.source { name } else { nil }
    }
    return volumes.uniqued().compactMap { volume in
      let writers = composition.services.writers(ofVolume: volume).map(\.service)
      guard writers.count > 1 else { return nil }
      return
        """
        power losses and disk faults do not affect the volume \(volume), because \
        \(writers.enumerated(limit: 4)) can write to it. Mount it read-only (:ro) in all services but one, \
        or make one service depend on the other writers with service_completed_successfully.
        """
    }
  }
}
