import EddyHistory
import EddyTiming
import EddyWire

/// The nemesis: decides when faults start and end.
///
/// As in Jepsen's packages (`stagger` in its `generator.clj`), each fault first starts when operations begin,
/// unless the ``FaultProfile`` delays it.
/// From then on it alternates between stop and start, independently of the others, at intervals drawn
/// uniformly from 0 to twice the mean. Scripted faults start and end at their given times. Losses of power are
/// drawn apart from the others: see ``PowerLossSeries``.
///
/// A fault can be skipped by the options or displaced by a scripted one. It is still drawn and still ends,
/// but without effect, so that all other faults stay the same.
///
/// The injector only decides. Its owner carries out the directives, in order, at the instant at which it
/// asked for them.
struct FaultInjector {
  enum ScriptOutcome: Equatable {
    /// The faults of the run ended before its time.
    case notStarted
    /// No node led when it was to start, or another such fault was active.
    case noTarget
    /// `--without-faults` omits it.
    case skipped
    /// It has this index among the faults of the history.
    case started(Int)
  }

  /// A fault that has started and has not ended.
  struct StartedFault {
    let fault: FaultRecord
    /// Whether it has an effect, and an entry in the history.
    var isInForce: Bool
  }

  struct Schedule {
    let fault: Fault
    /// When it starts or stops next.
    var next: Instant
    /// The fault that was drawn last; nil once it has ended.
    var started: StartedFault?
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

  /// A scripted fault.
  private struct ScriptedSchedule {
    let fault: ScriptedFault
    /// When it starts; nil once it has.
    var start: Instant?
    let end: Instant?
    var started: StartedFault?

    /// When it starts or ends; nil if nothing is left to do.
    var next: Instant? { start ?? (started == nil ? nil : end) }
  }

  var cluster: RandomFaults
  private let interval: Duration
  /// The zero of the history's times.
  private let origin: Instant
  /// The instant at which operations end.
  let end: Instant
  /// Whether the last fault of each kind stays in force; see ``keepLastingFaults(at:allowsProgress:)``.
  private let keepsFaults: Bool
  let disks: DiskProbe?
  var random: SeededGenerator
  var schedules: [Schedule]
  private var script: [ScriptedSchedule]
  var eventFaults: EventFaults
  var callFaults: CallFaults
  private let seed: UInt64
  /// The number of faults that the nemesis may still start.
  var remaining: Int
  /// The numbers of the faults that the options skip.
  let skipped: Set<Int>
  /// The number of faults that have started, including skipped ones and those that were drawn to wait for a call.
  var startedCount = 0
  /// The number of each fault that has an entry in the history, in the same order. A node that exited after a disk error has
  /// an entry and no number.
  private(set) var numbers: [Int?] = []
  /// The faults that have an effect now, each with that effect, and what they do together.
  private var inForce: [(record: FaultRecord, effect: ClusterState)] = []
  private var state = ClusterState()
  /// The nodes that have given up, each with the time of its restart.
  private var ended: [(fault: StartedFault, restart: Instant)] = []
  /// What became of each scripted fault, in the order of the script.
  private(set) var scriptOutcomes: [ScriptOutcome]
  /// The instant before which no fault begins.
  private(set) var quietEnd = Instant.zero

  /// - Parameters:
  ///   - start: When operations begin.
  ///   - origin: The zero of the history's times, if it is not `start`.
  init(
    _ options: TestOptions, profile: FaultProfile = .replicas, random: SeededGenerator, start: Instant,
    origin: Instant? = nil,
    disks: DiskProbe? = nil
  ) {
    cluster = RandomFaults(
      nodes: options.nodes, partitions: options.partitions, target: options.nemesisTarget)
    cluster.spared = options.spared
    if options.isSelfDriven { cluster.spared.limitWipes(among: options.nodes, seed: options.seed) }
    cluster.profile = profile
    interval = options.nemesisInterval
    (self.origin, end, self.disks) = (origin ?? start, start + options.timeLimit, disks)
    keepsFaults = options.keepsFaults
    remaining = options.faultLimit
    skipped = options.skippedFaults
    self.random = random
    seed = options.seed
    eventFaults = EventFaults(options)
    callFaults = CallFaults(options, start: start)
    // Two series of one kind would be the same.
    let faults = options.faults.contains(.powerLoss) ? options.faults.uniqued() : options.faults
    let timed = faults.filter { !options.startsAtCalls($0) }
    schedules = timed.filter { !options.spared.targets(of: $0, among: options.nodes).isEmpty }.map {
      Schedule($0, options, start: start)
    }
    scriptOutcomes = options.script.map { _ in .notStarted }
    script = options.script.map { scripted in
      ScriptedSchedule(
        fault: scripted, start: scripted.trigger == nil ? start + scripted.start : nil,
        end: scripted.end.map { start + $0 })
    }
    for index in schedules.indices where profile.delaysFirstFault && schedules[index].planned == nil {
      schedules[index].next += .nanoseconds(
        self.random.below(1 + min(interval, options.timeLimit / 2).nanoseconds))
    }
  }

