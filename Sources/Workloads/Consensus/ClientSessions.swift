import EddyNode

/// Executes a request with the fields `client` and `seq` only once, even if its client retries it on another node.
///
/// Each client's last `seq` is part of the replicated state, and so is the order in which the clients were last active. The
/// outcome is not, so a node that lacks it answers a retry with an indefinite error.
struct ClientSessions {
  struct Ticket {
    let client: String
    let sequence: Int
    /// False for what version 0.3 has stored. Its logs must replay as they ran, and its snapshots have no order.
    var expires = true
  }

  private struct Session {
    var sequence: Int
    var outcome: Outcome?
    /// The value of ``clock`` at the client's last request; 0 if the session does not expire.
    var lastUsed: Int
  }

  /// The number of clients that are remembered at least. All nodes must agree on it.
  static let capacity = 32_768
  private static let maximumOutcomeBytes = 64 << 20

  private var sessions: [ByteString: Session] = [:]
  private var clock = 0
  private var expiringCount = 0
  private var outcomeBytes = 0

  /// The ticket of a request; nil unless it has both fields. Throws error 12 if one has the wrong type.
  static func ticket(of request: Message) throws(RPCError) -> Ticket? {
    guard request.contains("client"), let sequence = try request.optionalInteger("seq") else { return nil }
    // The prefix tells the client 7 from the client "7".
    if let number = try? request.integer("client") {
      return Ticket(client: "\0\(number)", sequence: sequence)
    }
    return try request.optionalString("client").map { Ticket(client: $0, sequence: sequence) }
  }

  /// Each client's last ticket, starting with the client that has been silent longest. O(n log n).
  var tickets: [Ticket] {
    sessions.sorted { ($0.value.lastUsed, $0.key) < ($1.value.lastUsed, $1.key) }.map {
      Ticket(client: $0.key.string, sequence: $0.value.sequence, expires: $0.value.lastUsed > 0)
    }
  }

  /// Returns the outcome of a request. Calls `execute` unless the request, or a later request of its client, was executed.
  mutating func outcome(of ticket: Ticket, execute: () -> Outcome?) -> Outcome? {
    if let known = sessions[ByteString(ticket.client)], known.sequence >= ticket.sequence {
      let unknown = RPCError.crash("the outcome of this retried request is no longer known")
      return (known.sequence == ticket.sequence ? known.outcome : nil) ?? .failure(unknown)
    }
    let outcome = execute()
    record(ticket, outcome)
    if expiringCount > Self.capacity * 5 / 4 || outcomeBytes > Self.maximumOutcomeBytes { expire() }
    return outcome
  }

  mutating func record(_ ticket: Ticket, _ outcome: Outcome?) {
    clock += 1
    let session = Session(sequence: ticket.sequence, outcome: outcome, lastUsed: ticket.expires ? clock : 0)
    let previous = sessions.updateValue(session, forKey: ByteString(ticket.client))
    expiringCount += (ticket.expires ? 1 : 0) - (previous?.lastUsed ?? 0 > 0 ? 1 : 0)
    outcomeBytes += Self.length(of: outcome) - Self.length(of: previous?.outcome)
  }

  /// Drops the oldest sessions and outcomes, many at a time, so that the cost per request is small.
  private mutating func expire() {
    // Nodes may have different outcomes, which therefore must not decide when a session ends.
    let isFull = expiringCount > Self.capacity * 5 / 4
    for ticket in tickets {
      let client = ByteString(ticket.client)
      let ends = isFull && ticket.expires && expiringCount > Self.capacity
      guard ends || outcomeBytes > Self.maximumOutcomeBytes / 2 else { continue }
      outcomeBytes -= Self.length(of: sessions[client]?.outcome.take())
      guard ends else { continue }
      sessions[client] = nil
      expiringCount -= 1
    }
  }

  private static func length(of outcome: Outcome?) -> Int {
    switch outcome {
    case .success(let reply): reply.field?.value.bytes.count ?? 0
    case .failure(let error): error.text.utf8.count
    case nil: 0
    }
  }
}
