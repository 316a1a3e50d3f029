import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// Why a node did not have a value when it answered, according to the messages that carried the value.
final class ValueFate {
  /// The carriers that reached the reader, in the order of their arrivals.
  let arrivals: [MessageRecord]
  /// The lost carriers, unless the reader had the value in time.
  let losses: [MessageRecord]

  private let value: LostValue
  private let reader: String
  private let carriers: [MessageRecord]
  private let places: ValuePlaces?
  private let recording: Recording
  /// When the reader last got the value before its answer; nil if it did not.
  private let possession: Instant?

  init(
    _ value: LostValue, reader: String, carriers: [MessageRecord], _ places: ValuePlaces?,
    _ recording: Recording
  ) {
    self.places = places
    (self.value, self.reader, self.carriers, self.recording) = (value, reader, carriers, recording)
    arrivals = carriers.filter { $0.destination == reader && !$0.received.isEmpty }
      .sorted { ($0.received[0], $0.id) < ($1.received[0], $1.id) }
    possession =
      arrivals.map { $0.received[0] }.last(where: value.span.contains)
      ?? (reader == value.origin ? value.span.lowerBound : nil)
    losses =
      possession != nil
      ? [] : carriers.filter { $0.received.isEmpty && !$0.dropped.isEmpty && value.span.contains($0.sent) }
  }

  var cause: AnomalyCause {
    if possession != nil { return .forgotten }
    if carriers.isEmpty { return .unsent }
    if overtaker != nil { return .overtaken }
    return losses.isEmpty ? .undelivered : .lostMessage
  }

  /// Whether a fate with further carriers has the same explanation.
  func agrees(with other: ValueFate) -> Bool {
    cause == other.cause && (cause == .forgotten || headline == other.headline)
  }

  /// The carriers to the reader, or else those that were lost, or else the last ones.
  var decisiveMessages: [MessageRecord] {
    let own: [MessageRecord] = carriers.filter {
      $0.destination == reader && (value.span.contains($0.sent) || $0.id == arrivals.first?.id)
    }
    return !own.isEmpty || possession != nil ? own : losses.isEmpty ? carriers.suffix(3) : losses
  }

  /// A message that was sent after the first carrier but arrived in time, with a value that the reader returned.
  private(set) lazy var overtaker: MessageRecord? = {
    guard possession == nil, let late = arrivals.first, let places else { return nil }
    return recording.messages.first { (message: MessageRecord) -> Bool in
      guard message.id > late.id, message.received.contains(where: value.span.contains),
        (message.source, message.destination) == (late.source, reader)
      else { return false }
      var isReturned: Bool = false
      places.visit(message, seeking: { value.returned.contains($0) ? $0 : nil }) {
        if $1 == .value { isReturned = true }
      }
      return isReturned
    }
  }()

  /// It assumes that all messages are recorded.
  var headline: String? {
    if let possession { return forgetting(after: possession) }
    if let late = arrivals.first {
      let timing: String =
        "\(reader) answered before \(value.label) reached it at \(late.received[0].seconds) (message \(late.id))."
      guard let overtaker else { return timing }
      return """
        A message was overtaken. \(timing) \(late.source) sent message \(overtaker.id) later, but it arrived \
        at \(overtaker.received[0].seconds).
        """
    }
    if carriers.isEmpty {
      return "No node forwarded \(value.label). Eddy looked for it as a number and as a string."
    }
    guard let loss = losses.last(where: { $0.destination == reader }) ?? losses.last(where: isFinal) else {
      guard value.key == nil, !carriers.contains(where: { $0.destination == reader }) else { return nil }
      return
        "No node forwarded \(value.label) to \(reader). The messages with that value went to other nodes."
    }
    let attempts: Int = carriers.count { ($0.source, $0.destination) == (loss.source, loss.destination) }
    let start: String =
      attempts == 1
      ? "A lost message was not retried." : "None of \(attempts.grouped) attempts to send a value arrived."
    return """
      \(start) \(loss.source) sent \(value.label) to \(loss.destination) (message \(loss.id)), but the message was \
      lost (\(loss.dropped[0].reason.words)). No later message delivered the value to \(reader).
      """ + (timesOfPartition(dropping: loss).map { " \($0)" } ?? "")
  }

  /// Nil unless a message was lost to a partition, and no other one was active.
  private func timesOfPartition(dropping message: MessageRecord) -> String? {
    guard let drop = message.dropped.first, drop.reason == .partition else { return nil }
    let active: [FaultInterval] = recording.history.faults.filter {
      $0.fault.effect == .links && $0.overlaps(drop.time...drop.time)
    }
    guard active.count == 1, let end = active[0].end else { return nil }
    return "The partition lasted from \(active[0].start.seconds) to \(end.seconds)."
  }

  /// The nodes that got the value.
  private lazy var holders: Set<String?> = Set(
    carriers.filter { !$0.received.isEmpty }.map(\.destination) + [value.origin])

  private func isFinal(_ loss: MessageRecord) -> Bool { !holders.contains(loss.destination) }

  private func forgetting(after time: Instant) -> String? {
    let had: String = "\(reader) had \(value.label) at \(time.seconds)"
    let restarts: [FaultInterval] = recording.history.faults.filter {
      $0.fault.endsNodes && $0.start >= time && $0.start <= value.span.upperBound
        && $0.record.victims.contains(reader)
    }
    // Another write may have replaced the value of a key.
    guard let restart = restarts.first(where: { $0.fault.has(.erasesDisk) }) ?? restarts.first else {
      return value.key == nil ? "\(had), but did not return it." : nil
    }
    let event: String = restart.fault.has(.erasesDisk) ? "its disk was wiped" : "it went down"
    return "\(had), but did not return it after a restart: \(event) at \(restart.start.seconds)."
  }
}
