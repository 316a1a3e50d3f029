import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

/// Explains why a node makes no progress, from the first operations after which a function never succeeded on it.
final class Standstill {
  private let recording: Recording
  private let calls: RemoteCalls
  private var history: History { recording.history }
  /// The completions without success after which none of the same node and function had any, in order.
  private let failures: [Operation]

  /// The number of such operations that are examined.
  private static let limit = 200
  /// The number of times that a message must be passed on to be taken for one without end.
  private static let shortestCircle = 6

  /// - Parameter ignoresFaults: Whether to leave out the operations that a fault may have touched, because no fault is the
  ///   cause.
  /// - Complexity: O(length of the history).
  init(_ recording: Recording, _ calls: RemoteCalls, ignoresFaults: Bool) {
    self.recording = recording
    self.calls = calls
    let (history, faults) = (recording.history, recording.history.faults)
    let kinds = history.entryLabels.map { [$0.node, $0.function] }
    var lastSuccess: [[String?]: Int] = [:]
    for span in history.spans where span.outcome == .ok { lastSuccess[kinds[span.label]] = span.invocation }
    failures = Array(
      history.spans.lazy.filter { $0.outcome != .ok && $0.invocation > lastSuccess[kinds[$0.label]] ?? -1 }
        .compactMap { $0.completion.map { history[$0] } }
        .filter { end in end.node.map { !faults.stop($0, during: history.time(of: end.index)) } ?? false }
        .filter { end in !ignoresFaults || !faults.contains { $0.overlaps(history.time(of: end.index)) } }
        .prefix(Self.limit))
  }

  /// An error of a service that a node gave its client as its own; nil if there is none. To the client of a register or of a
  /// transaction it may be the right answer.
  var passedError: Anomaly.Example? {
    guard history.clientFunctions.isDisjoint(with: ["write", "cas"]) else { return nil }
    for end in failures {
      guard let node = end.node, let code = request(of: end)?.code, end.error?.name != "txn-conflict",
        let call = calls.made(by: node, during: history.time(of: end.index)).last(where: { $0.code == code }),
        !recording.nodes.contains(call.request.destination), let reply = call.reply
      else { continue }
      let advice =
        switch code {
        case RPCError.keyDoesNotExist().code:
          " A key does not exist until it is first written. Treat this error as the initial value."
        case RPCError.preconditionFailed().code:
          " The key had another value than `from`. Read the key again and retry."
        default: ""
        }
      let key = call.key.map { " of \($0.excerpt)" } ?? ""
      return cause(
        """
        \(node) got an error from \(reply.source), and sent its client the same code. Its `\(call.request.type)`\(key) \
        failed with error \(code), \(end.error?.name ?? "") (message \(reply.id)). The client's \
        `\(end.function)` failed with the same error at \(end.time.seconds) (operation \
        \(end.index)).\(advice)
        """, end, [call.request, reply])
    }
    return nil
  }

