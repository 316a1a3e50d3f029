import EddyProcess
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import Foundation
import TesterSupport
import Testing

/// The list of a store's runs.
@Suite(.threaded) final class StoreIndexTests {
  private let store = TestPath.temporary().path

  deinit { try? FileManager.default.removeItem(atPath: store) }

  func make(_ name: String, options: String? = nil, results: String? = nil, hasPage: Bool = true)
    throws
  {
    let path = "\(store)/\(name)"
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    try options?.write(toFile: "\(path)/options.json", atomically: true, encoding: .utf8)
    try results?.write(toFile: "\(path)/results.json", atomically: true, encoding: .utf8)
    if hasPage { try "".write(toFile: "\(path)/index.html", atomically: true, encoding: .utf8) }
  }

  func page() throws -> String {
    try StoreIndex.update(store)
    return try String(contentsOfFile: "\(store)/index.html", encoding: .utf8)
  }

  /// The cells of each row of the table's body, as text.
  func rows(_ page: String) -> [[String]] {
    let body = page.split(separator: "<tbody>")[1].split(separator: "</tbody>")[0]
    return body.matches(of: /<tr>(.*?)<\/tr>/).map { row in
      row.1.matches(of: /<td[^>]*>(.*?)<\/td>/).map { String($0.1.replacing(/<[^>]*>/, with: "")) }
    }
  }

  @Test func runsAreListedWithWhatTheirFilesSay() throws {
    try make(
      "echo/20261123T011500.123+0000",
      options:
        #"{"workload":"echo","nodes":["n0","n1"],"seed":"7","nemesis":["kill"],"fault":["pause n1 1..2"],"bin":"/a/node.py"}"#,
      results:
        #"{"perf":{"big":[1,2]},"stats":{"count":1234},"net":{"servers":{"msgs-per-op":1.5}},"valid?":true}"#)
    try make(
      "kafka/20261123T011600.000+0000",
      options: #"{"seed":18446744073709551615,"program":["--bin","./log.py"]}"#,
      results: #"{"valid?":false,"workload":{"anomalies":[{"name":"lost-write"},{"name":"other"}]}}"#)
    try make(
      "kafka/20261123T011400.000+0000", results: #"{"valid?":"unknown","failure":"n0 crashed"}"#,
      hasPage: false)
    try make("lin-kv/20261123T011300.000+0000", options: "{\"workload\":", results: "")
    let page = try page()
    expectEqual(
      rows(page),
      [
        [
          "invalid: lost-write", "kafka", "log.py", "–", "18446744073709551615", "", "–", "–",
          "2026-11-23 01:16:00",
        ],
        [
          "valid", "echo", "node.py", "2", "7", "kill, pause n1 1..2", "1,234", "1.50", "2026-11-23 01:15:00",
        ],
        ["aborted: n0 crashed", "kafka", "–", "–", "–", "", "–", "–", "2026-11-23 01:14:00"],
        ["no results", "lin-kv", "–", "–", "–", "", "–", "–", "2026-11-23 01:13:00"],
      ])
    expectEqual(
      page.matches(of: /<a href="([^"]*)"/).map { String($0.1) },
      [
        "./kafka/20261123T011600.000%2B0000/index.html", "./echo/20261123T011500.123%2B0000/index.html",
        "./lin-kv/20261123T011300.000%2B0000/index.html",
      ])
    expectContains(page, "4 runs, newest first: 1 valid, 1 invalid, 0 unknown, 1 aborted.")
  }

  @Test func linksAndOtherFilesAreNoRuns() throws {
    try make("echo/20261123T011500.123+0000")
    try make("echo/notes")
    try make("challenges/broadcast-3d")
    try FileSystem.link("\(store)/latest", to: "echo/20261123T011500.123+0000")
    try FileSystem.link("\(store)/echo/latest", to: "20261123T011500.123+0000")
    expectEqual(rows(try page()).count, 1)
  }

  @Test func aStoreWithoutRunsHasNoList() throws {
    try make("echo/notes")
    try StoreIndex.update(store)
    try StoreIndex.update("\(store)/none")
    #expect(throws: (any Error).self) {
      try String(contentsOfFile: "\(self.store)/index.html", encoding: .utf8)
    }
  }

  @Test func hostileNamesAreText() throws {
    try make(
      "javascript:alert(1)/20261123T011500.000+0000",
      options:
        #"{"workload":"<script>alert(1)</script>","seed":"\"><img src=x onerror=alert(1)>","nemesis":["<b>","\u202e"]}"#,
      results: #"{"valid?":"unknown","failure":"</td></table><script>alert(2)</script>"}"#)
    try make("a\" onclick=\"x/20261123T011400.000+0000")
    let page = try page()
    expectLacks(page, "<script>alert")
    expectLacks(page, "<img")
    expectLacks(page, "<b>")
    expectLacks(page, "</td></table><")
    expectEqual(page.matches(of: /<script>/).count, 1)
    expectEqual(
      page.matches(of: /<a href="([^"]*)"/).map { String($0.1) },
      [
        "./javascript%3Aalert%281%29/20261123T011500.000%2B0000/index.html",
        "./a%22%20onclick%3D%22x/20261123T011400.000%2B0000/index.html",
      ])
  }

  @Test func headersAreButtonsAndSayTheOrder() throws {
    try make("echo/20261123T011500.123+0000")
    let page = try page()
    expectEqual(page.matches(of: /<th scope="col"[^>]*><button type="button">/).count, 9)
    expectEqual(page.matches(of: /aria-sort="descending"/).count, 1)
    expectContains(page, "Content-Security-Policy")
    expectContains(page, "default-src 'none'")
    expectLacks(page, "unsafe-inline")
    expectContains(page, "script-src 'sha256-")
  }

  @Test func noPartOfItIsLeftBehind() throws {
    try make("echo/20261123T011500.123+0000")
    try StoreIndex.update(store)
    try StoreIndex.update(store)
    try expectEqual(FileSystem.entries(of: store), ["echo", "index.html"])
  }
}
