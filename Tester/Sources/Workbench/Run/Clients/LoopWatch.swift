import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// Finds a request that the nodes keep working on and never answer, for `--challenge-rules`.
///
/// If requests are open when the clients are done, the run continues without load and faults. A slow node then answers, and
/// a node that has lost a request sends only its periodic messages.
package final class LoopWatch {
  enum Decision {
    case wait, noLoop
    case loop(EndlessRequest)
  }

  private struct CallID: Hashable {
    let caller: String
    let id: Int
  }

  private struct OpenRequest {
    let number: Int
    let node: String
    let line: [UInt8]
    let time: Instant
  }

  /// The time between two decisions.
  static let interval: Duration = .seconds(1)
  /// A loop sends at least one message in this time.
  private static let longestPause: Duration = .seconds(10)
  /// The time without any late reply after which a loop counts as endless.
  private static let patience: Duration = .seconds(30)
  /// A loop without a pause is expensive to run, so with this many messages it gets only ``longestPause``.
  private static let manyMessages: Int = 2_000
  /// Nodes that still send late replies after this time are slow.
  package static let longestWait: Duration = .seconds(90)

  private let nodes: Set<String>
  private let needsMajority: Bool
  private let dropsMessages: Bool
  private var open: [CallID: OpenRequest] = [:]
  private var openCounts: [String: Int] = [:]
  private var hasPeerMessages: Bool = false
  /// What was sent while the sender had no open request, and while no node had one.
  private var sentByIdleNode: Set<RepeatedMessage.Kind> = []
  private var sentByIdleCluster: Set<RepeatedMessage.Kind> = []

  /// When the clients were done; nil before that.
  private var start: Instant?
  /// The start, or the last late reply. The messages below were sent since then.
  private var lastProgress: Instant = .zero
  private var repeated: [RepeatedMessage.Kind: RepeatedMessage] = [:]
  private var calls: [CallID: RepeatedMessage] = [:]

  init(_ options: TestOptions) {
    nodes = Set(options.nodes)
    needsMajority = ProgressRule(options).needsMajority
    dropsMessages = !options.messageChanges.drops.isEmpty
  }

  var hasOpenRequests: Bool { !open.isEmpty }
  var isWaiting: Bool { start != nil }

  /// The counts before the wait, whose messages must not raise the messages per operation.
  private(set) var statistics: NetworkStatistics?

  func beginWaiting(at now: Instant, after statistics: NetworkStatistics) {
    (start, lastProgress, self.statistics) = (now, now, statistics)
  }

  // MARK: Messages

  /// - Parameter number: The message's number in the network.
  func noteRequest(
    _ line: [UInt8], id: Int, number: Int, from client: String, to node: String, at now: Instant
  ) {
    open[CallID(caller: client, id: id)] = OpenRequest(number: number, node: node, line: line, time: now)
    openCounts[node, default: 0] += 1
  }

  func noteSent(_ message: Message, number: Int, by node: String, at now: Instant) {
    if let id = message.inReplyTo {
      guard let request = open.removeValue(forKey: CallID(caller: message.destination, id: id)) else {
        return
      }
      openCounts[request.node, default: 0] -= 1
      if isWaiting { (lastProgress, repeated, calls) = (now, [:], [:]) }
      return
    }
    hasPeerMessages = hasPeerMessages || nodes.contains(message.destination)
    let kind = RepeatedMessage.Kind(message, from: node)
    guard isWaiting else {
      if openCounts[node, default: 0] == 0 { sentByIdleNode.insert(kind) }
      if open.isEmpty { sentByIdleCluster.insert(kind) }
      return
    }
    guard !sentByIdleCluster.contains(kind) else { return }
    let series: RepeatedMessage = repeated[kind] ?? RepeatedMessage(kind, number: number)
    repeated[kind] = series
    series.add(message, at: now)
    if let id = message.id { calls[CallID(caller: node, id: id)] = series }
  }

  func noteDelivered(_ line: [UInt8]) {
    guard !calls.isEmpty else { return }
    let reply = Message(accepted: line)
    guard let id = reply.inReplyTo else { return }
    calls.removeValue(forKey: CallID(caller: reply.destination, id: id))?.add(reply: reply)
  }

  // MARK: The decision

  /// - Parameter origin: The zero of the faults' times.
  func decide(at now: Instant, faults: [FaultInterval], origin: Instant) -> Decision {
    guard let start, hasOpenRequests, now - start < Self.longestWait else { return .noLoop }
    let waited: Duration = now - lastProgress
    guard waited >= Self.longestPause else { return .wait }
    let active: [RepeatedMessage] = repeated.values.filter { now - $0.last <= Self.longestPause }.sorted {
      ($0.isRejected ? 0 : 1, $0.number) < ($1.isRejected ? 0 : 1, $1.number)
    }
    let requests: [Suspect] = open.values.sorted { $0.number < $1.number }.map { request in
      let time: Instant = .zero + (request.time - origin)
      let message = Message(accepted: request.line)
      return Suspect(
        message: message, payload: message.payload, time: time, mayBeLost: mayBeLost(at: time, faults))
    }
    var decision: Decision = .noLoop
    for series in active {
      let mayBePeriodic: Bool = mayBePeriodic(series, among: active)
      let owners: [Suspect] = requests.filter { explains($0, series, mayBePeriodic: mayBePeriodic) }
      guard !owners.isEmpty else { continue }
      if waited < Self.patience { decision = .wait }
      guard series.count >= (waited < Self.patience ? Self.manyMessages : 3) else { continue }
      // Of several requests, the one with the most values in the message.
      let ranks: [Int] = owners.map {
        2 * series.sharedValueCount($0.payload) + ($0.message.destination == series.kind.sender ? 1 : 0)
      }
      let owner: Suspect = owners[ranks.firstIndex(of: ranks.max() ?? 0) ?? 0]
      return .loop(EndlessRequest(owner.message, sent: owner.time, series, during: waited))
    }
    return decision
  }

  private struct Suspect {
    let message: Message
    let payload: JSONObject
    /// On the history's clock.
    let time: Instant
    /// Whether a correct node can have lost it.
    let mayBeLost: Bool
  }

  /// Partitions do not affect services, and a node may drop requests during an election.
  private func mayBeLost(at time: Instant, _ faults: [FaultInterval]) -> Bool {
    if dropsMessages || needsMajority && hasPeerMessages { return true }
    return faults.contains { fault in
      (hasPeerMessages || fault.fault != .partition)
        && fault.overlaps(time...time + TestOptions.requestTimeout)
    }
  }

  private func explains(_ request: Suspect, _ series: RepeatedMessage, mayBePeriodic: Bool) -> Bool {
    let isToPeer: Bool = nodes.contains(series.kind.destination)
    if isToPeer, series.isRejected || series.carries(request.payload) { return true }
    guard !request.mayBeLost, !mayBePeriodic else { return false }
    return series.isRejected || series.kind.sender == request.message.destination
  }

  private func mayBePeriodic(_ series: RepeatedMessage, among active: [RepeatedMessage]) -> Bool {
    let alike: [RepeatedMessage] = active.filter {
      $0.kind.type == series.kind.type
        && ($0.kind.destination == series.kind.destination || nodes.contains($0.kind.destination))
    }
    // A service rejects the attempts to take a lease that another node keeps renewing.
    if series.isRejected { return alike.contains { !$0.isRejected && $0.kind.key == series.kind.key } }
    // Only a node without open requests shows which messages are periodic.
    let idle: Set<String> = nodes.filter { openCounts[$0, default: 0] == 0 }
    return idle.isEmpty || sentByIdleNode.contains(series.kind)
      || alike.contains { idle.contains($0.kind.sender) }
  }
}
