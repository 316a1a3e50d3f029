import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddySweeps

/// What only `--suite` does: its faults have names, and its failures need no reruns.
extension SimulationSession {
  func listFaults() -> TestResult {
    observer.print("seed  fault")
    let names: [String] = test.source.faultNames
    for (index, name) in names.enumerated() {
      let seed: String = "\(index + 1)"
      observer.report(seed.padded(to: 6) + "\(name)")
    }
    if let rest = test.source.omissions(besides: { _ in true }) { observer.print(rest) }
    return TestResult(.valid)
  }

  /// Whether a service can see the store. New files there could make later seeds differ from the baseline.
  var isStoreMounted: Bool {
    var path: String = Paths.join(Paths.real(".") ?? "/", request.store)
    while Paths.real(path) == nil, path.pathNames.count > 1 { path = path.parentPath }
    let store: String = Paths.real(path) ?? path
    let services: [ServiceDefinition] = runner.target.project?.test.composition.services ?? []
    let whole: String = Paths.real(request.store) ?? Paths.join(Paths.real(".") ?? "/", request.store)
    if services.flatMap(\.hiddenPaths).contains(whole), Paths.isFolder(whole.parentPath) { return false }
    if runner.target.project?.test.composition.hostCommand != nil,
      store.path(below: Paths.real(".") ?? "/") != nil
    {
      return true
    }
    return services.flatMap(\.files.mounts).contains { mount in
      guard case .path(let source) = mount.source else { return false }
      return store.path(below: Paths.real(source) ?? source) != nil
    }
  }

  /// Stores a run within its batch. Returns nil if the sweep will not show it, or has to replay it.
  func keep(_ outcome: SimulationOutcome, _ verdict: RunVerdict, after others: [KeptRun], isOnly: Bool)
    -> KeptRun?
  {
    let endsSweep: Bool = isOnly || request.sweep.endsAtFailure && verdict.validity == .invalid
    guard endsSweep || !isStoreMounted else { return nil }
    let seed: UInt64 = outcome.plan.options.seed
    let earlier: [KeptRun] = others.filter { $0.seed < seed }
    let isFirst: Bool =
      verdict.validity == .invalid
      ? !Set(verdict.newFailures).isSubset(of: earlier.flatMap(\.failures))
      : verdict.gap?.weight == .undecided && earlier.isEmpty
    guard isFirst, outcome.interruption == nil,
      others.count <= SweepEnding.storedRunLimit,
      let directory = try? RunDirectory(
        unlinkedIn: request.store, workload: name(of: outcome.plan), time: System.wallClockNow)
    else { return nil }
    let recorder = LineRecorder()
    let conclusion: RunConclusion = conclusion(of: outcome, in: .success(directory), recorder)
    conclusion.conclude(outcome)
    return KeptRun(
      seed: seed, directory: directory.path, lines: recorder.lines, failures: verdict.newFailures)
  }

  /// Prints a run that a batch has stored, and makes it the latest one.
  func show(_ run: KeptRun) throws {
    for line in run.lines { observer.report(line) }
    let workload: String = try name(of: planner.plan())
    do { try RunDirectory(at: run.directory).makeLatest(in: request.store, workload: workload) } catch {
      observer.print(.warning(.indexNotUpdated, "\(error)"))
    }
    observer.updateIndex(of: request.store)
  }
}

extension SimulationPlan {
  /// The command of this run, with other flags in place of its seed.
  func suiteCommand(with selection: [String]) -> String {
    var words: [String] = neededArguments
    if let index = words.lastIndex(of: "--seed") { words.removeSubrange(index...index + 1) }
    return ThisProgram.command(["simulate"] + words + selection)
  }
}
