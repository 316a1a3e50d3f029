import Foundation
import TestSupport
import Testing

/// `eddy-node --data-dir` with the workloads that gossip.
@Suite(.threaded) final class DurableSetTests {
  private let directory = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func start(_ workload: String) throws -> DaemonProcess {
    try DaemonProcess([workload, "--data-dir", directory.path + "/missing/{node}"])
  }

  @Test(arguments: [
    ("broadcast", #""type":"broadcast","message":42"#, #""type":"read""#, "[42]"),
    ("g-set", #""type":"add","element":42"#, #""type":"read""#, "[42]"),
    (
      "txn-rw-register", #""type":"txn","txn":[["w",1,42]]"#, #""type":"txn","txn":[["r",1,null]]"#,
      #"["r",1,42]"#
    ),
  ])
  func anAcknowledgedValueSurvivesAKill(workload: String, write: String, read: String, value: String) throws {
    let first = try start(workload)
    try expectEqual(first.ask(Line.initialize), Line.initializeReply)
    try expectContains(first.ask(Line.request(write + #","msg_id":2"#)), "_ok")
    kill(first.child.id, SIGKILL)
    first.child.wait()
    let second = try start(workload)
    try expectEqual(second.ask(Line.initialize), Line.initializeReply)
    try expectContains(second.ask(Line.request(read + #","msg_id":3"#)), value)
  }

  @Test func theDirectoryOfAnotherWorkloadStopsTheNode() throws {
    let first = try start("g-set")
    try expectEqual(first.ask(Line.initialize), Line.initializeReply)
    try expectContains(first.ask(Line.request(#""type":"add","element":1,"msg_id":2"#)), "add_ok")
    try expectEqual(first.finish().exit, .code(0))
    let second = try start("txn-rw-register")
    second.write(Line.initialize)
    let outcome = try second.waitForEnd()
    expectEqual(outcome.exit, .code(1))
    expectAny(outcome.log) { $0.contains("it holds the data of another workload") }
  }
}
