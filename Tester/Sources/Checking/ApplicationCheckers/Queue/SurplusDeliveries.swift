import EddyHistory
import EddyVerdicts

/// The deliveries of a queue for which no enqueue is left.
struct SurplusDeliveries {
  struct Finding {
    let message: Int
    /// The delivery, or an ack too many.
    let operation: Int
  }

  private let queue: QueueHistory
  /// Deliveries before any enqueue that can have succeeded.
  private(set) var unexpected: [Finding] = []
  private(set) var duplicated: [Finding] = []

  init(_ queue: QueueHistory) {
    self.queue = queue
    for message in queue.messages.indices { check(message) }
    unexpected.sort { $0.operation < $1.operation }
    duplicated.sort { $0.operation < $1.operation }
  }

  /// The operations, in the order in which they succeeded.
  private func successes(_ operations: [Int]) -> [Call] {
    operations.map { queue.calls[$0] }.filter { $0.outcome == .ok }.sorted { $0.end < $1.end }
  }

  private mutating func check(_ number: Int) {
    let message = queue.messages[number]
    // Nearly all messages are delivered once, after their only enqueue began.
    if message.enqueues.count == 1, message.deliveries.count == 1,
      queue.calls[message.enqueues[0]].outcome != .fail,
      message.enqueues[0] < queue.calls[message.deliveries[0]].end
    {
      return
    }
    let enqueues = message.enqueues.filter { queue.calls[$0].outcome != .fail }
    let (deliveries, acks) = (successes(message.deliveries), successes(message.acks))
    let ends = deliveries.map(\.end)
    // The acks that end a message. One that is sent again for the same delivery ends nothing.
    var endings: [Call] = []
    for ack in acks where endings.count < ends.partitioningIndex(where: { $0 > ack.start }) {
      endings.append(ack)
    }
    var (used, repeats) = (0, 0)
    for delivery in deliveries {
      let copies = enqueues.partitioningIndex { $0 > delivery.end }
      if queue.hasAcks { used = endings.partitioningIndex { $0.end > delivery.start } }
      if copies == 0 {
        unexpected.append(Finding(message: number, operation: delivery.start))
      } else if used >= copies {
        duplicated.append(Finding(message: number, operation: delivery.start))
        repeats += 1
      } else {
        used += 1
      }
    }
    // One process may repeat its ack, but two that finish the same copy have both done its work.
    guard repeats == 0, !enqueues.isEmpty, endings.count > enqueues.count else { return }
    var processes: Set<Int> = []
    for ack in endings.filter({ processes.insert($0.client).inserted }).dropFirst(enqueues.count) {
      duplicated.append(Finding(message: number, operation: ack.start))
    }
  }

  var unexpectedAnomaly: [Anomaly] {
    Anomaly.group(
      "unexpected", .fabricated, unexpected,
      "\(unexpected.count.grouped) deliveries returned a message that was not in the queue."
    ) { finding in
      let delivery = queue.calls[finding.operation]
      let enqueues = queue.messages[finding.message].enqueues.map { queue.calls[$0] }
      let enqueue = enqueues.last { $0.start < delivery.end } ?? enqueues.first
      let reason = enqueue.map {
        $0.start < delivery.end
          ? "but that message's \($0.sentence) failed" : "before that message's \($0.sentence) began"
      }
      return example(
        "The \(delivery.sentence) returned \(queue.names[finding.message]), \(reason ?? "which was never enqueued").",
        [delivery] + (enqueue.map { [$0] } ?? []))
    }
  }

  var duplicatedAnomaly: [Anomaly] {
    Anomaly.group(
      "duplicated", .duplicated, duplicated,
      "In \(duplicated.count.grouped) cases, a message was delivered more times than it was enqueued."
    ) { finding in
      let (message, call) = (queue.messages[finding.message], queue.calls[finding.operation])
      let isAck = call.function == "ack"
      let enqueues = message.enqueues.map { queue.calls[$0] }.filter {
        $0.outcome != .fail && $0.start < call.end
      }
      let others = successes(queue.hasAcks ? message.acks : message.deliveries).filter {
        $0.start != call.start && $0.end < (queue.hasAcks && !isAck ? call.start : call.end)
      }
      let verb = queue.hasAcks ? "acknowledged" : "returned"
      let before = others.prefix(3).map { "the \($0.sentence)" }.enumerated(limit: 3)
      let name = queue.names[finding.message]
      let deliveries = isAck ? successes(message.deliveries).prefix(2) : []
      return example(
        "The \(call.sentence) \(isAck ? verb : "returned") \(name)"
          + (others.isEmpty ? " more than once. " : ", which \(before) had already \(verb). ")
          + (enqueues.count == 1
            ? "The message was enqueued once, \(enqueues[0].place)."
            : "The message had been enqueued \(enqueues.count.grouped) times.")
          + (isAck ? " It was delivered \(message.deliveries.count.grouped) times." : ""),
        [call] + others.prefix(3) + deliveries + enqueues.prefix(2))
    }
  }

  private func example(_ text: String, _ calls: [Call]) -> Anomaly.Example {
    Anomaly.Example(text, operations: calls.map(\.entry))
  }
}
