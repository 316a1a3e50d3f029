import EddyTiming

/// The round trip of the network, from the answers of one node or several.
struct NetworkRoundTrip {
  /// The value to which any sample may raise the estimate.
  private static let firstLimit = Duration.seconds(2)

  private(set) var estimate = Duration.zero
  private(set) var shortest: Duration?
  private var raisedAt = Instant.zero

  /// Takes the answer to a message that was sent at `sent`.
  ///
  /// A pause of a node delays many answers at once, and says nothing about the network. So the estimate at most doubles per
  /// round trip, and falls quickly.
  ///
  /// - Parameter held: The time for which the other node may have held its answer back.
  mutating func add(sent: Instant, held: Duration = .zero, at now: Instant) {
    let sample = max(now - sent - held, .zero)
    shortest = min(shortest ?? sample, sample)
    if sample < estimate {
      estimate = (estimate * 3 + sample) / 4
    } else if sent >= raisedAt {
      (estimate, raisedAt) = (min(sample, max(estimate * 2, Self.firstLimit)), now)
    }
  }
}

/// A follower's request to its leader, whose answer measures the round trip.
struct TimedRequest {
  let sent: Instant
  private let read: Int
  private let command: Int?

  /// Nil if the report asks for nothing.
  init?(_ report: RaftMessage.Report, at now: Instant) {
    guard report.read > 0 || report.batch != nil else { return nil }
    (sent, read, command) = (now, report.read, report.batch?.last)
  }

  func isAnswered(by append: RaftMessage.Append, to node: Int) -> Bool {
    guard let command else { return append.confirmedRead ?? 0 >= read }
    return append.entries.contains { $0.batch?.origin == node && $0.batch?.last ?? 0 >= command }
  }
}

/// The timeouts that follow the round trip. The election lease does not: safety requires that all nodes have the same.
extension Raft {
  /// The time within which an answer is expected.
  var answerTimeout: Duration { contact.roundTrip.estimate * 3 / 2 }

  /// The interval of messages to a node that does not answer, before any backoff.
  var probeInterval: Duration { max(options.probeInterval, answerTimeout) }

  /// The time for which a leader that hears no majority remains one. It tries relays with the first heartbeat after a missed
  /// answer, and their answers take twice as long.
  var quorumTimeout: Duration { max(options.quorumTimeout, answerTimeout * 3 + options.heartbeat) }

  /// The time in which the fastest majority answers a leader. A slow minority does not change it.
  func quorumRoundTrip(_ leader: Leader) -> Duration {
    let estimates = others.compactMap { node -> Duration? in
      let progress = leader.progress[node]
      let counts = !progress.isLearner && !progress.isUnresponsive(at: now, probeInterval: probeInterval)
      return counts ? progress.roundTrip.estimate : nil
    }
    return estimates.sorted().prefix(majority - 1).last ?? .zero
  }

  /// The interval of messages to a node that has not answered for so long. It grows to ten probe intervals.
  func probeInterval(afterSilence silence: Duration) -> Duration {
    max(probeInterval, min(silence / 4, options.probeInterval * 10))
  }

  /// Measures the round trip from a vote request to a vote, or from a vote to the first append. The answer counts even if it
  /// comes too late for its term: on a slow network that is the only way to learn how long to wait.
  mutating func measureElection(_ message: RaftMessage) {
    guard let (term, isOwn, since) = contact.ballot, message.term == term else { return }
    switch message.body {
    case .vote(let vote) where isOwn && !vote.isPreliminary: break
    case .append where !isOwn: break
    default: return
    }
    contact.roundTrip.add(sent: since, at: now)
    contact.ballot = nil
  }
}
