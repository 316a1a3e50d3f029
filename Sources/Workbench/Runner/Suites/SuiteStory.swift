import EddyCheckers
import EddyHistory
import EddyTiming

/// Tells a finding in five lines.
struct SuiteStory {
  let run: SuiteRun
  let fault: SuiteFault
  /// The pass that failed.
  let pass: SuiteRun.Pass

  func wrongAnswer(_ witness: CallMatch) -> Anomaly {
    var answer: String = "no call of the suite got an error"
    if let request {
      answer = "\(request.callee) answered \(request.answerWords), with no sign of the fault"
    }
    var test: String = failedTest
    if witness.hasNewStatus { test += " (\(Self.words(for: witness)))" }
    if witness.fallsSilent(at: fault.time) { test += " (\(witness.call.words) got no further message)" }
    return anomaly(
      "wrong-answer \(fault.link) \(fault.subject)", "a test failed, although no answer reported the fault",
      lines: ["Answer:  \(answer)", "Test:    \(test)"], detail: fault.endpoint, witness)
  }

  /// Its name has no label, because any fault on a link finds a client that never reconnects.
  func noRecovery(_ witness: CallMatch?, hasErrors: Bool) -> Anomaly {
    let later: String = witness.map { Self.words(for: $0) } ?? "the suite failed again"
    return anomaly(
      "no-recovery \(fault.link)", "the suite still fails five minutes after the fault",
      lines: ["Later:   at \(pass.command.start.seconds), \(later)", "Test:    \(failedTest)"],
      detail: hasErrors ? "calls keep failing" : "answers stay wrong", witness)
  }

  private var request: SuiteCall? { fault.owner.flatMap { run.tests[0].calls.dropFirst($0).first } }

  private var requestWords: String {
    guard let request else {
      return fault.isOutage ? "the whole suite, during the fault" : "none; the fault hit background traffic"
    }
    let rivals: Int = run.tests[0].calls.count(where: { $0.effect == .change && $0.isOpen(at: fault.time) })
    let doubt: String = rivals > 1 ? " (one of \(rivals) concurrent requests)" : ""
    let time: String = Instant(nanoseconds: request.start).seconds
    return "at \(time), \(request.caller) sent \(request.words) to \(request.callee)\(doubt)"
  }

  private var failedTest: String {
    let signatures: [FailureSignature] = pass.command.signatures(named: pass.command.name)
    let tests: [String] = signatures.compactMap(\.test)
    return tests.isEmpty ? signatures.first?.title ?? "" : "\(tests.enumerated(limit: 2)) failed"
  }

  private static func words(for match: CallMatch) -> String {
    let call: SuiteCall = match.call
    guard call.error == nil, let original = match.original, original.answerWords != call.answerWords else {
      return "\(call.words) got \(call.answerWords)"
    }
    if match.hasNewStatus { return "\(call.words) got \(call.status) instead of \(original.status)" }
    return "\(call.words) got \(call.answerWords), which differs from the first run"
  }

  private func anomaly(
    _ name: String, _ claim: String, lines: [String], detail: String, _ witness: CallMatch?
  ) -> Anomaly {
    let start: [String] = ["\(name): \(claim).", "Request: \(requestWords)", "Fault:   \(fault.clause)"]
    let text: String = (start + lines).joined(separator: "\n")
    var messages: [Int] = request?.messages ?? []
    messages += witness?.call.messages ?? []
    if !fault.isOutage {
      // The call that the fault has hit, and its retries.
      let end: Int = max(fault.time, request?.writes.last?.time ?? 0)
      for (call, _) in run.inner where call.link == fault.link && call.subject == fault.subject {
        if call.start >= fault.callStart, call.start <= end, call.effect != .setup {
          messages += call.messages
        }
      }
      messages.append(fault.message)
    }
    var example = Anomaly.Example(text, operations: [])
    example.messages = messages.uniqued().sorted()
    example.sighting = .command(pass.number)
    example.signatures = [FailureSignature(name: name, message: detail)]
    return Anomaly(name, .other, count: 1, text, examples: [example])
  }
}

extension SuiteCall {
  /// The request in a sentence.
  var words: String { ["tcp", "TLS", "connect", "handshake"].contains(label) ? "a \(label) request" : label }

  fileprivate var answerWords: String {
    if let error, error != status { return error }
    if status.isEmpty { return wire == .opaque ? shape.counted("byte") : "a reply" }
    let excerpt: String = (String(validating: body, as: UTF8.self) ?? "").visible(limit: 60)
    return excerpt.isEmpty ? status : "\(status) \(excerpt)"
  }
}
