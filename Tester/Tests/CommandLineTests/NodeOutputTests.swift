import EddyEventLoop
import EddyProcess
import Foundation
import TesterSupport
import Testing

@testable import EddyProcessCluster

/// How `eddy test` reads the files that a node writes.
@Suite(.threaded) struct NodeOutputTests {
  private func append(_ text: String, to path: String) throws {
    try FileSystem.open(path, for: .append).writeAll(text)
  }

  @Test(arguments: [true, false]) func aTruncatedFileIsNoticedAndReadAgain(isTruncated: Bool) throws {
    let project = try ProjectFolder(services: "")
    let tail = try EventFileTail(in: project.url.path + "/output")
    let path = try require(tail.variables["ANTITHESIS_SDK_LOCAL_OUTPUT"])
    var lines: [String] = []
    try append("{\"a\": 1}\n", to: path)
    try tail.read { lines.append(String(decoding: $0, as: UTF8.self)) }
    if isTruncated { _ = try FileSystem.open(path, for: .replace) }
    try append("{\"b\": 2}\n{\"c\": 3}", to: path)
    try tail.read(isLast: true) { lines.append(String(decoding: $0, as: UTF8.self)) }
    expectEqual(lines, [#"{"a": 1}"#, #"{"b": 2}"#, #"{"c": 3}"#])
    expectEqual(tail.wasRewritten, isTruncated)
  }

  /// A read takes 128 KiB, so its end moves through the assertion.
  @Test(arguments: [0, 8, 16, 24, 32]) func anAssertionIsFoundInAFloodOfOtherLines(shift: Int)
    throws
  {
    let project = try ProjectFolder(services: "")
    let (path, assertion) = (project.url.path + "/n0.log", #"{"antithesis_assert": {}}"#)
    let flood = String(repeating: "x\n", count: 65_536 - shift / 2)
    try append(flood + assertion + "\n" + flood + flood, to: path)
    var lines: [String] = []
    let never: () -> Bool = { false }
    try LogTail(path: path).read(wantsAllLines: never) {
      if $0.count > 1 { lines.append(String(decoding: $0, as: UTF8.self)) }
    }
    expectEqual(lines, [assertion])
  }
}
