import EddyHistory
import EddyTiming
import EddyWire

/// Draws the random losses of power of a run, or the partitions that go with them, one after the other.
///
/// It has a generator of its own, and no draw depends on the run's course. So two series from the same options agree.
///
/// **Independent losses** alternate with restarts as kills do, and hit as many nodes. The first comes when there is
/// something to lose, and in a short run they are short: only a node that is back shows what it has lost.
///
/// **A majority that forgets.** Half of the runs that have partitions too repeat this scene instead:
///
/// 1. A minority is cut off. The bare majority acknowledges without it.
/// 2. A node of that majority loses its power.
/// 3. The rest of that majority is cut off, and the node starts again beside those that have heard nothing.
///
/// Never more than a minority is without power, and still a node that acknowledges before it syncs loses data.
/// Independent draws almost never give this order.
struct PowerLossSeries {
  /// A fault that is drawn.
  struct Draw {
    let start, end: Instant
    let subject: Subject
  }

  enum Subject {
    case partition(FaultRecord)
    case loss(PowerLossAim)
  }

  private let fault: Fault
  private let nodes: [String]
  /// The numbers of the nodes that may lose their power. Scenes are played among them.
  private let targets: [Int]
  private let interval: Duration
  /// The unit of a scene's times, of a loss's length and of the time before the first: short enough for a whole scene within the run.
  private let pace: Duration
  /// The kind of the partitions of scenes; nil if the losses are independent.
  private let sceneKind: Partition.Kind?
  private var random: SeededGenerator
  /// The earliest start of the next loss or scene.
  private var time: Instant
  private var queue: [Draw] = []

  /// The series for a kind of fault; nil if that kind is drawn as in a run without losses of power.
  ///
  /// - Parameter start: When operations begin.
  init?(of fault: Fault, _ options: TestOptions, start: Instant) {
    guard options.faults.contains(.powerLoss) else { return nil }
    random = SeededGenerator(seed: options.randomSeed, stream: .powerLossSeries)
    targets = options.targets(of: .powerLoss)
    sceneKind = random.chance(0.5) ? Self.kindOfScenes(options, among: targets) : nil
    guard fault == .powerLoss || fault == .partition && sceneKind != nil else { return nil }
    (self.fault, nodes, interval, time) = (fault, options.nodes, options.nemesisInterval, start)
    pace = min(interval, max(options.timeLimit / 5, TestOptions.shortestNemesisInterval))
    if sceneKind == nil { time = start + duration(0.5...2, of: pace) }
  }

  /// The kind of partition that leaves a bare majority; nil if the options allow no scenes.
  private static func kindOfScenes(_ options: TestOptions, among targets: [Int]) -> Partition.Kind? {
    guard options.faults.contains(.partition), targets.count >= 3, options.nemesisTarget == .any,
      targets == options.targets(of: .partition)
    else {
      return nil
    }
    let kinds: [Partition.Kind] = targets.count <= 4 ? [.one, .majority] : [.majority]
    return kinds.first(where: options.partitions.contains)
  }

  /// The next fault. It does not start before the end of the last one.
  mutating func next() -> Draw {
    guard let sceneKind else { return drawIndependentLoss() }
    if queue.isEmpty { queue = drawScene(sceneKind) }
    return queue.removeFirst()
  }

  private mutating func drawIndependentLoss() -> Draw {
    let (start, end) = (time, time + duration(0...2, of: pace))
    time = end + duration(0...2, of: interval)
    let (order, count) = RandomFaults.drawVictims(among: targets.count, &random)
    return Draw(
      start: start, end: end, subject: .loss(PowerLossAim(count, of: order.map { targets[$0] }, &random)))
  }

  /// The faults of this series in the next scene. The second partition is long, because the nodes may have to elect a
  /// leader.
  private mutating func drawScene(_ kind: Partition.Kind) -> [Draw] {
    let order = random.shuffle(Array(targets.indices))
    let minority = (targets.count - 1) / 2
    // In a cluster of an even size two nodes must forget.
    let forgetting = min(minority, targets.count - 2 * minority)
    let victims = order[minority..<minority + forgetting].map { targets[$0] }
    let start = time + duration(0.25...1, of: pace)
    let loss = start + duration(0.5...1.5, of: pace)
    let change = loss + duration(0.1...0.4, of: pace)
    let restart = change + duration(0.01...0.1, of: pace)
    time = restart + duration(1...3, of: pace)
    let aim = PowerLossAim(forgetting, of: victims, &random)
    guard fault == .partition else { return [Draw(start: loss, end: restart, subject: .loss(aim))] }
    return [
      Draw(start: start, end: change, subject: cutting(order.prefix(minority), kind)),
      Draw(start: change, end: time, subject: cutting(order.suffix(minority), kind)),
    ]
  }

  private func cutting(_ side: ArraySlice<Int>, _ kind: Partition.Kind) -> Subject {
    let partition = Partition(components: [Array(side)], nodes: targets.count)
    return .partition(
      FaultRecord(.partition, links: CutLinks(kind.rawValue, partition, of: targets.map { nodes[$0] })))
  }

  private mutating func duration(_ factors: ClosedRange<Double>, of unit: Duration) -> Duration {
    let factor = factors.lowerBound + random.unit() * (factors.upperBound - factors.lowerBound)
    return .nanoseconds(Int(factor * Double(unit.nanoseconds)))
  }
}
