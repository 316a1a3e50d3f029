import EddyHistory
import EddyVerdicts
import EddyWire

/// What is wrong with reads of a bank, whichever transfers have happened. A read has at most one flaw.
struct ReadFlaws {
  private enum Kind: String, CaseIterable {
    case unexpected = "unexpected-account"
    case null = "null-balance"
    case missing = "missing-account"
    case total = "wrong-total"
    case negative = "negative-balance"
  }

  private struct Flaw {
    let kind: Kind
    let read: BankHistory.Read
    /// The accounts concerned.
    var accounts: [Int] = []
  }

  private let bank: BankHistory
  private let opening: Opening
  private var flaws: [Flaw] = []
  /// The reads that have the right accounts and the right total.
  private(set) var balanced: [BankHistory.Read] = []

  init(_ bank: BankHistory, _ opening: Opening, allowsNegativeBalances: Bool) {
    (self.bank, self.opening) = (bank, opening)
    guard opening.isKnown else { return }
    var isExpected = Array(repeating: opening.accounts.isEmpty, count: bank.accounts.count)
    for account in opening.accounts { isExpected[account] = true }
    for transfer in bank.transfers { (isExpected[transfer.from], isExpected[transfer.to]) = (true, true) }
    // Some banks delete an account when it is empty.
    let listsEmptyAccounts = bank.reads.contains { $0.balances.contains { $0.balance == 0 } }
    var lastRead = Array(repeating: -1, count: bank.accounts.count)
    for read in bank.reads {
      let unexpected = read.balances.map(\.account).filter { account in
        defer { lastRead[account] = read.start }
        return !isExpected[account] || lastRead[account] == read.start
      }
      let nulls = read.balances.filter { $0.balance == nil }.map(\.account)
      let missing = opening.accounts.filter { lastRead[$0] != read.start }
      if !unexpected.isEmpty {
        flaws.append(Flaw(kind: .unexpected, read: read, accounts: unexpected))
      } else if !nulls.isEmpty {
        flaws.append(Flaw(kind: .null, read: read, accounts: nulls))
      } else if !missing.isEmpty, listsEmptyAccounts || read.total != opening.total {
        flaws.append(Flaw(kind: .missing, read: read, accounts: missing))
      } else if read.total != opening.total {
        flaws.append(Flaw(kind: .total, read: read))
      } else {
        let negative = read.balances.filter { !allowsNegativeBalances && $0.balance ?? 0 < 0 }.map(\.account)
        if !negative.isEmpty { flaws.append(Flaw(kind: .negative, read: read, accounts: negative)) }
        balanced.append(read)
      }
    }
  }

  var anomalies: [Anomaly] {
    Kind.allCases.flatMap { kind in
      let found = flaws.filter { $0.kind == kind }
      return Anomaly.group(
        kind.rawValue, .stale, found,
        "\(found.count.grouped) of \(bank.reads.count.grouped) reads \(diagnosis(found)).",
        explain: explain)
    }
  }

  private func diagnosis(_ found: [Flaw]) -> String {
    switch found[0].kind {
    case .unexpected: return "contain an unknown or duplicate account"
    case .null: return "contain a null balance"
    case .missing: return "are missing an account"
    case .negative: return "contain a negative balance"
    case .total:
      let totals = found.map(\.read.total).sorted()
      let (lowest, highest) = (totals[0], totals[totals.count - 1])
      return
        "have a total of \(lowest)\(highest == lowest ? "" : " to \(highest)") instead of \(opening.total)"
    }
  }

  private func explain(_ flaw: Flaw) -> Anomaly.Example {
    let call = bank.calls[flaw.read.start]
    let names = flaw.accounts.uniqued().map { bank.accounts[$0] }
    let accounts = "account\(names.count == 1 ? "" : "s") \(names.enumerated(limit: 5))"
    var source: Call?
    var sentence: String
    switch flaw.kind {
    case .null: sentence = "The balance is null for \(accounts)."
    case .negative: sentence = "The balance is negative for \(accounts)."
    case .unexpected where flaw.read.balances.count(where: { $0.account == flaw.accounts[0] }) > 1:
      sentence = "The result lists account \(names[0]) more than once."
    case .unexpected:
      source = opening.accountsRead
      sentence = "The result contains \(accounts), which no transfer mentions. The expected accounts come"
    case .missing:
      source = opening.accountsRead
      sentence = "The result is missing \(accounts). The expected accounts come"
    case .total:
      source = opening.totalRead
      let error = flaw.read.total - opening.total
      sentence =
        "The total is \(flaw.read.total), which is \(error.magnitude) too \(error < 0 ? "low" : "high"). "
      sentence +=
        source == nil
        ? "The expected total is \(opening.total)." : "The expected total of \(opening.total) comes"
    }
    if !sentence.hasSuffix(".") {
      sentence += source.map { " from the first read, \($0.place)." } ?? " from the initial balances."
    }
    return Anomaly.Example(
      "The read \(call.place) returned \(call.result.excerpt). \(sentence)",
      operations: [call.entry] + (source.map { [$0.entry] } ?? []))
  }
}
