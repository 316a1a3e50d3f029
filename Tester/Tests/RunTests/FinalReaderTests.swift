import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// Sets and counters with several final readers, with the checker of a workload and with that of `--check`.
@Suite(.threaded) struct FinalReaderTests {
  private struct Read {
    let process: Int
    let node: String?
    let isComplete: Bool
    let succeeds: Bool

    var reader: String { node ?? "\(process)" }
  }

  private func history(of workload: String, _ reads: [Read], addOutcome: Operation.Kind = .ok) -> History {
    var history = History()
    func add(
      _ process: Int, _ function: String, _ argument: String?, _ kind: Operation.Kind, _ result: String?,
      node: String?
    ) {
      for (kind, value) in [(.invoke, argument), (kind, result)] {
        history.append(
          Operation(
            time: history.count.ms, process: .client(process), kind: kind, function: function,
            value: value?.json,
            isFinal: function == "read", node: node))
      }
    }
    add(9, "add", "1", .ok, "1", node: nil)
    add(9, "add", "2", addOutcome, "2", node: nil)
    for read in reads {
      let result = workload == "g-set" ? (read.isComplete ? "[1,2]" : "[1]") : read.isComplete ? "3" : "1"
      add(
        read.process, "read", nil, read.succeeds ? .ok : .fail, read.succeeds ? result : nil, node: read.node)
    }
    return history
  }

  private func verdicts(of workload: String, on history: History) throws -> [Validity] {
    try [["workload": workload], ["workload": TestOptions.selfDriven, "check": workload]].map { flags in
      try require(WorkloadRegistry.checker(try SimulationPlan(flags).options)).check(history).validity
    }
  }

  @Test(arguments: ["g-set", "pn-counter"])
  func `the last successful read of each node, or else of each client, must be complete`(workload: String)
    throws
  {
    var random = SeededGenerator(seed: 1)
    var invalid = 0
    for round in 0..<300 {
      let reads = (0...random.below(5)).map { _ in
        Read(
          process: random.below(3), node: round % 2 == 0 ? nil : "n\(random.below(2))",
          isComplete: random.chance(0.7),
          succeeds: random.chance(0.9))
      }
      let successes = reads.filter(\.succeeds)
      let isStale = successes.indices.contains { index in
        !successes[index].isComplete
          && !successes[(index + 1)...].contains {
            $0.reader == successes[index].reader
          }
      }
      let expected: Validity = isStale ? .invalid : successes.isEmpty ? .unknown : .valid
      try expectEqual(
        verdicts(of: workload, on: history(of: workload, reads)), [expected, expected], "\(reads)")
      if isStale { invalid += 1 }
    }
    expectContains((50..<250), invalid)
  }

  @Test(arguments: ["g-set", "pn-counter"])
  func `a failed add must not be read`(workload: String) throws {
    let reads = [Read(process: 0, node: nil, isComplete: true, succeeds: true)]
    try expectEqual(
      verdicts(of: workload, on: history(of: workload, reads, addOutcome: .fail)), [.invalid, .invalid])
    try expectEqual(
      verdicts(of: workload, on: history(of: workload, reads, addOutcome: .info)), [.valid, .valid])
  }

  @Test(arguments: ["g-set", "pn-counter"])
  func `a failed add does not cancel the final reads before it`(workload: String) throws {
    var history = history(of: workload, [Read(process: 0, node: nil, isComplete: false, succeeds: true)])
    for kind in [Operation.Kind.invoke, .fail] {
      history.append(
        Operation(time: history.count.ms, process: .client(9), kind: kind, function: "add", value: "4".json))
    }
    try expectEqual(verdicts(of: workload, on: history), [.invalid, .invalid])
  }
}
