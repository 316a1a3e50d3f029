import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

/// Which operations a node could know of when it answered another.
///
/// A node can know of an operation once it has received a message that the operation's invocation happened before
/// (Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978). The message need not be about
/// the operation, so only the absence of such a message proves anything.
struct CausalKnowledge {
  /// A client's operation on a node.
  private struct Call {
    /// The index by which the anomaly calls it.
    var number: Int
    var node: String
    /// The events of the invocation, and of the node's answer; nil for an answer that did not arrive.
    var invocation: Int
    var answer: Int?
    /// By event: whether the invocation happened before it.
    var future: [Bool]
    /// Whether it only asks, so that there is nothing to know of it.
    var isRead: Bool
  }

  private let trace: Trace
  private var recording: Recording { trace.recording }

  /// The maximum number of operations that are compared with one another, and that of sentences.
  private static let limit = 3

  init(_ trace: Trace) { self.trace = trace }

  /// An account of what the nodes in an example of an anomaly could know.
  func account(of example: Anomaly.Example) -> AnomalyExplanation {
    example.concernsWholeRun
      ? account(ofSum: example.operations[0])
      : account(of: example.operations.filter { !example.witnesses.contains($0) })
  }

  /// Says which of some operations on different nodes a node could not know of when it answered another. If each was
  /// possibly known: which of them overlapped.
  ///
  /// - Complexity: O(events).
  private func account(of operations: [Int]) -> AnomalyExplanation {
    var calls: [Call] = []
    for call in operations.lazy.compactMap(call)
    where !calls.contains(where: { $0.invocation == call.invocation }) {
      calls.append(call)
      if calls.count == Self.limit { break }
    }
    let wrong = calls.first?.invocation
    calls.sort { $0.invocation < $1.invocation }
    let pairs = calls.enumerated().flatMap { index, later in
      calls[..<index].filter { $0.node != later.node }.map { (earlier: $0, later: later) }
    }
    // Only of two that overlap may the earlier one's node be the one that did not know.
    let unaware = pairs.flatMap { pair in
      [(pair.later, pair.earlier)] + (overlap(pair) == nil ? [] : [(pair.earlier, pair.later)])
    }.filter { !$1.isRead && !couldKnow($0, of: $1) }
    var account = AnomalyExplanation()
    // What the node with the wrong answer did not know matters most.
    let own = unaware.filter { $0.0.invocation == wrong }
    for (one, other) in (own.isEmpty ? unaware : own).prefix(Self.limit) {
      add(one, missed: other, to: &account)
    }
    if let (one, other) = own.first, isFinalTransaction(one.number) {
      // The write had time to arrive, and a node that must stay available cannot wait for others.
      account.headline =
        "\(one.node) never learned about the `txn` request on \(other.node) (operation \(other.number))."
    } else if let (one, other) = own.first ?? unaware.first, let source = narrowSource(of: one) {
      let history = recording.history
      account.headline =
        """
        \(one.node) answered the `\(history[one.number].function)` request (operation \(one.number)) \
        \(source). \(one.node) could not yet have known about the `\(history[other.number].function)` \
        request on \(other.node) (operation \(other.number)).
        """
    }
    // The wrong answer may be right for its node, if too few nodes had the operation that it misses.
    if account.headline == nil, let (one, other) = own.last, overlap((other, one)) == nil,
      let source = narrowSource(of: other)
    {
      account.headline =
        """
        \(other.node) acknowledged the `\(recording.history[other.number].function)` request (operation \
        \(other.number)) \(source). \(one.node) could not have known about that operation when it \
        answered operation \(one.number).
        """
    }
    guard unaware.isEmpty else { return account }
    account.sentences = pairs.filter { !$0.earlier.isRead }.compactMap(overlap)
    return account
  }

  /// From when to when two operations overlapped, in words; nil if the first was answered before the second began.
  private func overlap(_ pair: (earlier: Call, later: Call)) -> String? {
    let (earlier, later) = pair
    guard let answer = earlier.answer, answer > later.invocation else { return nil }
    let end = min(answer, later.answer ?? answer)
    let (from, to) = (trace.events[later.invocation].time.seconds, trace.events[end].time.seconds)
    let when = from == to ? "At \(from)" : "From \(from) to \(to)"
    return "\(when), operation \(earlier.number) and operation \(later.number) overlapped."
  }

  /// Says why a node answered a read of a counter without some acknowledged adds: it could not know of them, or messages
  /// to it were lost.
  ///
  /// - Complexity: O(events).
  private func account(ofSum read: Int) -> AnomalyExplanation {
    guard let read = call(read), let answer = read.answer else { return AnomalyExplanation() }
    let past = trace.cone(.past, of: [answer])
    let history = recording.history
    let unknown = history.clientEntries.filter { add in
      add.kind == .invoke && add.function == "add" && add.value?.description != "0"
        && history.span(at: add.index).outcome == .ok
        && trace.eventOfEntry[add.index].map { !past[$0] } ?? false
    }
    var account = AnomalyExplanation()
    for add in unknown.prefix(Self.limit).compactMap({ call($0.index) }) {
      self.add(read, missed: add, to: &account)
    }
    guard !unknown.isEmpty else { return losses(to: read.node) }
    let reason =
      account.losses.isEmpty
      ? "No chain of messages led from that add to its final read."
      : "The messages that could have told it were lost."
    account.headline =
      """
      \(read.node) never learned about \(unknown.count.counted("acknowledged add")), such as \
      operation \(unknown[0].index). \(reason)
      """
    let rest = unknown.count - Self.limit
    if rest > 0 {
      account.sentences.append(
        "\(read.node) also could not have known about \(rest.counted("more acknowledged add")).")
    }
    if let difference = difference(to: read, besides: unknown), difference != 0 {
      account.sentences.append("Apart from those adds, its total is still short by \(difference).")
    }
    return account
  }

