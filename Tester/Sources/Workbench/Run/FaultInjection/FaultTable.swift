import EddyHistory
import EddyTiming

/// Every fault of a run, from the setup to the final checks.
///
/// Sources only propose faults. ``admit(_:from:number:trigger:at:until:)`` starts one unless a quiet period, a conflicting
/// fault or `--faults` forbids it, or `--without-faults` omits it. The run carries out the resulting directives, in order,
/// at the same instant. The network and the hosts credit each effect to the rows that cause it. All times are on the driver's clock.
///
/// Invariants:
/// - No two open rows conflict.
/// - No injected row is open in a quiet period.
/// - `state` is the union of the active rows.
/// - The rows that are not omitted are the faults of the history, in the same order.
final class FaultTable {
  struct Row {
    let record: FaultRecord
    let source: FaultSource
    /// Its number for `--without-faults`.
    let number: Int?
    /// An omitted fault does nothing, but excludes the same faults as if it ran. So the other faults stay the same.
    let isOmitted: Bool
    let start: Instant
    /// When its source will end it; nil if that is not known.
    let due: Instant?
    fileprivate(set) var end: Instant?
    let state: ClusterState
    /// The messages and nodes that it has affected, and when it first did.
    fileprivate(set) var effectCount = 0
    fileprivate(set) var firstEffect: Instant?
    /// Why it did not affect a node.
    fileprivate(set) var miss: Miss?
    /// Whether it has ended a node that had files on its disk.
    fileprivate(set) var hasHitFiles = false
    /// By node: the names whose slow lookups are in the history.
    fileprivate var slowNames: [Int: Set<String>] = [:]
  }

  enum Miss {
    case exited, stoppedByTest, alreadyDown, noFiles, noDuration
  }

  enum Admission: Equatable {
    case started, omitted
    case quietPeriod, conflict, overLimit
  }

  private let nodes: [String]
  private let omittedNumbers: Set<Int>
  private let options: TestOptions
  private(set) var rows: [Row] = []
  /// The indices of the rows that have not ended.
  private var open: [Int] = []
  private var state = ClusterState()
  private var directives: [FaultDirective] = []
  /// The number of faults that `--faults` still allows.
  private(set) var remaining: Int
  /// The next unused number. A source may set numbers aside, so that they do not depend on the course of the run.
  var nextNumber = 0
  private(set) var quietEnd = Instant.zero
  /// By node: the event at which its held messages are delivered, instead of at the end of their `hold`.
  var releases: [Int: RaftTrigger] = [:]

  init(_ options: TestOptions) {
    nodes = options.nodes
    omittedNumbers = options.skippedFaults
    self.options = options
    remaining = options.faultLimit
  }

  /// The rows that have not ended, including omitted rows.
  var openRows: [Row] { open.map { rows[$0] } }
  var hasOpenRows: Bool { !open.isEmpty }
  var activeRows: [Row] { openRows.filter { !$0.isOmitted } }
  /// What is left of the cluster if the active faults never end.
  var lasting: LastingFaults { state.lasting(among: nodes) }

  func omits(_ number: Int) -> Bool { omittedNumbers.contains(number) }
  func isPaused(_ node: Int) -> Bool { state.nodes(.paused).contains(node) }
  /// When a node's pauses ended: now if it is still paused, and zero if it never was.
  func endOfPauses(of node: Int, at now: Instant) -> Instant {
    rows.filter { !$0.isOmitted && $0.state.nodes(.paused).contains(node) }.map { $0.end ?? now }.max()
      ?? .zero
  }

  /// When the next fault of some sources is due to end.
  func nextEnd(where isIncluded: (FaultSource) -> Bool) -> Instant? {
    open.reduce(nil) { isIncluded(rows[$1].source) ? Instant.earliest($0, rows[$1].due) : $0 }
  }

  /// Removes and returns what the run has to do, in order.
  func takeDirectives() -> [FaultDirective] { exchange(&directives, with: []) }
}

// MARK: - Starting faults

extension FaultTable {
  /// Starts a fault if the rules allow it.
  ///
  /// - Parameters:
  ///   - number: The number that a fault at a call or a rollout has set aside. Other injected faults get the next one.
  ///   - trigger: The history entry of the event that has caused the fault.
  @discardableResult
  func admit(
    _ record: FaultRecord, from source: FaultSource, number: Int? = nil, trigger: Operation? = nil,
    at now: Instant, until due: Instant? = nil
  ) -> Admission {
    assert(record.isByTest == (source == .test) && record.isInjected == source.isInjected)
    if source.isInjected, now < quietEnd { return .quietPeriod }
    func isReplaced(_ row: Row) -> Bool {
      // A rule's partition replaces the previous one that followed an event.
      if source.rule != nil, row.source.followsEvent, record.fault == .partition {
        return row.record.fault == .partition
      }
      return row.record.excludes(record) && (row.source.precedence < source.precedence || source == .test)
    }
    if openRows.contains(where: { $0.record.excludes(record) && !isReplaced($0) }) { return .conflict }
    if source.isLimited {
      guard remaining > 0 else { return .overLimit }
      remaining -= 1
    }
    end(at: now, where: isReplaced)
    var number = number
    if source.isInjected, source != .call, source != .rollout {
      number = nextNumber
      nextNumber += 1
    }
    let row = Row(
      record: record, source: source, number: number, isOmitted: number.map(omits) ?? false, start: now,
      due: due, state: ClusterState(record, among: nodes))
    assert(!openRows.contains { $0.record.excludes(record) }, "conflicting faults are open")
    open.append(rows.count)
    rows.append(row)
    guard !row.isOmitted else { return .omitted }
    enforce(row, after: trigger)
    return .started
  }

