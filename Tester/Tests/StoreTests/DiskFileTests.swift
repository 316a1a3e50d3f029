import EddyHistory
import EddyNetwork
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import EddyWorkloads
import Foundation
import TesterSupport
import Testing

/// The events of disks, in a run and in its files.
@Suite(.threaded) final class DiskFileTests {
  private let store = TestPath.temporary().path
  private var path: String { "\(store)/disks.jsonl" }

  deinit { try? FileManager.default.removeItem(atPath: store) }

  private func sync(_ time: Int, _ outcome: DiskEvent.SyncOutcome = .done) -> DiskEvent {
    let time = Instant(nanoseconds: time)
    return DiskEvent(node: 0, time: time, .sync(file: "wal", start: time, outcome: outcome))
  }

  /// Stores a run, with an event of each kind or without any.
  @discardableResult
  private func storeRun(hasEvents: Bool = true) throws -> Recording {
    let options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(2), timeLimit: .seconds(1), rate: 5,
      latency: .init(mean: 50), seed: 3)
    let run = TestRun(options, workload: BroadcastWorkload(options))
    SimulatedRun(run) { _ in Broadcast() }.runToEnd()
    let (early, late) = (run.origin + .milliseconds(5), run.origin + .milliseconds(9))
    let change = LostChange(
      .renaming, .directoryUnsynced, start: early, time: late, file: "a/\"b\"\n", formerName: "c",
      range: 3..<6,
      bytes: [0, 255, 10], isTorn: true, leavesZeros: true)
    run.disks.isStrict = hasEvents
    if hasEvents {
      run.record(DiskEvent(node: 1, time: late, .loss([change], omitted: 4)))
      run.record(DiskEvent(node: 0, time: early, .full(until: late)))
      run.record(DiskEvent(node: 1, time: late, .sync(file: "a/", start: early, outcome: .cut)))
      run.disks.lastDroppedSync = early
    }
    var files = RunFiles(of: run, in: try RunDirectory(at: store))
    return files.writeRun(.inMemory(log: [], states: RecordedStates()))
  }

  @Test func aStoredRunHasTheEventsOfTheLiveOneSinceOperationsBegan() throws {
    let live = try storeRun()
    expectEqual(live.disks.events.map(\.time.nanoseconds), [5_000_000, 9_000_000, 9_000_000])
    try expectEqual(StoredRun(path: store).recording.disks, live.disks)
  }

  @Test func aRunWithoutEventsHasNoFile() throws {
    try storeRun(hasEvents: false)
    expectNoFile(path)
    expectEmpty(try StoredRun(path: store).recording.disks.events)
  }

  @Test(arguments: [
    (#""node":1"#, #""node":2"#, #"line 3: "node" must be an integer from 0 to 1"#),
    (#""offset":3"#, #""offset":9223372036854775806"#, #"line 3: "length" must be"#),
    (#""length":3"#, #""length":-3"#, #"line 3: "length" must be"#),
    (#""bytes":""#, #""bytes":"*"#, #"line 3: "bytes" must be base64"#),
    (#""cut""#, #""half""#, #"line 4: "outcome" must be"#),
    (#""until":9"#, #""until":9000000000000"#, "line 2: the time"),
  ])
  func aDamagedLineIsNamed(whole: String, damaged: String, message: String) throws {
    try storeRun()
    let text = try String(contentsOfFile: path, encoding: .utf8)
    try text.replacing(whole, with: damaged).write(toFile: path, atomically: false, encoding: .utf8)
    let error = #expect(throws: StoredRunError.self) { try StoredRun(path: store) }
    expectContains(error?.description, "disks.jsonl, \(message)")
  }

  @Test func aFileThatIsCutOffIsReadAsFarAsItGoes() throws {
    try storeRun()
    try Data(contentsOf: URL(filePath: path)).dropLast(9).write(to: URL(filePath: path))
    let recording = try StoredRun(path: store).recording
    expectEqual(recording.disks.events.count, 2)
    expectAny(recording.notes) { $0.hasPrefix("disks.jsonl is truncated") }
  }

  @Test func oldSyncsThatSucceededAreDroppedFirst() {
    var limits = DiskRecord.Limits()
    limits.syncs = 6
    var record = DiskRecord(limits: limits)
    for time in 0...6 { record.append(sync(time, time == 1 ? .failed : .done)) }
    expectEqual(record.events.map(\.time.nanoseconds), [1, 4, 5, 6])
    expectEqual(record.lastDroppedSync?.nanoseconds, 3)
    for time in 7...99 { record.append(sync(time, .failed)) }
    expectAtMost(record.events.count, 6)
  }

  @Test func lossesKeepTheirCountsBeyondTheLimits() {
    var limits = DiskRecord.Limits()
    (limits.changes, limits.bytes) = (2, 3)
    var record = DiskRecord(limits: limits)
    let change = LostChange(.write, .unsynced, time: .zero, file: "wal", bytes: [1, 2])
    record.append(DiskEvent(node: 0, time: .zero, .loss([change, change, change], omitted: 1)))
    var bare = change
    bare.bytes = []
    expectEqual(record.events.map(\.kind), [.loss([change, bare], omitted: 2)])
  }
}
