import EddyHistory
import EddyVerdicts

/// Compares the order of a queue's deliveries with the order of its enqueues.
///
/// Only first deliveries count, and only messages that were enqueued once. A message is *overtaken* if a message that
/// was enqueued later is delivered first. That is legal only if a dequeue with an unknown outcome had taken the older
/// message, which the queue then redelivered or never delivered again. Each such dequeue excuses one message.
struct DeliveryOrder {
  /// The way of a message through the queue. Times are indices of the history, and `Int.max` stands for never.
  private struct Passage {
    let message: Int
    let enqueueStart, enqueueEnd: Int
    /// The invocations of the delivery that began first, and of the delivery that ended first.
    var firstToBegin = Int.max, firstToEnd = Int.max
    var deliveryEnd = Int.max
    var positionInDrain = 0

    var isDelivered: Bool { deliveryEnd < .max }

    /// Whether it was delivered before another message, or the same drain lists it first.
    func precedes(_ other: Passage) -> Bool {
      isDelivered && firstToBegin == other.firstToBegin
        ? positionInDrain < other.positionInDrain : deliveryEnd < other.firstToBegin
    }
  }

  private typealias Pair = (newer: Passage, older: Passage)

  private let queue: QueueHistory
  /// In the order of the enqueues' invocations.
  private var passages: [Passage] = []
  /// The overtaken messages that nothing excuses, each with the first message that overtook it.
  private var overtaken: [Pair] = []
  /// The overtaken messages that took a dequeue with an unknown outcome as their excuse.
  private var excusedCount = 0
  /// The number of dequeues with an unknown outcome that explain a message which was delivered late.
  private(set) var redeliveryCount = 0
  /// Whether a dequeue could excuse an overtaken message, if missing messages did not need it.
  private var isShortOfDequeues = false
  /// Two messages that one drain lists in the wrong order.
  private var reversedInDrain: Pair?
  /// The number of messages that were delivered in the correct order relative to another message.
  private var comparedCount = 0

  /// - Parameters:
  ///   - redelivers: Whether a message may come again after a dequeue with an unknown outcome took it.
  ///   - includesUndelivered: Whether a message that never arrived cannot have been lost.
  ///   - spareCount: The number of dequeues with an unknown outcome that are not needed to explain missing messages.
  /// - Complexity: O(n log n).
  init(_ queue: QueueHistory, redelivers: Bool, includesUndelivered: Bool, spareCount: Int) {
    self.queue = queue
    passages = queue.messages.indices.compactMap(passage).filter { $0.isDelivered || includesUndelivered }
      .sorted { $0.enqueueStart < $1.enqueueStart }
    let excused = excuse(overtakings, redeliveries: redelivers ? spareCount : nil)
    countCompared(without: excused)
  }

  private func passage(of number: Int) -> Passage? {
    let message = queue.messages[number]
    let enqueues = message.enqueues.lazy.map { queue.calls[$0] }.filter { $0.outcome != .fail }
    guard enqueues.count == 1, let enqueue = enqueues.first else { return nil }
    var passage = Passage(message: number, enqueueStart: enqueue.start, enqueueEnd: enqueue.end)
    if let first = message.deliveries.lazy.map({ queue.calls[$0] }).min(by: { $0.end < $1.end }) {
      passage.firstToBegin = message.deliveries[0]
      passage.firstToEnd = first.start
      passage.deliveryEnd = first.end
      passage.positionInDrain = message.positionInDrain
    }
    return passage
  }

  /// By passage: the later passage, or itself, that is best by some order.
  private func bestFromEach(_ isBetter: (Passage, Passage) -> Bool) -> [Int] {
    var best = Array(passages.indices)
    for index in passages.indices.reversed().dropFirst()
    where isBetter(passages[best[index + 1]], passages[index]) {
      best[index] = best[index + 1]
    }
    return best
  }

  /// The first passage whose enqueue began after this passage's enqueue had ended; nil if there is none.
  private func firstNewer(than passage: Passage) -> Int? {
    let index = passages.partitioningIndex { $0.enqueueStart > passage.enqueueEnd }
    return index < passages.count ? index : nil
  }

  /// The overtaken messages, in the order in which they were overtaken.
  private var overtakings: [Pair] {
    let fastest = bestFromEach { ($0.deliveryEnd, $0.positionInDrain) < ($1.deliveryEnd, $1.positionInDrain) }
    return passages.compactMap { older in
      guard let newer = firstNewer(than: older).map({ passages[fastest[$0]] }),
        newer.precedes(older)
      else { return nil }
      return (newer, older)
    }.sorted { ($0.newer.deliveryEnd, $0.older.enqueueStart) < ($1.newer.deliveryEnd, $1.older.enqueueStart) }
  }

