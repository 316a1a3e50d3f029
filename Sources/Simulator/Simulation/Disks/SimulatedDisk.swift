import EddyNode
import EddyRecords
import EddyTiming

/// A node's disk in virtual time.
///
/// It keeps the bytes of the file that a real disk would have, so that recovery reads what ``RecordLog`` wrote, torn
/// or not.
///
/// What is not synced when the node ends stays in the kernel's memory. A loss of power takes it; else the node's next start
/// finds it and makes it durable, as the daemon's does.
struct SimulatedDisk {
  /// The probability with which a sync finds the disk full.
  private static let filling = 0.05
  /// The probability with which a sync fails under `--disk-faults fail`.
  private static let failureProbability = 0.02
  /// Both probabilities under ``owesErrors``.
  private static let owedProbability: Double = 0.2
  /// The name of the daemon's file.
  private static let fileName = "log"
  /// The number of changes, and of the bytes of each, that an event has from either end.
  private static let reported = (changes: 256, bytes: 2048)

  /// A sync that has something to write.
  private struct RunningSync {
    let start, end: Instant
    /// The number of pending operations that it covers.
    let count: Int
    /// Whether the device will answer with an error.
    let isDoomed: Bool
  }

  private let conditions: DiskConditions
  private var random: SeededGenerator
  /// The file as a loss of power leaves it.
  private var file: [UInt8] = []
  var fileLength: Int { file.count }
  /// The log, at the end of ``file``.
  private var log: RecordLog
  /// The operations that are not durable, in order, each with its time.
  private var pending: [(operation: StorageOperation, time: Instant)] = []
  private var running: RunningSync?
  /// The number of pending operations whose sync the device has refused.
  private var refused = 0
  private var lossCount: Int = 0
  private var isFullUntil = Instant.zero
  /// Whether the device has refused a sync since the node's start. The node must not go on.
  private(set) var hasFailed = false
  /// Whether syncs may fail now, if the conditions let them.
  var mayFail = false
  /// Whether the user has named its faults. Its first error of each kind then comes soon, so that no run lacks one by luck.
  var owesErrors: (failure: Bool, fullness: Bool) = (false, false)
  /// Called with what happens to the disk; nil if nobody wants to know.
  var observe: ((DiskEvent.Kind, _ time: Instant) -> Void)?

  init(_ conditions: DiskConditions, _ random: SeededGenerator) {
    self.conditions = conditions
    self.random = random
    log = RecordLog(generation: 1, to: &file)
  }

  /// What a loss of power would meet now.
  var activity: DiskActivity { DiskActivity(hasUnsynced: !pending.isEmpty, syncEnd: running?.end) }

  /// Takes a node's work. Returns when its sync ends, and whether the disk is full; nil if the work has no sync.
  ///
  /// - Parameter isStarting: Whether the node has yet to answer `init`. Its disk has no errors then.
  mutating func take(_ work: StorageWork, at now: Instant, isStarting: Bool = false) -> (
    end: Instant, error: StorageError?
  )? {
    for operation in work.operations { pending.append((operation, now)) }
    guard work.sync != nil else { return nil }
    guard !pending.isEmpty else { return (now, nil) }
    var latency = conditions.latency
    if conditions.faults.contains(.slow), random.chance(DiskConditions.slowness.probability) {
      latency *= DiskConditions.slowness.factor
    }
    let isFull = !isStarting && isFull(at: now)
    let isDoomed =
      !isStarting && !isFull && mayFail && conditions.syncsFail
      && random.chance(owesErrors.failure ? Self.owedProbability : Self.failureProbability)
    if isDoomed { owesErrors.failure = false }
    running = RunningSync(start: now, end: now + latency, count: pending.count, isDoomed: isDoomed)
    return (now + latency, isFull ? StorageError("the disk is full") : nil)
  }

  private mutating func isFull(at now: Instant) -> Bool {
    guard conditions.faults.contains(.full) else { return false }
    if now >= isFullUntil, random.chance(owesErrors.fullness ? Self.owedProbability : Self.filling) {
      owesErrors.fullness = false
      isFullUntil = now + .nanoseconds(1 + random.below(DiskConditions.longestFullness.nanoseconds))
      observe?(.full(until: isFullUntil), now)
    }
    return now < isFullUntil
  }

  /// Ends the sync. The operations that it covers become durable, unless the disk is full or ``hasFailed`` then.
  ///
  /// - Parameter failed: Whether the disk was full.
  mutating func endSync(failed: Bool) {
    guard let sync = running.take() else { return }
    if sync.isDoomed {
      refuse(sync)
    } else if !failed {
      writeFirst(sync.count)
      log.markSynced(in: &file)
    }
    report(sync, failed || sync.isDoomed ? .failed : .done, at: sync.end)
  }

  /// What was appended can still be read. A new file is removed, and nothing is written after it.
  private mutating func refuse(_ sync: RunningSync) {
    hasFailed = true
    let appended = pending.prefix { if case .append = $0.operation { true } else { false } }
    pending = Array(appended)
    refused = min(sync.count, pending.count)
  }

