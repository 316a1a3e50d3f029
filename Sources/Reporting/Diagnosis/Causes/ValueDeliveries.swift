import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

/// The fate of the messages between nodes that carried certain values.
///
/// A message carries a value if its body contains it as a number, a string or a key, except in `type`, `msg_id` and
/// `in_reply_to`, and in fields that hold something else (``ValuePlaces``). Other encodings, such as `"v7"`, are not
/// recognized, so the sentences say in which form no message contained a value.
struct ValueDeliveries {
  private let recording: Recording
  /// By plain text of the tracked value.
  private var deliveries: [String: ValueDelivery] = [:]
  /// Whether nodes talk in a protocol of their own, whose messages may contain a value in another form.
  private var isOpaque = false

  init(_ recording: Recording) { self.recording = recording }

  /// Tracks the value of an example. Call it before ``readMessages()``. Nil and values that are neither
  /// numbers nor strings are ignored.
  mutating func track(_ value: RawJSON?, _ scope: AnomalyScope) {
    guard let value, let text = value.plainText else { return }
    deliveries[text] = ValueDelivery(
      value: value.excerpt, span: scope.span, reader: scope.reader, origin: scope.origin)
  }

  /// Searches all messages for the tracked values. O(length of the messages between nodes).
  mutating func readMessages() {
    guard !deliveries.isEmpty else { return }
    let nodes = Set(recording.nodes)
    let places = ValuePlaces(recording)
    for message in recording.messages
    where nodes.contains(message.source) && nodes.contains(message.destination) {
      var found: Set<String> = []
      message.visitPlainTexts { place, text in
        if place.path == ".tcp" { isOpaque = true }
        guard deliveries[text] != nil else { return }
        switch places.meaning(of: place) {
        case .value: found.insert(text)
        case .other: deliveries[text]?.isElsewhere = true
        case .unclear: deliveries[text]?.isAmbiguous = true
        }
      }
      // Any order: each text has its own entry.
      for text in found { deliveries[text]?.add(message) }
    }
  }

  /// The account of a tracked value's deliveries; empty for other values.
  func account(of value: RawJSON?) -> AnomalyAccount {
    guard let delivery = value?.plainText.flatMap({ deliveries[$0] }) else { return AnomalyAccount() }
    // That no message contained it is not known then.
    let cause = isOpaque && delivery.cause == .unsent ? nil : delivery.cause
    return AnomalyAccount(
      causes: cause.map { [$0] } ?? [],
      sentences: delivery.sentences(isWhole: recording.hasAllMessages && !isOpaque),
      messages: delivery.messages,
      losses: delivery.losses,
      headline: recording.hasAllMessages && !isOpaque ? delivery.headline(recording.history.faults) : nil)
  }
}

/// The fate of the messages that carried one value.
private struct ValueDelivery {
  /// A message that did not arrive.
  struct Loss {
    var message: Int
    var source: String
    var destination: String
    var drop: MessageRecord.Drop
  }

  /// The maximum number of losses listed, and that of carriers kept.
  static let lossLimit = 3
  static let carrierLimit = 20

  package let value: String
  /// From the add of the value to the read that missed it.
  let span: ClosedRange<Instant>
  /// The node whose read missed it.
  let reader: String?
  /// The node that acknowledged it.
  let origin: String?
  private var count = 0
  /// The numbers of the messages that did not arrive, and more about the first ones.
  private var allLosses: [Int] = []
  private var firstLosses: [Loss] = []
  private var isLastLost = false
  private var carriers: [Int] = []
  /// Whether a message contained the value before it was added. It then also has another meaning, and no
  /// conclusion is possible.
  var isAmbiguous = false
  /// Whether it also occurs where messages have other things than values.
  var isElsewhere = false
  /// When the reader first received it, and from which node.
  private var arrival: (time: Instant, source: String, message: Int)?

  init(value: String, span: ClosedRange<Instant>, reader: String?, origin: String?) {
    (self.value, self.span, self.reader, self.origin) = (value, span, reader, origin)
  }

