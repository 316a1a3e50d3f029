import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

/// Two replicas that lag behind. If they fork, each applies the writes of its own clients first.
struct Replicas: System {
  var forks = false
  var count = 0
  /// By key: its place in the log, and the replica that took the write.
  var log: [Int: (place: Int, replica: Int)] = [:]

  mutating func request(of client: Int, _ random: inout SeededGenerator) -> (String, String?) {
    let group = max(0, count - 1 - random.below(3)) / 3 * 3
    guard random.chance(0.3) else {
      return ("read", "[" + (group..<group + 3).map { #"["r",\#($0),null]"# }.joined(separator: ",") + "]")
    }
    count += 1
    return ("write", #"[["w",\#(count - 1),1]]"#)
  }

  mutating func apply(_ op: Op, at now: Int, _ random: inout SeededGenerator) -> String? {
    let keys = json(op.argument!).decoded().elements.map { $0[1]!.integer! }
    guard op.function == "read" else {
      log[keys[0]] = (log.count, op.process % 2)
      return op.argument
    }
    let applied = log.count - random.below(4)
    let steps = keys.map { key in
      let isSeen = log[key].map { $0.place < applied || forks && $0.replica == op.process % 2 } ?? false
      return #"["r",\#(key),\#(isSeen ? "1" : "null")]"#
    }
    return "[" + steps.joined(separator: ",") + "]"
  }
}

@Suite(.threaded) struct LongForkTests {
  private func orders(_ elements: [Int]) -> [[Int]] {
    elements.isEmpty
      ? [[]] : elements.flatMap { first in orders(elements.filter { $0 != first }).map { [first] + $0 } }
  }

  @Test(arguments: [400]) func theVerdictIsThatOfTryingEveryOrderOfTheWrites(rounds: Int) {
    var random = SeededGenerator(seed: 4)
    var invalid = 0
    let orders = orders([0, 1, 2, 3])
    for _ in 0..<rounds {
      let writers = (0..<4).map { random.chance(0.9) ? $0 : 0 }
      let reads = (0..<1 + random.below(5)).map { _ in
        random.shuffle([0, 1, 2, 3]).prefix(2 + random.below(2)).map { (key: $0, isSeen: random.chance(0.5)) }
      }
      func isAllowed(_ reads: [[(key: Int, isSeen: Bool)]]) -> Bool {
        orders.contains { order in
          reads.allSatisfy { read in
            (0...4).contains { cut in
              read.allSatisfy { order.prefix(cut).contains(writers[$0.key]) == $0.isSeen }
            }
          }
        }
      }
      let result = LongForkChecker().check { op in
        for read in reads {
          let steps = read.map { #"["r",\#($0.key),\#($0.isSeen ? "1" : "null")]"# }
          if op.ops.isEmpty {
            for writer in writers.uniqued() {
              let steps = (0..<4).filter { writers[$0] == writer }.map { #"["w",\#($0),1]"# }
              op(0, "txn", "[\(steps.joined(separator: ","))]", random.chance(0.7) ? .ok : .info)
            }
          }
          op(1, "txn", #"[["r",0,null]]"#, returns: "[\(steps.joined(separator: ","))]")
        }
      }
      expectEqual(result.validity != .invalid, isAllowed(reads), "\(writers) \(reads)")
      guard result.validity == .invalid else { continue }
      invalid += 1
      let cited = result.cited.map { $0 / 2 - writers.uniqued().count }.filter { $0 >= 0 }
      expectTrue(!isAllowed(cited.map { reads[$0] }), "the cited reads are a proof")
    }
    expectWithin(invalid, (rounds / 5)..<(rounds * 4 / 5))
  }

  @Test(arguments: [false, true]) func replicasThatLagAreValidUnlessTheyFork(forks: Bool) {
    for seed in 0..<5 {
      var replicas = Replicas(forks: forks)
      let result = LongForkChecker().check(ops: replicas.run(seed: seed, count: 600))
      #expect(
        forks ? result.names == ["long-fork"] && result.cited.count == 4 : result.validity == .valid,
        "\(result)")
    }
  }

  @Test func aForkIsExplained() {
    let result = Cases.longFork
    expectEqual(result.names, ["long-fork"])
    expectEqual(result.counts, [1])
    expectEqual(result.cited, [7, 5, 1, 3])
  }

  @Test(arguments: [(1, 1, .fail), (1, 2, .ok), (2, 1, .ok)] as [(Int, Int, Operation.Kind)])
  func aReadOfWhatWasNotWrittenIsUnexpected(_ key: Int, _ value: Int, _ outcome: Operation.Kind) {
    let result = LongForkChecker().check { op in
      op(0, "txn", #"[["w",\#(key),\#(value)]]"#, outcome)
      op(0, "txn", #"[["r",1,null]]"#, returns: #"[["r",1,1]]"#)
    }
    expectEqual(result.names, ["unexpected"])
    expectEqual(result.cited.first, 3)
  }
}
