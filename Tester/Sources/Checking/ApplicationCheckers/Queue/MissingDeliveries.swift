import EddyHistory
import EddyVerdicts

/// The messages that a queue accepted and did not deliver.
struct MissingDeliveries {
  private struct Finding {
    let message: Int
    let enqueue: Int
    /// The index by which the message was in the queue.
    let since: Int
  }

  private let queue: QueueHistory
  /// The operation that saw the queue drained; nil if none did.
  private var drain: Call?
  /// A delivery which shows that the queue was not empty when it last seemed so.
  private var refutation: Call?
  /// Enqueued before the queue was drained.
  private var missing: [Finding] = []
  /// They may still be in the queue.
  private var waiting: [Finding] = []
  /// The operations of unknown outcome that may have taken missing messages, and how many they can have taken.
  private var takers: [Int] = []
  private var allowance = 0
  /// The number of those dequeues that the order of deliveries needs, so that they cannot have taken a missing message.
  var redeliveryCount = 0

  var undeliveredCount: Int { missing.count + waiting.count }

  /// The number of dequeues with an unknown outcome that the missing messages leave for other explanations.
  var spareCount: Int {
    missing.isEmpty || queue.hasAcks || missing.count > allowance ? .max : allowance - missing.count
  }

  init(_ queue: QueueHistory) {
    self.queue = queue
    refutation = queue.lastEmpty.flatMap(refutation)
    drain = refutation == nil ? queue.lastEmpty : nil
    // At the end of a test the queue has had the time to take back what consumers took and did not acknowledge.
    let isSettled = drain.map(Self.isLast) ?? false
    if let drain {
      // A test may repeat its drain, and a repetition that timed out may have received what the drain missed.
      let takesForGood = { (start: Int) in
        Self.isLast(queue.calls[start]) || start < drain.end && (!queue.hasAcks || !isSettled)
      }
      let drains = queue.unknownDrains.filter(takesForGood)
      takers = drains + queue.unknownDequeues.filter(takesForGood)
      allowance = drains.isEmpty ? takers.count : .max
    }
    for (number, message) in queue.messages.enumerated() {
      let taken = message.deliveries.count
      let done =
        queue.hasAcks ? min(taken, message.acks.count + message.deliveries.count(where: isKept)) : taken
      guard done < message.enqueues.count else { continue }
      for (place, finding) in copies(of: number).enumerated().dropFirst(done) {
        let isDrained = drain.map { finding.since < $0.start } ?? false
        if isDrained, isSettled || place >= taken { missing.append(finding) } else { waiting.append(finding) }
      }
    }
    missing.sort { $0.enqueue < $1.enqueue }
    waiting.sort { $0.enqueue < $1.enqueue }
  }

  /// The copies of a message that are known to have been in the queue, the oldest first.
  private func copies(of number: Int) -> [Finding] {
    let message = queue.messages[number]
    let enqueues = message.enqueues.map { queue.calls[$0] }
    let acknowledged = enqueues.filter { $0.outcome == .ok }.sorted { $0.end < $1.end }
    // A delivery proves that an enqueue with an unknown outcome took effect.
    if acknowledged.isEmpty, let enqueue = enqueues.first(where: { $0.outcome != .fail }),
      let delivered = message.deliveries.map({ queue.calls[$0].end }).filter({ $0 > enqueue.start }).min()
    {
      return [Finding(message: number, enqueue: enqueue.start, since: delivered)]
    }
    return acknowledged.map { Finding(message: number, enqueue: $0.start, since: $0.end) }
  }

  /// Whether the operation belongs to the end of a test.
  private static func isLast(_ call: Call) -> Bool { call.isFinal || call.function == "drain" }

  /// Whether a delivery needs no ack: it belongs to the end of the test, or had not ended when the queue was drained.
  private func isKept(_ delivery: Int) -> Bool {
    let call = queue.calls[delivery]
    return Self.isLast(call) || drain.map { Self.isLast($0) && call.end > $0.start } ?? false
  }

  /// The first delivery of a message that was in the queue during all of an operation that found it empty.
  private func refutation(of empty: Call) -> Call? {
    queue.messages.first { message in
      let enqueues = message.enqueues.map { queue.calls[$0] }.filter { $0.outcome != .fail }
      return message.deliveries.first ?? -1 > empty.end && !enqueues.isEmpty
        && enqueues.allSatisfy { $0.end < empty.start }
    }.map { queue.calls[$0.deliveries[0]] }
  }

