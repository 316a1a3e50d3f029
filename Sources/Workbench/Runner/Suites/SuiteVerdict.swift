package import EddyCheckers
import EddyHistory
package import EddyRun
package import EddySimulation

/// What a run under one fault says about the services.
package enum SuiteVerdict {
  case passed
  /// The suite was told of the fault, so its failure means nothing. The services recovered.
  case onlyRecovery
  /// The run says nothing about the services. The reason is a clause without a period.
  case untested(reason: String)
  /// The run may show a bug, but the rules do not apply.
  case undecided(reason: String)
  case failed(Anomaly)

  fileprivate static var withoutControl: SuiteVerdict {
    .undecided(reason: "the suite failed, and a run to compare it with gave no result")
  }

  fileprivate static func unranked(_ pass: SuiteRun.Pass) -> SuiteVerdict {
    if pass.command.ending == .killed { return .undecided(reason: "the run ended before the suite did") }
    return .undecided(reason: "the suite failed, but the run has more messages than Eddy keeps")
  }
}

extension SuiteBaseline {
  /// The most interrupt controls for one fault.
  private static let interruptLimit = 6

  /// - Parameter control: Runs another scene; nil if it cannot. It is called only for a run that looks like a bug.
  package func judge(
    _ outcome: SimulationOutcome, of fault: SuiteFault, control: (SuiteScene) -> SuiteControl?
  ) -> SuiteVerdict {
    judge(SuiteRun(outcome, client: client), of: fault, control: control)
  }

  func judge(_ run: SuiteRun, of fault: SuiteFault, control: (SuiteScene) -> SuiteControl?) -> SuiteVerdict {
    guard run.hasFault, let pass = run.tests.first else {
      return .untested(reason: "the run did not reach its fault")
    }
    if let owner = fault.owner, pass.isComplete,
      pass.calls.dropFirst(owner).first?.start != calls[owner].start
    {
      return .undecided(reason: "the run differed from the run without faults before its fault")
    }
    let answers: SuiteVerdict =
      fault.isOutage ? .onlyRecovery : checkAnswers(in: pass, of: run, fault, control)
    if case .failed = answers { return answers }
    if case .onlyRecovery = answers, rerun == .failedWithErrors {
      return .untested(reason: "the fault could only test recovery, but the suite cannot run twice")
    }
    return checkRecovery(of: run, fault, control) ?? answers
  }

  // MARK: - Wrong answers

  /// An answer is wrong if the suite fails although nothing has told it of the fault.
  private func checkAnswers(
    in pass: SuiteRun.Pass, of run: SuiteRun, _ fault: SuiteFault, _ control: (SuiteScene) -> SuiteControl?
  ) -> SuiteVerdict {
    guard let result = rank(of: pass) else { return .unranked(pass) }
    guard result == .failed else { return result == .passed ? .passed : .onlyRecovery }
    let matches: [CallMatch] = CallMatch.all(pass.calls, with: calls).filter {
      $0.call.end >= fault.time || $0.fallsSilent(at: fault.time)
    }
    let times: [Int] = troubleTimes(in: run, fault)
    let touched: [CallMatch] = matches.filter { (match: CallMatch) -> Bool in
      let next: Int = times.partitioningIndex { $0 >= match.call.start }
      return next < times.count && times[next] <= match.call.end
    }
    if matches.contains(where: \.hasNewError) || touched.contains(where: \.hasNewShape) {
      return .onlyRecovery
    }
    guard touched.allSatisfy(\.isCertain) else {
      return .undecided(
        reason: "the suite failed, but its calls cannot be matched with those of the run without faults")
    }
    guard pass.command.ending != .overdue else {
      return .undecided(reason: "the suite did not end, although its calls were answered")
    }
    guard let witness = matches.witness else {
      return .undecided(reason: "the suite failed, although it got the same answers as without faults")
    }
    guard let held = control(fault.makeScene(.hold(message: fault.message))) else { return .withoutControl }
    guard held.hasPassedTest else {
      return .untested(reason: "the suite also fails if it is only paused, without the fault")
    }
    return .failed(SuiteStory(run: run, fault: fault, pass: pass).wrongAnswer(witness))
  }

  /// The sorted times at which a service may have had a reason for another answer.
  private func troubleTimes(in run: SuiteRun, _ fault: SuiteFault) -> [Int] {
    let routine: Set<String> = Set(routineTroubles)
    let background: Set<String> = Set(polls)
    var times: [Int] = run.incidents + [fault.time]
    for trouble in run.troubles
    where !routine.contains(trouble.key) && !background.contains(trouble.call.kind) {
      times.append(trouble.time)
    }
    return times.sorted()
  }

  // MARK: - Recovery

  /// Nil if the services have recovered, or if the suite's own leftover data explains the failure.
  private func checkRecovery(
    of run: SuiteRun, _ fault: SuiteFault, _ control: (SuiteScene) -> SuiteControl?
  ) -> SuiteVerdict? {
    guard let pass = run.recoveries.last else {
      return .undecided(reason: "the run ended before the suite could run again")
    }
    if pass.hasPassed { return nil }
    guard let result = rank(of: pass), let rerun else { return .unranked(pass) }
    guard result.rawValue > rerun.rawValue else { return nil }
    let matches: [CallMatch] = CallMatch.all(pass.calls, with: calls)
    let witness: CallMatch? = newErrors(in: pass).first.map { matches[$0] } ?? matches.witness
    let suspects: [Int] = suspectedChanges(in: run, fault, witness: witness)
    let center: Int = fault.owner ?? witness?.index ?? 0
    let nearest: [Int] = changes.sorted { abs($0 - center) < abs($1 - center) }
    for change in (suspects + nearest).uniqued().prefix(Self.interruptLimit) {
      let scene: SuiteScene = fault.makeScene(.interrupt(message: interruption(after: change)))
      guard let leftover = control(scene)?.recovery else { return .withoutControl }
      if leftover.rawValue >= result.rawValue { return nil }
    }
    var patient: SuiteScene = fault.scene
    patient.extraWait = .seconds(300)
    guard let later = control(patient)?.recovery else { return .withoutControl }
    guard later.rawValue >= result.rawValue else { return nil }
    // No control has the data of several whole passes.
    let isUncontrolled: Bool =
      suspects.count > Self.interruptLimit || run.tests.count(where: { $0.hasPassed }) > 1
    if result == .failed, isUncontrolled {
      return .undecided(reason: "the suite keeps failing, but the cause may be data that it left behind")
    }
    return .failed(
      SuiteStory(run: run, fault: fault, pass: pass).noRecovery(witness, hasErrors: result != .failed))
  }

  /// The indices of the calls that may leave data behind.
  private var changes: [Int] { calls.indices.filter { calls[$0].effect == .change } }

  /// The changes around the places where a test may have stopped without cleaning up, or has met such data.
  private func suspectedChanges(in run: SuiteRun, _ fault: SuiteFault, witness: CallMatch?) -> [Int] {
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
