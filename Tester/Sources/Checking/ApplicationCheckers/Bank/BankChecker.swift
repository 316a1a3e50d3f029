public import EddyHistory
public import EddyVerdicts
public import EddyWire

/// Demands that transfers between accounts neither make nor destroy money, and that each takes effect once.
///
/// The operations are those of Jepsen's bank test: `transfer` of `{"from": 1, "to": 2, "amount": 5}`, and `read`, which
/// returns all balances. Every read has the same accounts and the same total, and no balance is null or negative.
///
/// If the initial balances are known, the transfers must also explain the balances. A read may be a snapshot of an
/// earlier instant. A final read has every transfer that was acknowledged before it began.
///
/// The verdict is unknown if no read or no transfer succeeded, if a lost transfer would not show, or if an operation has
/// another form.
public struct BankChecker: Checker {
  /// The sum of all balances; nil for that of the initial balances, or else of the first read.
  public var total: Int?
  /// The balances as a read returns them, or one integer for every account; nil for those of a read before any transfer.
  public var initialBalances: RawJSON?
  /// Whether a balance may be below zero.
  public var allowsNegativeBalances: Bool
  /// Whether every read must have the transfers that were acknowledged before it began.
  public var demandsFreshReads: Bool

  /// Whether the verdict can be valid although a lost or duplicated transfer would not show, as in Jepsen.
  package var needsOnlyTotal: Bool = false

  /// A checker with these parameters.
  public init(
    total: Int? = nil, initialBalances: RawJSON? = nil, allowsNegativeBalances: Bool = false,
    demandsFreshReads: Bool = false
  ) {
    self.total = total
    self.initialBalances = initialBalances
    self.allowsNegativeBalances = allowsNegativeBalances
    self.demandsFreshReads = demandsFreshReads
  }

  /// - Complexity: O(operations × concurrent transfers of an account + reads × accounts).
  public func check(_ history: History) -> CheckResult {
    MalformedHistory.catching(in: history) { () throws(MalformedHistory) in
      var bank = try BankHistory(history)
      let opening = try Opening(&bank, total: total, balances: initialBalances)
      let flaws = ReadFlaws(bank, opening, allowsNegativeBalances: allowsNegativeBalances)
      let audit = opening.balances.flatMap {
        bank.knowsAccounts ? Audit(bank, from: $0, reads: flaws.balanced, allFresh: demandsFreshReads) : nil
      }
      let acknowledged = bank.transfers.count { $0.outcome == .ok }
      let lack: String? =
        bank.reads.isEmpty
        ? "no read succeeded, so no balance is known."
        : !opening.isKnown
          ? "no read returned a balance."
          : acknowledged == 0 ? "no transfer succeeded, so the reads prove nothing." : blindSpot(bank, audit)
      return CheckResult(
        anomalies: flaws.anomalies + (audit.map { AuditExplanation(bank, opening, $0).anomalies } ?? []),
        details: [
          "read-count": JSONValue(bank.reads.count), "transfer-count": JSONValue(acknowledged),
          "total": JSONValue(Int(clamping: opening.total)),
        ], lack: lack, remark: lack == nil ? remark(on: opening) : nil
      ).covering(
        "the total compared in \(bank.reads.count.counted("read"))",
        "\(acknowledged.counted("acknowledged transfer"))")
    }
  }

  private func remark(on opening: Opening) -> Diagnostic? {
    opening.totalRead.map {
      Diagnostic.note(
        .inferredTotal,
        "The expected total of \(opening.total) comes from the first read (operation \($0.entry)).")
    }
  }

  /// Why a lost or duplicated transfer would not show; nil if it would.
  private func blindSpot(_ bank: BankHistory, _ audit: Audit?) -> String? {
    let cause: (reason: String, advice: String)? =
      if !bank.knowsAccounts {
        ("the reads do not say which balance belongs to which account", "Record the accounts")
      } else if audit == nil {
        ("the initial balances are unknown", "Read them before the first transfer, pass --initial-balances")
      } else if audit?.hasFreshReads == false {
        ("the history has no final read", "Mark the last read as final, pass --fresh-reads")
      } else if audit?.undecidedCount != 0 {
        ("too many transfers are concurrent or have an unknown outcome", "Make the test shorter")
      } else { nil }
    guard let cause, !needsOnlyTotal else { return nil }
    return
      "a lost or duplicated transfer could go unnoticed, because \(cause.reason). \(cause.advice), or use --check bank-total."
  }
}
