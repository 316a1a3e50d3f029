import EddyHistory
package import EddyNetwork
package import EddyTiming
import EddyWire

/// Learns from a run which places in the messages between nodes hold the values that clients write. Values are small
/// numbers, so a sequence number, a term or an offset often equals one.
///
/// A place holds something else if a node sent there what it could not know as a value. It holds values if a node returned
/// a value that it had got in no other place, or if nodes put the values there that clients have just given them. Without
/// such evidence, its meaning is unclear.
package struct ValuePlaces {
  package enum Meaning { case value, other, unclear }

  private typealias Place = MessageLayout.Place

  /// Whether a node returned a value that no message shows it to have got. Values then travel in an encoding or through a
  /// service, so that the absence of one from the messages says nothing.
  package let hasHiddenRoute: Bool

  private let layout: MessageLayout
  private var meanings: [Place: Meaning] = [:]

  /// The number of values that make a pattern. Fewer may match by accident.
  private static let patternSize: Int = 3
  private static let passLimit: Int = 8

  /// - Complexity: O(operations). It reads only the first messages.
  package init(
    _ recording: Recording, isKeyed: Bool = false, until horizon: Instant = Instant(nanoseconds: .max)
  ) {
    let flow = ValueFlow(recording, isKeyed: isKeyed, until: horizon)
    let refuted: Set<Place> = Self.refutedPlaces(in: flow)
    let sources = Sources(flow, ignoring: refuted)
    let forwarding = Forwarding(flow, ignoring: refuted)
    layout = flow.layout
    hasHiddenRoute = !sources.explainAllReads
    let prompt: [Place] = forwarding.promptPlaces.filter {
      flow.layout.isList($0) || sources.allow($0)
    }
    let carrying: Set<Place> = (hasHiddenRoute ? [] : sources.solePlaces).union(prompt)
    // Any order: each place is judged by itself.
    for place in forwarding.places where forwarding.isRare(place) {
      if carrying.contains(where: { layout.isField(place, beside: $0) }) { meanings[place] = .other }
    }
    for place in refuted { meanings[place] = .other }
    for place in carrying { meanings[place] = .value }
  }

  /// Whether any place is known to hold values.
  package var areKnown: Bool { meanings.values.contains(.value) }

  static func text(of value: String, key: String?) -> String { key.map { "\($0) \(value)" } ?? value }

  /// Calls `body` with each number and string of a message that `lookUp` finds, and with what it means there. In a workload
  /// with keys, the text includes the key.
  package func visit<Found>(
    _ message: MessageRecord, seeking lookUp: (String) -> Found?, _ body: (Found, Meaning) -> Void
  ) {
    layout.visit(message) { place, key, scalar in
      guard let text = scalar.plainText, let found = lookUp(Self.text(of: text, key: key)) else { return }
      body(found, meanings[place] ?? .unclear)
    }
  }

  /// What a text means at each of its places in a message.
  package func meanings(of text: String, in message: MessageRecord) -> [Meaning] {
    var all: [Meaning] = []
    visit(message, seeking: { $0 == text ? $0 : nil }, { all.append($1) })
    return all
  }

  /// The places in which a node sent what it had neither from a client nor from a message.
  private static func refutedPlaces(in flow: ValueFlow) -> Set<Place> {
    var refuted: Set<Place> = []
    // A refuted place is no source of knowledge in the next pass, which may then refute others.
    for _ in 0..<passLimit {
      let before: Int = refuted.count
      var known: [String: Set<Int>] = [:]
      for (node, event) in flow.events {
        switch event {
        case .told(let text): known[node, default: []].insert(text)
        case .received(let found):
          known[node, default: []].formUnion(found.lazy.filter { !refuted.contains($0.place) }.map(\.text))
        case .sent(let found, _):
          let own: Set<Int> = known[node] ?? []
          for (place, text) in found where !own.contains(text) { refuted.insert(place) }
        case .returned: break
        }
      }
      if refuted.count == before { break }
    }
    return refuted
  }
}

extension ValuePlaces {
  /// From where the nodes had the values that they returned.
  private struct Sources {
    private(set) var explainAllReads: Bool = true
    /// The places and the types of messages that were the only source of some value.
    private(set) var solePlaces: Set<Place> = []
    private var soleTypes: Set<String> = []

    init(_ flow: ValueFlow, ignoring refuted: Set<Place>) {
      var arrivals: [String: [Int: Set<Place>]] = [:]
      // By node: the values that a client gave it, or that it has returned.
      var settled: [String: Set<Int>] = [:]
      for (node, event) in flow.events {
        switch event {
        case .told(let text): settled[node, default: []].insert(text)
        case .received(let found):
          for (place, text) in found where !refuted.contains(place) {
            arrivals[node, default: [:]][text, default: []].insert(place)
          }
        case .returned(let texts):
          for text in texts where settled[node, default: []].insert(text).inserted {
            take(arrivals[node]?[text] ?? [])
          }
        case .sent: break
        }
      }
    }

    private mutating func take(_ places: Set<Place>) {
      let types: Set<String> = Set(places.map(\.type))
      if places.isEmpty { explainAllReads = false }
      if places.count == 1 { solePlaces.formUnion(places) }
      if types.count == 1 { soleTypes.formUnion(types) }
    }

    /// Whether the reads leave it possible that nodes take values from a place. A field such as `highest` has each new value
    /// too, but the values arrive elsewhere.
    func allow(_ place: Place) -> Bool {
      explainAllReads && (soleTypes.isEmpty || soleTypes.contains(place.type))
        && !solePlaces.contains { $0.type == place.type }
    }
  }

  /// Where the values that clients gave a node stand in its next message of each type.
  private struct Forwarding {
    private(set) var places: Set<Place> = []
    /// The number of values after which the node sent a message of a type, and of those that stood in a place.
    private var chances: [String: Int] = [:]
    private var hits: [Place: Int] = [:]

    init(_ flow: ValueFlow, ignoring refuted: Set<Place>) {
      var told: [String: [Int]] = [:]
      // By node and type: how many values it had been told at its last message.
      var counts: [String: [String: Int]] = [:]
      for (node, event) in flow.events {
        if case .told(let text) = event { told[node, default: []].append(text) }
        guard case .sent(let found, let type) = event else { continue }
        let candidates: [ValueFlow.Occurrence] = found.filter { !refuted.contains($0.place) }
        places.formUnion(candidates.map(\.place))
        let news: Set<Int> = Set(told[node]?.dropFirst(counts[node]?[type] ?? 0) ?? [])
        counts[node, default: [:]][type] = told[node]?.count
        chances[type, default: 0] += news.count
        // Any order: the counts are sums.
        for (place, own) in Dictionary(grouping: candidates.filter { news.contains($0.text) }, by: \.place) {
          hits[place, default: 0] += Set(own.map(\.text)).count
        }
      }
    }

    /// The places that had most of the new values, in any order. A few values suffice if no other type of message had any.
    var promptPlaces: [Place] {
      let hasOneType: Bool = Set(hits.keys.map(\.type)).count == 1
      return hits.filter { place, count in
        2 * count > chances[place.type] ?? 0 && (count >= patternSize || hasOneType)
      }.map(\.key)
    }

    /// Whether a place had few of the new values, although it had the chance.
    func isRare(_ place: Place) -> Bool {
      let count: Int = chances[place.type] ?? 0
      return count >= patternSize && 4 * (hits[place] ?? 0) < count
    }
  }
}
