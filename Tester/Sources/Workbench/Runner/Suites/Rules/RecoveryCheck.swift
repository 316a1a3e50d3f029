import EddyCheckers
import EddyHistory
import EddyRun
import EddyTraffic

/// Checks that the suite passes again after the fault.
struct RecoveryCheck {
  /// The most interrupt controls for one fault.
  private static let interruptLimit = 6

  let baseline: SuiteBaseline
  let run: SuiteRun
  let fault: SuiteFault
  let control: SuiteControl.Source

  private var calls: [SuiteCall] { baseline.calls }

  /// Nil if the services have recovered, or if the suite's own leftover data explains the failure.
  var verdict: SuiteVerdict? {
    let pass: SuiteRun.Pass = run.recoveries.last ?? run.tests[0]
    let story = SuiteStory(baseline: baseline, run: run, fault: fault, pass: pass)
    if run.recoveries.isEmpty {
      return story.unclear(.recovery, "the run ended before the suite could run again")
    }
    if pass.hasPassed { return story.skip(of: skippedKinds(in: pass)).map { story.unclear(.recovery, $0) } }
    guard let result = baseline.rank(of: pass), let rerun = baseline.rerun else {
      return story.unranked(.recovery)
    }
    guard result.rawValue > rerun.rawValue else { return nil }
    let matches: [CallMatch] = CallMatch.all(pass.calls, with: calls)
    let witness: CallMatch? = baseline.newErrors(in: pass).first.map { matches[$0] } ?? matches.witness
    let suspects: [Int] = suspectedChanges(witness: witness)
    let center: Int = fault.owner ?? witness?.index ?? 0
    let nearest: [Int] = changes.sorted { abs($0 - center) < abs($1 - center) }
    for change in (suspects + nearest).uniqued().prefix(Self.interruptLimit) {
      let scene: SuiteScene = fault.makeScene(.interrupt(message: interruption(after: change)))
      guard let leftover = control(scene)?.recovery else {
        return story.unclear(.recovery, SuiteStory.noControl, witness)
      }
      if leftover.rawValue >= result.rawValue { return nil }
    }
    var patient: SuiteScene = fault.scene
    patient.extraWait = .seconds(300)
    guard let later = control(patient)?.recovery else {
      return story.unclear(.recovery, SuiteStory.noControl, witness)
    }
    guard later.rawValue >= result.rawValue else { return nil }
    // No control has the data of several whole passes.
    let isUncontrolled: Bool =
      suspects.count > Self.interruptLimit || run.tests.count(where: { $0.hasPassed }) > 1
    if result == .failed, isUncontrolled {
      return story.unclear(
        .recovery, "the suite keeps failing, but the cause may be data that it left behind", witness)
    }
    return story.noRecovery(witness, hasErrors: result != .failed)
  }

  /// The kinds of call without which a pass does not show recovery.
  ///
  /// A suite may create some data only once. It must still write or make most kinds of call, and reach the link of the fault.
  private func skippedKinds(in pass: SuiteRun.Pass) -> [String] {
    let missing: [String] = baseline.peers.areAllDependencies ? [] : baseline.missingKinds(in: pass)
    let works: Bool =
      pass.calls.contains { $0.effect == .change } || 2 * missing.count < calls.firstOfEachKind.count
    guard !missing.isEmpty, works else { return missing }
    let reachesLink: Bool = (pass.calls + run.inner).contains {
      $0.link == fault.link && $0.effect != .setup && pass.span.contains($0.start)
    }
    return reachesLink ? missing.filter { !baseline.firstTimeKinds.contains($0) } : missing
  }

  /// The indices of the calls that may leave data behind.
  private var changes: [Int] { calls.indices.filter { calls[$0].effect == .change } }

  /// The changes around the places where a test may have stopped without cleaning up, or has met such data.
  private func suspectedChanges(witness: CallMatch?) -> [Int] {
    var places: [Int?] = [fault.owner, witness?.index]
    for pass in run.tests + run.recoveries {
      var hasChanged = false
      for match in CallMatch.all(pass.calls, with: calls) {
        if match.hasNewError, hasChanged { places.append(match.index) }
        hasChanged = !match.hasNewError && (hasChanged || match.call.effect == .change)
      }
    }
    let changes: [Int] = self.changes
    var suspects: [Int] = []
    for case let place? in places {
      let next: Int = changes.partitioningIndex { $0 >= place }
      if next > 0 { suspects.append(changes[next - 1]) }
      if next < changes.count, calls[place].effect != .read { suspects.append(changes[next]) }
    }
    return suspects.uniqued()
  }

  /// The message at which to kill the suite. That of the next call is better, because a server may cancel an abandoned call.
  private func interruption(after change: Int) -> Int {
    var writes: [SuiteCall.Write] = calls[change].writes
    if change + 1 < calls.count, calls[change + 1].effect != .change { writes += calls[change + 1].writes }
    return writes.last(where: \.isRequest)?.messages.last ?? 0
  }
}
