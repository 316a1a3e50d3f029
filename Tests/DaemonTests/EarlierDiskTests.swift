import Foundation
import TestSupport
import Testing

/// Disks that earlier versions wrote: 1 is EDDYLOG1, 2 is EDDYLOG2 with records of JSON, and 3 has the Raft encoding of
/// f4a7f49. Each disk has the numbers from 0 to 39, written or appended to their remainder by 5.
@Suite(.threaded) final class EarlierDiskTests {
  private let directory = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// The replies of a node that starts on the disk.
  private func ask(_ workload: String, _ requests: [String]) throws -> [String] {
    let node = try DaemonProcess([workload, "--data-dir", directory.path])
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    let replies = try requests.map { try node.ask(Line.request(#""msg_id":2,\#($0)"#)) }
    _ = try node.finish()
    return replies
  }

  private func copy(_ name: String) throws {
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let disk = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "EarlierDisks/\(name)")
    try FileManager.default.copyItem(at: disk, to: directory.appending(path: "log"))
  }

  @Test(arguments: [1, 2, 3]) func registersAreKeptAndWrittenFurther(format: Int) throws {
    try copy("lin-kv-\(format)")
    _ = try ask("lin-kv", [#""type":"write","key":5,"value":40"#])
    try expectEqual(
      ask("lin-kv", (0...5).map { #""type":"read","key":\#($0)"# }),
      (35...40).map { Line.reply(#""type":"read_ok","in_reply_to":2,"value":\#($0)"#) })
  }

  @Test(arguments: [1, 2, 3]) func listsAreKeptAndAppendedTo(format: Int) throws {
    try copy("txn-list-append-\(format)")
    _ = try ask("txn-list-append", (0..<5).map { #""type":"txn","txn":[["append",\#($0),\#(40 + $0)]]"# })
    let replies = try ask("txn-list-append", (0..<5).map { #""type":"txn","txn":[["r",\#($0),null]]"# })
    for (key, reply) in replies.enumerated() {
      let list = stride(from: key, to: 45, by: 5).map(String.init).joined(separator: ",")
      expectEqual(reply, Line.reply(#""type":"txn_ok","in_reply_to":2,"txn":[["r",\#(key),[\#(list)]]]"#))
    }
  }
}
