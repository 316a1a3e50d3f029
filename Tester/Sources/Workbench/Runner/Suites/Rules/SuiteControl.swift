import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyTraffic
import EddyWire

/// What the rules need to know of a run that they compare with.
struct SuiteControl: Codable, Equatable, Sendable {
  /// Runs a scene; nil if it cannot.
  typealias Source = (SuiteScene) -> SuiteControl?

  /// How a pass ended, the best first.
  enum Rank: Int, Codable, Sendable { case passed, failed, failedWithErrors }

  /// A call between services.
  struct Activity: Codable, Equatable, Sendable {
    let kind: String
    let work: String
    let isChange: Bool
    let time: Int
  }

  /// The first test pass; nil if it was cut short.
  var test: AnswerRules.Twin?
  var isOverdue: Bool = false
  /// The rank of the last recovery pass; nil if it is not known.
  var recovery: Rank?
  /// The last call of each ``SuiteCall/work`` before the end of a long hold; nil if messages are missing.
  var activity: [Activity]?
  var senderStack: [SourceFrame] = []
}

extension SuiteControl {
  init(_ run: SuiteRun, _ scene: SuiteScene, of fault: SuiteFault, _ baseline: SuiteBaseline) {
    recovery = run.recoveries.last.flatMap { baseline.rank(of: $0) }
    guard let pass = run.tests.first, pass.command.ending != .killed else { return }
    test = AnswerRules.Twin(
      hasPassed: pass.hasPassed, hasErrors: baseline.hasNewErrors(pass), answer: pass.answer(for: fault))
    if let signs = ReactionSigns(of: fault, in: pass, baseline, scene: scene), signs.isRepeated {
      test?.hasRetried = true
      test?.retry = signs.retry
    }
    isOverdue = pass.command.ending == .overdue
    guard scene.holdTime == LongHold.time, pass.isComplete else { return }
    var seen: Set<String> = []
    activity = run.inner.reversed().compactMap { (call: SuiteCall) -> Activity? in
      guard call.effect != .setup, call.error == nil, let time = call.writes.last?.time,
        time < fault.time + LongHold.time.nanoseconds, seen.insert(call.work).inserted
      else { return nil }
      return Activity(kind: call.kind, work: call.work, isChange: call.effect == .change, time: time)
    }
  }

  var json: JSONValue { .object((try? JSONObject(encoding: self)) ?? [:]) }
}

extension SuiteRun.Pass {
  func answer(for fault: SuiteFault) -> AnswerRules.Answer? {
    guard let owner = fault.owner, owner < calls.count else { return nil }
    return AnswerRules.Answer(code: calls[owner].code, shape: calls[owner].shape)
  }
}

extension SuiteScene {
  var withoutRecovery: SuiteScene {
    var scene: SuiteScene = self
    scene.testsRecovery = false
    return scene
  }
}
