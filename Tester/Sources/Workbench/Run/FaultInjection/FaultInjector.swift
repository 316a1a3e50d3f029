import EddyHistory
import EddyTiming
import EddyWire

/// The nemesis: proposes the faults of `--nemesis` and `--fault` to the ``FaultTable``, and ends them.
///
/// As in Jepsen's packages (`stagger` in its `generator.clj`), each fault first starts when operations begin,
/// unless `--nemesis-delay` or the ``FaultProfile`` delays it.
/// From then on it alternates between stop and start, independently of the others, at intervals drawn
/// uniformly from 0 to twice the mean. Scripted faults start and end at their given times. Losses of power are
/// drawn apart from the others: see ``PowerLossSeries``.
///
/// A random fault that the table rejects or ends early keeps its turn, so that all other faults stay the same.
struct FaultInjector {
  struct Schedule {
    let fault: Fault
    /// When it starts or stops next.
    var next: Instant
    /// Whether it stops next.
    var isOn = false
    /// The series from which its faults come, and the one that is next or in force; nil if they are drawn here.
    var planned: (series: PowerLossSeries, draw: PowerLossSeries.Draw)?
    /// A stop that has been drawn, and starts when its victim has sent some more packets.
    var waiting: (record: FaultRecord, packets: Int, end: Instant)?

    init(_ fault: Fault, _ options: TestOptions, start: Instant) {
      (self.fault, next) = (fault, start)
      guard var series = PowerLossSeries(of: fault, options, start: start) else { return }
      let draw = series.next()
      (planned, next) = ((series, draw), draw.start)
    }
  }

  enum Obstacle {
    /// It hit no node, or met a conflicting fault.
    case noTarget
    case quietPeriod
  }

  let table: FaultTable
  let options: TestOptions
  var cluster: RandomFaults
  /// The instants at which operations begin and end.
  let start, end: Instant
  let disks: DiskProbe?
  var random: SeededGenerator
  var schedules: [Schedule]
  /// The indices of the faults with fixed times that have yet to be proposed.
  var pending: [Int]
  /// The indices of the lasting faults of a Compose test that start, or start again, before its final checks.
  var postponed: [Int] = []
  /// Why some of them did not start at their time.
  private(set) var missedScript: [Int: Obstacle] = [:]
  var eventFaults: EventFaults
  var callFaults: CallFaults

  init(
    _ options: TestOptions, table: FaultTable, profile: FaultProfile = .replicas, random: SeededGenerator,
    start: Instant, disks: DiskProbe? = nil
  ) {
    (self.options, self.table, self.random, self.disks) = (options, table, random, disks)
    (self.start, end) = (start, start + options.timeLimit)
    cluster = RandomFaults(
      nodes: options.nodes, partitions: options.partitions, target: options.nemesisTarget)
    cluster.spared = options.allSpared
    if options.isSelfDriven { cluster.spared.limitWipes(among: options.nodes, seed: options.randomSeed) }
    cluster.profile = profile
    eventFaults = EventFaults(options, table: table)
    let first: Instant = start + (options.nemesisDelay ?? .zero)
    callFaults = CallFaults(options, start: first)
    // Two series of one kind would be the same.
    let faults = options.faults.contains(.powerLoss) ? options.faults.uniqued() : options.faults
    let timed = faults.filter { !options.startsAtCalls($0) }
    // Nodes that are down for a whole run would send no message to lose.
    let needsMessages: Bool =
      !profile.delaysFirstFault
      && [Fault.loss, .duplicate].contains { faults.contains($0) && options.isNamed(.random($0)) }
    let wait: Duration =
      needsMessages
      ? min(options.nemesisInterval, max(.zero, options.timeLimit - (first - start))) / 3 : .zero
    schedules = timed.filter { !options.targets(of: $0).isEmpty }.map {
      Schedule($0, options, start: $0.hitsNodes ? first + wait : first)
    }
    pending = options.script.indices.filter { !options.script[$0].isTriggered }
    let longestDelay: Duration = min(
      options.nemesisInterval, max(.zero, options.timeLimit - (first - start)) / 2)
    for index in schedules.indices where profile.delaysFirstFault && schedules[index].planned == nil {
      schedules[index].next += .nanoseconds(self.random.below(1 + longestDelay.nanoseconds))
    }
  }

  /// When ``act(at:leader:)`` is next due; nil if never.
  var nextDeadline: Instant? {
    .earliest(nextTimedFault, .earliest(table.nextEnd { $0 == .call }, callFaults.nextDeadline))
  }

  /// The same without the random faults at system calls. Test commands aim at this time, and must not move when such a fault
  /// is left out.
  var nextTimedFault: Instant? {
    .earliest(.earliest(schedules.lazy.map(\.next).min(), nextScripted), eventFaults.nextDeadline)
  }

  /// When a fault with fixed times next starts or ends.
  var nextScripted: Instant? {
    .earliest(pending.map(startOfScripted).min(), table.nextEnd(where: \.isScripted))
  }

