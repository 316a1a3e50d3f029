import EddyNetwork
import EddyNode
import EddyRecords
import EddyTiming
import StorageTesting
import TestSupport
import Testing

@testable import EddySimulation

/// Disks of nodes in virtual time: alone, and under a set whose nodes are killed.
@Suite(.threaded) struct SimulatedDiskTests {
  private let zero = Instant.zero

  private func disk(_ faults: DiskFault..., seed: UInt64 = 1) -> SimulatedDisk {
    SimulatedDisk(
      DiskConditions(latency: .milliseconds(2), faults: faults), SeededGenerator(seed: seed))
  }

  private func work(_ numbers: ClosedRange<Int>, sync: Bool = true) -> StorageWork {
    StorageWork(operations: numbers.map { .append(record($0)) }, sync: sync ? numbers.upperBound : nil)
  }

  private func record(_ number: Int) -> [UInt8] { Array("record \(number)".utf8) }

  @Test func aSyncTakesTheDisksLatencyAndOneWithNothingToWriteNone() throws {
    var disk = disk()
    expectNil(disk.take(work(1...2, sync: false), at: zero))
    let taken = disk.take(work(3...3), at: zero)
    let first = try require(taken)
    expectEqual(first.end, zero + .milliseconds(2))
    expectEqual(first.error, nil)
    disk.endSync(failed: false)
    expectEqual(disk.take(StorageWork(operations: [], sync: 3), at: zero)?.end, zero)
    expectEqual(disk.recover().records, [record(1), record(2), record(3)])
  }

  @Test func aKillLosesWhatWasNotSyncedAndNothingElse() {
    var disk = disk(.lose)
    _ = disk.take(work(1...3), at: zero)
    disk.endSync(failed: false)
    _ = disk.take(work(4...6), at: zero)
    disk.kill(at: zero)
    expectEqual(disk.recover().records, (1...3).map(record))
  }

  @Test func withoutFaultsAKillLosesNothing() {
    var disk = disk()
    _ = disk.take(work(1...3, sync: false), at: zero)
    disk.kill(at: zero)
    expectEqual(disk.recover().records, (1...3).map(record))
  }

  @Test func aTornWriteLeavesAPrefix() {
    var counts: [Int: Int] = [:]
    for seed in 1...200 as ClosedRange<UInt64> {
      var disk = disk(.tear, seed: seed)
      _ = disk.take(work(1...2), at: zero)
      disk.endSync(failed: false)
      _ = disk.take(work(3...6), at: zero)
      disk.kill(at: zero)
      let records = disk.recover().records
      expectEqual(records, (1...6).map(record).prefix(records.count).map { $0 })
      counts[records.count, default: 0] += 1
      // What is written later follows what is left.
      _ = disk.take(work(9...9), at: zero)
      disk.endSync(failed: false)
      expectEqual(disk.recover().records, records + [record(9)])
    }
    // From nothing of the four to all but the last.
    expectEqual(counts.keys.sorted(), [2, 3, 4, 5])
  }

  /// Entries may reach the device without those before them. What was synced is there in any case, and nothing is called
  /// damaged.
  @Test func aLaterWriteMaySurviveWithoutAnEarlierOne() {
    var lengths: Set<Int> = []
    for seed in 1...200 as ClosedRange<UInt64> {
      var disk = disk(.tear, seed: seed)
      _ = disk.take(work(1...2), at: zero)
      disk.endSync(failed: false)
      _ = disk.take(work(3...9), at: zero)
      disk.kill(at: zero)
      lengths.insert(disk.fileLength)
      #expect(disk.recover().records.starts(with: [record(1), record(2)]))
    }
    // The whole file, with a hole.
    var whole = self.disk()
    _ = whole.take(work(1...2), at: zero)
    whole.endSync(failed: false)
    _ = whole.take(work(3...9), at: zero)
    whole.kill(at: zero)
    _ = whole.recover()
    expectEqual(lengths.max(), whole.fileLength)
  }

