import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyTraffic

/// Puts the verdict on a pass into a few lines.
struct SuiteStory {
  static let noControl: String = "the suite failed, and a run to compare it with gave no result"

  let baseline: SuiteBaseline
  let run: SuiteRun
  let fault: SuiteFault
  let pass: SuiteRun.Pass
  var sender: () -> Sender? = { nil }

  /// The call with which the suite has probably repeated the one that a reset of its own connection has hit.
  var retry: SuiteCall? {
    guard let owner = fault.owner, let request else { return nil }
    let later: [SuiteCall] = pass.calls.dropFirst(owner + 1).filter { $0.kind == request.kind }
    return later.first { $0.request == request.request } ?? later.first
  }

  /// Whether a service has sent a command to Redis again after losing its reply, as many clients do by default.
  private var repeatsCommand: Bool {
    guard fault.cut != nil, !fault.isRequest else { return false }
    let calls: [SuiteCall] = run.inner.filter {
      $0.link == fault.link && $0.start >= fault.callStart && $0.effect != .setup
    }
    guard calls.count > 1, calls[0].wire == .redis, calls[0].effect == .change else { return false }
    // A worker waits again, whatever has happened.
    let label: String = calls[0].label
    let waits: Bool =
      label.hasSuffix("SUBSCRIBE") || ["BL", "BR", "BZ", "XREAD"].contains(where: label.hasPrefix)
    return calls[0].request == calls[1].request && !waits && !baseline.polls.contains(calls[0].kind)
  }

  func wrongAnswer(_ witness: CallMatch) -> SuiteVerdict {
    let isRetry: Bool = fault.peer != nil || repeatsCommand
    let claim: String =
      isRetry
      ? "the client repeats a command whose reply is lost, and a test then fails"
      : "a test failed, although no answer reported the fault"
    var answer: String = "no call of the suite got an error"
    if fault.peer != nil, let request {
      answer =
        "\(request.callee) had answered \(request.fullWords), and got it again. The test passes if the request is lost"
    } else if let request {
      answer = "\(request.callee) answered \(request.answerWords), and reported no error"
    }
    return failure(.answers, claim, line: "Answer:  \(answer)", detail: place, witness, isRetry: isRetry)
  }

  func noRecovery(_ witness: CallMatch?, hasErrors: Bool) -> SuiteVerdict {
    let later: String = witness?.words ?? "the suite failed again"
    return failure(
      .recovery, "the suite keeps failing after the fault, even if it waits five more minutes",
      line: "Later:   at \(pass.command.start.seconds), \(later)",
      detail: hasErrors ? "calls keep failing" : "answers stay wrong", witness)
  }

  func unclear(
    _ check: FailureName.SuiteCheck, _ reason: String, _ witness: CallMatch? = nil, isRetry: Bool = false
  )
    -> SuiteVerdict
  {
    let names: [String] = names(of: check, isProven: false, isRetry: isRetry)
    let advice: String =
      "This may be a bug. If you find that it is none, add --known-failure \(names[0].shellQuoted)."
    let later: [String] = check == .recovery ? witness.map { ["Later:   \($0.words)"] } ?? [] : []
    let start: [String] = ["\(reason).", "Fault:   \(fault.title)"] + callLines(for: check) + later
    let suspicion: CommandRun.Finding = finding(
      check, names, detail: check == .answers ? place : "", witness, isRetry: isRetry
    ) {
      (start + $0 + [advice]).joined(separator: "\n  ")
    }
    return .undecided(suspicion, pass: pass.number)
  }

  func unclearRetry(_ reason: String, _ witness: CallMatch?) -> SuiteVerdict {
    unclear(.answers, reason, witness, isRetry: true)
  }

  func unranked(_ check: FailureName.SuiteCheck) -> SuiteVerdict {
    if pass.command.ending == .killed { return unclear(check, "the run ended before the suite did") }
    return unclear(check, "the suite failed, but the run has more messages than Eddy keeps")
  }

  func excused(_ reason: String, _ witness: CallMatch?) -> SuiteVerdict {
    .excused(story: (evidence(witness) + ["\(reason)."]).joined(separator: "\n"))
  }

  /// The clause on a pass that has succeeded without these kinds of call; nil if there are none.
  func skip(of kinds: [String]) -> String? {
    guard !kinds.isEmpty else { return nil }
    return "the suite exited with 0, but left out \(kinds.enumerated(limit: 2)). "
      + "Check that it skips no tests, caches no results (go test -count=1), and that nothing hides its exit code"
  }

  private func evidence(_ witness: CallMatch?) -> [String] {
    let answers: String = witness.map { " (\($0.words))" } ?? ""
    return ["Fault: \(fault.title)."] + (failedTest.isEmpty ? [] : ["Test: \(failedTest)\(answers)."])
  }

  /// The name of a finding, and then the others by which a known failure can refer to it.
  ///
  /// A client that never reconnects, or that repeats commands, is one cause. So its name has only the link.
  private func names(of check: FailureName.SuiteCheck, isProven: Bool, isRetry: Bool) -> [String] {
    let call: String = "\(fault.link) \(fault.subject)"
    let places: [String] = check == .recovery ? [fault.link] : isRetry ? [fault.link, call] : [call]
    return places.map { FailureName.suite(check, place: $0, isProven: isProven).text }
  }

