package import EddyNetwork
import EddyNode
import EddyRecords
import EddyTiming

/// Records the states of the nodes of a simulated run, after each step that changed one as far as the budget goes.
///
/// To record a state takes time in proportion to its length, and states grow with the run. So each step earns a number
/// of bytes, and once the first budget is spent the states wait until the steps since the last ones have earned what
/// all waiting states cost. Then all of them are recorded at the same instant, so that they can be compared. The time
/// for recording is O(steps), whatever the states' length.
///
/// It asks the handler after the step, so the run does not depend on whether it is recorded.
package final class StateRecorder {
  private var states = RecordedStates()
  private var chain: StateChain
  /// By node: its state according to the records.
  private var current: [[UInt8]]
  /// By node: the number of steps since its state was last compared.
  private var steps: [Int]
  /// The nodes with such steps, in the order of the first ones.
  private var waiting: [(index: Int, node: Node)] = []
  private var writer = JSONWriter()
  /// By node: the cost of its last record, in written bytes.
  private var costs: [Int]
  /// The number of copied bytes that cost as much as one written byte.
  private static let copiesPerByte = 8
  /// The length of a state without members.
  private static let emptyLength = 2
  /// The bytes of states that may be written and compared now; negative after states that were longer than expected.
  private var budget: Int
  /// The bytes that each step adds to the budget.
  private let earnings: Int
  /// The expected cost of the states of ``waiting``: that of their last records.
  private var price = 0
  private var latestStep = Instant.zero

  /// - Parameters:
  ///   - nodes: The number of nodes.
  ///   - limits: The memory for the records, beyond which nothing is recorded, and the budget for writing.
  package init(nodes: Int, limits: ResourceLimits) {
    budget = limits.statesWritten
    earnings = limits.statesWrittenPerStep
    chain = StateChain(nodes: nodes, limit: limits.statesInMemory)
    current = Array(repeating: [], count: nodes)
    steps = Array(repeating: 0, count: nodes)
    costs = steps
  }

  /// Notes a step of a node, and records the states that wait if the budget allows it.
  ///
  /// - Complexity: O(what a step earns), amortized.
  func noteStep(_ node: Node, _ index: Int, at now: Instant) {
    guard states.end == nil else { return }
    latestStep = now
    budget += earnings
    if steps[index] == 0 {
      waiting.append((index, node))
      price += costs[index]
    }
    steps[index] += 1
    if price <= budget { recordWaiting() }
  }

  /// Records what waits, and returns the states of the run so far.
  func takeAll() -> RecordedStates {
    recordWaiting()
    return states
  }

  /// Records a node's last state if it waits, and forgets it, because the node ends. The next record of the node stands
  /// on its own.
  func end(_ node: Int) {
    if let place = waiting.firstIndex(where: { $0.index == node }) {
      price -= costs[node]
      record(waiting.remove(at: place).node, node)
    }
    current[node] = []
    costs[node] = 0
  }

  private func recordWaiting() {
    for (index, node) in waiting { record(node, index) }
    waiting.removeAll(keepingCapacity: true)
    price = 0
  }

  /// Records a node's state if it differs from the last one.
  ///
  /// - Complexity: O(length of the state).
  private func record(_ node: Node, _ index: Int) {
    defer { steps[index] = 0 }
    guard states.end == nil else { return }
    writer.removeAll(keepingCapacity: true)
    node.writeState(into: &writer)
    costs[index] = writer.count - writer.copiedCount + writer.copiedCount / Self.copiesPerByte
    budget -= costs[index]
    if current[index].isEmpty, writer.count <= Self.emptyLength { return }
    let difference = writer.withUnsafeBytes { new in
      current[index].withUnsafeBytes {
        StateRecord(time: latestStep, node: index, from: $0, to: new)
      }
    }
    guard var record = difference else { return }
    record.skippedSteps = steps[index] - 1
    guard (try? chain.take(record)) == true else {
      states.end = latestStep
      return
    }
    // Not the written bytes: in the record, invalid UTF-8 is replaced.
    record.apply(to: &current[index])
    states.records.append(record)
  }
}