  private func enforce(_ row: Row, after trigger: Operation?) {
    if let trigger { directives.append(.record(trigger)) }
    // The network counts the messages that a hold keeps, and the hosts report slow lookups and disk errors.
    if row.record.fault.hitsNodes, ![.hold, .dns, .fail, .full].contains(row.record.fault) {
      directives.append(.countEffects(row: rows.count - 1))
    }
    updateState()
    directives.append(.record(FaultCodec.start(of: row.record, at: row.start)))
  }

  private func updateState() {
    let next: ClusterState = activeRows.reduce(into: ClusterState()) { $0.formUnion($1.state) }
    directives += state.directives(to: next, count: nodes.count)
    state = next
    // A kill or a pause of a node that was already down takes effect when nothing else holds the node.
    for index in open where rows[index].effectCount == 0 && rows[index].miss != nil {
      if [.kill, .pause].contains(rows[index].record.fault) { directives.append(.countEffects(row: index)) }
    }
  }
}

// MARK: - Ending faults

extension FaultTable {
  func end(at now: Instant, where isEnding: (Row) -> Bool) {
    let ending: [Int] = open.filter { isEnding(rows[$0]) }
    for index in ending.sorted(by: { rows[$0].source.endingOrder < rows[$1].source.endingOrder }) {
      open.removeAll { $0 == index }
      rows[index].end = now
      guard !rows[index].isOmitted else { continue }
      let record: FaultRecord = rows[index].record
      if record.fault == .pause, rows[index].firstEffect == now {
        (rows[index].effectCount, rows[index].firstEffect, rows[index].miss) = (0, nil, .noDuration)
      }
      updateState()
      for node in nodes.indices where record.fault == .hold && record.victims.contains(nodes[node]) {
        if releases[node] == nil { release(node) }
      }
      let isAlone: Bool = !activeRows.contains { $0.record.fault == record.fault }
      directives.append(.record(FaultCodec.stop(of: record, isAlone: isAlone, at: now)))
    }
  }

  /// Ends the faults of some sources whose time is over.
  func endDue(at now: Instant, where isIncluded: (FaultSource) -> Bool) {
    // A power loss that waits for an fsync calls this thousands of times.
    guard let next = nextEnd(where: isIncluded), next <= now else { return }
    end(at: now) { row in isIncluded(row.source) && row.due.map { $0 <= now } == true }
  }

  /// Ends the injected faults, and admits no more of them before `end`.
  func suspend(at now: Instant, until end: Instant) {
    quietEnd = max(quietEnd, end)
    self.end(at: now) { $0.source.isInjected }
  }

  /// Delivers the messages that a `hold` has kept for a node.
  func release(_ node: Int) {
    releases[node] = nil
    directives.append(.release(node: node))
  }
}

// MARK: - Effects

extension FaultTable {
  func credit(_ effect: NetworkEffect, at now: Instant) {
    for index in open where !rows[index].isOmitted && rows[index].state.causes(effect) {
      credit(index, at: now)
    }
  }

  /// Whether a fault that the user has named has hit nothing yet.
  func mustStillHit(_ row: Row) -> Bool {
    row.effectCount == 0
      && (row.source == .test || options.isNamed(row.source.isRandom ? .random(row.record.fault) : .script))
  }

  /// Whether such a fault would have this effect.
  func owes(_ effect: NetworkEffect) -> Bool {
    open.contains { !rows[$0].isOmitted && mustStillHit(rows[$0]) && rows[$0].state.causes(effect) }
  }

  /// A call of a node has got the error of `fail` or `full`.
  func credit(_ error: Fault, on node: Int, at now: Instant) {
    for index in open where !rows[index].isOmitted && rows[index].record.fault == error {
      if rows[index].state.nodes(.diskError).contains(node) { credit(index, at: now) }
    }
  }

  /// The most names that the history lists for one fault and node. A program may generate names without end.
  private static let maximumSlowNames: Int = 8

  /// Returns whether the lookup belongs in the history.
  func credit(slowLookupOf name: String, by node: Int, at now: Instant) -> Bool {
    var isNew: Bool = false
    for index in open where !rows[index].isOmitted && rows[index].state.slowDNS.contains(node) {
      credit(index, at: now)
      guard rows[index].slowNames[node, default: []].count < Self.maximumSlowNames else { continue }
      if rows[index].slowNames[node, default: []].insert(name).inserted { isNew = true }
    }
    return isNew
  }

  /// Records what a fault has found on one of its nodes.
  func credit(_ row: Int, unless miss: Miss? = nil, hitsFiles: Bool = false, at now: Instant) {
    if let miss {
      rows[row].miss = miss
      return
    }
    rows[row].effectCount += 1
    rows[row].firstEffect = rows[row].firstEffect ?? now
    if hitsFiles { rows[row].hasHitFiles = true }
  }

  /// The source of another fault that keeps a node down, or paused if this fault is a pause.
  func otherHolder(of node: Int, than row: Int) -> FaultSource? {
    let holder: Int? = open.first { other in
      guard other != row, !rows[other].isOmitted else { return false }
      let state: ClusterState = rows[other].state
      return state.stopped.contains(node)
        || rows[row].record.fault == .pause && state.nodes(.paused).contains(node)
    }
    return holder.map { rows[$0].source }
  }
}
