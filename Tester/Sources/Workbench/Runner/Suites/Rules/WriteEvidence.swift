import EddyText
import EddyTraffic

/// The lines of a finding on writes that arrived more or less often than in the baseline. They decide no verdict.
struct WriteEvidence {
  /// The attempts at one write that have arrived.
  private struct Count {
    let own: [SuiteCall]
    let usual: [SuiteCall]

    var words: String {
      let call: SuiteCall = usual[0]
      let what: String = "\(call.fullWords) from \(call.caller)"
      if own.isEmpty { return "\(call.callee) gets \(what) without the fault, but did not get it here" }
      return "\(call.callee) got \(what) \(Self.times(own.count)) instead of \(Self.times(usual.count))"
    }

    private static func times(_ count: Int) -> String {
      count > 2 ? "\(count) times" : count == 2 ? "twice" : "once"
    }
  }

  private let story: SuiteStory
  private var own: [SuiteCall] = []
  private var usual: [SuiteCall] = []
  private var repeated: Count?
  private var missing: Count?

  private var fault: SuiteFault { story.fault }

  var lines: [String] {
    [repeated.map { "Repeat:  \($0.words)" }, missing.map { "Missing: \($0.words)" }].compactMap(\.self)
  }

  /// Those of the attempts around the fault.
  var messages: [Int] {
    let calls: [SuiteCall] = repeated?.own ?? []
    let next: Int = calls.partitioningIndex { $0.start > fault.time }
    return (calls[..<next].suffix(1) + calls[next...].prefix(2)).flatMap(\.messages)
  }

  init(_ story: SuiteStory) {
    self.story = story
    guard !fault.isOutage, story.pass.isComplete, story.baseline.isComplete else { return }
    let sent: [SuiteCall] = story.run.attemptedWrites(in: story.pass, without: story.baseline.idleWork)
    own = sent.filter { isHit($0) ? !fault.isRequest || fault.kind == .killSender : $0.hasReply }
    usual = story.baseline.writes
    let identical: [Count] = Self.counts(own, usual) { "\($0.write) \($0.request)" }
    let copies: [Count] = identical.filter { $0.own.count > $0.usual.count && $0.own[0].start <= fault.time }
    let caused: [Count] = fault.peer == nil ? countsOfRequest : []
    // The hold gives an uninvolved worker time for more rounds, and all commits have the same bytes.
    let repeats: [Count] = (caused.filter { isRepeat($0, copies: copies) } + copies).filter {
      fault.link.split(separator: ">").contains($0.usual[0].caller[...])
    }
    repeated = repeats.first { $0.own.contains(where: isHit) } ?? repeats.first
    if fault.peer != nil {
      // A retry may have other bytes.
      missing = identical.first { $0.own.isEmpty && story.retry == nil && $0.usual.contains(where: isHit) }
      return
    }
    // Another call that was open at the fault may have arrived.
    let unsure: [String] = sent.filter { !$0.hasReply && !isHit($0) && $0.isOpen(at: fault.time) }.map(
      \.write)
    missing = caused.first {
      $0.own.count < $0.usual.count && !unsure.contains($0.usual[0].write) && isShortInPass($0.usual[0])
        && (repeated == nil || $0.usual.contains(where: isHit))
    }
  }

  private func isHit(_ call: SuiteCall) -> Bool {
    call.link == fault.link && call.start == fault.callStart && call.mainCall == fault.subject
  }

  /// The writes of services until the suite's next write. Later ones may be missing only because a test has stopped.
  private var countsOfRequest: [Count] {
    let start: Int = min(story.request?.start ?? .max, fault.callStart)
    func part(_ writes: [SuiteCall], _ calls: [SuiteCall]) -> [SuiteCall] {
      let end: Int = calls.first { $0.effect == .change && $0.start > fault.time }?.start ?? .max
      return writes.filter { $0.caller != story.run.client && $0.start >= start && $0.start < end }
    }
    return Self.counts(part(own, story.pass.calls), part(usual, story.baseline.calls), by: \.write)
  }

  /// A write is not missing if it came later, or with another random name.
  private func isShortInPass(_ call: SuiteCall) -> Bool {
    own.count(where: { $0.family == call.family }) < usual.count(where: { $0.family == call.family })
  }

  /// A worker that catches up during the hold makes its writes earlier, but no more often.
  private func isRepeat(_ count: Count, copies: [Count]) -> Bool {
    guard count.own.count > count.usual.count else { return false }
    let write: String = count.usual[0].write
    let answer: Int = story.request?.writes.last?.time ?? .min
    return count.own.allSatisfy { $0.start <= answer && $0.caller == story.request?.callee }
      || copies.contains { $0.usual[0].write == write }
      || own.count(where: { $0.write == write }) > usual.count(where: { $0.write == write })
  }

  /// In the order of the baseline.
  private static func counts(_ own: [SuiteCall], _ usual: [SuiteCall], by key: (SuiteCall) -> String)
    -> [Count]
  {
    let new: [String: [SuiteCall]] = Dictionary(grouping: own, by: key)
    let old: [String: [SuiteCall]] = Dictionary(grouping: usual, by: key)
    return usual.map(key).uniqued().map { Count(own: new[$0] ?? [], usual: old[$0] ?? []) }
  }
}

extension SuiteRun {
  /// The requests for a change in a pass, whatever their answers, except for those of polls.
  func attemptedWrites(in pass: Pass, without idleWork: Set<String>) -> [SuiteCall] {
    (inner + pass.calls).filter {
      $0.effect == .change && pass.span.contains($0.start) && !idleWork.contains($0.work)
    }
  }
}

extension SuiteCall {
  /// The same for all attempts at one kind of write.
  fileprivate var write: String { "\(kind) \(subject)" }

  var hasReply: Bool { writes.contains { !$0.isRequest } }
}
