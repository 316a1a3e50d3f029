import EddyNetwork
import EddyRun
import EddyTiming
import EddyTraffic

/// Resets each kind of write once within a single run, and notes which ones hide the error. It decides no verdict.
///
/// A write is suspect if the suite gets its usual status, although a lost request was not repeated or a lost reply was.
final class Scout {
  /// A write, as it can be recognized while the suite runs.
  struct Site: Hashable, Sendable {
    /// The label of the suite's call.
    let endpoint: String
    let action: String
    /// The number of earlier such writes for that call.
    let ordinal: Int
  }

  struct Probe: Sendable {
    let site: Site
    /// Equal for the faults that lose the same half of the same write for the same endpoint.
    let place: String
    /// That of the suite's call without faults.
    let status: String
  }

  /// A call of the suite that has no answer yet. It gets at most one reset.
  private struct OpenCall {
    let call: SuiteCall
    var counts: [String: Int] = [:]
    var reset: (place: String, isRequest: Bool, write: SuiteCall)?
    var isRepeated: Bool = false
  }

  /// An error ends a test early, and a script altogether, so later passes reach further. One costs at most a third of a seed.
  private static let mostPasses: (withSuspects: Int, beforeSeeds: Int, inAll: Int) = (2, 3, 40)

  private let client: String
  private var places: [Site: [(place: String, isRequest: Bool)]] = [:]
  private(set) var untried: Set<String> = []
  private(set) var suspects: Set<String> = []
  private var statuses: [String: Set<String>] = [:]
  private var reader: TCPReader?
  private var open: [OpenCall] = []
  /// The connections whose next reply is to be lost.
  private var doomed: Set<Int> = []
  private var passCount: Int = 0
  /// In this pass.
  private var resetCount: Int = 0
  /// A suite that stops at its first error takes a pass for each reset, so lost requests go first.
  private var defersReplies: Bool = false
  /// Whether its last run has ended early, so as not to keep the first seeds waiting.
  private(set) var isUnfinished: Bool = false

  init(_ faults: [SuiteFault], client: String) {
    self.client = client
    for fault in faults.filter(\.isRequest) + faults.filter({ !$0.isRequest }) {
      guard let probe = fault.probe else { continue }
      untried.insert(probe.place)
      statuses[probe.place, default: []].insert(probe.status)
      places[probe.site, default: []].append((probe.place, fault.isRequest))
    }
  }

  /// - Parameter isBrief: Whether the seeds of a sweep wait for this run.
  func scouting(isBrief: Bool) -> SuiteScene.Scouting {
    (reader, doomed, open, isUnfinished) = (nil, [], [], false)
    return SuiteScene.Scouting(
      loses: { [self] (record: MessageRecord, journal: Journal) -> Bool in
        if reader == nil { reader = TCPReader(journal.records(since: .zero)) }
        return reader?.follow(record).map { loses($0.call, isRequest: $0.isRequest) } ?? false
      }, needsAnotherPass: { [self] in needsAnotherPass(isBrief: isBrief) })
  }

  func needsAnotherPass(isBrief: Bool = false) -> Bool {
    let hasAdvanced: Bool = resetCount > 0 || defersReplies
    defersReplies = resetCount == 1 && (passCount == 0 || defersReplies)
    (resetCount, open) = (0, [])
    passCount += 1
    let limit: Int = suspects.isEmpty ? Self.mostPasses.inAll : Self.mostPasses.withSuspects
    guard hasAdvanced, !untried.isEmpty, passCount < limit else { return false }
    isUnfinished = isBrief && suspects.isEmpty && (defersReplies || passCount >= Self.mostPasses.beforeSeeds)
    return !isUnfinished
  }

  /// Whether to lose the request or the reply of a call, which has just begun.
  func loses(_ call: SuiteCall, isRequest: Bool) -> Bool {
    if call.caller == client {
      if isRequest { open.append(OpenCall(call: call)) } else { close(call) }
      return false
    }
    guard isRequest else { return doomed.remove(call.connection) != nil }
    guard let owner = open.indices.last else { return false }
    if let write = open[owner].reset?.write {
      if call.action == write.action, call.resource == write.resource { open[owner].isRepeated = true }
      return false
    }
    let site = Site(
      endpoint: open[owner].call.label, action: call.action, ordinal: open[owner].counts.next(call.action))
    guard
      let next = places[site]?.first(where: { untried.contains($0.place) && ($0.isRequest || !defersReplies) }
      )
    else { return false }
    untried.remove(next.place)
    resetCount += 1
    open[owner].reset = (next.place, next.isRequest, call)
    if !next.isRequest { doomed.insert(call.connection) }
    return next.isRequest
  }

  private func close(_ answered: SuiteCall) {
    guard let index = open.lastIndex(where: { $0.call.connection == answered.connection }) else { return }
    let owner: OpenCall = open.remove(at: index)
    guard let reset = owner.reset, answered.code != nil,
      statuses[reset.place]?.contains(answered.status) == true
    else { return }
    if owner.isRepeated != reset.isRequest { suspects.insert(reset.place) }
  }
}
