import EddyHistory
import EddyNetwork
import EddyReport
import EddyTiming
import TesterSupport
import Testing

@testable import ReportTests

extension DiagramFilterTests {
  @Suite(.long) struct Long {
    /// Whatever the filter, what is drawn and what is said to be left out are all there is.
    @Test func nothingIsLeftOutInSilence() throws {
      let recording = Recording.broadcast().recording
      let invocations = recording.history.filter { $0.kind == .invoke }
      for around in [[], [invocations[0].index], [invocations[20].index, invocations[40].index]] {
        for from in [nil, 2000.ms] {
          for nodes in [[], ["n0", "n1"]] {
            for types in [[], ["gossip"]] {
              for limit in [3, 100, 100_000] {
                let filter = DiagramFilter(
                  around: around, from: from, to: from.map { $0 + .seconds(1) }, nodes: nodes, types: types,
                  limit: limit)
                let diagram = LamportDiagram(recording, filter: filter)
                let svg = try parse(xml: diagram.svg)
                func omitted(_ subject: DiagramContent.Omission.Subject) -> Int {
                  diagram.omissions.filter { $0.subject == subject }.reduce(0) { $0 + $1.count }
                }
                expectEqual(svg.messages.count, diagram.messageCount)
                #expect(
                  diagram.messageCount <= limit || !around.isEmpty, "\(diagram.messageCount) exceeds \(limit)"
                )
                expectEqual(diagram.messageCount + omitted(.message), recording.messages.count)
                expectEqual(svg.operations.count + omitted(.operation), invocations.count)
                let head = svg.texts.joined(separator: " ")
                for omission in diagram.omissions { expectContains(head, "\(omission)") }
              }
            }
          }
        }
      }
    }
  }
}
