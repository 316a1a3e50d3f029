import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine

/// `eddy challenges`, and what the Makefile knows of challenges.
@Suite(.threaded) final class ChallengesCommandTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  private static let root = TestPath.root

  private func challenges() throws -> (code: Int32, text: String) {
    try eddy(["challenges", store.path])
  }

  /// What `make` would run, with nothing inherited from a `make` that runs this test.
  private func make(_ arguments: String...) throws -> String {
    let inherited = ["-u", "MAKEFLAGS", "-u", "MAKELEVEL", "-u", "MFLAGS"]
    let result = try output(
      of: "/usr/bin/env", inherited + ["make", "-n", "MAELSTROM="] + arguments, in: Self.root)
    expectEqual(result.code, 0, "\(result.text)")
    return result.text
  }

  private func write(_ results: String, of name: String, to file: String = "results.json") throws {
    let directory = store.appending(path: name)
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    try Data(results.utf8).write(to: directory.appending(path: file))
  }

  private static let good = """
    {"valid?": true, "net": {"servers": {"msgs-per-op": 1.5}}, "availability": {"ok-fraction": 1},
     "workload": {"stable-latencies": {"0.5": 376, "1": 581}}}
    """

  @Test func allGoodRunsAreSolved() throws {
    for challenge in Challenge.all { try write(Self.good, of: challenge.name) }
    let result = try challenges()
    expectEqual(result.code, 0)
    expectSuffix(result.text, "All \(Challenge.all.count) runs are valid and meet their limits.\n")
  }

  @Test func oneRunOfMaelstromsThatMissesALimitIsEnoughForAnExitCode() throws {
    for challenge in Challenge.all where challenge.name != "broadcast-3d" {
      try write(Self.good, of: challenge.name)
    }
    let slow = """
      {:valid? true, :net {:servers {:msgs-per-op 1.5}}, :workload {:stable-latencies {0.5 376, 1 600}}}
      """
    try write(slow, of: "broadcast-3d", to: "results.edn")
    let result = try challenges()
    expectEqual(result.code, 1)
    expectContains(result.text, "600 ≥ 600 ms")
  }

  @Test func whatWasNotRunIsNotSolved() throws {
    try write(Self.good, of: "echo")
    let result = try challenges()
    expectEqual(result.code, 1)
    expectSuffix(result.text, "Of \(Challenge.all.count) runs: \(Challenge.all.count - 1) not run.\n")
  }

  @Test func theChaptersOfMaelstromFollowEachOther() {
    let row = ChallengeTable.Row(Challenge.named("lin-kv")[0], RunFigures(results: ["valid?": true]))
    expectSuffix(ChallengeVerdict(row: row) { $0.word }.text, "Next: txn-list-append")
  }

  @Test func theMakefileRunsEveryChallengeInOrder() throws {
    let list = try make("--eval", "list: ; @echo $(CHALLENGES)", "list")
    expectEqual(
      list.split(whereSeparator: \.isWhitespace).dropFirst().map(String.init),
      (Challenge.all + Challenge.further).map(\.name))
    for challenge in Challenge.all + Challenge.further {
      let line = try require(
        make("maelstrom-\(challenge.name)").split(separator: "\n").last { $0.contains("eddy test -w ") })
      let words = line.split(separator: " ").drop { $0 != "-w" }.prefix { $0 != "--" }.map(String.init)
      expectEqual(Self.pairs(words).filter { $0.key != "--bin" }, Self.pairs(challenge.flags))
    }
  }

  /// Flags with their values.
  private static func pairs(_ words: [String]) -> [String: String] {
    var pairs: [String: String] = [:]
    for index in stride(from: 0, to: words.count - 1, by: 2) { pairs[words[index]] = words[index + 1] }
    return pairs
  }

  @Test func whatIsSetTakesThePlaceOfTheChallengesOwn() throws {
    try expectContains(make("maelstrom-broadcast-3c"), "--rate 10  --time-limit 20 --nemesis partition ")
    let changed = try make("maelstrom-broadcast-3c", "NEMESIS=kill,pause", "RATE=7")
    expectContains(changed, "--rate 7  --time-limit 20 --nemesis kill,pause ")
  }

  @Test func aChallengesFaultCanBeTurnedOff() throws {
    try expectLacks(make("maelstrom-broadcast-3c", "NEMESIS="), "--nemesis")
  }
}
