import EddyTiming

/// Tracks which peers are heard, and which have proved to hear this node by echoing its stamps.
struct FailureDetector {
  private struct Contact {
    /// The stamp of the peer's latest message, and its arrival time, if that is known.
    var latest: (stamp: Timestamp, at: Instant?)?
    var lastHeard: Instant?
    /// The send time of the latest message that the peer has proved to have.
    var lastProved: Instant?
    /// The start of the suspicion; nil if the peer is not suspected.
    var suspectedAt: Instant?
  }

  private var contacts: [Contact]
  /// The latest of these times among all peers.
  private(set) var lastHeard = Instant.zero
  private(set) var lastProved = Instant.zero

  init(peers count: Int) { contacts = Array(repeating: Contact(), count: count) }

  /// Whether a message is a duplicate, or older than another one of the same incarnation that has arrived.
  func isOvertaken(_ stamp: Timestamp, from peer: Int) -> Bool {
    contacts[peer].latest.map { stamp <= $0.stamp } ?? false
  }

  /// - Parameter isDelayed: Whether the message may have waited long in this node's input.
  mutating func noteMessage(_ stamp: Timestamp, from peer: Int, at now: Instant, isDelayed: Bool) {
    contacts[peer].lastHeard = now
    lastHeard = now
    if !isOvertaken(stamp, from: peer) { contacts[peer].latest = (stamp, isDelayed ? nil : now) }
  }

  mutating func noteEcho(_ echo: GossipMessage.Echo, from peer: Int) {
    contacts[peer].lastProved = max(contacts[peer].lastProved ?? .zero, echo.stamp.instant)
    lastProved = max(lastProved, echo.stamp.instant)
  }

  /// Nil if nothing was heard from the peer.
  func echo(to peer: Int, at now: Instant) -> GossipMessage.Echo? {
    contacts[peer].latest.map { .init(stamp: $0.stamp, held: $0.at.map { now - $0 }) }
  }

  mutating func noteRestart(of peer: Int) {
    contacts[peer].latest = nil
    contacts[peer].lastProved = nil
  }

  func lastHeard(_ peer: Int) -> Instant? { contacts[peer].lastHeard }

  /// Suspects a peer.
  ///
  /// - Parameter since: The suspicion ends when the peer has proved to have a message sent at this time or
  ///   later.
  mutating func suspect(_ peer: Int, since: Instant) { contacts[peer].suspectedAt = since }

  mutating func trust(_ peer: Int) { contacts[peer].suspectedAt = nil }

  func isSuspected(_ peer: Int) -> Bool { contacts[peer].suspectedAt != nil }

  /// Whether a peer has proved to have a message that was sent at `sent` or later.
  func hasProved(_ peer: Int, sentSince sent: Instant) -> Bool {
    contacts[peer].lastProved.map { $0 >= sent } ?? false
  }

  /// Whether a peer has proved to have a message of that stamp or a later one; zero stands for none.
  func hasProved(_ peer: Int, _ stamp: Timestamp) -> Bool {
    contacts[peer].lastProved ?? .zero >= stamp.instant
  }

  /// Whether a peer is not suspected, or has proved to have a message sent since the suspicion.
  func isProved(_ peer: Int) -> Bool {
    contacts[peer].suspectedAt.map { hasProved(peer, sentSince: $0) } ?? true
  }
}
