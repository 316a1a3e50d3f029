package import EddyHistory
package import EddyTiming

// The faults that `--no-heal` keeps during the final checks of a Compose test.

extension TestRun {
  private var lastingRows: [FaultTable.Row] { faults.activeRows.filter { nemesis?.lasts($0) == true } }

  package var lastingRecords: [FaultRecord] { lastingRows.map(\.record) }
  package var hasTestedLastingFaults: Bool { tested(lastingRows).contains { $0.record.fault != .dns } }

  /// Ends them, and starts none before ``resumeLastingFaults()``.
  package func postponeLastingFaults() {
    nemesis?.postponePending()
    nemesis?.postponeActive()
    faults.end(at: now) { nemesis?.lasts($0) == true }
    applyFaults()
  }

  /// To be called after the other faults have ended. Returns when it is due again; nil if all have started.
  package func resumeLastingFaults() -> Instant? {
    nemesis?.resume(at: now)
    applyFaults()
    return nemesis?.nextScripted
  }

  /// Each of them must have lasted to the end, and a check must have run meanwhile.
  var lastingItem: Evidence.Item? {
    guard options.keepsFaults, options.isSelfDriven, let nemesis else { return nil }
    let all: [FaultTable.Row] = faults.rows.filter(nemesis.isMeantToLast)
    if !all.isEmpty, all.allSatisfy(\.isOmitted) { return nil }
    let open: [FaultSource] = faults.openRows.map(\.source)
    // A rule's partition replaces the one before.
    let ended: FaultTable.Row? = all.first {
      !open.contains($0.source) && ($0.source.isScripted || lastingRows.isEmpty)
    }
    let why: Reason =
      if let ended, !nemesis.lasts(ended) {
        .noEffect("client", "\"\(ended.record.label)\" had to end, because the test runs in that service")
      } else if ended != nil {
        .noEffect(
          "interrupted",
          "the test ended the fault, by ANTITHESIS_STOP_FAULTS or by waiting for the service in eddy-ctl")
      } else {
        lastingRows.first.map(reason(for:))
          ?? .noEffect("not-started", "no fault without an end time started")
      }
    return Evidence.Item(
      option: PlanOption.noHeal.name, count: ended == nil ? tested(lastingRows).count : 0, need: .run,
      ifNever: "--no-heal \(why.text).", cause: why.cause)
  }
}
