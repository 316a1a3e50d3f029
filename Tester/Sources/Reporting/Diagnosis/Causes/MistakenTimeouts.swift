import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// Finds requests that took effect although their node had given up on them: it did the same again, or told its client that the
/// operation had failed.
struct MistakenTimeouts {
  private let recording: Recording
  private let calls: RemoteCalls
  private let arguments: ArgumentPlaces
  private var history: History { recording.history }

  /// A node that sends the next request sooner has not waited for the answer to the first.
  private static let shortestWait = Duration.milliseconds(5)

  /// The number of repetitions that may be meant for another operation, after which the search ends: each costs a pass over the
  /// history.
  private static let doubtLimit = 50

  init(_ recording: Recording, _ calls: RemoteCalls) {
    self.recording = recording
    self.calls = calls
    arguments = ArgumentPlaces(recording.history, calls)
  }

  /// The first of some operations that its node carried out twice; empty if there is none.
  ///
  /// - Complexity: O(calls made during the operations).
  func repetition(among entries: some Sequence<Int>) -> AnomalyExplanation {
    var doubts = 0
    for entry in entries where doubts < Self.doubtLimit {
      let invocation = history[history.invocationIndex(of: entry)]
      guard let node = invocation.node else { continue }
      let made = calls.made(by: node, during: history.time(of: entry))
      let effects = made.filter { hasTakenEffect($0) && carries($0, invocation) }
      for (place, first) in effects.enumerated() {
        guard let second = effects[(place + 1)...].first(where: { isAlike($0, first) }),
          let reason = reason(toGiveUp: first, before: second, among: made)
        else { continue }
        guard isAlone(invocation) else {
          doubts += 1
          break
        }
        let sentence =
          """
          \(node) repeated a request for operation \(entry). It sent \(first.words), \(reason), and retried \
          (message \(second.request.id)). Both requests succeeded.
          """
        return AnomalyExplanation(
          causes: [.mistakenTimeout], sentences: [sentence],
          messages: [first.request, first.reply, second.request, second.reply].compactMap { $0?.id },
          headline: sentence)
      }
    }
    return AnomalyExplanation()
  }

  /// The first of some operations that its node reported as failed while a request for it was under way; empty if there is none.
  func falseFailure(among entries: [Int]) -> AnomalyExplanation {
    for entry in entries {
      let invocation = history[history.invocationIndex(of: entry)]
      guard let end = history.completion(of: invocation), end.kind == .fail, let node = end.node,
        !["read", "poll"].contains(end.function),
        let call = calls.made(by: node, during: history.time(of: entry)).last(where: { call in
          hasTakenEffect(call) && call.end.map { $0 > end.time } ?? true && carries(call, invocation)
        })
      else { continue }
      let sentence =
        """
        \(node) told its client at \(end.time.seconds) that operation \(entry) had failed, while its \
        \(call.words) was still unanswered. That request succeeded.
        """
      return AnomalyExplanation(
        causes: [.mistakenTimeout], sentences: [sentence],
        messages: [call.request, call.reply].compactMap { $0?.id },
        headline:
          """
          \(sentence) Reply with error 0 (timeout) instead, which \
          means that the outcome is unknown.
          """
      )
    }
    return AnomalyExplanation()
  }

