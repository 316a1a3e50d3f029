import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyReport
import EddyRun
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import ReportTests

extension ProofPictureTests {
  private struct Citing: Checker {
    var entries: [Int]

    func check(_ history: History) -> CheckResult {
      CheckResult(.invalid, anomalies: [Anomaly("wrong", "See operation 12001.", operations: entries)])
    }
  }

  @Suite(.long) struct Long {
    /// More operations than a page embeds, of which the proof cites the last, the first and some in between.
    @Test func aProofFarApartInALongRunIsEmbeddedAndMarked() throws {
      let count = 25_000
      var (entries, trips) = ([EddyHistory.Operation](), [Trip]())
      let cited = [count - 1] + stride(from: 0, to: 7000, by: 100)
      for number in 0..<count {
        for kind in [EddyHistory.Operation.Kind.invoke, .ok] {
          entries.append(
            .init(
              time: number.ms, process: .client(0), kind: kind, function: "echo", node: "n0", client: "c0"))
        }
      }
      for number in cited.sorted() {
        trips += [
          message("c0", "n0", "echo", number, number), message("n0", "c0", "echo_ok", number, number),
        ]
      }
      var recording = Recording(nodes: ["n0"], trips)
      recording.history = History(entries)
      let results = Results(
        history: recording.history, network: NetworkStatistics(),
        workload: Citing(entries: cited.map { 2 * $0 + 1 }))
      let files = Report(recording, results: results, options: [:], command: "").files
      let page = try require(files.first { $0.name == "index.html" }).text
      let data = try require(
        page.components(separatedBy: #"id="run-data">"#).last?.components(separatedBy: "<").first)
      let run = try JSONValue(parsing: data)
      let embedded = Set(run["operations"]?.elements.compactMap { $0["end"]?.integer } ?? [])
      expectLess(embedded.count, count)
      expectEmpty(Set(cited.map { 2 * $0 + 1 } + [12001]).subtracting(embedded))
      expectEqual(run["messages"]?["count"]?.integer, trips.count)

      let picture = try parse(xml: try require(files.first { $0.name == "messages.svg" }).text)
      expectEqual(picture.operations.count, cited.count)
      expectEqual(picture.messages.count, trips.count)
      expectEqual(picture.elements("g", style: "wrong").map { $0.title?.prefix(15) }, ["operation 49998"])
      expectContains(picture.texts, "wrong answer")
    }
  }
}
