import Foundation
import TesterSupport
import Testing

/// What is said of a run that asks for more than Eddy's nodes promise.
@Suite(.threaded) final class PromiseTests {
  let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  func simulate(_ flags: String) throws -> String {
    try eddy(["simulate", "--store", store.path] + flags.split(separator: " ").map(String.init)).text
  }

  func page() throws -> String {
    try String(contentsOf: store.appending(path: "latest/index.html"), encoding: .utf8)
  }

  /// Joins each note's indented sentences into one line, as in the HTML report.
  func unwrapped(_ text: String) -> String { text.replacing("\n  ", with: " ") }

  /// Whether a note comes before the verdict.
  func isSaidBeforeTheVerdict(_ note: String, _ text: String) -> Bool {
    let lines = unwrapped(text).split(separator: "\n").map(String.init)
    guard let said = lines.firstIndex(of: note),
      let verdict = lines.firstIndex(where: { $0.contains(/^(?:Valid|Invalid|Unknown):/) })
    else { return false }
    return said < verdict
  }

  @Test(arguments: ["--seed 1"])
  func staleRestartsWithoutKillsAreReported(seeds: String) throws {
    let run = "-w g-counter --time-limit 2 --stale-seq-kv \(seeds)"
    try expectContains(simulate("\(run) --nemesis pause"), "--stale-seq-kv had no effect")
    try expectLacks(simulate("\(run) --nemesis kill"), "had no effect")
  }

  @Test func whatAKillErasesIsSaid() throws {
    let text = try simulate("-w broadcast --time-limit 2 --nemesis kill --nemesis-interval 1 -- --simple")
    let note = "note: With --simple, a node that restarts loses all of its values."
    expectTrue(isSaidBeforeTheVerdict(note, text), "\(text)")
    try expectContains(page(), note)
  }

  @Test(arguments: [
    "-w broadcast --nemesis partition,pause,loss,duplicate,kill", "-w echo --nemesis kill",
    "-w unique-ids --nemesis kill", "-w g-counter --nemesis kill", "-w kafka --nemesis kill",
    "-w txn-rw-register --nemesis kill --consistency-models read-committed",
  ])
  func nothingIsSaidOfWhatIsPromised(flags: String) throws {
    try expectLacks(simulate("\(flags) --time-limit 2 --nemesis-interval 1"), "note:")
  }
}