  /// Gives each overtaken message a dequeue with an unknown outcome that began in time. Returns the excused messages.
  ///
  /// - Parameter redeliveries: How many messages may have been taken and delivered again; nil if the queue never does that.
  private mutating func excuse(_ pairs: [Pair], redeliveries: Int?) -> Set<Int> {
    var excused: Set<Int> = []
    var dequeues = queue.unknownDequeues[...]
    var redeliveriesLeft = redeliveries ?? 0
    for pair in pairs {
      let (deadline, isDelivered) = (pair.newer.deliveryEnd, pair.older.isDelivered)
      if queue.unknownDrains.first ?? .max < deadline, redeliveries != nil || !isDelivered {
        excused.insert(pair.older.message)
      } else if dequeues.first ?? .max < deadline, redeliveriesLeft > 0 || !isDelivered {
        dequeues.removeFirst()
        excused.insert(pair.older.message)
        excusedCount += 1
        if isDelivered {
          redeliveriesLeft -= 1
          redeliveryCount += 1
        }
      } else if pair.newer.firstToBegin == pair.older.firstToBegin {
        reversedInDrain = reversedInDrain ?? pair
      } else {
        if redeliveries != nil, dequeues.first ?? .max < deadline { isShortOfDequeues = true }
        overtaken.append(pair)
      }
    }
    return excused
  }

  /// Counts the messages that left the queue before a newer message, or after an older message.
  private mutating func countCompared(without excused: Set<Int>) {
    passages.removeAll { !$0.isDelivered || excused.contains($0.message) }
    let slowest = bestFromEach {
      ($0.firstToBegin, $0.positionInDrain) > ($1.firstToBegin, $1.positionInDrain)
    }
    var older = passages.sorted { $0.enqueueEnd < $1.enqueueEnd }[...]
    var fastestOlder: Passage?
    for passage in passages {
      while let next = older.first, next.enqueueEnd < passage.enqueueStart {
        let best = fastestOlder.map { ($0.deliveryEnd, $0.positionInDrain) } ?? (.max, 0)
        if (next.deliveryEnd, next.positionInDrain) < best { fastestOlder = next }
        older.removeFirst()
      }
      let newer = firstNewer(than: passage)
      if fastestOlder.map({ $0.precedes(passage) }) == true
        || newer.map({ passage.precedes(passages[slowest[$0]]) }) == true
      {
        comparedCount += 1
      }
    }
  }
}

// MARK: - Results

extension DeliveryOrder {
  var anomaly: [Anomaly] {
    Anomaly.group(
      "reordered", .stale, overtaken,
      "\(overtaken.count.grouped) messages were overtaken by a newer message.",
      explain: explain)
  }

  private func explain(_ pair: Pair) -> Anomaly.Example {
    let (newer, older) = (queue.names[pair.newer.message], queue.names[pair.older.message])
    let early = queue.calls[pair.newer.firstToEnd]
    let late = pair.older.isDelivered ? queue.calls[pair.older.firstToBegin] : nil
    let enqueues = [pair.older, pair.newer].map { queue.calls[$0.enqueueStart] }
    var text =
      "The \(early.sentence) returned \(newer)"
      + (late.map { " before the \($0.sentence) returned \(older). " }
        ?? ", and no operation returned \(older). ")
      + "But message \(older) was enqueued first, \(enqueues[0].place). "
      + "Message \(newer) was enqueued later, \(enqueues[1].place)."
    let unknown = queue.unknownDequeues.partitioningIndex { $0 > pair.newer.deliveryEnd }
    if isShortOfDequeues, unknown > excusedCount {
      text += " A dequeue with an unknown outcome may have taken it, but then another message is lost."
    } else if unknown > 0, excusedCount >= unknown {
      text +=
        " By then, \((unknown + 1).grouped) or more messages had been overtaken, and \(unknown.counted("dequeue")) "
        + "with an unknown outcome can have taken at most \(unknown.grouped) of them."
    }
    return Anomaly.Example(text, operations: ([early, late].compactMap(\.self) + enqueues).map(\.entry))
  }

  /// Why the history does not show whether the queue keeps its order; nil if it does.
  var reasonForUnknown: String? {
    if overtaken.isEmpty, let (newer, older) = reversedInDrain {
      return
        "the \(queue.calls[older.firstToBegin].sentence) lists message \(queue.names[newer.message]) before message "
        + "\(queue.names[older.message]), which was enqueued earlier. If that is the order of delivery, the queue is not "
        + "FIFO. List the messages of a `drain` in the order of delivery, or record each `dequeue`."
    }
    guard comparedCount == 0 else { return nil }
    return
      "--fifo had nothing to compare. It needs two different messages that were enqueued one after the other and "
      + "delivered one after the other, with no timeout that could explain their order."
  }

  var coverage: String {
    let delivered = queue.messages.count { !$0.deliveries.isEmpty }
    return "FIFO order compared for \(comparedCount.percent(of: delivered)) of the messages"
  }
}