  /// The sum of all acknowledged adds except some, minus the sum read; nil if the outcome of an add is unknown.
  private func difference(to read: Call, besides unknown: [Operation]) -> Int? {
    let history = recording.history
    let adds = history.clientEntries.filter { $0.kind == .invoke && $0.function == "add" }
    guard adds.allSatisfy({ [.ok, .fail].contains(history.span(at: $0.index).outcome) }),
      let result = history[read.number].value?.integer
    else { return nil }
    func sum(_ adds: [Operation]) -> Int { adds.reduce(0) { $0 &+ ($1.value?.integer ?? 0) } }
    return sum(adds.filter { history.span(at: $0.index).outcome == .ok }) &- sum(unknown) &- result
  }

  private func losses(to node: String) -> AnomalyExplanation {
    let lost = recording.messages.filter {
      $0.destination == node && $0.received.isEmpty && !$0.dropped.isEmpty
        && recording.nodes.contains($0.source)
    }
    guard !lost.isEmpty else { return AnomalyExplanation() }
    let named = lost.prefix(Self.limit)
    let list = named.map { "message \($0.id) (`\($0.type)`, \($0.dropped[0].reason.words))" }
    let rest = lost.count > named.count ? " and \(lost.count - named.count) more" : ""
    let sentence =
      "\(lost.count.counted("message")) to \(node) did not arrive: \(list.joined(separator: ", "))\(rest)."
    return AnomalyExplanation(
      causes: [.lostMessage], sentences: [sentence], messages: named.map(\.id), losses: lost.map(\.id))
  }
}

extension CausalKnowledge {
  private func call(_ number: Int) -> Call? {
    guard let exchange = trace.exchange(of: number) else { return nil }
    return Call(
      number: number, node: exchange.node, invocation: exchange.invocation, answer: exchange.answer,
      future: trace.cone(.future, of: [exchange.invocation]),
      isRead: ["read", "poll"].contains(recording.history[number].function) || isFinalTransaction(number))
  }

  /// Whether an operation is one of the transactions that read all keys at the end.
  private func isFinalTransaction(_ number: Int) -> Bool {
    let entry = recording.history[number]
    return entry.isFinal && entry.function == "txn"
  }

  /// On whom a node relied for an answer, in words, if that was no service and no majority of the nodes; else nil. Those count
  /// that heard of the operation, and of which the node heard again before it answered.
  private func narrowSource(of call: Call) -> String? {
    guard let answer = call.answer else { return nil }
    let past = trace.cone(.past, of: [answer])
    let lanes = (call.invocation..<answer).filter { call.future[$0] && past[$0] }.map {
      trace.events[$0].lane
    }.uniqued()
    let others = lanes.filter { !trace.isClient($0) }.map { trace.lanes[$0].name }.filter { $0 != call.node }
    if others.isEmpty {
      return "from its local state, without waiting for another node or a Maelstrom service"
    }
    let count = recording.nodes.count
    guard others.allSatisfy(recording.nodes.contains), 2 * (others.count + 1) <= count else { return nil }
    return
      """
      after a response from only \(others.sorted().enumerated(limit: 4)) (\(others.count + 1) of \
      \(count) nodes is not a majority)
      """
  }

  private func couldKnow(_ later: Call, of earlier: Call) -> Bool {
    later.answer.map { earlier.future[$0] } ?? true
  }

  /// Adds that one operation's node could not know of another operation, with the first message that could have told it.
  private func add(_ later: Call, missed earlier: Call, to account: inout AnomalyExplanation) {
    guard let answer = later.answer else { return }
    let node = trace.events[answer].lane
    let carriers = recording.messages.indices.filter {
      trace.sends[$0] < answer && earlier.future[trace.sends[$0]] && trace.links[$0].to == node
        && !trace.isClient(trace.links[$0].from) && Self.canTell(recording.messages[$0])
    }
    let first = carriers.min { (trace.arrival(of: $0) ?? .max, $0) < (trace.arrival(of: $1) ?? .max, $1) }
    // An operation with a greater number seems to follow the answer, so the sentence gives its start.
    let begin =
      earlier.number > later.number
      ? ", which started at \(trace.events[earlier.invocation].time.seconds)," : ""
    let evidence =
      first.map { fate(of: recording.messages[$0]) } ?? "no message had been sent to it since that operation"
    account.sentences.append(
      """
      \(later.node) could not have known about operation \(earlier.number)\(begin) when it answered operation \
      \(later.number): \(evidence).
      """)
    account.messages += first.map { [recording.messages[$0].id] } ?? []
    account.losses += carriers.filter { trace.arrival(of: $0) == nil }.map { recording.messages[$0].id }
  }

  /// Whether a message may bring news of an operation. An error does not, nor what only opens or ends a connection.
  private static func canTell(_ message: MessageRecord) -> Bool {
    message.type != "error" && !message.type.hasPrefix("tcp ")
  }

  private func fate(of message: MessageRecord) -> String {
    let name = "message \(message.id) (`\(message.type)`)"
    if let time = message.received.first { return "\(name) arrived at \(time.seconds)" }
    return message.dropped.first.map { "\(name) was lost (\($0.reason.words))" }
      ?? "\(name) was still in flight"
  }
}
