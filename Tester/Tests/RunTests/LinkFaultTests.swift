import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyRun

/// Network faults that name their links, as a partition does.
@Suite(.threaded) struct LinkFaultTests {
  private let nodes: [String] = ["app", "cache", "db"]

  private func record(_ text: String) throws -> FaultRecord {
    try require(ScriptedFault(parsing: text).record(among: nodes, leader: nil))
  }

  @Test(arguments: [
    "late app>cache 100% 0.5 1..9", "loss app|cache,db 30% 1..3", "duplicate app>others 20% 1..",
    "hold app>db 1..2",
    "reset app>cache 100% 1..9", "close app|db 5% 1..2", "cut db>app 5% 1..2", "split db>app 100% 1..2",
  ])
  func theTextAndTheHistoryKeepTheLinks(text: String) throws {
    try expectEqual(ScriptedFault(parsing: text).description, text)
    let record: FaultRecord = try record(text)
    let end: Instant = .zero + .seconds(1)
    let history = History([FaultCodec.start(of: record, at: .zero), FaultCodec.stop(of: record, at: end)])
    expectEqual(history.faults.map(\.record), [record])
    expectEqual(history.faults.first?.end, end)
  }

  @Test(arguments: [
    ("loss db 30% 1..2", "is only one group"), ("kill app>db 1..2", "takes no links"),
    ("dns app>db 1..2", "takes no links"),
    ("loss app,db|cache 1..3; loss cache|db,app 2..4", "overlap"),
    ("loss app>db>cache 1..2", "more than one >"), ("loss app>web 1..2", "no node or service web"),
    ("loss app>db 1..3; loss app>db 50% 2..4", "overlap"),
    ("loss app>db 1..3; loss app>cache 2..4; loss 2..3", nil),
  ])
  func wrongLinksAreRejected(text: String, reason: String?) {
    var options = TestOptions(workload: "echo", nodes: nodes)
    do {
      options.script = try text.split(separator: ";").map { try ScriptedFault(parsing: String($0)) }
    } catch {
      return expectContains("\(error)", reason ?? "no error")
    }
    if let reason { expectContains(options.conflict, reason) } else { expectNil(options.conflict) }
  }

  @Test(arguments: [
    ("loss app>cache 100% 0..", 0), ("duplicate app>cache 100% 0..", 2), ("late app>cache 100% 5", 0),
    ("hold app>cache 0..", 0),
  ])
  func onlyTheNamedLinkIsHit(text: String, expected: Int) throws {
    let run = TestRun(
      TestOptions(workload: "echo", nodes: nodes),
      workload: EchoWorkload(TestOptions(workload: "echo", nodes: nodes)))
    try run.beginTestFault(record(text))
    let line: [UInt8] = Array(#"{"src":"a","dest":"b","body":{"type":"t"}}"#.utf8)
    for (link, count) in [((0, 1), expected), ((1, 0), 1), ((0, 2), 1)] {
      run.network.send(line, from: .node(link.0), to: .node(link.1), at: .zero)
      var delivered: Int = 0
      while run.network.deliver(at: .zero) != nil { delivered += 1 }
      expectEqual(delivered, count, "\(link)")
    }
    expectEqual(run.faults.rows.map(\.effectCount), [1])
  }
}
