import EddyHistory
import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import TesterSupport
import Testing

/// What all of Eddy's nodes offer of their state, while nodes are killed, paused and cut off.
@Suite(.threaded) struct StateRecordingSwarmTests {
  /// A node that keeps a copy of each state that it offers.
  private final class Witness: Handler {
    final class Notes {
      var starts = 0
      var states: [State] = []
    }

    struct State {
      var start: Int
      var node: String
      var text: String
    }

    private let handler: any Handler
    private let notes: Notes
    private let start: Int

    init(_ handler: any Handler, _ notes: Notes) {
      notes.starts += 1
      (self.handler, self.notes, start) = (handler, notes, notes.starts)
    }

    func start(on node: Node) { handler.start(on: node) }
    func stop(on node: Node) { handler.stop(on: node) }
    func receive(_ message: Message, on node: Node) throws(RPCError) {
      try handler.receive(message, on: node)
    }

    func writeState(to state: inout JSONWriter, on node: Node) {
      handler.writeState(to: &state, on: node)
      var copy = JSONWriter()
      copy.object { handler.writeState(to: &$0, on: node) }
      notes.states.append(
        State(start: start, node: node.id, text: String(decoding: copy.bytes, as: UTF8.self)))
    }
  }

  @Test(arguments: HandlerRegistry.all.map { $0.workload }.prefix(3))
  func theDifferencesMakeTheStateAfterEachStep(workload: String) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    var restarts = 0
    for seed in 1...4 as ClosedRange<UInt64> {
      var plan = try SimulationPlan.promised(workload, seed: seed)
      plan.options.faults = [.kill, .pause, .partition]
      plan.options.nemesisInterval = .milliseconds(400)
      plan.options.timeLimit = .seconds(3)
      let notes = Witness.Notes()
      let outcome = try require(plan.run(recordsStates: true) { _ in Witness(makeHandler(), notes) })
      let plain = try require(plan.run { _ in makeHandler() })
      expectEqual(outcome.digest, plain.digest)
      expectEqual(outcome.run.network.journal.transcript(), plain.run.network.journal.transcript())
      expectEmpty(plain.states.records)
      let records = outcome.states.records
      expectEqual(records.isEmpty, workload == "echo")
      let kept = Set(records.map(\.node))
      restarts += records.count { $0.prefix == 0 && $0.suffix == 0 } - kept.count
      for (node, name) in plan.options.nodes.enumerated() {
        var state: [UInt8] = []
        let made = records.filter { $0.node == node }.map { record in
          record.apply(to: &state)
          return String(decoding: state, as: UTF8.self)
        }
        expectEqual(made, Self.changes(notes.states.filter { $0.node == name }), "seed \(seed)")
        for text in made.suffix(3) { #expect(throws: Never.self) { try RawJSON(parsing: text) } }
      }
    }
    #expect(workload == "echo" || restarts > 0, "\(workload) never restarted")
  }

  /// The texts without those that say the same as the one before, or that offer nothing.
  private static func changes(_ states: [Witness.State]) -> [String] {
    let offered = states.filter { $0.text != "{}" }
    return offered.indices.filter { index in
      index == 0 || offered[index].start != offered[index - 1].start
        || offered[index].text != offered[index - 1].text
    }.map { offered[$0].text }
  }
}
