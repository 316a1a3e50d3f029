import EddyRun
import EddyTiming
import EddyTraffic

/// The control that reruns a fault with five more minutes of hold, in which a lease ends or a job is retried.
///
/// A stale cache may expire in that time too. So a pass excuses the failure only if a service has caught up on work.
enum LongHold {
  case stillFails
  case repaired
  /// The suite passes, although the services have done no more than without the fault.
  case expired
  /// The suite passes, and periodic work may be the reason.
  case unclear

  static let time: Duration = .seconds(330)

  /// Nil if a control has no result.
  init?(
    _ fault: SuiteFault, after pass: SuiteRun.Pass, _ baseline: SuiteBaseline, _ control: SuiteControl.Source
  ) {
    func run(_ original: SuiteScene) -> SuiteControl? {
      var scene: SuiteScene = original.withoutRecovery
      scene.holdTime = Self.time
      return control(scene)
    }
    guard let long = run(fault.scene), let test = long.test else { return nil }
    guard test.hasPassed else {
      self = .stillFails
      return
    }
    guard let activity = long.activity,
      let routine = run(fault.makeScene(.hold(message: fault.message)))?.activity
    else { return nil }
    // What the services did before the failed pass went on has not helped.
    let holdEnd: Int = fault.time + (fault.scene.holdTime ?? .zero).nanoseconds
    let resumption: Int = pass.calls.first { $0.start >= holdEnd }?.start ?? pass.span.upperBound
    let late: [SuiteControl.Activity] = activity.filter { $0.time > resumption }
    let usual: [SuiteControl.Activity] = routine.filter { $0.time > resumption }
    let (kinds, work): (Set<String>, Set<String>) = (Set(usual.map(\.kind)), Set(usual.map(\.work)))
    let redone: [SuiteControl.Activity] = late.filter { baseline.work.contains($0.work) }
    if late.contains(where: { $0.isChange && !kinds.contains($0.kind) })
      || redone.contains(where: { $0.isChange && !work.contains($0.work) })
    {
      self = .repaired
    } else {
      self = redone.contains { $0.isChange || !work.contains($0.work) } ? .unclear : .expired
    }
  }
}
