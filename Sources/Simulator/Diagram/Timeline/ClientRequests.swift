import EddyNetwork
import EddyRecords
import EddyTiming

/// Finds the operation for which a client sent each of its requests.
///
/// No file says it, but times do, except at an instant at which one operation ends and others begin. There the type of
/// the request decides: it begins the operation that has its name, unless it goes on with others of that function
/// elsewhere in the run, as kafka's `commit_offsets` does with a `poll`.
struct ClientRequests {
  /// The operations of a client and the indices of its requests, both in order.
  struct Client {
    var operations: [OperationSpan] = []
    var requests: [Int] = []
  }

  /// A type of request that is not the first of an operation with this function.
  private struct FollowUp: Hashable {
    var function, type: String
  }

  /// The index of an invocation in the history, and that of a request of its operation.
  private(set) var pairs: [(Int, Int)] = []

  private let messages: [MessageRecord]
  private let labels: ContiguousArray<EntryLabel>
  private var followUps: Set<FollowUp> = []

  /// - Complexity: O(operations + requests), if few of a client share an instant.
  init(_ clients: [Client], _ messages: [MessageRecord], _ history: History) {
    self.messages = messages
    labels = history.entryLabels
    for client in clients { assign(client) }
    guard !followUps.isEmpty else { return }
    // Once more, with all that is known of the types.
    pairs.removeAll(keepingCapacity: true)
    for client in clients { assign(client) }
  }

  private func function(of operation: OperationSpan) -> String { labels[operation.label].function }

  private mutating func assign(_ client: Client) {
    let operations = client.operations
    var next = 0
    for (place, request) in client.requests.enumerated() {
      let (time, type) = (messages[request].sent, messages[request].type)
      while next < operations.count, operations[next].start < time { next += 1 }
      let running = next > 0 && operations[next - 1].end ?? time >= time ? operations[next - 1] : nil
      let step = running.flatMap {
        pairs.last?.0 == $0.invocation ? FollowUp(function: function(of: $0), type: type) : nil
      }
      let beginning = operations[next...].prefix { $0.start == time }
      if beginning.isEmpty, let step { followUps.insert(step) }
      let named = beginning.firstIndex { function(of: $0) == type }
      // What a later request of the instant has the name of is not begun by this one.
      let later = client.requests[(place + 1)...].prefix { messages[$0].sent == time }
      let isTaken =
        named == nil && step != nil && later.contains { messages[$0].type == beginning.first.map(function) }
      if beginning.isEmpty || isTaken || step.map(followUps.contains) == true {
        if let running { pairs.append((running.invocation, request)) }
        continue
      }
      // Operations that send nothing end at once, so those that are too many come first.
      let chosen = named ?? max(next, beginning.endIndex - later.count - 1)
      pairs.append((operations[chosen].invocation, request))
      next = chosen + 1
    }
  }
}
