import EddyBasics

/// Shrinks transactions that have no legal order to a few that have none either.
struct ViolationCore {
  private let rule: IsolationRule
  private var budget: Int
  private(set) var transactions: RegisterTransactions

  /// - Parameter budget: The steps for all searches. Once they are spent, the core shrinks no further.
  init(of all: RegisterTransactions, _ contradiction: Contradiction, by rule: IsolationRule, budget: Int) {
    (transactions, self.rule, self.budget) = (all, rule, budget)
    for width in sequence(first: 1, next: { 4 * $0 }).prefix(while: { $0 < all.all.count }) {
      if keep(surroundings(of: contradiction, width: width)) { break }
    }
    var length: Int = transactions.all.count
    while length > 1 {
      length = (length + 1) / 2
      var start: Int = 0
      while start < transactions.all.count, self.budget > 0 {
        let removed: Range<Int> = start..<start + length
        if !keep(transactions.all.indices.filter { !removed.contains($0) }) { start += length }
      }
    }
  }

  /// Drops all other transactions if these have no legal order.
  private mutating func keep(_ members: [Int]) -> Bool {
    guard budget > 0, members.count < transactions.all.count else { return false }
    let part: RegisterTransactions = transactions.restricted(to: members)
    // One hard part must not use up the steps of all others.
    let allowance: Int = min(budget, 1_000_000 + 2_000 * part.accesses.count)
    var left: Int = allowance
    let outcome: OrderSearch.Outcome = OrderSearch.decide(part, by: rule, budget: &left)
    budget -= allowance - left + 32 * part.accesses.count
    guard case .impossible = outcome else { return false }
    transactions = part
    return true
  }

  /// The last suspects, their neighbors in the history and in the last order, and the writers of what all these read.
  private func surroundings(of contradiction: Contradiction, width: Int) -> [Int] {
    let suspects: Set<Int> = Set(contradiction.suspects.suffix(128 * width))
    var isNear: [Bool] = Array(repeating: false, count: transactions.all.count)
    for order in [Array(isNear.indices), contradiction.order] {
      var end: Int = 0
      for (position, member) in order.enumerated() where suspects.contains(member) {
        let start: Int = max(end, position - width)
        end = min(order.count, position + width + 1)
        for neighbor in order[start..<end] { isNear[neighbor] = true }
      }
    }
    var versions: Set<Int> = []
    for (member, transaction) in transactions.all.enumerated() where isNear[member] {
      versions.formUnion(transactions.accesses[transaction.reads].lazy.map(\.version))
    }
    for writer in versions.lazy.flatMap({ transactions.writers[$0] }) { isNear[Int(writer)] = true }
    return isNear.indices.filter { isNear[$0] }
  }
}
