import Foundation
import TestSupport
import Testing

/// Where a node without `--data-dir` keeps its data, and how it learns its workload.
@Suite(.threaded) final class DefaultDirectoryTests {
  struct Workload: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let write: String
    let read: String
    var name: String { testDescription }
  }

  private static let workloads = [
    Workload(testDescription: "broadcast", write: #""broadcast","message":42"#, read: #""read""#),
    Workload(testDescription: "g-set", write: #""add","element":42"#, read: #""read""#),
    Workload(testDescription: "lin-kv", write: #""write","key":1,"value":42"#, read: #""read","key":1"#),
    Workload(
      testDescription: "txn-rw-register", write: #""txn","txn":[["w",1,42]]"#,
      read: #""txn","txn":[["r",1,null]]"#),
    Workload(
      testDescription: "txn-list-append", write: #""txn","txn":[["append",1,42]]"#,
      read: #""txn","txn":[["r",1,null]]"#),
  ]
  private static let broadcast = workloads[0]

  private let root = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: root) }

  /// Runs a command below a process that has these runs' logs open, as Maelstrom has.
  private func underMaelstrom(_ runs: String..., command: String = #""$0""#) throws -> DaemonProcess {
    var script = "unset EDDY_DATA_DIR EDDY_WORKLOAD; "
    for (index, run) in runs.enumerated() {
      let logs = "\(root.path)/store/\(run)/node-logs"
      script += "mkdir -p '\(logs)'; exec \(index + 3)>>'\(logs)/n1.log'; "
    }
    return try DaemonProcess(
      ["-c", script + "(\(command)) 3>&- 4>&-; exit $?", DaemonProcess.path], program: "/bin/sh")
  }

  private func start(with variables: String..., arguments: [String] = []) throws -> DaemonProcess {
    try DaemonProcess(variables + [DaemonProcess.path] + arguments, program: "/usr/bin/env")
  }

  /// Initializes a node, and returns its reply to a request.
  private func ask(_ node: DaemonProcess, _ request: String) throws -> String {
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    let reply = try node.ask(Line.request(#""type":\#(request),"msg_id":2"#))
    try expectEqual(node.finish().exit, .code(0))
    return reply
  }

  @Test(arguments: workloads) func `a restart under Maelstrom finds the data, and the next run does not`(
    workload: Workload
  ) throws {
    let (first, next) = ("\(workload.name)/20270105T100000.000Z", "\(workload.name)/20270105T100100.000Z")
    try expectContains(ask(underMaelstrom(first), workload.write), "_ok")
    try expectContains(ask(underMaelstrom(first), workload.read), "42")
    // With --test-count, a log of the first run may still be open.
    let reply = try ask(underMaelstrom(next, first), workload.read)
    expectLacks(reply, "42")
    expectLacks(reply, #""code":11"#)
    expectTrue(FileManager.default.fileExists(atPath: "\(root.path)/store/\(first)/node-data/n1/log"))
  }

  @Test(arguments: [#"sh -c '"$0"; exit $?' "$0""#, #"cat | "$0" | cat"#])
  func `a wrapper script does not hide the run`(command: String) throws {
    let run = "broadcast/20270105T100000.000+0100"
    _ = try ask(underMaelstrom(run, command: command), Self.broadcast.write)
    try expectContains(ask(underMaelstrom(run, command: command), Self.broadcast.read), "[42]")
  }

  @Test func `a log directory without a time is no Maelstrom run`() throws {
    try expectContains(ask(underMaelstrom("broadcast/out"), Self.broadcast.write), "_ok")
    expectEqual(
      try FileManager.default.contentsOfDirectory(atPath: "\(root.path)/store/broadcast/out"), ["node-logs"])
  }

  @Test func `the run's workload takes its flags`() throws {
    let node = try underMaelstrom("g-set/20270105T100000.000Z", command: #""$0" --ack replicated"#)
    try expectContains(ask(node, #""read""#), #""value":[]"#)
  }

  @Test(arguments: workloads) func `a directory names the workload that was detected`(workload: Workload)
    throws
  {
    let variable = "EDDY_DATA_DIR=\(root.path)/{node}"
    try expectContains(ask(start(with: variable), workload.write), "_ok")
    try expectContains(ask(start(with: variable), workload.read), "42")
  }

  @Test func `the flag overrides the variable`() throws {
    let node = try start(with: "EDDY_DATA_DIR=\(root.path)/a", arguments: ["--data-dir", "\(root.path)/b"])
    _ = try ask(node, Self.broadcast.write)
    try expectEqual(FileManager.default.contentsOfDirectory(atPath: root.path), ["b"])
  }

  @Test(arguments: ["echo", "g-counter", "broadcast --simple"])
  func `a workload that stores nothing creates no directory`(command: String) throws {
    let node = try start(
      with: "EDDY_DATA_DIR=\(root.path)/a", arguments: command.split(separator: " ").map(String.init))
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    expectTrue(!FileManager.default.fileExists(atPath: "\(root.path)/a"))
  }

  @Test(arguments: [[], ["g-set"], ["lin-kv"]])
  func `a directory that cannot be created is an error that names it`(arguments: [String]) throws {
    let node = try start(with: "EDDY_DATA_DIR=/dev/null/data", arguments: arguments)
    let reply = try node.ask(Line.initialize)
    expectContains(reply, #""code":13"#)
    expectContains(reply, "/dev/null/data")
    try expectEqual(node.waitForEnd().exit, .code(1))
  }

  @Test func `the directory of another workload is an error that names it`() throws {
    let variable = "EDDY_DATA_DIR=\(root.path)/a"
    _ = try ask(start(with: variable), Self.broadcast.write)
    let node = try start(with: variable, "EDDY_WORKLOAD=g-set")
    try expectContains(node.ask(Line.initialize), "\(root.path)/a: it holds the data of another workload")
  }

  @Test(arguments: [(#"["n1"]"#, 0), (#"["n1","n2"]"#, 1)])
  func `a node with peers says that it has no directory`(nodes: String, count: Int) throws {
    let node = try underMaelstrom()
    node.write(Line.request(#""type":"init","msg_id":1,"node_id":"n1","node_ids":\#(nodes)"#))
    try expectEqual(node.finish().log.count { $0.contains("has no data directory") }, count)
  }
}