  private func report(_ sync: RunningSync, _ outcome: DiskEvent.SyncOutcome, at time: Instant) {
    observe?(.sync(file: Self.fileName, start: sync.start, outcome: outcome), time)
  }

  private mutating func writeFirst(_ count: Int) {
    for (operation, _) in pending.prefix(count) { write(operation) }
    pending.removeFirst(count)
  }

  private mutating func write(_ operation: StorageOperation) {
    switch operation {
    case .append(let record): log.append(record, to: &file)
    case .replaceAll(let snapshot, let records):
      file = []
      log = RecordLog(generation: log.generation + 1, snapshot: snapshot, records: records, to: &file)
    }
  }

  /// Reads the disk when its node starts, and cuts off a torn end.
  mutating func recover() -> RecoveredStorage {
    writeFirst(pending.count)
    (refused, hasFailed) = (0, false)
    do throws(RecordLog.Damage) {
      let contents = try RecordLog.read(file)
      log = contents.log
      file.removeLast(contents.tornBytes)
      return contents.recovered
    } catch {
      preconditionFailure("a simulated disk damages nothing that is durable, but \(error)")
    }
  }
}

// MARK: - Kills and losses of power

extension SimulatedDisk {
  /// The node is killed. Unless that counts as a loss of power, nothing is lost, and the kernel finishes a running sync.
  mutating func kill(at now: Instant) {
    if conditions.killsLosePower { losePower(at: now) } else { close(at: now) }
  }

  /// Replaces the disk with an empty one.
  mutating func wipe() {
    file = []
    log = RecordLog(generation: 1, to: &file)
    pending = []
    running = nil
  }

  /// The node's process has ended.
  mutating func close(at now: Instant) {
    guard let sync = running.take() else { return }
    if sync.isDoomed { refuse(sync) } else { writeFirst(sync.count) }
    report(sync, sync.isDoomed ? .failed : .done, at: now)
  }

  /// Loses the operations that are not durable; with the fault `tear`, perhaps only some.
  mutating func losePower(at now: Instant) {
    lossCount += 1
    if conditions.keptFiles(inLoss: lossCount).contains(where: { $0.isEmpty || $0 == Self.fileName }) {
      writeFirst(pending.count)
    }
    let tears =
      conditions.faults.contains(.tear) && (!conditions.faults.contains(.lose) || random.chance(0.5))
    let kept = tears && !pending.isEmpty ? random.below(pending.count) : 0
    for (operation, _) in pending.prefix(kept) { write(operation) }
    let start = file.count
    if tears, !pending.isEmpty { tear(kept) }
    if let running { report(running, .cut, at: now) }
    observe?(loss(from: kept, at: start), now)
    (pending, running, refused) = ([], nil, 0)
  }

  /// Writes a pending operation in part, and perhaps those after it: a device writes what is not synced in any order.
  private mutating func tear(_ index: Int) {
    // A new file is renamed only once it is durable, so it replaces the old one completely or not at all.
    guard case .append(let record) = pending[index].operation else { return }
    var entry: [UInt8] = []
    var log = log
    log.append(record, to: &entry)
    let length = random.below(entry.count)
    file += entry.prefix(length)
    // The file's new length may have reached the device without the bytes.
    guard random.chance(0.5) else { return }
    file += [UInt8](repeating: 0, count: entry.count - length)
    guard random.chance(0.5) else { return }
    for (operation, _) in pending[(index + 1)...] {
      guard case .append(let record) = operation else { return }
      log.append(record, to: &file)
    }
  }

  /// The loss of the pending operations from an index on. The first of them was to be written at `offset`.
  private func loss(from first: Int, at offset: Int) -> DiskEvent.Kind {
    var (changes, end, log) = ([LostChange](), offset, log)
    for index in first..<pending.count {
      var (entry, bytes): ([UInt8], [UInt8]) = ([], [])
      switch pending[index].operation {
      case .append(let record):
        log.append(record, to: &entry)
        bytes = record
      case .replaceAll(let snapshot, let records):
        log = RecordLog(generation: log.generation + 1, snapshot: snapshot, records: records, to: &entry)
        (end, bytes) = (0, snapshot + records.joined())
      }
      let cause: LostChange.Cause =
        index < refused ? .syncFailed : index < running?.count ?? 0 ? .syncRunning : .unsynced
      changes.append(
        LostChange(
          .write, cause, time: pending[index].time, file: Self.fileName, range: end..<end + entry.count,
          bytes: bytes.ends(Self.reported.bytes), isTorn: index == first && file.count > offset))
      end += entry.count
    }
    let reported = changes.ends(Self.reported.changes)
    return .loss(reported, omitted: changes.count - reported.count)
  }
}

extension Array {
  /// The first and the last `count` elements; all if there are no more.
  fileprivate func ends(_ count: Int) -> Self {
    self.count <= 2 * count ? self : Array(prefix(count) + suffix(count))
  }
}
