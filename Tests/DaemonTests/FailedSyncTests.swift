import EddyEventLoop
import EddyNode
import Foundation
import TestSupport
import Testing

/// Nodes whose syncs fail. After a failure the kernel shows bytes that are not on the device, and syncs them no more.
@Suite(.threaded, .needs("/usr/bin/cc"))
final class FailedSyncTests {
  private let directory = TestPath.temporary()
  private var library: String { directory.path + "/failing_sync.so" }
  private var data: String { directory.path + "/data" }

  init() throws {
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let source = URL(filePath: #filePath).deletingLastPathComponent().appending(
      path: "Libraries/failing_sync.c")
    let compiler = try DaemonProcess(
      ["PATH=/usr/bin:/bin", "cc", "-shared", "-fPIC", "-o", library, source.path], program: "/usr/bin/env")
    try requireEqual(compiler.finish().exit, .code(0))
  }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// Runs a set with a disk on an `init` and these additions. Returns the number that are acknowledged.
  private func run(_ rule: String? = nil, adding elements: [Int] = [], exit: SpawnedProgram.Exit = .code(0))
    throws -> Int
  {
    let variables = rule.map { ["LD_PRELOAD=" + library, $0] } ?? []
    let node = try DaemonProcess(
      variables + [builtProgram("DurableNode"), "durable", data], program: "/usr/bin/env")
    node.write(Line.initialize)
    for element in elements { node.write(Line.request(#""type":"add","msg_id":2,"element":\#(element)"#)) }
    let outcome = try node.finish()
    expectEqual(outcome.exit, exit, "\(outcome.log)")
    return outcome.output.count { $0.contains("add_ok") }
  }

  private func log() throws -> RecordLog.Contents {
    try RecordLog.read(Array(Data(contentsOf: URL(filePath: data + "/log"))))
  }

  @Test(arguments: [("EDDY_FSYNC=", 0), ("EDDY_FSYNC=0", 1)])
  func `a node syncs the directory of its run, unless it can only be killed`(
    variable: String, acknowledged: Int
  ) throws {
    let node = try DaemonProcess(
      [
        "LD_PRELOAD=" + library, "FAILING_DATA_SYNC=1 \(EIO)", "EDDY_DATA_DIR=" + data, variable,
        builtProgram("DurableNode"),
      ],
      program: "/usr/bin/env")
    node.write(Line.initialize)
    node.write(Line.request(#""type":"add","msg_id":2,"element":1"#))
    try expectEqual(node.finish().output.count { $0.contains("add_ok") }, acknowledged)
  }

  /// The first sync is that of the opening.
  @Test(arguments: [EIO, ENOSPC]) func theNextProcessWritesTheLogAnew(code: Int32) throws {
    try expectEqual(run(adding: [1]), 1)
    try expectEqual(run("FAILING_DATA_SYNC=2 \(code)", adding: [2], exit: .code(1)), 0)
    let before = try log()
    try expectEqual(run(adding: [3]), 1)
    try expectEqual(log().log.generation, before.log.generation + 1)
    try expectEqual(log().recovered.records, ["1", "2", "3"].map { Array($0.utf8) })
  }

  @Test(arguments: [EIO, ENOSPC]) func aSyncThatFailsAtTheOpeningWritesTheLogAnew(code: Int32) throws {
    try expectEqual(run(adding: [1]), 1)
    try expectEqual(run("FAILING_DATA_SYNC=1 \(code)", adding: [2]), 1)
    try expectEqual(log().log.generation, 2)
    try expectEqual(log().recovered.records.count, 2)
  }

  @Test func withoutRoomForASecondFileTheLogIsWrittenInItsPlace() throws {
    try expectEqual(run(adding: [1]), 1)
    try expectEqual(run("FAILING_DATA_SYNC=2 \(EIO)", adding: [2], exit: .code(1)), 0)
    try expectEqual(run("FAILING_DATA_SYNC=1 \(ENOSPC)"), 0)
    let log = try log()
    expectEqual(log.log.generation, 1)
    expectTrue(log.isDurable)
    expectEqual(log.recovered.records.count, 2)
  }

  /// The fourth addition brings a snapshot.
  @Test func aFileSystemThatCannotSyncDirectoriesIsUsed() throws {
    try expectEqual(run("FAILING_DIRECTORY_SYNC=\(EINVAL)", adding: [1, 2, 3, 4, 5]), 5)
    try expectNotNil(log().recovered.snapshot)
    try expectEqual(run("FAILING_DIRECTORY_SYNC=\(EIO)", adding: [6], exit: .code(1)), 0)
  }
}