  @Test func aSnapshotIsThereAsAWholeOrNotAtAll() {
    var outcomes: [RecoveredStorage: Int] = [:]
    for seed in 1...200 as ClosedRange<UInt64> {
      var disk = disk(.tear, seed: seed)
      _ = disk.take(work(1...2), at: zero)
      disk.endSync(failed: false)
      _ = disk.take(
        StorageWork(
          operations: [.replaceAll(snapshot: [1], records: [record(2)]), .append(record(3))], sync: 4),
        at: zero)
      disk.kill(at: zero)
      outcomes[disk.recover(), default: 0] += 1
    }
    expectEqual(outcomes.count, 2)
    expectGreater(outcomes[RecoveredStorage(records: [record(1), record(2)])] ?? 0, 50)
    expectGreater(outcomes[RecoveredStorage(snapshot: [1], records: [record(2)])] ?? 0, 50)
  }

  @Test func someSyncsOfASlowDiskTakeTenTimesAsLong() {
    var disk = disk(.slow)
    var times: [Duration: Int] = [:]
    for number in 1...300 {
      let end = disk.take(work(number...number), at: zero)?.end ?? zero
      disk.endSync(failed: false)
      times[end - zero, default: 0] += 1
    }
    expectEqual(times.keys.sorted(), [.milliseconds(2), .milliseconds(20)])
    expectContains((10...60), times[.milliseconds(20)]!)
  }

  @Test func aFullDiskKeepsWhatItCouldNotWriteForTheNextSync() {
    var disk = disk(.full)
    var failures = 0
    var now = zero
    for number in 1...300 {
      guard let (end, error) = disk.take(work(number...number), at: now) else { continue }
      disk.endSync(failed: error != nil)
      failures += error == nil ? 0 : 1
      now = end + .milliseconds(50)
    }
    expectContains((10...250), failures)
    while let (end, error) = disk.take(StorageWork(operations: [], sync: 300), at: now), error != nil {
      disk.endSync(failed: true)
      now = end + .milliseconds(50)
    }
    disk.endSync(failed: false)
    expectEqual(disk.recover().records, (1...300).map(record))
  }

  // MARK: Nodes

  @Test func aRestartedNodeFindsWhatItSynced() throws {
    let cluster = Simulation(nodes: 1, seed: 1, disks: DiskConditions(faults: [.lose])) { DurableSet() }
    for element in 0..<50 { try cluster.request("n0", "add", ["element": .integer(element)]) }
    cluster.post("n0", "add", ["element": 99])
    cluster.restart(0)
    let elements = try cluster.request("n0", "read")["value"]
    expectEqual(elements, .array((0..<50).map { .integer($0) }))
    expectContains(cluster.transcript(), #""restarted":true"#)
  }

  @Test func aPausedNodeLearnsOfASyncWhenItIsResumed() throws {
    let cluster = Simulation(nodes: 1, seed: 1, disks: DiskConditions(latency: .milliseconds(10))) {
      DurableSet()
    }
    cluster.advance(by: .seconds(1))
    let id = cluster.post("n0", "add", ["element": 1])
    cluster.pause(0)
    cluster.advance(by: .seconds(1))
    expectNil(cluster.reply(to: id))
    cluster.resume(0)
    cluster.advance(by: .milliseconds(1))
    expectEqual(cluster.reply(to: id)?.type, "add_ok")
  }

  @Test func syncsShareAndTakeVirtualTime() throws {
    let cluster = Simulation(nodes: 1, seed: 1, disks: DiskConditions(latency: .milliseconds(10))) {
      DurableSet()
    }
    cluster.advance(by: .seconds(1))
    let start = cluster.now
    let ids = (0..<10).map { cluster.post("n0", "add", ["element": .integer($0)]) }
    cluster.advance(until: { ids.allSatisfy { cluster.reply(to: $0) != nil } })
    // The first has one of its own, the other nine the next.
    expectEqual(cluster.now - start, .milliseconds(20))
  }
}
