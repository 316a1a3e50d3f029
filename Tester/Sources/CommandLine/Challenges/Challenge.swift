/// A challenge of Fly.io's Gossip Glomers, with the limits given on its page, or a chapter of Maelstrom's guide.
package struct Challenge: Sendable {
  /// A figure that can have a limit.
  package enum Figure: CaseIterable, Sendable {
    /// Messages between servers per operation.
    case messagesPerOperation
    /// The median time from an acknowledgement to the last read that missed the value, in milliseconds.
    case medianLatency
    /// The longest of these times, in milliseconds.
    case longestLatency
    /// The fraction of operations that succeeded, from 0 to 1.
    case okFraction
  }

  /// A limit of a figure.
  package enum Limit: Sendable {
    /// The figure must be less than this.
    case below(Double)
    /// The figure must be this or more.
    case atLeast(Double)

    var bound: Double {
      switch self {
      case .below(let bound), .atLeast(let bound): bound
      }
    }

    /// Whether a figure meets the limit. A missing figure does not.
    package func isMet(by value: Double?) -> Bool {
      guard let value else { return false }
      return switch self {
      case .below(let bound): value < bound
      case .atLeast(let bound): value >= bound
      }
    }
  }

  /// The number on Fly.io's list, such as `3d`; a dash for what is not on it.
  package let number: String
  /// The name of its runs, as in the Makefile's target `maelstrom-NAME`, such as `broadcast-3d`.
  package let name: String
  /// The flags of `eddy test` and `maelstrom test` that its page gives.
  package let flags: [String]
  /// Limits in addition to the verdict.
  package let limits: [Figure: Limit]

  init(_ number: String, _ name: String, _ flags: String, _ limits: [Figure: Limit] = [:]) {
    (self.number, self.name, self.limits) = (number, name, limits)
    self.flags = flags.split(separator: " ").map(String.init)
  }

  private static let log = "--rate 1000 --time-limit 20 --concurrency 2n"
  private static let uncommitted = "--consistency-models read-uncommitted"
  private static let available = "--nemesis partition --availability total"

  /// All challenges in order, as on https://fly.io/dist-sys/ in 2026, then Maelstrom's chapters on consensus and on
  /// transactions. Challenge 6b requires two runs.
  package static let all: [Challenge] = [
    Challenge("1", "echo", "-w echo --node-count 1 --time-limit 10"),
    Challenge(
      "2", "unique-ids", "-w unique-ids --node-count 3 --rate 1000 --time-limit 30 \(available)",
      [.okFraction: .atLeast(1)]),
    Challenge("3a", "broadcast-3a", "-w broadcast --node-count 1 --rate 10 --time-limit 20"),
    Challenge("3b", "broadcast-3b", "-w broadcast --node-count 5 --rate 10 --time-limit 20"),
    Challenge(
      "3c", "broadcast-3c", "-w broadcast --node-count 5 --rate 10 --time-limit 20 --nemesis partition"),
    Challenge(
      "3d", "broadcast-3d", "-w broadcast --node-count 25 --rate 100 --latency 100 --time-limit 20",
      [.messagesPerOperation: .below(30), .medianLatency: .below(400), .longestLatency: .below(600)]),
    Challenge(
      "3e", "broadcast-3e", "-w broadcast --node-count 25 --rate 100 --latency 100 --time-limit 20",
      [.messagesPerOperation: .below(20), .medianLatency: .below(1000), .longestLatency: .below(2000)]),
    Challenge(
      "4", "g-counter", "-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition"),
    Challenge("5a", "kafka-5a", "-w kafka --node-count 1 \(log)"),
    Challenge("5b", "kafka-5b", "-w kafka --node-count 2 \(log)"),
    Challenge("5c", "kafka-5c", "-w kafka --node-count 2 \(log)"),
    Challenge(
      "6a", "txn-6a", "-w txn-rw-register --node-count 1 \(log) \(uncommitted) --availability total",
      [.okFraction: .atLeast(1)]),
    Challenge("6b", "txn-6b-healthy", "-w txn-rw-register --node-count 2 \(log) \(uncommitted)"),
    Challenge(
      "6b", "txn-6b-partition", "-w txn-rw-register --node-count 2 \(log) \(uncommitted) \(available)",
      [.okFraction: .atLeast(1)]),
    Challenge(
      "6c", "txn-6c",
      "-w txn-rw-register --node-count 2 \(log) --consistency-models read-committed \(available)",
      [.okFraction: .atLeast(1)]),
    Challenge(
      "-", "lin-kv",
      "-w lin-kv --node-count 3 --rate 30 --time-limit 60 --concurrency 4n --nemesis partition"),
    Challenge(
      "-", "txn-list-append",
      "-w txn-list-append --node-count 3 --rate 100 --time-limit 30 --concurrency 4n --nemesis partition"),
  ]

  /// The workloads that no challenge has. `make maelstrom-all` runs them too, and the table shows those that were run.
  static let further = [
    Challenge(
      "-", "g-set", "-w g-set --node-count 5 --rate 100 --latency 100 --time-limit 20 --nemesis partition"),
    Challenge(
      "-", "pn-counter", "-w pn-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition"),
  ]

  /// The runs that a number, such as `3d`, or a name, such as `broadcast-3d`, stands for; empty for none.
  static func named(_ text: String) -> [Challenge] {
    (all + further).filter {
      $0.number != "-" && $0.number == text.lowercased() || $0.name == text.lowercased()
    }
  }

  /// The flags, besides those of their pages, of challenges' runs in virtual time that look for mistakes: the pages say
  /// nothing of latencies and computation, which no real machine is without. See `SimulationPlan.drawTiming`.
  static let searchFlags = ["--draw-timing"]

  /// The flags that Eddy adds to those of the page. A node that forwards requests to the service `lin-kv` has not implemented
  /// consensus.
  var restrictions: [String] {
    name == "lin-kv" ? ["--challenge-rules", "--no-services"] : ["--challenge-rules"]
  }

  /// The faults of further runs, to which the limits do not apply. An efficient broadcast must still be fault tolerant,
  /// and consensus must survive the loss of any node: see `MajorityRule`.
  var faultFlags: [String] {
    if number == "3d" || number == "3e" { return ["--nemesis", "partition"] }
    let isolations = "partition n0|n1,n2 3..33; partition n1|n0,n2 36..66; partition n2|n0,n1 69..99"
    return name == "lin-kv" ? ["--time-limit", "100", "--fault", isolations] : []
  }

  /// Whether the run with the limits comes before those with further faults. It is cheaper, and fails more often.
  var measuresFirst: Bool { !faultFlags.isEmpty && !limits.isEmpty }

  /// Whether the further faults are a script for the page's nodes, which needs only one seed.
  var hasScriptedFaults: Bool { faultFlags.contains("--fault") }

  /// The word for it on the command line.
  var word: String { number == "-" ? name : number }

  /// The workload that its nodes serve.
  var workload: String { flags[1] }
}
