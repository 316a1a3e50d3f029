/// Searches for transfers that together change the balances by given amounts.
///
/// That is a subset sum in several dimensions. So all searches of a history share a number of steps.
struct TransferSearch {
  /// The steps that are left.
  var steps: Int

  /// The maximum number of transfers to choose from, which is the depth of the recursion.
  static let transferLimit = 200

  private var transfers: [BankHistory.Transfer] = []
  /// By account: the change that is still needed, and the least and greatest that the remaining transfers can make.
  private var accounts: [(needed: Int128, least: Int128, greatest: Int128)] = []

  init(steps: Int) { self.steps = steps }

  /// Whether some of the transfers make these changes, by account; nil if the search gives up.
  ///
  /// - Parameter limit: The maximum number of steps for this search.
  mutating func finds(_ changes: [Int128], among transfers: [BankHistory.Transfer], limit: Int) -> Bool? {
    if changes.allSatisfy({ $0 == 0 }) { return true }
    guard transfers.count <= Self.transferLimit, steps > 0 else { return nil }
    // An account is settled early if its transfers come together, and equal transfers are neighbours.
    func order(_ transfer: BankHistory.Transfer) -> (Int, Int, Int, Int) {
      (min(transfer.from, transfer.to), max(transfer.from, transfer.to), transfer.from, -transfer.amount)
    }
    self.transfers = transfers.sorted { order($0) < order($1) }
    accounts = changes.map { ($0, 0, 0) }
    for transfer in transfers { widen(by: transfer, 1) }
    let spared = max(0, steps - limit)
    steps -= spared + transfers.count
    defer { steps += spared }
    guard accounts.indices.allSatisfy(isWithinReach) else { return false }
    return choose(from: 0, mayTake: true) ? true : steps > 0 ? false : nil
  }

  private func isWithinReach(_ account: Int) -> Bool {
    accounts[account].least <= accounts[account].needed
      && accounts[account].needed <= accounts[account].greatest
  }

  private mutating func widen(by transfer: BankHistory.Transfer, _ sign: Int128) {
    let (payer, payee) = transfer.amount < 0 ? (transfer.to, transfer.from) : (transfer.from, transfer.to)
    accounts[payer].least -= sign * Int128(transfer.amount.magnitude)
    accounts[payee].greatest += sign * Int128(transfer.amount.magnitude)
  }

  private mutating func take(_ transfer: BankHistory.Transfer, _ sign: Int128) {
    accounts[transfer.from].needed += sign * Int128(transfer.amount)
    accounts[transfer.to].needed -= sign * Int128(transfer.amount)
  }

  /// - Parameter mayTake: False if the transfer equals the one before it, which was left out.
  private mutating func choose(from place: Int, mayTake: Bool) -> Bool {
    guard place < transfers.count else { return true }
    steps -= 1
    guard steps > 0 else { return false }
    let transfer = transfers[place]
    widen(by: transfer, -1)
    defer { widen(by: transfer, 1) }
    if isWithinReach(transfer.from), isWithinReach(transfer.to) {
      let next = transfers[min(place + 1, transfers.count - 1)]
      let isSame = (next.from, next.to, next.amount) == (transfer.from, transfer.to, transfer.amount)
      if choose(from: place + 1, mayTake: !isSame) { return true }
    }
    guard mayTake else { return false }
    take(transfer, 1)
    defer { take(transfer, -1) }
    return isWithinReach(transfer.from) && isWithinReach(transfer.to)
      && choose(from: place + 1, mayTake: true)
  }
}