  /// When ``act(at:)`` is next due; nil if never.
  var nextDeadline: Instant? {
    Instant.earliest(nextTimedFault, Instant.earliest(eventFaults.nextDeadline, callFaults.nextDeadline))
  }

  /// The same without the random faults at system calls. Test commands aim at this time, and must not move when such a fault
  /// is left out.
  var nextTimedFault: Instant? {
    let drawn: Instant? = schedules.lazy.map(\.next).min()
    return Instant.earliest(Instant.earliest(drawn, nextScripted), eventFaults.nextDeadlineOfRules)
  }

  /// When a fault with fixed times next starts or ends.
  var nextScripted: Instant? { script.lazy.compactMap(\.next).min() }

  /// The kinds of the faults in force now.
  var activeFaults: [Fault] {
    (schedules.compactMap(\.started) + script.compactMap(\.started)
      + eventFaults.planned.compactMap(\.started)).filter(\.isInForce).map(\.fault.fault)
      .uniqued()
  }

  /// Whether a node is paused: it cannot be blamed for not answering.
  func isPaused(_ node: Int) -> Bool { state.nodes(.paused).contains(node) }

  /// Whether a fault keeps a node down or paused.
  func holds(_ node: Int) -> Bool {
    isPaused(node) || state.stopped.contains(node)
  }

  /// Starts and stops what is due at `now`.
  ///
  /// - Parameter leader: The node that leads; nil if none is known to.
  mutating func act(at now: Instant, leader: Int? = nil) -> [FaultDirective] {
    cluster.leader = leader
    var directives = followScript(at: now) + followEvents(at: now)
    directives += followCalls(at: now)
    for index in schedules.indices where schedules[index].next <= now {
      if let draw = schedules[index].planned?.draw {
        directives += follow(draw, of: index, at: now)
        continue
      }
      if isAimedStop(index) {
        directives += aimStop(of: index, at: now)
        continue
      }
      if schedules[index].started != nil {
        directives += stopUnlessLast(index, nextStart: now + drawInterval(), at: now)
        continue
      }
      if remaining > 0 {
        directives += start(cluster.draw(schedules[index].fault, &random), of: index, at: now)
      }
      schedules[index].next = now + drawInterval()
    }
    return directives
  }

  /// Stops the fault of a schedule, unless faults are kept and no other fault would follow it.
  mutating func stopUnlessLast(_ index: Int, nextStart: Instant, at now: Instant) -> [FaultDirective] {
    if keepsFaults, schedules[index].fault.canLast, nextStart >= end || remaining == 0 {
      schedules[index].next = max(nextStart, end + interval)
      return []
    }
    schedules[index].next = nextStart
    return schedules[index].started.take().map { stop($0, at: now) } ?? []
  }

  /// Stops all faults except those that last, and starts no more. Returns what is left of the cluster.
  ///
  /// Packet loss, duplication and scripted faults with an end do not last. A random fault that has no effect, or would
  /// leave nothing to check, is replaced by another fault of its kind.
  ///
  /// - Parameter allowsProgress: Whether any node can make progress under some faults.
  mutating func keepLastingFaults(at now: Instant, allowsProgress: (LastingFaults) -> Bool) -> (
    [FaultDirective], LastingFaults
  ) {
    let random = schedules.compactMap(\.started)
    let scripted = script.filter { $0.end != nil || !$0.fault.fault.canLast }.compactMap(\.started)
    let ending = random.filter { !$0.fault.fault.canLast } + scripted + ended.map(\.fault)
    (schedules, script, ended) = ([], [], [])
    var directives = ending.flatMap { stop($0, at: now) } + stopEventFaults(at: now, keepsLasting: true)
    var left: LastingFaults { state.lasting(among: cluster.nodes) }
    for fault in random.reversed() where fault.isInForce && fault.fault.fault.canLast {
      guard left.isEmpty || !allowsProgress(left) else { break }
      directives += stop(fault, at: now)
      if left.isEmpty { directives += replace(fault.fault.fault, at: now, allowsProgress: allowsProgress) }
    }
    return (directives, left)
  }

