import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// The Maelstrom messages between nodes that carried certain values.
///
/// A message carries a value if its body contains it as a number, a string or a key, except in `type`, `msg_id` and
/// `in_reply_to`, and in fields that hold something else (``ValuePlaces``). Other encodings, such as `"v7"`, are not
/// recognized, so the sentences say in which form no message contained a value.
final class ValueDeliveries {
  private let recording: Recording
  private var places: ValuePlaces?
  /// By the text of a value: the indices of the messages that have it, and what it means there.
  private var occurrences: [String: [(message: Int, meaning: ValuePlaces.Meaning)]] = [:]
  /// Whether nodes talk in a protocol of their own, whose messages may contain a value in another form.
  private var isOpaque: Bool = false

  /// - Complexity: O(length of the messages between nodes).
  init(_ recording: Recording, of values: [LostValue]) {
    self.recording = recording
    let values: [LostValue] = values.filter { $0.isUnique && $0.reader != nil }
    guard let start = values.map(\.span.lowerBound).min() else { return }
    for value in values { occurrences[ValuePlaces.text(of: value.text, key: value.key)] = [] }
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
      message.visitValues(ofKeys: places.keys) { occurrences[$1]?.append((index, places.meaning(of: $0))) }
    }
  }

  /// The trail of a value, and what it shows.
  func account(of value: LostValue) -> AnomalyAccount {
    let found = occurrences[ValuePlaces.text(of: value.text, key: value.key)] ?? []
    func messages(_ meaning: ValuePlaces.Meaning) -> [MessageRecord] {
      found.filter { $0.meaning == meaning }.map(\.message).uniqued().map { recording.messages[$0] }
    }
    let carriers: [MessageRecord] = messages(.value)
    // A value that was sent before it was written also has another meaning.
    let isAmbiguous: Bool =
      carriers.contains { $0.sent < value.span.lowerBound }
      || messages(.unclear).contains {
        value.key == nil || $0.destination == value.reader && $0.received.contains(where: value.span.contains)
      }
    if isOpaque, carriers.isEmpty, let trail = Trail.all(of: [value], in: recording).first {
      return trail.account()
    }
    if value.key != nil, carriers.isEmpty || isAmbiguous, let lost = lossDuringWrite(of: value) {
      return lost
    }
    guard let reader = value.reader, !isAmbiguous, value.isUnique else { return trail(of: value, []) }
    let isWhole: Bool = recording.hasAllMessages && !isOpaque
    let fate: ValueFate = ValueFate(value, reader: reader, carriers: carriers, places, recording)
    if value.isConcurrent, fate.losses.isEmpty, fate.overtaker == nil { return AnomalyAccount() }
    var account: AnomalyAccount = trail(of: value, fate.decisiveMessages)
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

  /// For an encoding that is not recognized: a message to the reader that was sent during the write, if none of them arrived.
  private func lossDuringWrite(of value: LostValue) -> AnomalyAccount? {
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
    return AnomalyAccount(
      sentences: [sentence], messages: [first.id], losses: sent.map(\.id),
      headline: "A message was lost. \(sentence)", isOfOneKey: true)
  }

  private func trail(of value: LostValue, _ carriers: [MessageRecord]) -> AnomalyAccount {
    Trail(
      of: value, in: recording, carriers: carriers, mentions: [],
      log: value.text.isLongID ? recording.marks : []
    ).account()
  }
}
