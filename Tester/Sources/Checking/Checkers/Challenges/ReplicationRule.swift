package import EddyHistory
package import EddyVerdicts
import EddyWire

/// Requires that the final reads of registers show the acknowledged writes.
///
/// Nodes need not converge: two nodes that apply each other's writes on arrival may swap their values. But they cannot both
/// keep their own.
package struct ReplicationRule {
  private struct Access {
    let value: JSONValue
    let entry: Operation
  }

  private static let name = "missing-write"

  /// O(length of the history + final reads · writes per key).
  package static func anomalies(in history: History, nodeCount: Int, unchecked: inout [UncheckedRule])
    -> [Anomaly]
  {
    // A node that stays cut off cannot get every write, and `LastingFaultsChecker` compares the others.
    guard LastingFaults(history) == nil else {
      unchecked.append(UncheckedRule(name: name, reason: "the faults were not healed"))
      return []
    }
    var keys: [JSONValue] = []
    var writes: [JSONValue: [Access]] = [:]
    var reads: [JSONValue: [Access]] = [:]
    for entry in history.entries(of: "txn", .ok) {
      for step in entry.value?.decoded().elements ?? [] {
        guard let key = step[1], let value = step[2] else { continue }
        if entry.isFinal {
          reads[key, default: []].append(Access(value: value, entry: entry))
        } else if step[0]?.text == "w" {
          if writes[key] == nil { keys.append(key) }
          writes[key, default: []].append(Access(value: value, entry: entry))
        }
      }
    }
    var examples: [Anomaly.Example] = []
    var unreadCount = 0
    for key in keys {
      let (written, finals) = (writes[key] ?? [], reads[key] ?? [])
      let readers: [String] = finals.compactMap { $0.entry.node }
      if Set(readers).count < nodeCount { unreadCount += 1 }
      let other = nodeCount == 1 ? overwritten(key, written, finals, history) : unshared(key, written, finals)
      guard var example = missing(key, written, finals) ?? other else { continue }
      example.key = key
      examples.append(example)
    }
    if keys.isEmpty {
      unchecked.append(UncheckedRule(name: name, reason: "no write was acknowledged"))
    } else if let rule = UncheckedRule.unanswered("txn", rule: name, in: history) {
      unchecked.append(rule)
    } else if unreadCount > 0 {
      let reason = "\(unreadCount.counted("written key")) had no final read on some node"
      unchecked.append(UncheckedRule(name: name, reason: reason, isRequired: reads.isEmpty))
    }
    return Anomaly.group(
      name, .lost, examples,
      "For \(examples.count.counted("key")), an acknowledged write was still missing on a node at the end.",
      explain: { $0 })
  }

  private static func missing(_ key: JSONValue, _ writes: [Access], _ reads: [Access]) -> Anomaly.Example? {
    guard let write = writes.last, let read = reads.first(where: { $0.value == JSONValue.null }) else {
      return nil
    }
    return example(key, read, misses: write)
  }

  /// A single node has no late copies of old writes that could replace a newer one.
  private static func overwritten(_ key: JSONValue, _ writes: [Access], _ reads: [Access], _ history: History)
    -> Anomaly.Example?
  {
    guard let read = reads.last, let last = writes.last,
      let source = writes.first(where: { $0.value == read.value }),
      source.entry.index < history.invocationIndex(of: last.entry.index)
    else { return nil }
    return example(key, read, misses: last)
  }

  private static func unshared(_ key: JSONValue, _ writes: [Access], _ reads: [Access]) -> Anomaly.Example? {
    var own: [(read: Access, write: Access)] = []
    for read in reads {
      guard let write = writes.first(where: { $0.value == read.value }) else { continue }
      if write.entry.node == read.entry.node { own.append((read, write)) }
    }
    guard let first = own.first,
      let second = own.first(where: { $0.read.entry.node != first.read.entry.node })
    else { return nil }
    return Anomaly.Example(
      """
      The final read of key \(key) returned \(first.read.value) \(first.read.entry.whereAndWhen), but \
      \(second.read.value) \(second.read.entry.whereAndWhen). Each node still has its own write, made \
      \(first.write.entry.whereAndWhen) and \(second.write.entry.whereAndWhen).
      """,
      operations: [
        first.read.entry.index, second.write.entry.index, second.read.entry.index, first.write.entry.index,
      ])
  }

  private static func example(_ key: JSONValue, _ read: Access, misses write: Access) -> Anomaly.Example {
    Anomaly.Example(
      """
      The final read of key \(key) \(read.entry.whereAndWhen) returned \(read.value), although the last write, of \
      \(write.value), was acknowledged \(write.entry.whereAndWhen).
      """, operations: [read.entry.index, write.entry.index])
  }
}