  /// Starts a random fault of a kind under which nodes can make progress. Does nothing if the cluster is too small for that.
  private mutating func replace(_ kind: Fault, at now: Instant, allowsProgress: (LastingFaults) -> Bool)
    -> [FaultDirective]
  {
    // At least a quarter of the random faults hit a single node.
    for _ in 0..<64 {
      let fault = cluster.draw(kind, &random)
      let left = ClusterState(fault, among: cluster.nodes).lasting(among: cluster.nodes)
      if !left.isEmpty, allowsProgress(left) { return begin(fault, at: now).1 }
    }
    return []
  }

  /// Stops every fault in force, for good.
  mutating func stopAll(at now: Instant) -> [FaultDirective] {
    callFaults.stop()
    let allStarted = schedules.compactMap(\.started) + script.compactMap(\.started) + ended.map(\.fault)
    (schedules, script, ended) = ([], [], [])
    return allStarted.flatMap { stop($0, at: now) } + stopEventFaults(at: now)
  }

  /// Ends the faults in force. Drawn ones that would begin before `end` have no effect, and scripted ones begin then.
  mutating func suspend(at now: Instant, until end: Instant) -> [FaultDirective] {
    quietEnd = max(quietEnd, end)
    let allStarted = schedules.compactMap(\.started) + script.compactMap(\.started)
    for index in schedules.indices { schedules[index].started?.isInForce = false }
    for index in script.indices {
      script[index].started = nil
      script[index].start = script[index].start.map { max($0, quietEnd) }
    }
    return allStarted.flatMap { stop($0, at: now) } + stopEventFaults(at: now)
  }

  /// Starts a fault that was drawn for a schedule.
  mutating func start(_ fault: FaultRecord, of index: Int, at now: Instant) -> [FaultDirective] {
    remaining -= 1
    if now < quietEnd || isExcludedByScript(fault) || isExcludedByEvent(fault) {
      schedules[index].started = StartedFault(fault: fault, isInForce: false)
      return []
    }
    let (started, directives) = begin(fault, at: now)
    schedules[index].started = started
    return directives
  }

  /// Ends and starts the scripted faults that are due.
  private mutating func followScript(at now: Instant) -> [FaultDirective] {
    var directives: [FaultDirective] = []
    for index in script.indices where script[index].start == nil {
      guard let next = script[index].next, next <= now, let started = script[index].started.take() else {
        continue
      }
      directives += stop(started, at: now)
    }
    for index in script.indices {
      guard let start = script[index].start, start <= now else { continue }
      script[index].start = nil
      let leader = cluster.leader.map { cluster.nodes[$0] }
      guard let fault = script[index].fault.record(among: cluster.nodes, leader: leader, seed: seed),
        !isExcludedByScript(fault)
      else {
        startedCount += 1
        scriptOutcomes[index] = .noTarget
        continue
      }
      directives += eventFaults.takeStarted { $0.started?.fault.excludes(fault) == true }.flatMap {
        stop($0, at: now)
      }
      directives += endConflicting(with: fault, at: now)
      let (started, beginning) = begin(fault, at: now)
      script[index].started = started
      awaitRelease(of: started, script[index].fault)
      scriptOutcomes[index] = started.isInForce ? .started(numbers.count - 1) : .skipped
      directives += beginning
    }
    return directives
  }

  func isExcludedByScript(_ record: FaultRecord) -> Bool {
    script.contains { $0.started?.fault.excludes(record) == true }
  }

  /// Removes and returns the active faults at fixed times that exclude a fault.
  mutating func takeScripted(excluding record: FaultRecord) -> [StartedFault] {
    script.indices.compactMap {
      script[$0].started?.fault.excludes(record) == true ? script[$0].started.take() : nil
    }
  }

