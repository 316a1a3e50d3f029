public import EddyHistory
public import EddyVerdicts
import EddyWire

/// Demands that all reads see the writes in one order, as snapshot isolation does.
///
/// The operations are those of Jepsen's long fork test: `txn`, `read` or `write` with micro-operations. A transaction
/// only writes, as `[["w", 1, 1]]`, or only reads, as `[["r", 1, 1], ["r", 2, null]]`. Each key is null at first and is
/// written once. A read may be stale.
///
/// The verdict is unknown if no read of several keys saw a write, or if an operation has another form.
public struct LongForkChecker: Checker {
  /// A checker.
  public init() {}

  /// - Complexity: O(micro-operations).
  public func check(_ history: History) -> CheckResult {
    MalformedHistory.catching(in: history) { () throws(MalformedHistory) in
      let graph = try ForkGraph(history)
      let (cycles, unexpected) = (graph.cycles, graph.unexpected)
      return CheckResult(
        anomalies: Anomaly.group(
          "unexpected", .fabricated, unexpected,
          "In \(unexpected.count.grouped) cases, a read returned a value that had not been written.",
          explain: graph.explain)
          + Anomaly.group(
            "long-fork", .stale, cycles,
            "In at least \(cycles.count.grouped) cases, reads saw writes in contradictory orders.",
            explain: graph.explain(cycleThrough:)),
        details: ["read-count": JSONValue(graph.readCount), "key-count": JSONValue(graph.keys.count)],
        lack: graph.isTelling
          ? nil
          : "no read both covered several written keys and saw a write, so the write order was not tested."
      ).covering("\(graph.readCount.counted("read")) of \(graph.keys.count.counted("key")) compared")
    }
  }
}

extension ForkGraph {
  fileprivate func explain(_ look: Look) -> Anomaly.Example {
    let read = calls[look.read]
    var sentence =
      "The read \(read.place) returned \(look.value?.excerpt ?? "null") for key \(keys[look.key]), "
    guard let (operation, value) = writes[look.key] else {
      return Anomaly.Example(
        sentence + "which was never written. A read of an unwritten key must return null.",
        operations: [read.entry])
    }
    let write = calls[operation]
    sentence += "but the write to that key \(write.place) "
    sentence +=
      write.outcome == .fail ? "failed." : write.start > read.end ? "began later." : "wrote \(value.excerpt)."
    return Anomaly.Example(sentence, operations: [read.entry, write.entry])
  }

  fileprivate func explain(cycleThrough vertex: Int) -> Anomaly.Example {
    var cycle = shortestCycle(through: vertex)
    // The read that ends last makes the contradiction, and comes first. Reads and writes alternate.
    let reads = cycle.indices.filter { !looks(of: cycle[$0]).isEmpty }
    let first = reads.max { calls[cycle[$0]].end < calls[cycle[$1]].end } ?? 0
    cycle = Array(cycle[first...] + cycle[..<first])
    let links = stride(from: 0, to: cycle.count, by: 2).map { place in
      func key(of write: Int, isSeen: Bool) -> Int {
        looks(of: cycle[place]).first { writes[$0.key]?.operation == write && ($0.value != nil) == isSeen }?
          .key ?? 0
      }
      return (
        read: calls[cycle[place]],
        seen: key(of: cycle[(place + cycle.count - 1) % cycle.count], isSeen: true),
        missed: key(of: cycle[place + 1], isSeen: false)
      )
    }
    let steps = links.map { read, seen, missed in
      "The read \(read.place) saw the write to key \(keys[seen]) but not the write to key \(keys[missed])"
        + (links.count == 1 ? "." : ", so \(keys[seen]) was written before \(keys[missed]).")
    }
    let writers = stride(from: 1, to: cycle.count, by: 2).map { calls[cycle[$0]] }
    let claim =
      links.count == 1
      ? "A read saw only part of the transaction \(writers[0].place)."
      : "\(links.count.grouped) reads saw the writes to keys \(links.map { keys[$0.seen] }.enumerated(limit: 5)) in "
        + "contradictory orders."
    var example = Anomaly.Example(claim, steps: steps, operations: (links.map(\.read) + writers).map(\.entry))
    let shown = links.prefix(Anomaly.operationLimit)
    example.figure = figure(shown.map(\.read), keys: shown.flatMap { [$0.seen, $0.missed] }.uniqued())
    return example
  }

  private func figure(_ reads: [Call], keys shown: [Int]) -> Figure {
    let rows = reads.map { read in
      Matrix.Row(
        name: "\(calls.history.name(ofClient: read.client)), operation \(read.entry)",
        cells: shown.map { key in
          looks(of: read.start).first { $0.key == key }.map {
            Matrix.Cell($0.value?.excerpt ?? "null", $0.value == nil ? .bad : .good)
          }
        })
    }
    return .matrix(
      Matrix(
        title: "Reads that no write order can explain", columnName: "key",
        columns: shown.map { keys[$0] },
        rows: rows, legend: [(.good, "sees the write"), (.bad, "misses the write")]))
  }
}