  /// The first operation that timed out, with what its node was waiting for; nil if there is none.
  var unanswered: Anomaly.Example? {
    guard let end = failures.first(where: { ["net-timeout", "timeout"].contains($0.error?.name) }),
      let node = end.node,
      let asked = request(of: end), let arrival = asked.arrival
    else { return nil }
    let outcome =
      asked.reply.map {
        $0.sent > end.time ? "did not reply until \($0.sent.seconds)" : "replied at \($0.sent.seconds)"
      }
      ?? "never replied"
    let head =
      "\(node) received `\(asked.request.type)` at \(arrival.seconds) (operation \(history.invocationIndex(of: end.index))) and \(outcome)."
    let messages = recording.messages(during: arrival...max(arrival, end.time))
    if let circle = circle(from: node, among: messages) {
      let nodes = circle.map(\.source).uniqued().enumerated(limit: 5)
      return cause(
        """
        \(nodes) passed around the same `\(circle[0].type)` \
        \(circle.count.grouped) times, starting with message \(circle[0].id). \(head)
        """, end, [asked.request] + circle.prefix(Self.shortestCircle))
    }
    let made = calls.made(by: node, during: history.time(of: end.index))
    if let (last, sentence) = retries(among: made) {
      return cause("\(head) \(sentence)", end, [asked.request, last.request])
    }
    // If the node never replied, the calls may serve other operations. A run does not wait for a late final reply.
    if asked.reply != nil || end.isFinal, let sentence = roundTrips(among: made, from: arrival, to: end.time)
    {
      return cause("\(head) \(sentence)", end, [asked.request])
    }
    if let call = made.first(where: { call in call.end.map { $0 > end.time } ?? true }) {
      return cause("\(head) \(fate(of: call, among: made))", end, [asked.request, call.request])
    }
    if asked.reply == nil,
      let call = made.first(where: { $0.request.id > asked.request.id && $0.request.sent >= arrival }),
      call.request.sent - arrival <= .milliseconds(5), let reply = call.reply, let time = call.end,
      isEverAnswered(asked.request.type),
      !messages.contains(where: { $0.id > reply.id && $0.source == node && $0.destination == end.client })
    {
      let sentence =
        "The node then sent \(call.words), and the reply arrived at \(time.seconds) (message \(reply.id)). "
        + "The node sent the client nothing between that reply and the timeout."
      return cause("\(head) \(sentence)", end, [asked.request, call.request, reply])
    }
    return cause("\(head) \(activity(after: asked.request, made, messages))", end, [asked.request])
  }

  /// The last of a node's refused attempts at one request, with a sentence; nil if there are at most three.
  private func retries(among made: [RemoteCalls.Call]) -> (last: RemoteCalls.Call, sentence: String)? {
    var attempts: [RemoteCalls.Call] = []
    let refused = made.filter { $0.code != nil }
    let byRequest = Dictionary(grouping: refused) {
      [$0.request.type, $0.key?.description, $0.code?.description]
    }
    let repeated = byRequest.values.max { ($0.count, $0[0].request.id) < ($1.count, $1[0].request.id) } ?? []
    // A missing key is an ordinary answer, such as the end of a log, unless the node does little else than ask for it.
    if repeated.first?.code == RPCError.keyDoesNotExist().code, repeated.count * 3 < made.count { return nil }
    for call in repeated {
      // An attempt follows the refusal of the one before.
      if let last = attempts.last, last.end.map({ $0 > call.request.sent }) ?? true { continue }
      attempts.append(call)
    }
    guard attempts.count > 3, let last = attempts.last, let code = last.code else { return nil }
    let key = last.key.map { " for \($0.excerpt)" } ?? ""
    return (
      last,
      """
      In the meantime, \(attempts.count.grouped) of its requests failed one after another with error \
      \(code). The last request was \(last.words)\(key).
      """
    )
  }

  /// A sentence on calls that were each quick, but together fill the time of an operation; nil if they do not.
  private func roundTrips(among made: [RemoteCalls.Call], from start: Instant, to end: Instant) -> String? {
    var (count, total, busyUntil) = (0, Duration.zero, start)
    for call in made where call.request.sent < end {
      guard let reply = call.end, reply - call.request.sent < (end - start) / 4 else { return nil }
      guard call.request.sent >= busyUntil else { continue }
      count += 1
      total += reply - call.request.sent
      busyUntil = reply
    }
    guard count > 0, total > (end - start) * 3 / 4 else { return nil }
    return """
      In the meantime, the node made \(count.grouped) round trips one after another, with a latency of \
      \((total / count).short) on average.
      """
  }

  /// What a node did after a request, if it was waiting for no call.
  private func activity(
    after request: MessageRecord, _ made: [RemoteCalls.Call], _ messages: ArraySlice<MessageRecord>
  ) -> String {
    guard isEverAnswered(request.type) else {
      return "No node ever replied to any `\(request.type)` request."
    }
    guard made.isEmpty else {
      return
        "In the meantime, the node sent \(made.count.counted("request")) and got a reply to each."
    }
    guard let next = firstMessage(of: request.destination, among: messages) else {
      return "In the meantime, the node sent nothing to other nodes."
    }
    return "The node's next message to a node was `\(next.type)` to \(next.destination) (message \(next.id))."
  }

  private func isEverAnswered(_ type: String) -> Bool {
    calls.all.contains { $0.request.type == type && $0.reply != nil }
  }