  var anomaly: [Anomaly] {
    guard let drain, missing.count > allowance else { return [] }
    let excuse =
      "\(missing.count.counted("message")) \(missing.count == 1 ? "is" : "are") missing, and "
      + "\(takers.count.counted("dequeue")) with an unknown outcome can explain at most \(allowance.grouped) of them."
    let count = missing.count - allowance
    // If it is not known which are lost, the proof is one more message than can have been taken.
    let examples = missing.prefix(min(count, Anomaly.exampleLimit)).map { finding in
      var example = explain(finding, drain)
      guard allowance > 0 else { return example }
      let others = missing.prefix(allowance + 1).map(\.enqueue).filter { $0 != finding.enqueue }
      example.operations += (others + takers).prefix(Anomaly.operationLimit - 3).map { queue.calls[$0].entry }
      if count == 1 { example.remarks.append(excuse) }
      example.concernsWholeRun = true
      return example
    }
    let diagnosis =
      allowance > 0
      ? "At least \(count.grouped) messages were lost. \(excuse)"
      : "\(count.grouped) messages were enqueued but never \(queue.hasAcks ? "acknowledged" : "delivered"), "
        + "although the queue was drained."
    return [
      Anomaly(
        "lost", .lost, count: count, count == 1 ? examples[0].explanation : diagnosis, examples: examples)
    ]
  }

  private func explain(_ finding: Finding, _ drain: Call) -> Anomaly.Example {
    let (message, enqueue) = (queue.messages[finding.message], queue.calls[finding.enqueue])
    let copies = message.enqueues.count { queue.calls[$0].outcome == .ok }
    let taker = copies <= 1 ? message.deliveries.last.map { queue.calls[$0] } : nil
    let fate =
      copies > 1
      ? "The message was enqueued \(copies.grouped) times but \(queue.hasAcks ? "acknowledged" : "delivered") fewer times."
      : taker.map { "The \($0.sentence) received the message, but it was never acknowledged or redelivered." }
        ?? "The message was never delivered."
    return Anomaly.Example(
      "The \(drain.sentence) \(drain.function == "drain" ? "left" : "found") the queue empty after "
        + "message \(queue.names[finding.message]) had been enqueued \(enqueue.place). \(fate)",
      operations: [drain.entry, enqueue.entry] + (taker.map { [$0.entry] } ?? []), value: enqueue.argument)
  }

  /// Why it is not known whether messages are lost; nil if it is known.
  var reasonForUnknown: String? {
    guard let first = waiting.first else { return reasonIfDrainTimedOut ?? reasonIfLastDequeueTimedOut }
    let cause =
      if let refutation, let empty = queue.lastEmpty {
        "The \(empty.sentence) found the queue empty, "
          + "but the \(refutation.sentence) then returned an older message."
      } else if let drain, first.since < drain.start {
        "That message was delivered but not acknowledged, and the last empty dequeue is not marked as final."
      } else if let poll = queue.lastEmptyPoll, first.since < poll.start {
        "The \(poll.sentence) found nothing, but it is not marked as final, and the test continued after it."
      } else {
        "No later operation found the queue empty."
      }
    return
      "\(waiting.count.counted("message")) may still be in the queue, such as \(queue.names[first.message]), "
      + "enqueued \(queue.calls[first.enqueue].place). \(cause) End the test with a `drain`, or with final dequeues "
      + "until one returns null."
  }

  /// A drain with an unknown outcome excuses any number of missing messages.
  private var reasonIfDrainTimedOut: String? {
    guard allowance == .max, !missing.isEmpty, let drain = takers.first else { return nil }
    return
      "no consumer received \(missing.count.counted("message")), which may be lost. The "
      + "\(queue.calls[drain].sentence) has an unknown outcome, so it may have taken them. "
      + "Drain the queue with single `dequeue` operations, so that a timeout hides at most one message."
  }

  /// A final dequeue that began after the queue was found empty excuses a message only if the queue was not empty.
  private var reasonIfLastDequeueTimedOut: String? {
    guard let drain, !missing.isEmpty, missing.count <= allowance,
      missing.count + redeliveryCount > takers.count(where: { $0 < drain.end }), let last = takers.last,
      last >= drain.end
    else { return nil }
    return
      "no consumer received \(missing.count.counted("message")), which may be lost. The \(drain.sentence) found the queue "
      + "empty, but the later \(queue.calls[last].sentence) has an unknown outcome, so it may have received a message."
  }

  var remark: Diagnostic? {
    guard reasonIfLastDequeueTimedOut == nil, !missing.isEmpty, missing.count <= allowance, allowance < .max
    else { return nil }
    return
      Diagnostic.note(
        .possiblyDequeued,
        "No consumer received \(missing.count.counted("message")), "
          + "which operations with an unknown outcome may have removed from the queue.")
  }
}
