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
  /// By how much the last round trip exceeded the usual one. The estimate follows a growing queue too slowly.
  var queue: Duration = .zero

  /// Whether an answer takes about a tick or less, as far as this node knows.
  var isFast: Bool { roundTrip.smoothed == nil || roundTrip.timeout < options.tick + .milliseconds(50) }

  mutating func noteTick(isWaiting: Bool, at now: Instant) {
    waitingSince = isWaiting ? waitingSince ?? now : nil
    let patience: Duration = max(Self.patience, roundTrip.timeout * 2) + queue * 4
    if let questions, now - questions.lowerBound >= patience { isSilent = true }
  }

  mutating func noteEcho(of stamp: Instant, after time: Duration) {
    queue = max(time - (roundTrip.smoothed ?? .zero), .zero)
    roundTrip.add(max(time, .zero))
    guard let open = questions, stamp >= open.lowerBound else { return }
    questions = stamp < open.upperBound ? open.upperBound...open.upperBound : nil
    isSilent = false
  }

  func isDue(isLink: Bool, lastSent: Instant, at now: Instant) -> Bool {
    if let questions {
      // Retries back off. A node that no peer answers ends up with five questions a second beside those to its links.
      let age: Duration = questions.upperBound - questions.lowerBound
      let pause: Duration =
        isLink ? min(age * 2, Self.pace) : max(Self.pace, min(age / 2, .milliseconds(200) * clusterSize))
      return now - questions.upperBound >= max(pause, isFast ? options.tick : roundTrip.timeout + queue)
    }
    guard let waitingSince else { return false }
    guard isLink else { return now - lastSent >= Self.pace }
    // A link confirms entries without being asked, with a later round or batch.
    return now - waitingSince >= options.window + FlushSchedule.confirmationDelay + roundTrip.timeout
  }
}
