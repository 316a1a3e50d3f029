import EddyEventLoop
import EddyNode
import Foundation
import TestSupport
import Testing

/// Nodes whose real files cannot grow: a file system without room, and a limit on the length of files.
///
/// Whatever a node has acknowledged is found afterwards, and it says in words what it cannot do.
@Suite(.threaded) final class FullDiskTests {
  private let directory = TestPath.temporary()
  private var path: String { directory.path }

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  // MARK: A file system of 64 KiB

  /// Runs a script in a mount namespace of its own, which sees a small file system at `$1`.
  private static func inSmallFileSystem(_ script: String) -> [String] {
    [
      "--user", "--map-root-user", "--mount", "sh", "-c",
      "mount -t tmpfs -o size=64k none \"$1\" && \(script)", "sh",
    ]
  }

  private static let unshare = "/usr/bin/unshare"

  /// Whether this process may mount: user namespaces can be forbidden.
  private static let mayMount: Bool = {
    let directory = TestPath.temporary()
    try? FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: directory) }
    let trial = try? DaemonProcess(inSmallFileSystem("true") + [directory.path], program: unshare).finish()
    return trial?.exit == .code(0)
  }()

  /// Starts a node with its data in the small file system.
  ///
  /// - Parameters:
  ///   - ballast: The size of a file beside the data, in KiB.
  ///   - command: The node; its data directory follows.
  private func start(ballast: Int, _ command: String...) throws -> DaemonProcess {
    let script = #"head -c $2k /dev/zero > "$1/ballast" && data=$1/data && shift 2 && exec "$@" "$data""#
    return try DaemonProcess(
      Self.inSmallFileSystem(script) + [path, "\(ballast)"] + command, program: Self.unshare)
  }

  /// Removes the ballast, in the namespace of the node.
  private func makeRoom(_ node: DaemonProcess) throws {
    try FileManager.default.removeItem(atPath: "/proc/\(node.child.id)/root\(path)/ballast")
  }

  private static let full = "No space left on device (ENOSPC)"

  @Test(.enabled(if: mayMount, "no mount namespaces on this machine"))
  func aWriteThatFindsTheDiskFullIsAcknowledgedOnceThereIsRoom() throws {
    let node = try start(ballast: 48, DaemonProcess.path, "lin-kv", "--data-dir")
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    var acknowledged = 0
    while !node.log.contains(where: { $0.contains("cannot write to the disk") }) {
      node.write(Self.write(acknowledged + 1))
      try node.run { node.output.count > acknowledged + 1 || node.log.contains { $0.contains(Self.full) } }
      acknowledged = node.output.count - 1
    }
    expectContains((1...16), acknowledged)
    expectAny(
      node.log
    ) {
      $0.hasPrefix("error ") && $0.contains("cannot write \(path)/data/log: \(Self.full)")
    }
    try expectContains(node.ask(Self.write(acknowledged + 2)), #""code":11"#)
    try makeRoom(node)
    try node.run { node.output.count == acknowledged + 3 }
    expectEqual(node.output.count { $0.contains("write_ok") }, acknowledged + 1)
    for key in 1...(acknowledged + 1) { try expectContains(node.ask(Self.read(key)), "read_ok") }
    try expectContains(node.ask(Self.read(acknowledged + 2)), #""code":20"#)
    try expectEqual(node.finish().exit, .code(0))
  }

  /// A snapshot needs room for a second file.
  @Test(.enabled(if: mayMount, "no mount namespaces on this machine"))
  func aSnapshotThatFindsTheDiskFullLeavesTheOldFileAndIsWrittenOnceThereIsRoom() throws {
    let node = try start(ballast: 24, builtProgram("DurableNode"), "durable")
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    var added = 0
    while !node.log.contains(where: { $0.contains(Self.full) }) {
      added += 1
      node.write(Line.request(#""type":"add","msg_id":\#(added),"element":"\#(added)\#(Self.filler)""#))
      try node.run { node.output.count > added || node.log.contains { $0.contains(Self.full) } }
    }
    let acknowledged = node.output.count - 1
    expectEqual(added % 4, 0)
    expectEqual(acknowledged, added - 1)
    let data = "/proc/\(node.child.id)/root\(path)/data"
    try expectEqual(FileManager.default.contentsOfDirectory(atPath: data), ["log"])
    let stored = try RecordLog.read(Array(Data(contentsOf: URL(filePath: data + "/log")))).recovered
    expectEqual(stored.records.count, 3)
    try makeRoom(node)
    try node.run { node.output.count == added + 1 }
    let whole = try RecordLog.read(Array(Data(contentsOf: URL(filePath: data + "/log")))).recovered
    expectNotNil(whole.snapshot)
    expectEmpty(whole.records)
    try expectEqual(node.finish().exit, .code(0))
  }

  @Test(.enabled(if: mayMount, "no mount namespaces on this machine"))
  func aNodeThatFindsTheDiskFullAtItsStartRefusesItsInit() throws {
    let node = try start(ballast: 64, DaemonProcess.path, "lin-kv", "--data-dir")
    node.write(Line.initialize)
    let outcome = try node.waitForEnd()
    expectEqual(outcome.exit, .code(1))
    try requireEqual(outcome.output.count, 1)
    expectContains(outcome.output[0], #""code":13"#)
    expectContains(outcome.output.first, Self.full)
    expectAny(outcome.log) { $0.hasPrefix("error ") && $0.contains(Self.full) }
  }

  // MARK: A limit on the length of files

  /// An error other than a full disk: the node ends, and what it acknowledged is there.
  @Test func aWriteThatFailsOtherwiseEndsTheNodeAndNothingAcknowledgedIsLost() throws {
    // The unit is 512 or 1,024 bytes, as the shell likes.
    let script = #"trap '' XFSZ; ulimit -f 20; exec "$@""#
    let node = try DaemonProcess(
      ["-c", script, "sh", DaemonProcess.path, "lin-kv", "--data-dir", path], program: "/bin/sh")
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    for key in 1...40 {
      node.write(Self.write(key))
      try node.run { node.output.count > key || node.log.contains { $0.contains("cannot use the disk") } }
    }
    let outcome = try node.waitForEnd()
    expectEqual(outcome.exit, .code(1))
    let words = "cannot write \(path)/log: File too large (EFBIG)"
    expectAny(
      outcome.log
    ) {
      $0.hasPrefix("error ") && $0.contains("cannot use the disk") && $0.contains(words)
    }
    let acknowledged = outcome.output.count - 1
    expectEach(outcome.output.dropFirst()) { $0.contains("write_ok") }
    expectWithin(acknowledged, 1..<40)
    let next = try DaemonProcess(["lin-kv", "--data-dir", path])
    try expectEqual(next.ask(Line.initialize), Line.initializeReply)
    for key in 1...40 {
      let reply = try next.ask(Self.read(key))
      if key <= acknowledged { expectContains(reply, "read_ok", "key \(key) was acknowledged") }
    }
    try expectEqual(next.finish().exit, .code(0))
  }

  private static let filler = String(repeating: "x", count: 1000)

  private static func write(_ key: Int) -> String {
    Line.request(#""type":"write","msg_id":\#(key),"key":\#(key),"value":"\#(filler)""#)
  }

  private static func read(_ key: Int) -> String {
    Line.request(#""type":"read","msg_id":\#(1000 + key),"key":\#(key)"#)
  }
}
