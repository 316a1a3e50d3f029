@testable import EddyReport

extension RunDifference {
  /// Compares two simulated runs in which no message was delayed.
  init(_ first: Recording, _ second: Recording) {
    self.init(RunSteps(first, delayed: []), RunSteps(second, delayed: []))
  }
}