  /// Starts and stops what is due at `now`.
  ///
  /// - Parameter leader: The node that leads; nil if none is known to.
  mutating func act(at now: Instant, leader: Int? = nil) {
    cluster.leader = leader
    followScript(at: now)
    followEvents(at: now)
    followCalls(at: now)
    for index in schedules.indices where schedules[index].next <= now {
      if let draw = schedules[index].planned?.draw {
        follow(draw, of: index, at: now)
      } else if isAimedStop(index) {
        aimStop(of: index, at: now)
      } else if schedules[index].isOn {
        stopUnlessLast(index, nextStart: now + drawInterval(), at: now)
      } else {
        if table.remaining > 0 { propose(cluster.draw(schedules[index].fault, &random), of: index, at: now) }
        schedules[index].next = now + drawInterval()
      }
    }
  }

  mutating func propose(_ record: FaultRecord, of index: Int, at now: Instant) {
    schedules[index].isOn = true
    table.end(at: now) { $0.source == .nemesis(index) }
    table.admit(record, from: .nemesis(index), at: now)
  }

  /// Stops the fault of a schedule, unless faults are kept and no other fault would follow it.
  mutating func stopUnlessLast(_ index: Int, nextStart: Instant, at now: Instant) {
    if options.keepsFaults, schedules[index].fault.canLast, nextStart >= end || table.remaining == 0 {
      schedules[index].next = max(nextStart, end + options.nemesisInterval)
      return
    }
    schedules[index].next = nextStart
    schedules[index].isOn = false
    // A short first fault may have met no traffic. It then lasts until the next one, so that no run is unknown by luck.
    let own: [FaultTable.Row] = Array(table.rows.lazy.filter { $0.source == .nemesis(index) }.prefix(2))
    if own.count == 1, !own[0].record.fault.hitsNodes, table.mustStillHit(own[0]), table.remaining > 0 {
      return
    }
    table.end(at: now) { $0.source == .nemesis(index) }
  }

  mutating func drawInterval() -> Duration {
    .nanoseconds(Int(random.unit() * 2 * Double(options.nemesisInterval.nanoseconds)))
  }
}

// MARK: - Faults with fixed times

extension FaultInjector {
  /// A quiet period postpones the start.
  private func startOfScripted(_ index: Int) -> Instant {
    max(start + options.script[index].start, table.quietEnd)
  }

  mutating func followScript(at now: Instant) {
    table.endDue(at: now, where: \.isScripted)
    for index in pending where startOfScripted(index) <= now {
      pending.removeAll { $0 == index }
      let fault: ScriptedFault = options.script[index]
      let due: Instant? = fault.end.map { start + $0 }
      let leader: String? = cluster.leader.map { cluster.nodes[$0] }
      let isOver: Bool = due.map { $0 <= table.quietEnd } ?? false
      if !isOver, let record = fault.record(among: cluster.nodes, leader: leader, seed: options.randomSeed) {
        let admission = table.admit(record, from: .script(index), at: now, until: due)
        if admission == .started { awaitRelease(of: record, fault) }
        if admission != .conflict { continue }
      }
      // The numbers of the later faults must not depend on who leads.
      table.nextNumber += 1
      missedScript[index] = isOver ? .quietPeriod : .noTarget
    }
  }
}

// MARK: - The end of the faults

extension FaultInjector {
  /// Ends all faults for good, except those of the test and those that last in a Compose test.
  mutating func stopAll(at now: Instant) {
    callFaults.stop()
    postponePending()
    (schedules, pending) = ([], [])
    table.end(at: now) { $0.source != .test && !lasts($0) }
    cancelEvents()
  }

  /// Ends all faults except those that last, and starts no more.
  ///
  /// Packet loss, duplication and scripted faults with an end do not last. A random fault that has no effect, or would
  /// leave nothing to check, is replaced by another fault of its kind.
  ///
  /// - Parameter allowsProgress: Whether any node can make progress under some faults.
  mutating func keepLastingFaults(at now: Instant, allowsProgress: (LastingFaults) -> Bool) {
    let indices: Range<Int> = schedules.indices
    (schedules, pending) = ([], [])
    table.end(at: now) { $0.due != nil || !$0.record.fault.canLast }
    cancelEvents()
    for source in indices.reversed().map(FaultSource.nemesis) {
      guard table.lasting.isEmpty || !allowsProgress(table.lasting) else { break }
      guard let kind = table.activeRows.first(where: { $0.source == source })?.record.fault else { continue }
      table.end(at: now) { $0.source == source }
      guard table.lasting.isEmpty, let record = drawLasting(kind, allowsProgress: allowsProgress) else {
        continue
      }
      table.admit(record, from: source, at: now)
    }
  }

  /// A random fault under which nodes can make progress; nil if the cluster is too small for that.
  private mutating func drawLasting(_ kind: Fault, allowsProgress: (LastingFaults) -> Bool) -> FaultRecord? {
    // At least a quarter of the random faults hit a single node.
    for _ in 0..<64 {
      let fault = cluster.draw(kind, &random)
      let left = ClusterState(fault, among: cluster.nodes).lasting(among: cluster.nodes)
      if !left.isEmpty, allowsProgress(left) { return fault }
    }
    return nil
  }
}
