import EddyHistory
import EddyVerdicts
import EddyWire

/// A read of a counter that misses an add that was acknowledged before the read began.
struct StaleCounterRead {
  let read: Operation
  /// The sums of the adds acknowledged before the read, with all concurrent decrements and with all concurrent increments.
  let lowest, highest: Int128
  /// The completion of the last add before the read.
  let lastAdd: Int

  private struct Totals {
    var increments: Int128 = 0
    var decrements: Int128 = 0
    var last: Int?

    mutating func add(_ amount: Int, at index: Int) {
      if amount > 0 { increments += Int128(amount) } else { decrements += Int128(amount) }
      if amount != 0 { last = index }
    }
  }

  /// O(length of the history).
  static func all(in history: History, add: String, read: String) -> [StaleCounterRead] {
    let isAdd = history.entryLabels.map { $0.function == add }
    let isRead = history.entryLabels.map { $0.function == read }
    var (invoked, acknowledged) = (Totals(), Totals())
    // By the completion of an open read: the adds that were acknowledged when it began.
    var required: [Int: Totals] = [:]
    var found: [StaleCounterRead] = []
    for index in history.indices where history.outline(of: index).isClient {
      let entry = history.outline(of: index)
      if isAdd[entry.label] {
        if entry.kind == .invoke, history.span(at: index).outcome != .fail {
          invoked.add(history.integer(of: index) ?? 0, at: index)
        } else if entry.kind == .ok, let invocation = entry.partner {
          acknowledged.add(history.integer(of: invocation) ?? 0, at: index)
        }
      } else if isRead[entry.label], entry.kind == .invoke, let completion = entry.partner {
        required[completion] = acknowledged
      } else if let before = required.removeValue(forKey: index), entry.kind == .ok, let last = before.last,
        let sum = history.integer(of: index)
      {
        let lowest = before.increments + invoked.decrements
        let highest = invoked.increments + before.decrements
        guard Int128(sum) < lowest || Int128(sum) > highest else { continue }
        found.append(StaleCounterRead(read: history[index], lowest: lowest, highest: highest, lastAdd: last))
      }
    }
    return found
  }

  var example: Anomaly.Example {
    let sums = lowest == highest ? "\(lowest)" : "from \(lowest) to \(highest)"
    var example = Anomaly.Example(
      """
      The read \(read.whereAndWhen) returned \(read.shortValue). It must include the adds that were acknowledged \
      before it began, so the sum must be \(sums).
      """, operations: [read.index, lastAdd])
    example.concernsWholeRun = true
    return example
  }
}