  /// A request to a node whose answer was lost, and that its sender followed up; empty if there is none. It explains a sum that
  /// is too high on that node. A request that has the excess is preferred.
  func lostAnswer(of node: String, excess: Int) -> AnomalyExplanation {
    let lost = calls.all.filter {
      hasTakenEffect($0) && $0.end == nil && $0.reply?.dropped.isEmpty == false
        && recording.nodes.contains($0.request.source)
    }
    let own = lost.filter { $0.request.destination == node }
    guard let first = own.first(where: { $0.request.fieldTexts.contains("\(excess)") }) ?? own.first,
      let reply = first.reply
    else { return AnomalyExplanation() }
    let later = calls.made(by: first.request.source, during: first.request.sent...Instant(nanoseconds: .max))
      .filter { $0.request.id > reply.id && isAlike($0, first) && $0.arrival != nil }
    // A repetition may have a new number of its own.
    let texts = Set(first.request.fieldTexts)
    func likeness(_ call: RemoteCalls.Call) -> Int { call.request.fieldTexts.count(where: texts.contains) }
    guard let most = later.map(likeness).max(), let second = later.first(where: { likeness($0) == most })
    else {
      return AnomalyExplanation()
    }
    let sentence =
      """
      \(first.request.source) sent \(first.words), the reply was lost (message \(reply.id)), and \
      \(first.request.source) sent another one (message \(second.request.id)).
      """
    return AnomalyExplanation(
      causes: [.mistakenTimeout], sentences: [sentence],
      messages: [first.request.id, reply.id, second.request.id],
      losses: lost.compactMap(\.reply?.id),
      headline:
        "The sum on \(node) is too high by \(excess), after a lost reply. \(sentence)"
    )
  }

  private func hasTakenEffect(_ call: RemoteCalls.Call) -> Bool {
    call.request.type != "read" && call.reply != nil && call.code == nil
  }

  private func isAlike(_ a: RemoteCalls.Call, _ b: RemoteCalls.Call) -> Bool {
    a.request.destination == b.request.destination && a.request.type == b.request.type && a.key == b.key
  }

  /// Whether a request is made for an operation: it changes a number by the operation's amount, or has its last value.
  private func carries(_ call: RemoteCalls.Call, _ invocation: Operation) -> Bool {
    let message = Message(accepted: call.request.line)
    if invocation.function == "add", let from = try? message.integer("from"),
      let to = try? message.integer("to")
    {
      return to != from && to &- from == invocation.value?.integer
    }
    return invocation.lastText.map { arguments.has($0, in: call.request) } ?? false
  }

  /// Whether no other operation of the node with the same last value overlaps, for which a request may be meant instead.
  private func isAlone(_ invocation: Operation) -> Bool {
    let time = history.time(of: invocation.index)
    return !history.spans.contains { other in
      other.invocation != invocation.index && other.start <= time.upperBound
        && other.end ?? time.upperBound >= time.lowerBound
        && history[other.invocation].node == invocation.node
        && history[other.invocation].lastText == invocation.lastText
    }
  }

  /// Why a node did not know that a call had succeeded when it went on, in words; nil if it knew.
  private func reason(
    toGiveUp call: RemoteCalls.Call, before second: RemoteCalls.Call, among made: [RemoteCalls.Call]
  ) -> String? {
    if call.request.received.count > 1 { return "which the network delivered twice" }
    let next = made.first {
      $0.request.destination == call.request.destination
        && $0.request.sent - call.request.sent >= Self.shortestWait
    }
    guard let next, next.request.id <= second.request.id, call.end.map({ $0 > next.request.sent }) ?? true
    else { return nil }
    let answer = call.end.map { "arrived after \(($0 - call.request.sent).short)" } ?? "was lost"
    return "gave up after \((next.request.sent - call.request.sent).short) (the reply \(answer))"
  }
}

extension Operation {
  fileprivate var lastText: String? { value?.decoded().plainTexts.last }
}

extension MessageRecord {
  /// The numbers and strings in the fields of the body, without those of the protocol and of arrays.
  fileprivate var fieldTexts: [String] {
    func texts(in value: JSONValue) -> [String] {
      guard case .object(let fields) = value else { return value.plainText.map { [$0] } ?? [] }
      return fields.flatMap { texts(in: $0.value) }
    }
    guard case .object(let fields) = parsed.body else { return [] }
    return fields.filter { !MessageLayout.protocolKeys.contains($0.key) }.flatMap { texts(in: $0.value) }
  }
}
