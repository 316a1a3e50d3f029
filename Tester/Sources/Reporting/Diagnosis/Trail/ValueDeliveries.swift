import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// The Maelstrom messages between nodes that carried certain values.
///
/// A message carries a value if it has it as a number, a string or a key, in a place for values (``ValuePlaces``). If the
/// explanation depends on the meaning of another place, or on an encoding such as `"v7"`, there is none.
final class ValueDeliveries {
  private typealias Occurrence = (message: Int, meaning: ValuePlaces.Meaning)

  private let recording: Recording
  private var places: ValuePlaces?
  /// By the text of a value: the indices of the messages that have it, and what it means there.
  private var occurrences: [String: [Occurrence]] = [:]
  /// Whether nodes talk in a protocol of their own, whose messages may contain a value in another form.
  private var isOpaque: Bool = false

  /// - Complexity: O(length of the messages between nodes).
  init(_ recording: Recording, of values: [LostValue]) {
    self.recording = recording
    let values: [LostValue] = values.filter { $0.isUnique && $0.reader != nil }
    guard let start = values.map(\.span.lowerBound).min() else { return }
    let sought: Set<String> = Set(values.map { ValuePlaces.text(of: $0.text, key: $0.key) })
    let isKeyed: Bool = values[0].key != nil
    let nodes: Set<String> = Set(recording.nodes)
    let places: ValuePlaces = ValuePlaces(recording, isKeyed: isKeyed)
    self.places = places
    let keys: [Token] = values.compactMap(\.key).uniqued().map(Token.init)
    for (index, message) in recording.messages.enumerated()
    where nodes.contains(message.source) && nodes.contains(message.destination) {
      if isKeyed, message.sent < start || !keys.contains(where: { $0.occurs(in: message.line) }) { continue }
      if message.isSegment {
        isOpaque = true
        continue
      }
      let lookUp: (String) -> String? = { sought.contains($0) ? $0 : nil }
      places.visit(message, seeking: lookUp) { occurrences[$0, default: []].append((index, $1)) }
    }
  }

  /// The trail of a value, and what it shows.
  func account(of value: LostValue) -> AnomalyExplanation {
    let found = occurrences[ValuePlaces.text(of: value.text, key: value.key)] ?? []
    let carriers: [MessageRecord] = found.filter { $0.meaning == .value }.map(\.message).uniqued().map {
      recording.messages[$0]
    }
    if isOpaque, carriers.isEmpty, let trail = Trail.all(of: [value], in: recording).first {
      return trail.account()
    }
    let certain: ValueFate? = fate(of: value, carriers: carriers, among: found)
    if value.key != nil, carriers.isEmpty || certain == nil, let lost = lossDuringWrite(of: value) {
      return lost
    }
    guard let reader = value.reader, let fate = certain else { return trail(of: value, []) }
    let isWhole: Bool = recording.hasAllMessages && !isOpaque
    if value.isConcurrent, fate.losses.isEmpty, fate.overtaker == nil { return AnomalyExplanation() }
    if isWhole, fate.cause != .lostMessage,
      let forgotten = ForgottenValue(value, carriers: carriers, recording)
    {
      return AnomalyExplanation(
        causes: [.forgotten], messages: forgotten.messages.map(\.id), headline: forgotten.sentence)
    }
    var account: AnomalyExplanation = trail(of: value, fate.decisiveMessages)
    account.losses = fate.losses.map(\.id)
    account.messages =
      (account.messages + carriers.prefix(20).map(\.id) + [fate.overtaker?.id].compactMap(\.self)).uniqued()
    account.isOfOneKey = value.key != nil
    // Keys have too many encodings to conclude anything from the absence of messages.
    if fate.cause == .unsent, isOpaque || value.key != nil { return account }
    account.causes = [fate.cause]
    guard isWhole else { return account }
    let isElsewhere: Bool = fate.cause == .unsent && !found.isEmpty
    if !isElsewhere { account.headline = fate.headline }
    if fate.cause == .unsent {
      let form: String = isElsewhere ? "in a field that carries values" : "as a separate number or string"
      account.sentences.append("No message between nodes contained \(value.label) \(form).")
    } else if fate.arrivals.isEmpty, fate.cause != .forgotten {
      account.sentences.append("No message that contained \(value.label) reached \(reader).")
    }
    return account
  }

  /// Nil if the messages have another reading.
  private func fate(of value: LostValue, carriers: [MessageRecord], among found: [Occurrence]) -> ValueFate? {
    // A value that was sent before it was written also has another meaning.
    guard let reader = value.reader, let places, value.isUnique,
      carriers.allSatisfy({ $0.sent >= value.span.lowerBound })
    else { return nil }
    let fate = ValueFate(value, reader: reader, carriers: carriers, places, recording)
    // Until values have been seen in one place, a place with other numbers may have values too.
    let suspects: [Occurrence] = places.areKnown ? found.filter { $0.meaning != .other } : found
    let widest = ValueFate(
      value, reader: reader, carriers: possibleCarriers(of: value, among: suspects), places, recording)
    return fate.agrees(with: widest) && (!places.hasHiddenRoute || fate.cause == .forgotten) ? fate : nil
  }

  /// The carriers, and the other messages whose sender can have had the value.
  private func possibleCarriers(of value: LostValue, among found: [Occurrence]) -> [MessageRecord] {
    var since: [String?: Instant] = [value.origin: value.span.lowerBound]
    var possible: [MessageRecord] = []
    for (index, meaning) in found {
      let message: MessageRecord = recording.messages[index]
      let isKnown: Bool = since[message.source].map { $0 <= message.sent } ?? false
      guard meaning == .value || isKnown, possible.last?.id != message.id else { continue }
      possible.append(message)
      if let time = message.received.first {
        since[message.destination] = min(time, since[message.destination] ?? time)
      }
    }
    return possible
  }

  /// For an encoding that is not recognized: a message to the reader that was sent during the write, if none of them arrived.
  private func lossDuringWrite(of value: LostValue) -> AnomalyExplanation? {
    guard let end = value.written, value.isUnique, !isOpaque else { return nil }
    let sent: [MessageRecord] = recording.messages.filter {
      $0.sent >= value.span.lowerBound && $0.sent <= end && $0.source == value.origin
        && $0.destination == value.reader
    }
    guard let first = sent.first, sent.allSatisfy({ $0.received.isEmpty && !$0.dropped.isEmpty }) else {
      return nil
    }
    let sentence: String = """
      During the write of \(value.label), \(first.source) sent \(first.type.asCode) to \(first.destination), but \
      \(recording.fate(ofUndelivered: first)) (message \(first.id)).
      """
    return AnomalyExplanation(
      sentences: [sentence], messages: [first.id], losses: sent.map(\.id),
      headline: "A message was lost. \(sentence)", isOfOneKey: true)
  }

  private func trail(of value: LostValue, _ carriers: [MessageRecord]) -> AnomalyExplanation {
    Trail(
      of: value, in: recording, carriers: carriers, mentions: [],
      log: value.text.isLongID ? recording.marks : []
    ).account()
  }
}
