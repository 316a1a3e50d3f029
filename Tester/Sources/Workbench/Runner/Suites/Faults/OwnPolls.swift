import EddyTraffic

/// The calls with which the code inside a suite waits for something. It repeats them without any fault.
struct OwnPolls: Sendable {
  private var commands: Set<String> = []
  /// The ``SuiteCall/work`` of the rounds that find nothing.
  private var idleRounds: Set<String> = []

  init() {}

  /// - Parameter all: Those of the baseline.
  init(_ all: [SuiteCall]) {
    let calls: [SuiteCall] = all.filter { $0.effect != .setup && $0.wire != .opaque }
    for (call, next) in zip(calls, calls.dropFirst())
    where call.requestShape == next.requestShape && call.answer == next.answer {
      commands.insert(call.command)
      idleRounds.insert(call.work)
    }
  }

  func contains(_ call: SuiteCall) -> Bool { commands.contains(call.command) }
  func isIdleRound(_ call: SuiteCall) -> Bool { idleRounds.contains(call.work) }
}
