import EddyHistory
import EddyNode

/// Small histories of transactions over registers or lists, in which nearly everything may be wrong.
struct RandomTransactions {
  var isList: Bool
  private var random: SeededGenerator

  init(isList: Bool, seed: UInt64) {
    self.isList = isList
    random = SeededGenerator(seed: seed)
  }

  /// Two to four transactions of up to three micro-operations over two keys.
  ///
  /// Each key has an order in which it is written. A read returns a state in that order, most of the time what an
  /// earlier read of the transaction allows, and sometimes anything.
  mutating func next() -> [Txn] {
    let count = 2 + random.below(3)
    let length = count == 4 ? 2 : 3
    var written: [Character: [Int]] = [:]
    var plans: [[(isWrite: Bool, key: Character, value: Int)]] = []
    for _ in 0..<count {
      plans.append(
        (0..<1 + random.below(length)).map { _ in
          let key = random.below(2) == 0 ? "x" as Character : "y"
          let isWrite = random.below(2) == 0 && written[key, default: []].count < 3
          let value = written[key, default: []].count + 1
          if isWrite { written[key, default: []].append(value) }
          return (isWrite, key, value)
        })
    }
    let isTidy = random.below(4) > 0
    for key in ["x", "y"] as [Character] where random.below(2) == 0 { written[key]?.shuffle(using: &random) }
    plans.shuffle(using: &random)
    var ends = [0, 0, 0]
    return plans.enumerated().map { number, plan in
      var own: [Character: String] = [:]
      let steps = plan.map { step -> String in
        let name = isList ? step.isWrite ? "a" : "l" : step.isWrite ? "w" : "r"
        let order = written[step.key] ?? []
        if step.isWrite {
          // What it read may have the element before it is appended.
          own[step.key] =
            isList
            ? own[step.key].map { $0.filter { "\($0)" != "\(step.value)" } + "\(step.value)" }
            : "\(step.value)"
          return "\(name)\(step.key)\(step.value)"
        }
        let value = isTidy ? own[step.key] ?? read(order) : read(order)
        own[step.key] = value
        return "\(name)\(step.key)\(value.isEmpty ? "_" : value)"
      }
      return schedule(steps.joined(separator: " "), number, &ends)
    }
  }

  private mutating func read(_ order: [Int]) -> String {
    let last = random.below(order.count + 1)
    guard isList else { return last == 0 ? "" : "\(order[last - 1])" }
    let list = random.below(12) == 0 ? order.shuffled(using: &random) : order
    return list.prefix(last).map(String.init).joined()
  }

  private mutating func schedule(_ steps: String, _ number: Int, _ ends: inout [Int]) -> Txn {
    let process = random.below(ends.count)
    let start = ends[process] + random.below(3)
    let end = start + 1 + random.below(3)
    guard random.below(5) == 0 else {
      ends[process] = end
      return txn(steps, start...end, by: process)
    }
    // A process of unknown outcome is never used again.
    return txn(steps, start...end, by: 10 + number, [.fail, .info, nil][random.below(3)])
  }
}
