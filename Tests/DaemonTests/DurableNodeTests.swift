import EddyNode
import Foundation
import TestSupport
import Testing

/// A node with a disk as its users run it: killed, and started again.
@Suite(.threaded) final class DurableNodeTests {
  private let directory = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func start() throws -> DaemonProcess {
    try DaemonProcess(["durable", directory.path], program: builtProgram("DurableNode"))
  }

  private func add(_ element: Int) -> String {
    Line.request(#""type":"add","msg_id":\#(element),"element":\#(element)"#)
  }

  private static let read = Line.request(#""type":"read","msg_id":7"#)

  private func readReply(_ elements: ClosedRange<Int>) -> String {
    let list = elements.map(String.init).joined(separator: ",")
    return Line.reply(#""type":"read_ok","in_reply_to":7,"value":[\#(list)]"#)
  }

  @Test func aKilledNodeFindsWhatItAcknowledgedAtOnce() throws {
    for last in [10, 20, 30] {
      let node = try start()
      try expectEqual(node.ask(Line.initialize), Line.initializeReply)
      if last > 10 { try expectEqual(node.ask(Self.read), readReply(1...(last - 10))) }
      for element in (last - 9)...last { try expectContains(node.ask(add(element)), "add_ok") }
      kill(node.child.id, SIGKILL)
    }
    let node = try start()
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    try expectEqual(node.ask(Self.read), readReply(1...30))
  }

  @Test func theLastAcknowledgementsOfAnEndingInputAreWritten() throws {
    let node = try start()
    for line in [Line.initialize] + (1...5).map(add) + [Self.read] { node.write(line) }
    let outcome = try node.finish()
    expectEqual(outcome.exit, .code(0))
    expectEqual(outcome.output.count, 7)
    expectEqual(outcome.output.last, readReply(1...5))
  }

  /// Both lines come in one read: the second must not start the node that the first could not.
  @Test func aNodeWhoseDirectoryIsInUseRefusesEveryInitAndExits() throws {
    let first = try start()
    try expectEqual(first.ask(Line.initialize), Line.initializeReply)
    let second = try start()
    second.write(Line.initialize)
    second.write(Line.initialize)
    second.write(add(2))
    let outcome = try second.waitForEnd()
    let refusal = Line.reply(
      #""type":"error","in_reply_to":1,"code":13,"text":"another process uses the data directory \#(directory.path)""#
    )
    expectEqual(outcome.output, [refusal, refusal])
    expectEqual(outcome.exit, .code(1))
    expectAny(outcome.log) { $0.contains("another process uses the data directory") }
    try expectContains(first.ask(add(1)), "add_ok")
  }

  @Test func theDirectoryOfAProcessThatEndsMeanwhileIsWaitedFor() throws {
    let first = try start()
    try expectEqual(first.ask(Line.initialize), Line.initializeReply)
    let second = try start()
    second.write(Line.initialize)
    kill(first.child.id, SIGKILL)
    try second.run { !second.output.isEmpty }
    expectEqual(second.output, [Line.initializeReply])
  }

  @Test func aDamagedLogStopsTheNodeWithWords() throws {
    let node = try start()
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    for element in 1...3 { try expectContains(node.ask(add(element)), "add_ok") }
    try expectEqual(node.finish().exit, .code(0))
    let file = directory.appending(path: "log")
    var bytes = try Data(contentsOf: file)
    bytes[RecordLog.headerLength + RecordLog.entryHeaderLength] ^= 1
    try bytes.write(to: file)
    let damaged = try start()
    damaged.write(Line.initialize)
    let outcome = try damaged.waitForEnd()
    expectEqual(outcome.exit, .code(1))
    try requireEqual(outcome.output.count, 1)
    expectContains(outcome.output[0], "the entry at byte 20 is damaged")
    expectAny(outcome.log) { $0.hasPrefix("error ") && $0.contains("is damaged") }
  }

  /// A disk of lin-kv in the format that has no marks: a term and a vote, and entries that write "k" and then change it
  /// from 7 to 8.
  private static let diskWithoutMarks =
    "RUREWUxPRzEBAAAAAAAAAFXYA/gMAAAAAQAAAJU+/BN4ne4BWyJ2b3RlIiwxLDBdEQAAAAEAAACGRy76JBUIjFsi"
    + "ZW50cmllcyIsMCxbMV1dNwAAAAEAAACT1r6Wb3uszlsiZW50cmllcyIsMSxbMSwwLDUsNSxbIndyaXRlIiwiayIs"
    + "N10sWyJ3cml0ZSIsMixbMV1dXV0nAAAAAQAAAHDSWyAr64EMWyJlbnRyaWVzIiwyLFsxLDAsNSw3LFsiY2FzIiwi"
    + "ayIsNyw4XV1d"

  @Test func aDiskOfAnEarlierVersionIsReadAndGoesOnWithMarks() throws {
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let file = directory.appending(path: "log")
    try require(Data(base64Encoded: Self.diskWithoutMarks)).write(to: file)
    for value in 8...9 {
      let node = try DaemonProcess(["lin-kv", "--data-dir", directory.path])
      try expectEqual(node.ask(Line.initialize), Line.initializeReply)
      try expectEqual(
        node.ask(Line.request(#""type":"read","msg_id":2,"key":"k""#)),
        Line.reply(#""type":"read_ok","in_reply_to":2,"value":\#(value)"#))
      let write = Line.request(#""type":"cas","msg_id":3,"key":"k","from":\#(value),"to":\#(value + 1)"#)
      try expectContains(node.ask(write), "cas_ok")
      try expectEqual(node.finish().exit, .code(0))
    }
    expectTrue(try RecordLog.read(Array(Data(contentsOf: file))).log.hasMarks)
  }

  /// A node that went on without the command would have another state than the others.
  @Test func aDiskWithACommandThatCannotBeReadStopsTheNodeWithWords() throws {
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    var bytes: [UInt8] = []
    let records = [
      #"{"owner":{"workload":"lin-kv","node":"n1","nodes":["n1"]}}"#, #"["vote",1,0]"#,
      #"["entries",0,[1],[1,0,5,5,["frobnicate",1]]]"#,
    ]
    _ = RecordLog(generation: 1, records: records.map { Array($0.utf8) }, to: &bytes)
    try Data(bytes).write(to: directory.appending(path: "log"))
    let node = try DaemonProcess(["lin-kv", "--data-dir", directory.path])
    node.write(Line.initialize)
    let outcome = try node.waitForEnd()
    expectEqual(outcome.exit, .code(1))
    expectAny(
      outcome.log
    ) { $0.contains("cannot read the committed command [") && $0.contains("frobnicate") }
  }

  /// Maelstrom starts all nodes with the same arguments.
  @Test func theNameOfTheNodeMayBePartOfItsDirectory() throws {
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let arguments = ["lin-kv", "--data-dir", directory.path + "/{node}-data"]
    let write = Line.request(#""type":"write","msg_id":2,"key":"k","value":7"#)
    let read = Line.request(#""type":"read","msg_id":3,"key":"k""#)
    for request in [write, read] {
      let node = try DaemonProcess(arguments)
      try expectEqual(node.ask(Line.initialize), Line.initializeReply)
      try expectContains(node.ask(request), request == write ? "write_ok" : #""value":7"#)
      kill(node.child.id, SIGKILL)
    }
    try expectEqual(FileManager.default.contentsOfDirectory(atPath: directory.path), ["n1-data"])
  }

  @Test func aNameThatLeadsElsewhereIsRefused() throws {
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let node = try DaemonProcess(["lin-kv", "--data-dir", directory.path + "/a/{node}"])
    node.write(
      #"{"src":"c0","dest":"x","body":{"type":"init","msg_id":1,"node_id":"../x","node_ids":["../x"]}}"#)
    let outcome = try node.waitForEnd()
    expectEqual(outcome.exit, .code(1))
    expectContains(outcome.output.first, "is not a valid name for the data directory")
  }

  @Test func aWorkloadThatStoresNothingRefusesADirectory() throws {
    let outcome = try DaemonProcess.run(["echo", "--data-dir", directory.path], on: [])
    expectNotEqual(outcome.exit, .code(0))
    expectAny(outcome.log) { $0.contains("--data-dir is not supported: echo nodes store nothing") }
    expectNoFile(directory.path)
  }
}
