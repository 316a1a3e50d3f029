import EddyNetwork
import EddyRecords
import EddyTiming
import EddyWire

// Several operations of a client may follow one another at one instant. So an invocation has the depth of the
// operation's first request, and a completion that of the reply to its last one.

extension Timeline {
  /// Finds the requests of each operation, and adds the events of the history's entries to those of the messages.
  func placeOperations() {
    var clients = lanes.map { _ in ClientRequests.Client() }
    var receipts = lanes.map { _ in [Event]() }
    var depths = Array(repeating: 0, count: messages.count)
    for event in events where lanes[event.lane].role == .client {
      if event.kind == .receive { receipts[event.lane].append(event) }
      guard event.kind == .send else { continue }
      clients[event.lane].requests.append(event.subject)
      depths[event.subject] = event.depth
    }
    for lane in lanes.indices { receipts[lane].sort { ($0.time, $0.subject) < ($1.time, $1.subject) } }
    for index in entries where history.outline(of: index).kind == .invoke {
      if let lane = lane(ofEntry: index) { clients[lane].operations.append(history.span(at: index)) }
    }
    requests = Groups(count: history.count, ClientRequests(clients, messages, history).pairs)

    var last: [(time: Instant, depth: Int)?] = lanes.map { _ in nil }
    for index in entries {
      guard let lane = lane(ofEntry: index) else { continue }
      let entry = history.outline(of: index)
      let own = requests[history.invocationIndex(of: index)]
      var depth = last[lane].flatMap { $0.time == entry.time ? $0.depth : nil } ?? 0
      if entry.kind == .invoke, let first = own.first, messages[Int(first)].sent == entry.time {
        depth = max(depth, depths[Int(first)])
      } else if entry.kind != .invoke, let request = own.last {
        let reply = reply(to: Int(request), at: entry.time, among: receipts[lane], clients[lane].requests)
        depth = max(depth, reply?.depth ?? 0)
      }
      last[lane] = (entry.time, depth)
      events.append(
        Event(
          time: entry.time, depth: depth, kind: entry.kind == .invoke ? .invoke : .complete, lane: lane,
          subject: index))
    }
  }

  /// The receipt of the reply to a client's request at an instant; nil if the request timed out.
  ///
  /// Only what was sent after the client's next request is parsed: all else has arrived before that request.
  private func reply(to request: Int, at time: Instant, among receipts: [Event], _ sent: [Int]) -> Event? {
    let following = sent.partitioningIndex { $0 > request }
    let next = following < sent.count ? sent[following] : .max
    let start = receipts.partitioningIndex { ($0.time, $0.subject) > (time, request) }
    let candidates = receipts[start...].prefix { $0.time == time }
    if let last = candidates.last(where: { $0.subject < next }) { return last }
    guard !candidates.isEmpty, let id = messages[request].parsed.id else { return nil }
    return candidates.first { messages[$0.subject].parsed.inReplyTo == id }
  }
}
