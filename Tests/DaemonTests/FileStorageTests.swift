import EddyEventLoop
import EddyNode
import Foundation
import TestSupport
import Testing

@testable import EddyDaemon

/// A node's disk on real files.
@Suite(.threaded) final class FileStorageTests {
  private let directory = TestPath.temporary()
  private var path: String { directory.path }

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func append(_ records: [UInt8]...) -> [StorageOperation] { records.map { .append($0) } }

  /// Opens the disk, carries out work with a sync, and closes it.
  private func write(_ operations: [StorageOperation], sync: Bool = true) throws -> RecoveredStorage {
    waitUntilUnlocked(path)
    let disk = try FileStorage(path)
    try expectEqual(disk.carryOut(StorageWork(operations: operations, sync: sync ? 1 : nil)), nil)
    return disk.recovered
  }

  private func failure() -> String? {
    do {
      _ = try FileStorage(path)
      return nil
    } catch {
      return error.reason
    }
  }

  private func log() throws -> [UInt8] { Array(try Data(contentsOf: directory.appending(path: "log"))) }

  private func write(log: [UInt8]) throws { try Data(log).write(to: directory.appending(path: "log")) }

  private func files() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: path).sorted()
  }

  @Test func whatIsWrittenIsFoundAfterwards() throws {
    try expectEqual(write(append([1], [], [2, 3])), RecoveredStorage())
    try expectEqual(write(append([4]), sync: false), RecoveredStorage(records: [[1], [], [2, 3]]))
    try expectEqual(write([]), RecoveredStorage(records: [[1], [], [2, 3], [4]]))
    try expectEqual(files(), ["log"])
  }

  @Test func aSyncWithNothingToWriteCostsNoCallAndManyRecordsShareOne() throws {
    let disk = try FileStorage(path)
    func syncs(_ operations: [StorageOperation], sync: Bool = true) throws -> Int {
      let before = disk.syncCount
      _ = try disk.carryOut(StorageWork(operations: operations, sync: sync ? 1 : nil))
      return disk.syncCount - before
    }
    try expectEqual(syncs([]), 0)
    try expectEqual(syncs((0..<100).map { .append([$0]) }), 1)
    try expectEqual(syncs([]), 0)
    try expectEqual(syncs(append([1]), sync: false), 0)
    try expectEqual(syncs([]), 1)
    // The new file is durable before it takes its name.
    try expectEqual(syncs([.replaceAll(snapshot: [1], records: [])], sync: false), 1)
    try expectEqual(syncs([]), 0)
  }

  @Test func aSnapshotReplacesTheFile() throws {
    _ = try write(append([1], [2], [3]))
    let before = try log()
    let work: [StorageOperation] =
      append([4]) + [.replaceAll(snapshot: [1, 2, 3], records: [[4]])] + append([5])
    _ = try write(work)
    let expected = RecoveredStorage(snapshot: [1, 2, 3], records: [[4], [5]])
    try expectEqual(write([.replaceAll(snapshot: [], records: [])] + append([6])), expected)
    try expectEqual(write([]), RecoveredStorage(snapshot: [], records: [[6]]))
    try expectEqual(files(), ["log"])
    try expectEqual(RecordLog.read(before).log.generation, 1)
    try expectEqual(RecordLog.read(log()).log.generation, 3)
  }

  @Test func theRestOfAnInterruptedReplacementIsRemoved() throws {
    _ = try write(append([1]))
    try Data([1, 2, 3]).write(to: directory.appending(path: "log.new"))
    try expectEqual(write([]), RecoveredStorage(records: [[1]]))
    try expectEqual(files(), ["log"])
  }

  @Test func anInterruptedWriteIsCutAndTheLogGoesOn() throws {
    _ = try write(append([1], [2], [3]))
    // Without the mark behind it, which says that it is durable.
    let whole = try log().dropLast(RecordLog.entryHeaderLength)
    for missing in 1...RecordLog.entryHeaderLength {
      try write(log: Array(whole.dropLast(missing)))
      waitUntilUnlocked(path)
      let disk = try FileStorage(path)
      expectEqual(disk.recovered.records, [[1], [2]])
      expectEqual(disk.tornBytes, RecordLog.entryHeaderLength + 1 - missing)
    }
    try expectEqual(write(append([9])), RecoveredStorage(records: [[1], [2]]))
    try expectEqual(write([]), RecoveredStorage(records: [[1], [2], [9]]))
  }

  @Test func aDamagedFileIsAnErrorInWordsAndIsLeftAsItIs() throws {
    _ = try write(append([1], [2]))
    var bytes = try log()
    bytes[RecordLog.headerLength] ^= 1
    try write(log: bytes)
    waitUntilUnlocked(path)
    expectEqual(
      failure(), "cannot use \(path)/log: the entry at byte 20 is damaged, and all before byte 54 was durable"
    )
    try expectEqual(log(), bytes)
    try write(log: [])
    waitUntilUnlocked(path)
    expectEqual(failure(), "cannot use \(path)/log: it is empty")
  }

  @Test func aDirectoryHasOneUser() throws {
    let disk = try FileStorage(path)
    expectEqual(failure(), "another process uses the data directory \(path)")
    _ = try disk.carryOut(StorageWork(operations: append([1]), sync: 1))
  }

  @Test func missingParentsAreCreated() throws {
    _ = try FileStorage(path + "/a/b")
    expectFile(path + "/a/b")
  }

  @Test func aParentThatIsAFileIsAnErrorInWords() throws {
    try Data().write(to: directory)
    do {
      _ = try FileStorage(path + "/a/b")
      Issue.record("it was opened")
    } catch {
      expectContains(error.reason, path)
      expectSuffix(error.reason, "Not a directory (ENOTDIR)")
    }
  }

  @Test func anErrorOtherThanAFullDiskIsForGood() throws {
    let disk = try FileStorage(path)
    try FileManager.default.removeItem(at: directory)
    do {
      _ = try disk.carryOut(StorageWork(operations: [.replaceAll(snapshot: [1], records: [])], sync: 1))
      Issue.record("it was written")
    } catch {
      expectEqual(error.reason, "cannot write \(path)/log: No such file or directory (ENOENT)")
    }
  }
}
