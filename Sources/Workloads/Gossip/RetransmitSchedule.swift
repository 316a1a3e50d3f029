import EddyTiming

/// When a tick of the retransmit timer asks one peer for an answer, and whether that peer is silent.
struct RetransmitSchedule {
  /// The time between two questions to a peer that is cut off, and the longest between two to a silent link.
  static let pace: Duration = .seconds(1)
  /// The shortest time after which a peer that has not answered is silent.
  private static let patience: Duration = .milliseconds(500)

  let options: Gossip.Options
  let clusterSize: Int
  var roundTrip = RoundTripEstimator(initialTimeout: .milliseconds(500), initialVariation: Ratio(1, 8))
  /// Since when this node has waited for something from the peer without getting a new echo.
  var waitingSince: Instant?
  /// The stamps of the first and the last question that have no answer.
  var questions: ClosedRange<Instant>?
  var isSilent: Bool = false
  /// By how much the last round trip exceeded the estimate, which follows a growing queue too slowly. A pause looks the same,
  /// so at most a second counts.
  var lag: Duration = .zero

  /// Whether an answer takes about a tick or less, as far as this node knows.
  var isFast: Bool { roundTrip.smoothed == nil || roundTrip.timeout < options.tick + .milliseconds(50) }

  func timeWithoutAnswer(at now: Instant) -> Duration { now - (questions?.lowerBound ?? now) }

  mutating func noteTick(isWaiting: Bool, at now: Instant) {
    waitingSince = isWaiting ? waitingSince ?? now : nil
    let patience: Duration = max(Self.patience, roundTrip.timeout * 2) + lag * 4
    if timeWithoutAnswer(at: now) >= patience { isSilent = true }
  }

  mutating func noteRoundTrip(_ time: Duration) {
    lag = min(max(time - (roundTrip.smoothed ?? .zero), .zero), .seconds(1))
    roundTrip.add(time)
    waitingSince = nil
  }

  mutating func noteEcho(of stamp: Instant) {
    guard let open = questions, stamp >= open.lowerBound else { return }
    (questions, isSilent) = (stamp < open.upperBound ? open.upperBound...open.upperBound : nil, false)
  }

  func isDue(isLink: Bool, lastSent: Instant, at now: Instant) -> Bool {
    if let questions {
      // Retries back off: to a second, and further in a large cluster, where many peers can be cut off.
      let age: Duration = questions.upperBound - questions.lowerBound
      let pause: Duration =
        isLink ? min(age * 2, Self.pace) : max(Self.pace, min(age / 2, .milliseconds(40) * clusterSize))
      return now - questions.upperBound >= max(pause, isFast ? options.tick : roundTrip.timeout + lag)
    }
    guard let waitingSince else { return false }
    guard isLink else { return now - lastSent >= Self.pace }
    // A link confirms entries without being asked, with a later round or batch.
    return now - waitingSince >= options.window + FlushSchedule.confirmationDelay + roundTrip.timeout
  }
}
