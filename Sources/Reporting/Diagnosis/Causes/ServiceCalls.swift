import EddyHistory
import EddyNetwork
import EddyTiming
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

  private struct RequestID: Hashable {
    var node: String
    var number: Int
  }

  let recording: Recording
  /// In the order of sending.
  private(set) var calls: [Call] = []
  /// By the index of a request or a reply: the index of its call.
  private(set) var callOfMessage: [Int: Int] = [:]
  /// The values of each key, in the order in which its service took them.
  private(set) var versions: [Key: [Version]] = [:]
  private var callOfRequest: [RequestID: Int] = [:]

  private static let services: Set = ["lin-kv", "seq-kv", "lww-kv"]

  /// - Complexity: O(length of the messages from and to services).
  init(_ recording: Recording) {
    self.recording = recording
    // A service replies as soon as it has taken a request, so that its replies have the order of their effects.
    for (index, message) in recording.messages.enumerated() {
      if Self.services.contains(message.destination) {
        addRequest(message, index)
      } else if Self.services.contains(message.source) {
        addReply(message, index)
      }
    }
    callOfRequest = [:]
  }

  private func addRequest(_ message: MessageRecord, _ index: Int) {
    guard let body = message.members, let number = body["msg_id"]?.integer, let key = body["key"] else {
      return
    }
    callOfMessage[index] = calls.count
    callOfRequest[RequestID(node: message.source, number: number)] = calls.count
    calls.append(
      Call(
        node: message.source, key: Key(service: message.destination, name: key.description),
        type: message.type,
        from: body["from"], value: message.type == "cas" ? body["to"] : body["value"], request: index))
  }

  private func addReply(_ message: MessageRecord, _ index: Int) {
    guard let body = message.members, let number = body["in_reply_to"]?.integer,
      let call = callOfRequest.removeValue(forKey: RequestID(node: message.destination, number: number))
    else { return }
    callOfMessage[index] = call
    calls[call].reply = index
    switch (calls[call].type, message.type) {
    case ("read", "read_ok"): calls[call].answer = .value(body["value"])
    case ("read", "error"): calls[call].answer = body["code"]?.integer == 20 ? .value(nil) : .refused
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

extension MessageRecord {
  /// The members of the message's body; nil if it is no object.
  fileprivate var members: [String: RawJSON]? {
    var reader = JSONReader(line)
    do {
      try reader.beginObject()
      while let key = try reader.nextKey() {
        guard key == "body" else {
          _ = try reader.readRaw()
          continue
        }
        var members: [String: RawJSON] = [:]
        try reader.beginObject()
        while let name = try reader.nextKey() { members[name] = try reader.readRaw() }
        return members
      }
    } catch {}
    return nil
  }
}

extension RawJSON {
  /// The value as an integer; nil for others.
  var integer: Int? { Int(description) }
}