  /// The keys of the fault's call, and the line that has sent it. Empty if neither is known.
  private func callLines(for check: FailureName.SuiteCheck) -> [String] {
    guard check == .answers, let write = fault.write, !write.isAnswer else { return [] }
    let line: String? = sender()?.line
    guard line != nil || write.request.hasKeys else { return [] }
    return ["Call:    \(write.request.words)" + (line.map { ", sent by \($0)" } ?? "")]
  }

  /// What sets two findings at one kind of call apart: the endpoint, or inside the suite the test.
  private var place: String { fault.peer == nil ? fault.endpoint : failedTests.first ?? "" }

  var request: SuiteCall? { fault.owner.flatMap { run.tests[0].calls.dropFirst($0).first } }

  private var requestWords: String {
    guard let request else {
      return fault.isOutage ? "the whole suite, during the fault" : "none; the fault hit background traffic"
    }
    let rivals: Int = run.tests[0].calls.count(where: { $0.effect == .change && $0.isOpen(at: fault.time) })
    let doubt: String = rivals > 1 ? " (one of \(rivals) concurrent requests)" : ""
    let time: String = Instant(nanoseconds: request.start).seconds
    return "at \(time), \(request.caller) sent \(request.fullWords) to \(request.callee)\(doubt)"
  }

  private var signatures: [FailureSignature] {
    pass.command.signatures(named: pass.command.name).filter {
      !baseline.failingTests.contains($0.test ?? "")
    }
  }
  private var failedTests: [String] { signatures.compactMap(\.test) }

  private var failedTest: String {
    failedTests.isEmpty ? signatures.first?.title ?? "" : "\(failedTests.enumerated(limit: 2)) failed"
  }

  private func failure(
    _ check: FailureName.SuiteCheck, _ claim: String, line: String, detail: String, _ witness: CallMatch?,
    isRetry: Bool = false
  ) -> SuiteVerdict {
    let names: [String] = names(of: check, isProven: true, isRetry: isRetry)
    let start: [String] =
      ["\(names[0]): \(claim).", "Request: \(requestWords)", "Fault:   \(fault.clause)"]
      + callLines(for: check) + [line]
    let advice: [String] =
      isRetry ? ["To accept all retries of this client, add --known-failure \(names[0].shellQuoted)."] : []
    return .failed(
      finding(check, names, detail: detail, witness, isRetry: isRetry) {
        (start + $0 + advice).joined(separator: "\n")
      },
      pass: pass.number)
  }

  /// - Parameter story: Makes the text around the lines of evidence.
  private func finding(
    _ check: FailureName.SuiteCheck, _ names: [String], detail: String, _ witness: CallMatch?, isRetry: Bool,
    story: ([String]) -> String
  ) -> CommandRun.Finding {
    let test = TestEvidence(
      pass.command, output: run.output(of: pass), names: failedTests, sources: baseline.sources)
    var (lines, ids): ([String], [Int]) = (test.lines, messages(witness))
    if check == .answers, let witness {
      for match in answers(witness) where match.hasNewError || match.call.answer != match.original?.answer {
        let isSilent: Bool = match.fallsSilent(at: fault.time)
        lines.append("Differs: \(isSilent ? "\(match.call.words) got no further message" : match.words)")
        ids += match.call.messages
      }
      let writes = WriteEvidence(self)
      lines += writes.lines
      ids += writes.messages
    }
    for (wait, request) in pass.waits {
      lines += zip(["Waiting: ", "Peer:    "], wait.sentences(nodes: run.nodes, request: request)).map {
        $0 + $1.dropLast()
      }
      if let request { ids.append(request.message) }
    }
    var finding = CommandRun.Finding(
      name: names[0], detail: detail, story: story(lines), messages: ids.uniqued().sorted())
    finding.aliases = Array(names.dropFirst())
    if isRetry { finding.repeatedCommand = fault.subject }
    if let place = test.place { (finding.file, finding.line) = (place.file, place.line) }
    return finding
  }

  private func answers(_ witness: CallMatch) -> [CallMatch] {
    guard fault.peer == nil else { return [witness] }
    return AnswerEvidence.matches(witness, calls: pass.calls, baseline: baseline.calls, after: fault.time)
  }

  private func messages(_ witness: CallMatch?) -> [Int] {
    var messages: [Int] = request?.messages ?? []
    messages += witness?.call.messages ?? []
    if !fault.isOutage {
      // The call that the fault has hit, and its retries.
      let end: Int = max(fault.time, request?.writes.last?.time ?? 0)
      for call in run.inner where call.link == fault.link && call.mainCall == fault.subject {
        if call.start >= fault.callStart, call.start <= end, call.effect != .setup {
          messages += call.messages
        }
      }
      messages.append(fault.message)
    }
    if fault.peer != nil { messages += retry?.messages ?? [] }
    return messages
  }
}
