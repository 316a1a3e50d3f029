import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyWire

/// The requests of nodes to the key-value services of a run, with the answers, and the values that each key had.
final class ServiceCalls {
  struct Key: Hashable {
    var service: String
    /// As JSON.
    var name: String
  }

  enum Answer {
    /// The value that was read; nil if the key did not exist.
    case value(RawJSON?)
    /// The write or the compare-and-set took place.
    case done
    case refused
  }

  /// A request to a service.
  struct Call {
    var node: String
    var key: Key
    var type: String
    /// The value that a compare-and-set expects.
    var from: RawJSON?
    /// The value that a write or a compare-and-set sets.
    var value: RawJSON?
    /// The index of the request's message.
    var request: Int
    /// The index of the reply; nil if there is none.
    var reply: Int?
    var answer: Answer?
  }

  /// A value of a key, and the call that wrote it.
  struct Version {
    var value: RawJSON
    var call: Int
  }

  let recording: Recording
  /// In the order of sending.
  private(set) var calls: [Call] = []
  /// By the index of a request or a reply: the index of its call.
  private(set) var callOfMessage: [Int: Int] = [:]
  /// The values of each key, in the order in which its service took them.
  private(set) var versions: [Key: [Version]] = [:]

  private static let services: Set = ["lin-kv", "seq-kv", "lww-kv"]

  /// - Complexity: O(length of the messages from and to services).
  init(_ recording: Recording) {
    self.recording = recording
    let pairs = CallIndex(recording.messages)
    // A service replies as soon as it has taken a request, so that its replies have the order of their effects.
    for (index, message) in recording.messages.enumerated() {
      if Self.services.contains(message.destination) {
        addRequest(message, index)
      } else if Self.services.contains(message.source), let request = pairs.request(of: index) {
        addReply(message, index, to: request)
      }
    }
  }

  private func addRequest(_ message: MessageRecord, _ index: Int) {
    let body: Message = message.parsed
    guard body.id != nil, let key = try? body.raw("key") else { return }
    callOfMessage[index] = calls.count
    calls.append(
      Call(
        node: message.source, key: Key(service: message.destination, name: key.description),
        type: message.type, from: try? body.raw("from"),
        value: try? body.raw(message.type == "cas" ? "to" : "value"), request: index))
  }

  private func addReply(_ message: MessageRecord, _ index: Int, to request: Int) {
    guard let call = callOfMessage[request], calls[call].reply == nil else { return }
    callOfMessage[index] = call
    calls[call].reply = index
    switch (calls[call].type, message.type) {
    case ("read", "read_ok"): calls[call].answer = .value(try? message.parsed.raw("value"))
    case ("read", "error") where (try? message.parsed.integer("code")) == 20: calls[call].answer = .value(nil)
    case ("write", "write_ok"), ("cas", "cas_ok"):
      calls[call].answer = .done
      // A write that is acknowledged from an older state changes nothing.
      guard !message.isFromOldState, let value = calls[call].value else { return }
      versions[calls[call].key, default: []].append(Version(value: value, call: call))
    default: calls[call].answer = .refused
    }
  }

  /// The calls, of those with these indices, that a node made and had answered between two events.
  func calls(_ indices: some RandomAccessCollection<Int>, during span: Range<Int>, of trace: Trace) -> [Int] {
    func time(_ call: Int) -> Instant { recording.messages[calls[call].request].sent }
    let (start, end) = (trace.events[span.lowerBound].time, trace.events[span.upperBound].time)
    // Calls have the order of their times. Within an instant only the trace orders them.
    let candidates = Array(indices)
    let first = candidates.partitioningIndex { time($0) >= start }
    return candidates[first...].prefix { time($0) <= end }.filter { call in
      span.contains(trace.sends[calls[call].request])
        && calls[call].reply.flatMap(trace.arrival).map(span.contains) ?? false
    }
  }

  /// The last version of a key that its service had when it sent a reply; nil if there was none.
  func newest(_ key: Key, at reply: Int) -> Version? {
    versions[key]?.last { calls[$0.call].reply ?? .max < reply }
  }
}

extension RawJSON {
  /// The value as an integer; nil for others.
  var integer: Int? { Int(description) }
}
