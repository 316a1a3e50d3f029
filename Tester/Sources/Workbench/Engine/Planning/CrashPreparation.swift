import EddyCheckers
import EddyHistory
import EddyProcess
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyVirtualProcesses

/// Runs the command of `eddy crash` without a crash, and lists the states that crashes of it can leave.
///
/// Throws ``NothingToTest`` if crashing the command could not show anything.
struct CrashPreparation {
  let options: CrashOptions
  let observer: any TestObserver

  func run(_ test: inout PreparedTest) throws {
    var base: SimulationPlan = try test.planner.plan()
    base.options.script = []
    var settings: RunSettings = test.settings(showing: "running the command without a crash", observer)
    (settings.keptData, settings.willStartAgain) = (nil, nil)
    let areStatesWhole: Bool = try test.runner.findChangedDirectories(for: base, settings)

    let recording: NodeRecording = try Runner.makeRecording()
    var listing: SimulationPlan = base
    var request = CensusRequest(states: test.request.has(.fault) ? .kills : .all)
    (request.isOfCommand, request.hasOutput) = (true, options.check != nil)
    (listing.options.census, settings.recording) = (request, recording)
    let outcome: SimulationOutcome = try test.runner.run(listing, settings)
    let census: CallCensus = outcome.run.census
    if let reason = census.inexactness { throw NothingToTest(reason: reason) }
    try requireSuccess(of: outcome)
    try requireWholeRun(in: census)
    if census.points.contains(where: \.crash.leavesProcesses),
      try test.runner.countChangesWithBackground(for: listing, settings) > census.changeCount
    {
      throw NothingToTest(
        reason: "a process that the command starts changes files after it has exited. "
          + "To crash that process too, add 'sleep 60' to the end of the command.")
    }
    if !test.runner.watchFiles(of: census, in: recording), options.check == nil {
      throw NothingToTest(
        reason: "the command changes no file that existed before it, so a crash cannot destroy one. "
          + "To check what a crash leaves, pass a command to --after.")
    }
    guard !test.request.has(.fault) else { return }
    test.planner.sites = SiteWalk(ofCommand: base, census)
    if areStatesWhole || options.check == nil { test.recording = recording }
    if test.planner.sites?.trials.isEmpty != false {
      throw NothingToTest(reason: "--exclude-faults leaves no crash to try.")
    }
  }

  private func requireSuccess(of outcome: SimulationOutcome) throws {
    if outcome.run.testRecord.commands.contains(where: { $0.isDriver && $0.failure == nil }),
      !outcome.run.census.points.contains(where: { $0.kind == .exit })
    {
      throw NothingToTest(reason: "the command did not exit within an hour of virtual time.")
    }
    if let failed = outcome.run.testRecord.commands.first(where: { $0.failure != nil }) {
      let subject: String =
        failed.isFinal ? "the check of --after" : failed.isDriver ? "the command" : "the command of --setup"
      observer.clear()
      for line in failed.output.suffix(20) { observer.print("  | \(line.visible(limit: 500))") }
      let advice: String = failed.isDriver ? " If that is its usual result, add '|| true'." : ""
      throw NothingToTest(reason: "\(subject) \(failed.failure ?? "failed") without any crash.\(advice)")
    }
    let verdict: RunVerdict = outcome.verdict()
    guard verdict.validity != .valid else { return }
    throw NothingToTest(
      reason: verdict.gap?.text ?? outcome.failure.map { "\($0)" } ?? "the test fails without any crash.")
  }

  private func requireWholeRun(in census: CallCensus) throws {
    let isTemporary: (String) -> Bool = { path in
      ["/tmp", "/var/tmp", "/run"].contains { path.path(below: $0) != nil }
    }
    if let call = census.callsOffDisk.first(where: { $0.kind == .write && !isTemporary($0.file) }) {
      throw NothingToTest(
        reason:
          "the command writes to \(call.file.visible(limit: 200)), which Eddy cannot put on a simulated disk. "
          + "Keep that file in the working directory.")
    }
    guard census.points.contains(where: \.crash.hasUsedDisk) else {
      let advice: String =
        census.callsOffDisk.isEmpty
        ? "" : " New files in /tmp count as temporary, so use the working directory."
      throw NothingToTest(reason: "the command changes no file, so a crash cannot damage one.\(advice)")
    }
  }
}
