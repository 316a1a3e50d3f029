public import EddyHistory
public import EddyVerdicts
import EddyWire

/// Demands that a queue delivers only what was enqueued, and each message as often as it guarantees.
///
/// The operations are those of Jepsen's queue tests: `enqueue` of a message; `dequeue`, which returns one, or null or a
/// failure if the queue is empty; `drain`, which returns all that are left. A message that is enqueued twice counts twice.
/// If the history has an `ack`, a delivery counts only once it is acknowledged: until then the message may come again.
///
/// A message is lost only if the queue was empty at the end of the test. The verdict is unknown if a message
/// must be delivered and may still be in the queue, if none was delivered, or if an operation has another form.
public struct QueueChecker: Checker {
  /// How often a message is delivered whose enqueue succeeded.
  public enum Guarantee: Sendable {
    /// No message is lost.
    case atLeastOnce
    /// No message is duplicated.
    case atMostOnce
    /// No message is lost or duplicated.
    case exactlyOnce
  }

  /// What the queue guarantees.
  public var guarantee: Guarantee
  /// Whether messages must be delivered first in, first out.
  public var demandsOrder: Bool

  /// A checker of this guarantee.
  public init(_ guarantee: Guarantee, demandsOrder: Bool = false) {
    self.guarantee = guarantee
    self.demandsOrder = demandsOrder
  }

  /// - Complexity: O(n log n).
  public func check(_ history: History) -> CheckResult {
    MalformedHistory.catching(in: history) { () throws(MalformedHistory) in
      let queue = try QueueHistory(history)
      let surplus = SurplusDeliveries(queue)
      var losses = MissingDeliveries(queue)
      let (mayLose, mayRepeat) = (guarantee == .atMostOnce, guarantee == .atLeastOnce)
      let delivered = queue.messages.reduce(0) { $0 + $1.deliveries.count }
      let lost = mayLose ? [] : losses.anomaly
      let order =
        demandsOrder
        ? DeliveryOrder(
          queue, redelivers: mayRepeat || queue.hasAcks, includesUndelivered: !mayLose && lost.isEmpty,
          spareCount: mayLose ? .max : losses.spareCount)
        : nil
      losses.redeliveryCount = queue.hasAcks ? 0 : order?.redeliveryCount ?? 0
      let enqueues = queue.messages.flatMap(\.enqueues)
      let received = queue.messages.count { !$0.deliveries.isEmpty }
      return CheckResult(
        anomalies: surplus.unexpectedAnomaly + lost + (mayRepeat ? [] : surplus.duplicatedAnomaly)
          + (order?.anomaly ?? []),
        details: [
          "attempt-count": JSONValue(enqueues.count),
          "acknowledged-count": JSONValue(enqueues.count { queue.calls[$0].outcome == .ok }),
          "delivered-count": JSONValue(delivered), "undelivered-count": JSONValue(losses.undeliveredCount),
          "duplicated-count": JSONValue(surplus.duplicated.count),
          "unexpected-count": JSONValue(surplus.unexpected.count),
        ],
        lack: (mayLose ? nil : losses.reasonForUnknown)
          ?? (delivered == 0 ? "no message was delivered." : nil)
            ?? order?.reasonForUnknown,
        remark: mayLose ? nil : losses.remark
      ).covering("\(received.counted("message")) delivered", order?.coverage)
    }
  }
}
