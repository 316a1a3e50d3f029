import EddyHistory
import EddyVerdicts

/// Finds the reads of a bank whose balances no choice of transfers explains.
///
/// A lost or doubled transfer keeps the total, so only this finds it. What is demanded depends on the read:
/// - Any read: each balance is one that its account can have had before the read ended.
/// - A fresh read: the balances are those of the transfers acknowledged before it began, and of some of the concurrent
///   and unknown ones. The last final read of each process is fresh.
/// - If no read is fresh, the last one after all acknowledged transfers: the balances are those of one instant.
struct Audit {
  struct Finding {
    enum Kind {
      /// No instant has the balance of this account.
      case impossible(account: Int, past: IntegerRanges)
      /// A fresh read; with an account that is wrong by itself, if there is one.
      case wrong(culprit: (account: Int, balances: IntegerRanges)?)
      /// No instant has all balances.
      case noSnapshot
    }

    let kind: Kind
    let read: BankHistory.Read
  }

  private(set) var findings: [Finding] = []
  private(set) var hasFreshReads = false
  /// The number of reads for which the search gave up.
  private(set) var undecidedCount = 0

  private var ledger: Ledger
  private var search: TransferSearch
  /// The read that must be of one instant, until one is found, and the accounts that cannot have its balance now.
  private var snapshot: (read: BankHistory.Read, balances: [Int], differing: Set<Int>)?

  /// The steps of a search for a final read, and for another.
  private static let finalSteps = 300_000, otherSteps = 3_000

  private enum Event {
    case begin(BankHistory.Transfer)
    case acknowledge(BankHistory.Transfer)
    case read(BankHistory.Read)
  }

  init(_ bank: BankHistory, from balances: [Int], reads: [BankHistory.Read], allFresh: Bool) {
    ledger = Ledger(balances)
    search = TransferSearch(steps: Self.finalSteps + 20 * bank.calls.history.count)
    // The audit allows for transfers that overlap a read, so a final read need not follow them.
    let finalReads = FinalReads(bank.calls.history, read: "read", after: [])
    let finals = Set(finalReads.areMarked ? finalReads.reads.map(\.invocation) : [])
    hasFreshReads = allFresh || !finals.isEmpty
    var events: [(index: Int, event: Event)] = reads.map { ($0.end, .read($0)) }
    for transfer in bank.transfers where transfer.outcome != .fail && transfer.from != transfer.to {
      events.append((transfer.start, .begin(transfer)))
      if transfer.outcome == .ok { events.append((transfer.end, .acknowledge(transfer))) }
    }
    if !hasFreshReads, let last = reads.last,
      bank.transfers.allSatisfy({ $0.outcome != .ok || $0.end < last.start })
    {
      let seen = last.balances(of: balances.count)
      snapshot = (last, seen, Set(seen.indices.filter { seen[$0] != balances[$0] }))
    }
    var finalSearch = TransferSearch(steps: 4 * Self.finalSteps)
    for (_, event) in events.sorted(by: { $0.index < $1.index }) {
      switch event {
      case .begin(let transfer):
        ledger.begin(transfer)
        compareSnapshot(after: transfer)
      case .acknowledge(let transfer):
        seekSnapshot()
        ledger.acknowledge(transfer)
        compareSnapshot(after: transfer)
      case .read(let read) where finals.contains(read.start):
        swap(&search, &finalSearch)
        judge(fresh: read, steps: Self.finalSteps)
        swap(&search, &finalSearch)
      case .read(let read): if allFresh { judge(fresh: read, steps: Self.otherSteps) } else { judge(read) }
      }
    }
  }

  private mutating func judge(_ read: BankHistory.Read) {
    let seen = read.balances(of: ledger.accounts.count)
    if read.start == snapshot?.read.start { seekSnapshot() }
    if let account = seen.indices.first(where: { !ledger.accounts[$0].past.contains(seen[$0]) }) {
      findings.append(
        Finding(kind: .impossible(account: account, past: ledger.accounts[account].past), read: read))
    } else if read.start == snapshot?.read.start {
      findings.append(Finding(kind: .noSnapshot, read: read))
    }
  }

  private mutating func judge(fresh read: BankHistory.Read, steps: Int) {
    let seen = read.balances(of: ledger.accounts.count)
    let recent = ledger.acknowledged[ledger.acknowledged.partitioningIndex { $0.end > read.start }...]
    for account in seen.indices {
      let balances = ledger.balances(of: account, without: recent)
      guard !balances.contains(seen[account]) else { continue }
      return findings.append(Finding(kind: .wrong(culprit: (account, balances)), read: read))
    }
    switch explains(seen, without: recent, steps: steps) {
    case false?: findings.append(Finding(kind: .wrong(culprit: nil), read: read))
    case true?: break
    case nil: undecidedCount += 1
    }
  }

  /// Whether the bank can have these balances now, if the `doubtful` transfers may be left out; nil if that is not known.
  private mutating func explains(_ seen: [Int], without doubtful: ArraySlice<Ledger.Transfer>, steps: Int)
    -> Bool?
  {
    guard ledger.unknown.count <= TransferSearch.transferLimit else { return nil }
    var changes = zip(seen, ledger.accounts).map { Int128($0) - $1.settled }
    for transfer in doubtful { changes.add(transfer, times: 1) }
    return search.finds(changes, among: doubtful + ledger.running + ledger.unknown, limit: steps)
  }

  private mutating func compareSnapshot(after transfer: Ledger.Transfer) {
    for account in [transfer.from, transfer.to] {
      guard let balance = snapshot?.balances[account] else { return }
      if ledger.balances(of: account).contains(balance) {
        snapshot?.differing.remove(account)
      } else {
        snapshot?.differing.insert(account)
      }
    }
  }

  /// Forgets the snapshot if it can be of this instant.
  private mutating func seekSnapshot() {
    guard snapshot?.differing.isEmpty == true, let seen = snapshot?.balances else { return }
    if explains(seen, without: [], steps: Self.finalSteps) != false { snapshot = nil }
  }
}

extension BankHistory.Read {
  /// The balances by account; 0 for an account that it does not have.
  func balances(of count: Int) -> [Int] {
    balances.reduce(into: Array(repeating: 0, count: count)) { $0[$1.account] = $1.balance ?? 0 }
  }
}

extension [Int128] {
  /// Applies a transfer to amounts by account.
  mutating func add(_ transfer: BankHistory.Transfer, times: Int128) {
    self[transfer.from] -= times * Int128(transfer.amount)
    self[transfer.to] += times * Int128(transfer.amount)
  }
}
