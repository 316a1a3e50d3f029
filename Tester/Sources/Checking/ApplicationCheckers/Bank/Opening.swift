import EddyHistory
import EddyVerdicts
import EddyWire

/// What a bank begins with, from parameters or from its first read.
struct Opening {
  /// The accounts that every read has. Others are opened empty by a transfer that names them.
  private(set) var accounts: [Int] = []
  /// The read that ``accounts`` are from; nil if they are given.
  private(set) var accountsRead: Call?
  private(set) var total: Int128 = 0
  /// The read that ``total`` is from; nil if it is given.
  private(set) var totalRead: Call?
  /// By account; nil if they are not known.
  private(set) var balances: [Int]?
  /// The read that ``balances`` are from; nil if they are given.
  private(set) var balancesRead: Call?

  init(_ bank: inout BankHistory, total given: Int?, balances initial: RawJSON?) throws(MalformedHistory) {
    let first = bank.reads.filter { read in
      !read.balances.isEmpty && read.balances.allSatisfy { $0.balance != nil }
        && Set(read.balances.map(\.account)).count == read.balances.count
    }.min { $0.end < $1.end }
    let call = first.map { bank.calls[$0.start] }
    var list = first?.balances ?? []
    accountsRead = call
    if let each = initial?.decoded().wholeNumber {
      list = list.map { ($0.account, each) }
    } else if let initial {
      guard let listed = bank.balances(initial.decoded()), listed.allSatisfy({ $0.balance != nil }) else {
        throw MalformedHistory(
          "cannot parse the initial balances \(initial.excerpt). "
            + "Expected: a single integer that applies to all accounts, or \(BankHistory.balancesForm).")
      }
      (list, accountsRead) = (listed, nil)
    }
    accounts = list.map(\.account)
    let sum = list.reduce(0) { $0 + Int128($1.balance ?? 0) }
    total = given.map { Int128($0) } ?? sum
    totalRead = given == nil && initial == nil ? call : nil
    if initial != nil, !list.isEmpty, sum != total {
      throw MalformedHistory("the initial balances add up to \(sum), but the specified total is \(total).")
    }
    let firstTransfer = bank.transfers.first { $0.outcome != .fail }?.start ?? .max
    guard sum == total, !list.isEmpty, initial != nil || first?.end ?? .max < firstTransfer else { return }
    var balances = Array(repeating: 0, count: bank.accounts.count)
    for (account, balance) in list { balances[account] = balance ?? 0 }
    self.balances = balances
    balancesRead = initial == nil ? call : nil
  }

  /// Whether anything is known: a read or a parameter has given accounts or a total.
  var isKnown: Bool { !accounts.isEmpty || total != 0 }
}
