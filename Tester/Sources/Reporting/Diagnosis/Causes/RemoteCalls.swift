import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyWire

/// The requests of a run with their replies, whoever sent them.
struct RemoteCalls {
  struct Call {
    let request: MessageRecord
    /// The first reply that was sent to it, or to a retry with the same text; nil if there is none.
    var reply: MessageRecord?
    /// The code of a reply that is an error.
    var code: Int?

    /// When the request arrived; nil if it did not.
    var arrival: Instant? { request.received.first }
    /// When the reply arrived; nil if it did not.
    var end: Instant? { reply?.received.first }

    /// The request's field `key`, which those to services have.
    var key: RawJSON? { try? request.parsed.raw("key") }

    /// Such as "`gossip` to n1 (message 20)".
    var words: String { "`\(request.type)` to \(request.destination) (message \(request.id))" }
  }

  /// In the order of sending.
  private(set) var all: [Call] = []
  private var byCaller: [String: [Int]] = [:]

  /// - Complexity: O(length of the messages).
  init(_ recording: Recording) {
    let index = CallIndex(recording.messages)
    for (number, request) in recording.messages.enumerated() where index.isRequest(number) {
      let reply: MessageRecord? = index.replies(to: number).first.map { recording.messages[$0] }
      let code: Int? = reply?.type == "error" ? try? reply?.parsed.integer("code") : nil
      byCaller[request.source, default: []].append(all.count)
      all.append(Call(request: request, reply: reply, code: code))
    }
    shareRepliesOfRetries()
  }

  /// The index gives a reply to the latest request with its number, but it answers the earlier attempts too.
  private mutating func shareRepliesOfRetries() {
    var unanswered: [[UInt8]: [Int]] = [:]
    for (index, call) in all.enumerated() {
      guard let reply = call.reply else {
        unanswered[call.request.line, default: []].append(index)
        continue
      }
      guard !unanswered.isEmpty else { continue }
      for earlier in unanswered.removeValue(forKey: call.request.line) ?? [] where all[earlier].arrival != nil
      {
        (all[earlier].reply, all[earlier].code) = (reply, call.code)
      }
    }
  }

  /// The calls that somebody made in a span of time. O(log n + their number).
  func made(by caller: String, during span: ClosedRange<Instant>) -> [Call] {
    let own = byCaller[caller] ?? []
    let first = own.partitioningIndex { all[$0].request.sent >= span.lowerBound }
    return own[first...].prefix { all[$0].request.sent <= span.upperBound }.map { all[$0] }
  }
}

extension History {
  /// The time from the invocation of an entry's operation to its completion, or to the end of the history.
  func time(of entry: Int) -> ClosedRange<Instant> {
    let span = span(at: invocationIndex(of: entry))
    return span.start...Swift.max(span.start, span.end ?? outline(of: count - 1).time)
  }
}

extension [FaultInterval] {
  /// Whether a node was killed or paused at any time of a span.
  func stop(_ node: String, during span: ClosedRange<Instant>) -> Bool {
    contains { fault in
      guard fault.fault.hitsNodes, fault.fault != .dns else { return false }
      return fault.overlaps(span) && fault.record.effect(on: [node]) != nil
    }
  }
}