  /// Adds a message that carries the value. Call it in the order of sends.
  mutating func add(_ message: MessageRecord) {
    guard message.sent >= span.lowerBound else {
      isAmbiguous = true
      return
    }
    count += 1
    if carriers.count < Self.carrierLimit { carriers.append(message.id) }
    // What goes to others after a loss to the reader is no second attempt.
    if message.destination == reader || !firstLosses.contains(where: { $0.destination == reader }) {
      isLastLost = false
    }
    if message.received.isEmpty, let drop = message.dropped.first {
      allLosses.append(message.id)
      isLastLost = true
      if firstLosses.count < Self.lossLimit {
        firstLosses.append(
          Loss(message: message.id, source: message.source, destination: message.destination, drop: drop))
      }
    }
    if arrival == nil, message.destination == reader,
      let time = message.received.first(where: { $0 <= span.upperBound })
    {
      arrival = (time, message.source, message.id)
    }
  }

  var messages: [Int] {
    isAmbiguous ? [] : carriers + firstLosses.map(\.message) + (arrival.map { [$0.message] } ?? [])
  }

  /// The messages that would have brought it, if the reader never received it.
  var losses: [Int] { isAmbiguous || isOwn || arrival != nil ? [] : allLosses }

  var cause: AnomalyCause? {
    if isAmbiguous { return nil }
    if isOwn { return .forgotten }
    if count == 0 { return .unsent }
    return arrival != nil ? .forgotten : !allLosses.isEmpty ? .lostMessage : .undelivered
  }

  /// Whether the reader itself acknowledged the value, and needed no message.
  private var isOwn: Bool { reader != nil && reader == origin }

  /// The mistake that the fate of the value shows; nil if it shows none.
  func headline(_ faults: [FaultInterval]) -> String? {
    guard let cause, let reader else { return nil }
    switch cause {
    case .unsent where isElsewhere: return nil
    case .unsent: return "No node forwarded value \(value). No message between nodes contained that value."
    case .lostMessage:
      guard let loss = firstLosses.first(where: { $0.destination == reader }) ?? firstLosses.first else {
        return nil
      }
      return
        """
        A lost message was not retried. \(loss.source) sent value \(value) to \(loss.destination) (message \
        \(loss.message)), but the message was lost (\(loss.drop.reason.words)). No later message \
        delivered the value to \(reader).
        """
    case .undelivered:
      return
        "No node forwarded value \(value) to \(reader). The messages with that value went to other nodes."
    default:
      let since = isOwn ? span.lowerBound : arrival?.time ?? span.lowerBound
      let kills = faults.filter { $0.fault.endsNodes && $0.start >= since }
      if kills.filter({ $0.fault.has(.erasesDisk) }).stop(reader, during: since...span.upperBound) {
        return
          "\(reader) had value \(value) at \(since.seconds) but lost it when its disk was wiped. No other node resent it."
      }
      return "\(reader) had value \(value) at \(since.seconds) but "
        + (kills.stop(reader, during: since...span.upperBound)
          ? "lost it in a restart. The node did not persist the value, and no other node resent it."
          : "did not keep it.")
    }
  }

  /// - Parameter isWhole: Whether all messages were searched. Only then do sentences say that no message had the value.
  func sentences(isWhole: Bool) -> [String] {
    if isAmbiguous { return [] }
    if isOwn, arrival == nil { return [] }
    if count == 0 {
      guard isWhole else { return [] }
      return isElsewhere
        ? ["No message between nodes contained value \(value) in a field that carries values."]
        : ["No message between nodes contained value \(value) as a separate number or string."]
    }
    if let arrival, let reader {
      return [
        "\(reader) received value \(value) from \(arrival.source) at \(arrival.time.seconds) (message \(arrival.message))."
      ]
    }
    if !allLosses.isEmpty {
      let shown = firstLosses.map {
        "message \($0.message) from \($0.source) to \($0.destination) at \($0.drop.time.seconds) (\($0.drop.reason.words))"
      }
      let rest = allLosses.count > shown.count ? " and \((allLosses.count - shown.count).grouped) more" : ""
      let verb = allLosses.count == 1 ? "was" : "were"
      return [
        "\(allLosses.count.counted("message")) that contained value \(value) \(verb) lost: \(shown.joined(separator: ", "))\(rest)"
          + (isLastLost && isWhole ? ". The value was not sent again." : ".")
      ]
    }
    guard isWhole else { return [] }
    return reader.map { ["No message that contained value \(value) reached \($0)."] } ?? []
  }
}