  /// Ends the effect of those faults of the nemesis that exclude a scripted one.
  mutating func endConflicting(with record: FaultRecord, at now: Instant) -> [FaultDirective] {
    var directives: [FaultDirective] = []
    for index in schedules.indices {
      guard let started = schedules[index].started, started.fault.excludes(record) else { continue }
      directives += stop(started, at: now)
      schedules[index].started?.isInForce = false
    }
    return directives
  }

  mutating func begin(_ fault: FaultRecord, at now: Instant) -> (StartedFault, [FaultDirective]) {
    defer { startedCount += 1 }
    guard !skipped.contains(startedCount) else { return (StartedFault(fault: fault, isInForce: false), []) }
    return enforce(fault, number: startedCount, at: now)
  }

  mutating func enforce(_ fault: FaultRecord, number: Int?, at now: Instant) -> (
    StartedFault, [FaultDirective]
  ) {
    numbers.append(number)
    inForce.append((fault, ClusterState(fault, among: cluster.nodes)))
    let entry = FaultCodec.start(of: fault, at: time(now))
    return (StartedFault(fault: fault, isInForce: true), follow() + [.record(entry)])
  }

  mutating func stop(_ started: StartedFault, at now: Instant) -> [FaultDirective] {
    guard started.isInForce, let index = inForce.firstIndex(where: { $0.record == started.fault }) else {
      return []
    }
    let record = inForce.remove(at: index).record
    let isAlone = !inForce.contains { $0.record.fault == record.fault }
    let held = record.fault == .hold ? record.victims.compactMap(cluster.nodes.firstIndex) : []
    let releases = held.filter { eventFaults.releases[$0] == nil }.map(FaultDirective.release)
    return follow() + releases + [.record(FaultCodec.stop(of: record, isAlone: isAlone, at: time(now)))]
  }

  /// Makes the state that of the faults in force. Returns what leads there.
  private mutating func follow() -> [FaultDirective] {
    var next = inForce.reduce(into: ClusterState()) { $0.formUnion($1.effect) }
    if !cluster.idleNodes.isEmpty {
      let names: [String] = cluster.idleNodes.sorted().map { cluster.nodes[$0] }
      next.formUnion(ClusterState(FaultRecord(.givingUp, victims: names), among: cluster.nodes))
    }
    defer { state = next }
    return state.directives(to: next, count: cluster.nodes.count)
  }

  /// The instant on the clock of the history.
  func time(_ now: Instant) -> Instant {
    Instant(nanoseconds: now.nanoseconds - origin.nanoseconds)
  }

  mutating func drawInterval() -> Duration {
    .nanoseconds(Int(random.unit() * 2 * Double(interval.nanoseconds)))
  }
}

// MARK: - Faults of the test

extension FaultInjector {
  var testFaults: [FaultRecord] { inForce.compactMap { $0.record.isByTest ? $0.record : nil } }

  mutating func setIdle(_ isIdle: Bool, _ node: Int) -> [FaultDirective] {
    if isIdle { cluster.idleNodes.insert(node) } else { cluster.idleNodes.remove(node) }
    return follow()
  }

  /// Takes over what the test has done during the setup.
  mutating func adoptFaults(of earlier: FaultInjector) {
    numbers = earlier.numbers
    inForce = earlier.inForce
    state = earlier.state
    cluster.idleNodes = earlier.cluster.idleNodes
  }
}

// MARK: - Nodes that give up

extension FaultInjector {
  /// Holds a node down that has ended by itself, until ``restartEnded(at:)`` is called at `restart` or all faults stop.
  mutating func holdEnded(_ node: Int, at now: Instant, until restart: Instant) -> [FaultDirective] {
    guard !state.nodes(.ended).contains(node) else { return [] }
    let (started, directives) = enforce(
      FaultRecord(.givingUp, victims: [cluster.nodes[node]]), number: nil, at: now)
    ended.append((started, restart))
    return directives
  }

  /// Releases the nodes whose restart is due. Each starts unless another fault holds it down.
  mutating func restartEnded(at now: Instant) -> [FaultDirective] {
    let due = ended.filter { $0.restart <= now }
    ended.removeAll { $0.restart <= now }
    return due.flatMap { stop($0.fault, at: now) }
  }
}
