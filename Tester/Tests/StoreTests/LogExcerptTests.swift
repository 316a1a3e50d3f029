import EddyEventLoop
import EddyStore
import EddyTiming
import Foundation
import TesterSupport
import Testing

/// A log that is larger than what is shown of it.
@Suite(.threaded) struct LogExcerptTests {
  private func excerpt(of text: String) throws -> [String] {
    let store = TestPath.temporary().path
    defer { try? FileManager.default.removeItem(atPath: store) }
    let directory = try RunDirectory(store: store, workload: "echo", time: .zero)
    try directory.write(text, to: "node-logs/n0.log")
    return directory.log(of: "n0")
  }

  @Test(arguments: [0, 1, 100, 10_485, 10_486, 21_000])
  func theFirstAndTheLastLinesAreThereAndTheOthersCounted(count: Int) throws {
    // Of 50 bytes each, so that 256 KiB hold 5,242.
    let all = (0..<count).map { "line \(String(1_000_000 + $0)) " + String(repeating: "x", count: 36) }
    let lines = try excerpt(of: all.map { $0 + "\n" }.joined())
    guard let gap = lines.firstIndex(where: { $0.hasPrefix("… ") }) else {
      expectEqual(lines, all)
      expectLess(count, 21_000, "512 KiB and what is read at a time are kept")
      return
    }
    let omitted = try require(Int(lines[gap].dropFirst(2).prefix { $0 != " " }))
    expectEqual(lines[gap], "… \(omitted) lines omitted. See the log file.")
    let (head, tail) = (lines[..<gap], lines[(gap + 1)...])
    expectEqual(Array(head), Array(all.prefix(head.count)))
    expectEqual(Array(tail), Array(all.suffix(tail.count)))
    expectEqual(head.count + omitted + tail.count, count)
    expectAtLeast(head.count, 5_000)
    expectAtLeast(tail.count, 5_000)
    expectLess(head.count + tail.count, 16_000)
  }

  @Test func aLastLineWithoutItsEndIsALine() throws {
    try expectEqual(excerpt(of: "one\ntwo"), ["one", "two"])
  }
}
