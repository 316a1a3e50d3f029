import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// Finds calls between nodes that wait for each other: each has arrived at a node that does not answer it while its own call is
/// unanswered.
final class Deadlock {
  private typealias Call = RemoteCalls.Call

  private let recording: Recording
  /// The calls of the first cycle, each to the sender of the next.
  private var cycle: [Call] = []

  /// A node that runs and has not answered for this time is taken to be waiting.
  private static let patience = Duration.milliseconds(300)

  /// Nil if there is none. O(calls), times the number of pairs of nodes for each call that stays unanswered.
  init?(_ recording: Recording, _ calls: RemoteCalls) {
    self.recording = recording
    // By caller: its unanswered calls, one to each node.
    var waiting: [String: [Call]] = [:]
    for (call, arrival) in stalled(calls) {
      func isOpen(_ other: Call) -> Bool { other.reply.map { $0.sent > arrival } ?? true }
      let (caller, callee) = (call.request.source, call.request.destination)
      waiting[caller]?.removeAll { !isOpen($0) }
      guard waiting[caller]?.contains(where: { $0.request.destination == callee }) != true else { continue }
      waiting[caller, default: []].append(call)
      var (paths, reached) = ([[call]][...], Set([callee]))
      while let path = paths.popFirst(), let node = path.last?.request.destination {
        if node == caller {
          cycle = Array(path.dropFirst()) + [call]
          return
        }
        for next in waiting[node] ?? []
        where isOpen(next) && reached.insert(next.request.destination).inserted {
          paths.append(path + [next])
        }
      }
    }
    return nil
  }

  /// The calls between nodes that arrived and that had to wait, in the order of their arrivals.
  private func stalled(_ calls: RemoteCalls) -> [(call: Call, arrival: Instant)] {
    let (nodes, faults) = (Set(recording.nodes), recording.history.faults)
    let end = recording.messages.last?.sent ?? .zero
    let between = calls.all.filter {
      nodes.contains($0.request.source) && nodes.contains($0.request.destination)
    }
    let answered = Set(between.lazy.filter { $0.reply != nil }.map(\.request.type))
    // A type that a node leaves unanswered while no client keeps it busy needs no answer.
    var busySince: [String: Instant] = [:]
    for call in calls.all where !nodes.contains(call.request.source) && call.reply == nil {
      busySince[call.request.destination] = busySince[call.request.destination] ?? call.arrival
    }
    let ignored = Set(
      between.lazy.filter { call in
        call.arrival.map { arrival in busySince[call.request.destination].map { arrival < $0 } ?? true }
          ?? false
      }.map(\.request.type)
    ).subtracting(answered)
    // Nor does a type that is never answered, if its receiver keeps serving the clients that ask later.
    var lastServed: [String: Instant] = [:]
    for call in calls.all where !nodes.contains(call.request.source) && call.reply != nil && call.code == nil
    {
      lastServed[call.request.destination] = call.arrival
    }
    func isOneWay(_ call: Call, arrival: Instant) -> Bool {
      !answered.contains(call.request.type)
        && lastServed[call.request.destination].map { $0 > arrival + Self.patience } ?? false
    }
    let oneWay = Set(
      between.lazy.filter { call in call.arrival.map { isOneWay(call, arrival: $0) } ?? false }.map(
        \.request.type))
    return between.compactMap { call -> (call: Call, arrival: Instant)? in
      guard let arrival = call.arrival, !ignored.contains(call.request.type),
        !oneWay.contains(call.request.type),
        (call.reply?.sent ?? end) - arrival >= Self.patience,
        !faults.stop(call.request.destination, during: arrival...(call.reply?.sent ?? end))
      else { return nil }
      return (call, arrival)
    }.sorted { ($0.arrival, $0.call.request.id) < ($1.arrival, $1.call.request.id) }
  }

  /// Whether one of the calls was answered in the end.
  var isResolved: Bool { cycle.contains { $0.reply != nil } }

  var cause: Anomaly.Example {
    let since = cycle.compactMap(\.arrival).max() ?? .zero
    let list = cycle.map { "\($0.request.source) sent \($0.words)" }.enumerated(limit: 6)
    let end = cycle.compactMap(\.reply?.sent).min().map { "answered until \($0.seconds)" } ?? "ever answered"
    // The operations for which the calls were made.
    let history = recording.history
    let operations = cycle.compactMap { call in
      history.spans.filter { span in
        span.start <= call.request.sent && span.end ?? since >= since
          && history.entryLabels[span.label].node == call.request.source
      }.last?.invocation
    }
    var example = Anomaly.Example(
      """
      Unanswered requests form a cycle: \(list). Each had arrived by \(since.seconds), and none was \(end).
      """, operations: operations)
    example.messages = cycle.map(\.request.id)
    return example
  }
}
