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

  /// The call with which the suite has probably repeated the one that a reset of its own connection has hit.
  var retry: SuiteCall? {
    guard let owner = fault.owner, let request else { return nil }
    let later: [SuiteCall] = pass.calls.dropFirst(owner + 1).filter { $0.kind == request.kind }
    return later.first { $0.request == request.request } ?? later.first
  }

  func wrongAnswer(_ witness: CallMatch) -> SuiteVerdict {
    var claim: String = "a test failed, although no answer reported the fault"
    var answer: String = "no call of the suite got an error"
    if fault.peer != nil, let request {
      claim = "a test fails if a reply is lost, but passes if the request is lost"
      answer =
        "your code or a fixture sent \(request.fullWords) again, although the server had answered the first one"
    } else if let request {
      answer = "\(request.callee) answered \(request.answerWords), and reported no error"
    }
    return failure(.answers, claim, line: "Answer:  \(answer)", detail: place, witness)
  }

  func noRecovery(_ witness: CallMatch?, hasErrors: Bool) -> SuiteVerdict {
    let later: String = witness?.words ?? "the suite failed again"
    return failure(
      .recovery, "the suite keeps failing after the fault, even if it waits five more minutes",
      line: "Later:   at \(pass.command.start.seconds), \(later)",
      detail: hasErrors ? "calls keep failing" : "answers stay wrong", witness)
  }

  func unclear(_ check: FailureName.SuiteCheck, _ reason: String, _ witness: CallMatch? = nil) -> SuiteVerdict
  {
    let name: String = name(of: check, isProven: false)
    let advice: String = "If that is intended, add --known-failure \(name.shellQuoted)."
    let later: [String] = check == .recovery ? witness.map { ["Later:   \($0.words)"] } ?? [] : []
    let suspicion: CommandRun.Finding = finding(check, name, detail: check == .answers ? place : "", witness)
    {
      (["\(reason).", "Fault:   \(fault.title)"] + later + $0 + [advice]).joined(separator: "\n  ")
    }
    return .undecided(suspicion, pass: pass.number)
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

  /// That for recovery has no call, because any fault on a link finds a client that never reconnects.
  private func name(of check: FailureName.SuiteCheck, isProven: Bool) -> String {
    let place: String = check == .answers ? "\(fault.link) \(fault.subject)" : fault.link
    return FailureName.suite(check, place: place, isProven: isProven).text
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
    _ check: FailureName.SuiteCheck, _ claim: String, line: String, detail: String, _ witness: CallMatch?
  ) -> SuiteVerdict {
    let name: String = name(of: check, isProven: true)
    let start: [String] = ["\(name): \(claim).", "Request: \(requestWords)", "Fault:   \(fault.clause)"]
    return .failed(
      finding(check, name, detail: detail, witness) { (start + [line] + $0).joined(separator: "\n") },
      pass: pass.number)
  }

  /// - Parameter story: Makes the text around the lines of evidence.
  private func finding(
    _ check: FailureName.SuiteCheck, _ name: String, detail: String, _ witness: CallMatch?,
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
      name: name, detail: detail, story: story(lines), messages: ids.uniqued().sorted())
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
      for call in run.inner where call.link == fault.link && call.subject == fault.subject {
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