  /// The first message from a node to a node.
  private func firstMessage(of node: String, among messages: ArraySlice<MessageRecord>) -> MessageRecord? {
    messages.first { $0.source == node && recording.nodes.contains($0.destination) }
  }

  /// The hops of a node's first message, if each receiver passed it on at once and it came back to some; else nil.
  private func circle(from node: String, among messages: ArraySlice<MessageRecord>) -> [MessageRecord]? {
    guard let first = firstMessage(of: node, among: messages) else { return nil }
    var hops = [first]
    for message in messages where message.id > first.id && message.type == first.type {
      guard let last = hops.last, let arrival = last.received.first else { break }
      if message.source == last.destination, (arrival...arrival + .milliseconds(10)).contains(message.sent),
        Message(accepted: message.line).fieldValues == Message(accepted: first.line).fieldValues
      {
        hops.append(message)
      }
    }
    return hops.count >= max(Self.shortestCircle, recording.nodes.count + 1) ? hops : nil
  }

  /// Conflicts of transactions while no other one was running and before any fault, which suggest a lock that was not released.
  /// Nil unless there are three, and they are a quarter of all conflicts.
  var idleRefusal: Anomaly.Example? {
    let (spans, faults) = (Array(history.spans), history.faults)
    var (busyUntil, refused, alone) = (-1, 0, [Operation]())
    for (span, next) in zip(spans, spans.dropFirst().map(\.invocation) + [.max]) {
      defer { busyUntil = max(busyUntil, span.completion ?? .max) }
      guard span.outcome == .fail, let completion = span.completion,
        history[completion].error?.name == "txn-conflict"
      else { continue }
      refused += 1
      let time = history.time(of: completion)
      if busyUntil < span.invocation, completion < next,
        !faults.contains(where: { $0.start <= time.upperBound })
      {
        alone.append(history[completion])
      }
    }
    guard alone.count >= 3, 4 * alone.count >= refused else { return nil }
    return cause(
      """
      \(refused.counted("transaction")) failed with txn-conflict, \(alone.count.grouped) of them \
      while no other transaction was running. The first of those failed \(alone[0].whereAndWhen).
      """, alone[0], [])
  }

  /// Why a node had no answer to a call.
  private func fate(of call: RemoteCalls.Call, among made: [RemoteCalls.Call]) -> String {
    let (type, callee) = (call.request.type, call.request.destination)
    let tries = made.count { $0.request.type == type && $0.request.destination == callee }
    let again =
      tries > 1
      ? "The node sent \(tries.grouped) requests of this type in the meantime."
      : "The node did not retry before the timeout."
    let head = "The node had sent \(call.words)"
    if call.arrival == nil, let drop = call.request.dropped.first {
      return "\(head), which was lost (\(drop.reason.words)). \(again)"
    }
    guard let reply = call.reply else {
      let scope = isEverAnswered(type) ? "" : " Nothing in this run ever replied to any `\(type)` request."
      return "\(head), which \(callee) never answered.\(scope)"
    }
    if let time = call.end { return "\(head), but the reply did not arrive until \(time.seconds)." }
    let reason = reply.dropped.first.map { "was lost (\($0.reason.words))" } ?? "did not arrive"
    return "\(head), but the reply \(reason). \(again)"
  }

  /// The last request of a client's operation.
  private func request(of end: Operation) -> RemoteCalls.Call? {
    guard let client = end.client else { return nil }
    let made = calls.made(by: client, during: history.time(of: end.index))
    // The next operation may begin at the instant at which this one ends.
    return made.last { $0.request.sent < end.time } ?? made.first
  }

  private func cause(_ sentence: String, _ end: Operation, _ messages: [MessageRecord]) -> Anomaly.Example {
    var example = Anomaly.Example(sentence, operations: [end.index])
    example.messages = messages.map(\.id)
    return example
  }
}

extension Recording {
  /// The messages that were sent in a span of time. O(log n + their number).
  fileprivate func messages(during span: ClosedRange<Instant>) -> ArraySlice<MessageRecord> {
    messages[messages.partitioningIndex { $0.sent >= span.lowerBound }...].prefix {
      $0.sent <= span.upperBound
    }
  }
}
