import EddyTraffic

/// The answers that a finding shows beside the baseline's. They decide no verdict.
enum AnswerEvidence {
  /// The witness, and the first read after the fault with another answer. The witness may differ only in a random token.
  static func matches(
    _ witness: CallMatch, calls: [SuiteCall], baseline: [SuiteCall], after time: Int
  ) -> [CallMatch] {
    let (own, usual): ([SuiteCall], [SuiteCall]) = (settled(calls), settled(baseline))
    let changed: [CallMatch] = CallMatch.all(own, with: usual).filter {
      $0.call.end >= time && $0.original != nil && $0.hasNewShape
    }
    // A failed test leaves out calls, so that those of the next test take their places.
    let read: CallMatch? = changed.first { $0.isCertain && $0.call.effect == .read && $0.call.start > time }
    func isEarlyPoll(_ call: SuiteCall?, _ settled: [SuiteCall]) -> Bool {
      call != nil && !settled.contains { $0.messages == call?.messages }
    }
    var first: CallMatch = witness
    if !witness.hasNewError {
      if isEarlyPoll(witness.call, own) || isEarlyPoll(witness.original, usual) {
        first = changed.witness ?? witness
      }
      if !first.isCertain, let read, read.call.start < first.call.start { first = read }
    }
    guard let read, read.words != first.words else { return [first] }
    return [first, read]
  }

  /// Keeps only the last of equal reads in a row. After the hold, a test polls less often for the same result.
  static func settled(_ all: [SuiteCall]) -> [SuiteCall] {
    var calls: [SuiteCall] = []
    for call in all {
      if call.effect == .read, calls.last?.request == call.request, calls.last?.kind == call.kind {
        calls.removeLast()
      }
      calls.append(call)
    }
    return calls
  }
}
