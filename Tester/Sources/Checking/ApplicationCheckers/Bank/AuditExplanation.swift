import EddyHistory
import EddyVerdicts
import EddyWire

/// Puts the findings of an audit into words.
struct AuditExplanation {
  private typealias Transfer = BankHistory.Transfer

  private let bank: BankHistory
  private let opening: Opening
  private let audit: Audit

  /// The maximum number of accounts in a figure.
  private static let columnLimit = 12

  init(_ bank: BankHistory, _ opening: Opening, _ audit: Audit) {
    (self.bank, self.opening, self.audit) = (bank, opening, audit)
  }

  var anomalies: [Anomaly] {
    var (impossible, wrong): ([Audit.Finding], [Audit.Finding]) = ([], [])
    for finding in audit.findings {
      if case .impossible = finding.kind { impossible.append(finding) } else { wrong.append(finding) }
    }
    return Anomaly.group(
      "wrong-balance", .stale, wrong,
      "\(wrong.count.grouped) reads have the correct total, but balances that do not match the transfers.",
      explain: explain)
      + Anomaly.group(
        "impossible-balance", .stale, impossible,
        "\(impossible.count.grouped) reads have the correct total, but a balance that the account never had.",
        explain: explain)
  }

  private func explain(_ finding: Audit.Finding) -> Anomaly.Example {
    let (read, call) = (finding.read, bank.calls[finding.read.start])
    let initial = opening.balances ?? []
    let seen = read.balances(of: initial.count)
    let earlier = bank.transfers.filter { $0.start < read.end }
    let certain = earlier.filter { $0.outcome == .ok && $0.end < read.start }
    let open = earlier.filter { $0.outcome != .fail && $0.end > read.start }
    let settled = certain.reduce(into: initial.map { Int128($0) }) { $0.add($1, times: 1) }
    // What went wrong did so before the first wrong read ended.
    let suspects = earlier.filter { $0.start < audit.findings[0].read.end }
    let suspect = suspect(
      zip(seen, settled).map { Int128($0) - $1 }, among: suspects, open: open, before: read)
    let counts =
      "Before this read began, \(certain.count.counted("transfer")) had been acknowledged"
      + (open.isEmpty ? "." : ". \(open.count.counted("more transfer")) may have taken effect.")
    let source = opening.balancesRead.map { "The initial balances come from the read \($0.place)." }
    var example = Anomaly.Example(
      [
        "The \(call.isFinal ? "final " : "")read \(call.place) returned \(call.result.excerpt).", counts,
        claim(finding, seen: seen, initial: initial), suspect?.sentence, source,
      ].compactMap(\.self).joined(separator: " "),
      operations: [call.entry] + [suspect?.entry, opening.balancesRead?.entry].compactMap(\.self))
    example.concernsWholeRun = true
    example.figure = figure(call, initial: initial, settled: settled, seen: seen)
    return example
  }

  private func claim(_ finding: Audit.Finding, seen: [Int], initial: [Int]) -> String {
    func start(_ account: Int) -> String {
      "Account \(bank.accounts[account]) shows a balance of \(seen[account]). "
        + "Its initial balance was \(initial[account])"
    }
    return switch finding.kind {
    case .impossible(let account, let past):
      "\(start(account)), and until this read its balance could only have been \(past.description.shortened(to: 120))."
    case .wrong(let (account, balances)?):
      "\(start(account)), so the balance should be \(balances.description.shortened(to: 120))."
    case .wrong(nil): "No combination of these transfers produces the balances of all accounts."
    case .noSnapshot: "The accounts never had this combination of balances, during or before the read."
    }
  }

  /// A single transfer whose loss, repetition or success would explain the difference between a read and the ledger.
  private func suspect(
    _ difference: [Int128], among transfers: [Transfer], open: [Transfer], before read: BankHistory.Read
  ) -> (sentence: String, entry: Int)? {
    var search = TransferSearch(steps: 200_000)
    var tried: Set<[Int]> = []
    var found: [(transfer: Transfer, what: String)] = []
    for transfer in transfers.reversed() where search.steps > 0 && transfer.from != transfer.to {
      let isCertain = transfer.outcome == .ok && transfer.end < read.start
      for times in isCertain ? [-1, 1] : transfer.outcome == .fail ? [1] : [2]
      where tried.insert([transfer.from, transfer.to, transfer.amount, times]).inserted {
        var rest = difference
        rest.add(transfer, times: times < 0 ? 1 : -1)
        search.steps -= rest.count
        guard search.finds(rest, among: open, limit: 2_000) == true else { continue }
        let what =
          times < 0
          ? "was lost" : transfer.outcome == .fail ? "was applied although it failed" : "was applied twice"
        found.append((transfer, what))
      }
    }
    guard let (transfer, what) = found.first else { return nil }
    let alike = transfers.count {
      ($0.from, $0.to, $0.amount) == (transfer.from, transfer.to, transfer.amount)
    }
    let call = bank.calls[transfer.start]
    let sentence =
      "These balances would result if the transfer of \(transfer.amount) from \(bank.accounts[transfer.from]) to "
      + "\(bank.accounts[transfer.to]) \(call.place) \(what)."
    return (
      sentence + (alike > 1 || found.count > 1 ? " Other transfers could also explain the difference." : ""),
      call.entry
    )
  }

  private func figure(_ read: Call, initial: [Int], settled: [Int128], seen: [Int]) -> Figure {
    let differs = zip(seen, settled).map { Int128($0) != $1 }
    let shown = (seen.indices.filter { differs[$0] } + seen.indices.filter { !differs[$0] })
      .prefix(Self.columnLimit).sorted {
        (Int(bank.accounts[$0]) ?? 0, bank.accounts[$0]) < (Int(bank.accounts[$1]) ?? 0, bank.accounts[$1])
      }
    return .matrix(
      Matrix(
        title: "Balances read by operation \(read.entry)", columnName: "account",
        columns: shown.map { bank.accounts[$0] },
        rows: [
          Matrix.Row(name: "initial balance", cells: shown.map { Matrix.Cell("\(initial[$0])") }),
          Matrix.Row(
            name: "after the acknowledged transfers", cells: shown.map { Matrix.Cell("\(settled[$0])") }),
          Matrix.Row(
            name: "read", cells: shown.map { Matrix.Cell("\(seen[$0])", differs[$0] ? .bad : .good) }),
        ], legend: [(.good, "matches"), (.bad, "differs")]))
  }
}
