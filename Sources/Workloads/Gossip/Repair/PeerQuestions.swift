import EddyTiming

/// The messages to one peer that asked for a reply, and whether the peer has answered.
///
/// An answer is any message that echoes the stamp of the first open question, or a later stamp. It proves that the link works
/// in both directions.
struct PeerQuestions {
  /// The send time of the first question that has no answer; nil if all are answered.
  private(set) var openSince: Instant?
  /// The send time of the latest question.
  private(set) var lastAsked: Instant?
  /// Whether the answer is overdue. A silent peer gets no rounds, only the probes of ``Search``.
  private(set) var isSilent = false

  /// Whether a tick must check for the answer.
  var isPending: Bool { openSince != nil && !isSilent }

  mutating func noteQuestion(at time: Instant) {
    (openSince, lastAsked) = (openSince ?? time, time)
  }

  mutating func noteAnswer() { (openSince, isSilent) = (nil, false) }

  /// Marks the peer as silent if its answer is overdue. Returns whether that is new.
  mutating func checkAnswer(at now: Instant, timeout: Duration) -> Bool {
    guard let openSince, !isSilent, now - openSince >= timeout else { return false }
    isSilent = true
    return true
  }
}
