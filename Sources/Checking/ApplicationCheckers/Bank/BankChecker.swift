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
/// The verdict is unknown if no read or no transfer succeeded, or if an operation has another form.
public struct BankChecker: Checker {
  /// The sum of all balances; nil for that of the initial balances, or else of the first read.
  public var total: Int?
  /// The balances as a read returns them, or one integer for every account; nil for those of a read before any transfer.
  public var initialBalances: RawJSON?
  /// Whether a balance may be below zero.
  public var allowsNegativeBalances: Bool
  /// Whether every read must have the transfers that were acknowledged before it began.
  public var demandsFreshReads: Bool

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
          : acknowledged == 0 ? "no transfer succeeded, so the reads prove nothing." : nil
      return CheckResult(
        anomalies: flaws.anomalies + (audit.map { AuditAccount(bank, opening, $0).anomalies } ?? []),
        details: [
          "read-count": JSONValue(bank.reads.count), "transfer-count": JSONValue(acknowledged),
          "total": JSONValue(Int(clamping: opening.total)),
        ], lack: lack, remark: lack == nil ? remark(bank, opening, audit) : nil
      ).covering(
        "the total compared in \(bank.reads.count.counted("read"))",
        "\(acknowledged.counted("acknowledged transfer"))")
    }
  }

  private func remark(_ bank: BankHistory, _ opening: Opening, _ audit: Audit?) -> Diagnostic? {
    var sentences: [Diagnostic] = []
    if let read = opening.totalRead {
      sentences.append(
        Diagnostic.note(
          .inferredTotal,
          "The expected total of \(opening.total) comes from the first read (operation \(read.entry))."))
    }
    let unseen = "so a lost or duplicated transfer may go unnoticed."
    if !bank.knowsAccounts {
      sentences.append(
        Diagnostic.note(
          .unknownAccounts, "The reads do not say which balance belongs to which account, \(unseen)"))
    } else if let audit {
      if !audit.hasFreshReads {
        sentences.append(Diagnostic.note(.noFinalRead, "The history has no final read, \(unseen)"))
      }
      if audit.undecidedCount > 0 {
        sentences.append(
          Diagnostic.note(
            .accountsCheckedSeparately,
            "For \(audit.undecidedCount.counted("read")), each account was only checked separately, "
              + "because too many transfers are concurrent or have an unknown outcome."))
      }
    } else {
      sentences.append(
        Diagnostic.note(
          .unknownBalances,
          "The initial balances were neither specified nor read before the first transfer, \(unseen)"))
    }
    return sentences.combined
  }
}
