import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyReport
import EddyStore
import EddyTiming
import EddyWire

/// The way of the value with the highest latency to the node whose read missed it last.
struct SlowestValue {
  struct Hop {
    let message: MessageRecord
    let arrival: Instant
    /// For how long the sender had the value before it sent the message.
    let wait: Duration
  }

  private static let shownHops: Int = 12

  private let value: String
  private let origin: String
  private let target: String
  /// Empty if the messages do not show the way, for example because they encode their values.
  private(set) var hops: [Hop] = []

  /// Nil unless the stored run is valid and has missed a limit on latency.
  init?(ofRun directory: String, results: JSONValue, limits: [Challenge.Figure: Challenge.Limit]) {
    let figures = RunFigures(results: results)
    let latencies: [Challenge.Figure] = [.medianLatency, .longestLatency]
    guard figures.validity == .valid,
      latencies.contains(where: { limits[$0]?.isMet(by: figures[$0]) == false }),
      let run = try? StoredRun(directory: directory)
    else { return nil }
    self.init(run.recording, results: results)
  }

  /// Nil if no read missed a value.
  init?(_ recording: Recording, results: JSONValue) {
    let history: History = recording.history
    guard let worst = results["workload"]?["worst-stale"]?[0], let element = worst["element"],
      let read = worst["last-absent"]?.integer, history.indices.contains(read),
      let target = history[read].node,
      let add = history.first(where: { $0.kind == .invoke && $0.value?.decoded() == element }),
      let origin = add.node
    else { return nil }
    (self.value, self.origin, self.target) = (
      element.text ?? RawJSON(encoding: element).description, origin, target
    )
    let request: MessageRecord? = recording.messages.first {
      $0.source == add.client && $0.sent >= add.time && $0.type == add.function
    }
    let way: [Hop] = firstWay(in: recording, from: request?.received.first ?? add.time)
    // A number that arrived before the read was something other than the value.
    if let last = way.last, last.arrival >= history[history.invocationIndex(of: read)].time { hops = way }
  }

  private func firstWay(in recording: Recording, from start: Instant) -> [Hop] {
    let places = ValuePlaces(recording)
    var ways: [String: [Hop]] = [origin: []]
    for message in recording.messages where message.sent >= start && message.destination != origin {
      if let end = ways[target]?.last?.arrival, message.sent > end { break }
      guard let arrival = message.received.first, let way = ways[message.source],
        recording.nodes.contains(message.destination),
        ways[message.destination]?.last.map({ arrival < $0.arrival }) ?? true
      else { continue }
      let wait: Duration = message.sent - (way.last?.arrival ?? start)
      guard wait >= .zero, places.meanings(of: value, in: message).contains(.value) else { continue }
      ways[message.destination] = way + [Hop(message: message, arrival: arrival, wait: wait)]
    }
    return ways[target] ?? []
  }

  /// The time in the network, and the time in the nodes.
  var transit: Duration { hops.reduce(Duration.zero) { $0 + ($1.arrival - $1.message.sent) } }
  var wait: Duration { hops.reduce(Duration.zero) { $0 + $1.wait } }

  var lines: [String] {
    let subject: String = "The slowest value, \(value.shortened(to: 40)),"
    guard !hops.isEmpty else {
      return ["\(subject) went from \(origin) to \(target). Eddy cannot recognize it in the nodes' messages."]
    }
    let summary: String = """
      \(subject) took \(hops.count.counted("hop")) from \(origin) to \(target), with \(Self.text(transit)) in the \
      network and \(Self.text(wait)) in the nodes:
      """
    let steps: [String] = hops.prefix(Self.shownHops).map { hop in
      """
        \(hop.message.source) → \(hop.message.destination): waited \(Self.text(hop.wait)), traveled \
      \(Self.text(hop.arrival - hop.message.sent)) (`\(hop.message.type)`, message \(hop.message.id))
      """
    }
    let rest: Int = hops.count - steps.count
    return [summary] + steps + (rest > 0 ? ["  … and \(rest.counted("more hop"))"] : [])
  }

  /// What would shorten this way; nil if it is not known.
  func advice(limits: [Challenge.Figure: Challenge.Limit]) -> String? {
    guard !hops.isEmpty else { return nil }
    let star: String =
      "You may replace the suggested grid: through the center of a star, a value needs two hops"
    if let limit = limits[.longestLatency], !limit.isMet(by: transit.milliseconds), hops.count > 2 {
      return "use fewer hops, because \(hops.count) hops cannot meet \(limit.bound.shortest) ms. \(star)"
    }
    let sooner: String = "send values on sooner, for example with a shorter batch interval"
    guard hops.count > 2 else { return sooner }
    return wait > transit ? "\(sooner), or use fewer hops. \(star)" : "use fewer hops. \(star)"
  }

  private static func text(_ time: Duration) -> String { "\(Int(time.milliseconds.rounded())) ms" }
}
