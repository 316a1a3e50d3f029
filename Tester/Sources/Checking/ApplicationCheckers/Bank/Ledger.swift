import EddyHistory
import EddyVerdicts

/// The balances that a bank's accounts can have, as the transfers of a history begin and end.
struct Ledger {
  typealias Transfer = BankHistory.Transfer

  struct Account {
    /// The balance after the transfers that are acknowledged.
    fileprivate(set) var settled: Int128
    /// Every balance that it can have had so far.
    fileprivate(set) var past: IntegerRanges
    /// The sums of its transfers of unknown outcome.
    fileprivate var unknown = IntegerRanges(0, limit: rangeLimit)
    /// Its transfers that have begun and will be acknowledged.
    fileprivate var running: [Transfer] = []
  }

  /// Sets of balances have at most so many ranges, and are exact for at most so many concurrent transfers. Beyond
  /// that they have too many balances, never too few.
  private static let rangeLimit = 32, concurrencyLimit = 8

  private(set) var accounts: [Account]
  /// In the order of their completions.
  private(set) var acknowledged: [Transfer] = []
  private(set) var running: [Transfer] = []
  private(set) var unknown: [Transfer] = []

  init(_ balances: [Int]) {
    accounts = balances.map {
      Account(settled: Int128($0), past: IntegerRanges(Int128($0), limit: Self.rangeLimit))
    }
  }

  /// - Parameter transfer: One that does not fail, between two accounts.
  mutating func begin(_ transfer: Transfer) {
    if transfer.outcome == .ok { running.append(transfer) } else { unknown.append(transfer) }
    for account in [transfer.from, transfer.to] {
      if transfer.outcome == .ok {
        accounts[account].running.append(transfer)
      } else {
        accounts[account].unknown.formUnion(shiftedBy: transfer.change(of: account))
      }
      let balances = balances(of: account)
      accounts[account].past.formUnion(balances)
    }
  }

  mutating func acknowledge(_ transfer: Transfer) {
    running.removeAll { $0.start == transfer.start }
    acknowledged.append(transfer)
    for account in [transfer.from, transfer.to] {
      accounts[account].running.removeAll { $0.start == transfer.start }
      accounts[account].settled += Int128(transfer.change(of: account))
    }
  }

  /// The balances that an account can have now.
  ///
  /// - Parameter doubtful: Acknowledged transfers that may be left out.
  func balances(of account: Int, without doubtful: ArraySlice<Transfer> = []) -> IntegerRanges {
    let state = accounts[account]
    let changes =
      state.running.map { $0.change(of: account) }
      + doubtful.map { -$0.change(of: account) }.filter { $0 != 0 }
    var balances = state.unknown.shifted(by: state.settled)
    guard changes.count <= Self.concurrencyLimit else {
      let least = changes.reduce(balances.bounds.lowerBound) { $0 + Int128(min($1, 0)) }
      let greatest = changes.reduce(balances.bounds.upperBound) { $0 + Int128(max($1, 0)) }
      return IntegerRanges(least...greatest, limit: Self.rangeLimit)
    }
    for change in changes { balances.formUnion(shiftedBy: change) }
    return balances
  }
}
