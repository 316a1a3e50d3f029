import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyWire

/// The start of a run: what clients gave to the nodes, what the nodes sent to each other, and what they returned.
final class ValueFlow {
  /// A number or a string in a message. Equal texts have the same number.
  typealias Occurrence = (place: MessageLayout.Place, text: Int)

  enum Event {
    /// A client's request had this value.
    case told(Int)
    case received([Occurrence])
    case sent([Occurrence], type: String)
    /// A read returned these values, which clients have written.
    case returned([Int])

    /// The order at one instant: a node passes on what it has just learned.
    fileprivate var rank: Int {
      switch self {
      case .told, .received: 0
      case .sent, .returned: 1
      }
    }
  }

  let layout: MessageLayout
  /// In the order of time.
  let events: [(node: String, event: Event)]

  private static let limit = (messages: 5_000, bytes: 1 << 20, returnedValues: 200_000)

  /// - Parameter horizon: The time from which on nothing counts.
  /// - Complexity: O(operations). It reads only the first messages.
  init(_ recording: Recording, isKeyed: Bool, until horizon: Instant) {
    let history: History = recording.history
    var timed: [(time: Instant, node: String, event: Event)] = []
    var numbers: [String: Int] = [:]
    func number(_ text: String) -> Int {
      if let known = numbers[text] { return known }
      numbers[text] = numbers.count
      return numbers.count - 1
    }

    var (keys, values): (Set<String>, Set<String>) = ([], [])
    for entry in history.clientEntries where entry.kind == .invoke && entry.function != "poll" {
      guard entry.time < horizon else { break }
      guard let node = entry.node else { continue }
      let items: [Accesses.Item] = isKeyed ? Accesses(entry.index, history).writes : []
      let plain: [String] = isKeyed ? [] : [entry.value?.plainText].compactMap(\.self)
      keys.formUnion(items.map(\.key))
      values.formUnion(items.map(\.value) + plain)
      for text in items.map(\.text) + plain { timed.append((entry.time, node, .told(number(text)))) }
    }
    let writtenCount: Int = numbers.count

    let (samples, end): ([MessageRecord], Instant) = Self.samples(of: recording, until: horizon)
    layout = MessageLayout(samples: samples, values: values, keys: isKeyed ? keys : nil)
    for message in samples {
      var found: [Occurrence] = []
      layout.visit(message) { place, key, scalar in
        found.append((place, number(ValuePlaces.text(of: scalar.plainText ?? "", key: key))))
      }
      timed.append((message.sent, message.source, .sent(found, type: message.type)))
      timed += message.received.map { ($0, message.destination, .received(found)) }
    }

    // A read shows how values travel only if all messages before it are known.
    var rest: Int = recording.hasAllMessages ? Self.limit.returnedValues : 0
    for entry in history.clientEntries where entry.kind == .ok {
      guard rest > 0, entry.time < end else { break }
      guard let node = entry.node, isKeyed || entry.function == "read" else { continue }
      let texts: [String] =
        isKeyed
        ? Accesses(history.invocationIndex(of: entry.index), history).reads.map(\.text)
        : entry.value?.decoded().elements.compactMap(\.plainText) ?? []
      rest -= texts.count
      timed.append(
        (entry.time, node, .returned(texts.compactMap { numbers[$0] }.filter { $0 < writtenCount })))
    }

    events = timed.indices.sorted {
      (timed[$0].time, timed[$0].event.rank, $0) < (timed[$1].time, timed[$1].event.rank, $1)
    }.map { (timed[$0].node, timed[$0].event) }
  }

  /// The first messages between nodes, and when the next one was sent.
  private static func samples(of recording: Recording, until horizon: Instant) -> (
    [MessageRecord], end: Instant
  ) {
    let nodes: Set<String> = Set(recording.nodes)
    var (samples, rest): ([MessageRecord], Int) = ([], limit.bytes)
    for message in recording.messages
    where nodes.contains(message.source) && nodes.contains(message.destination) {
      guard samples.count < limit.messages, rest > 0, message.sent < horizon else {
        return (samples, min(message.sent, horizon))
      }
      rest -= message.line.count
      samples.append(message)
    }
    return (samples, horizon)
  }
}
