import EddyHistory
import EddyTiming
import TesterSupport
import Testing

@testable import EddyRun

/// The rules by which the table admits the faults of each source.
@Suite(.threaded) struct FaultTableTests {
  /// What becomes of a kill in a quiet period, beyond `--faults`, under `--without-faults`, and beside a scripted kill and a
  /// random kill of the same node.
  struct Rules: Sendable {
    let source: FaultSource
    let admissions: [FaultTable.Admission]
    /// Whether the random kill goes on.
    var keepsRandom = false
  }

  private static let rules: [Rules] = [
    Rules(
      source: .nemesis(1), admissions: [.quietPeriod, .overLimit, .omitted, .conflict, .conflict],
      keepsRandom: true),
    Rules(source: .call, admissions: [.quietPeriod, .overLimit, .omitted, .conflict, .started]),
    Rules(source: .rule(0, node: 0), admissions: [.quietPeriod, .overLimit, .omitted, .conflict, .started]),
    Rules(source: .script(1), admissions: [.quietPeriod, .started, .omitted, .conflict, .started]),
    Rules(source: .longPause, admissions: [.quietPeriod, .overLimit, .omitted, .conflict, .started]),
    Rules(source: .rollout, admissions: [.quietPeriod, .started, .omitted, .conflict, .started]),
    Rules(source: .test, admissions: Array(repeating: .started, count: 5), keepsRandom: true),
    Rules(source: .diskError, admissions: Array(repeating: .started, count: 5), keepsRandom: true),
  ]

  private let kill = FaultRecord(.kill, victims: ["n0"])

  private func makeTable(_ change: (inout TestOptions) -> Void = { _ in }) -> FaultTable {
    var options = TestOptions(workload: "echo", nodes: TestOptions.nodeNames(3))
    change(&options)
    return FaultTable(options)
  }

  @Test(arguments: rules) func eachSourceObeysItsRules(rules: Rules) {
    let (quiet, scripted, random) = (makeTable(), makeTable(), makeTable())
    quiet.suspend(at: .zero, until: .zero + .seconds(1))
    scripted.admit(kill, from: .script(0), at: .zero)
    random.admit(kill, from: .nemesis(0), at: .zero)
    let tables = [
      quiet, makeTable { $0.faultLimit = 0 }, makeTable { $0.skippedFaults = [0] }, scripted, random,
    ]
    var record = rules.source == .diskError ? FaultRecord(.givingUp, victims: ["n0"]) : kill
    record.isByTest = rules.source == .test
    let number: Int? = rules.source == .call || rules.source == .rollout ? 0 : nil
    for (table, expected) in zip(tables, rules.admissions) {
      _ = table.takeDirectives()
      expectEqual(table.admit(record, from: rules.source, number: number, at: .zero), expected)
      expectEqual(table.takeDirectives().isEmpty, expected != .started)
    }
    expectEqual(random.rows[0].end == nil, rules.keepsRandom)
  }

  @Test func anEffectCountsOnlyForTheFaultsThatCauseIt() {
    let table = makeTable()
    for (index, name) in ["n0", "n1"].enumerated() {
      table.admit(FaultRecord(.hold, victims: [name]), from: .script(index), at: .zero)
    }
    table.credit(.held(NodeLink(from: 2, to: 1)), at: .zero)
    table.credit(.fate(.lost, on: nil), at: .zero)
    table.end(at: .zero) { _ in true }
    table.credit(.held(NodeLink(from: 2, to: 0)), at: .zero)
    expectEqual(table.rows.map(\.effectCount), [0, 1])
  }
}
