import EddyHistory
import EddyTiming

// `--no-heal` in a Compose test. Only the script's faults last, because a random one could hit what the project cannot lose.

extension FaultInjector {
  private func isKept(_ fault: ScriptedFault) -> Bool {
    options.keepsFaults && options.isSelfDriven && fault.canOutlastDrivers
  }

  /// Whether the flags ask that a fault lasts.
  func isMeantToLast(_ row: FaultTable.Row) -> Bool {
    switch row.source {
    case .script(let index): isKept(options.script[index])
    case .rule(let index, _): isKept(eventFaults.rules[index].fault)
    default: false
    }
  }

  /// The final checks need the services in which they run.
  func lasts(_ row: FaultTable.Row) -> Bool {
    isMeantToLast(row)
      && (row.record.fault == .dns || options.spared.byMostPartitions.isDisjoint(with: row.record.victims))
  }

  mutating func postponePending() {
    let kept: [Int] = pending.filter {
      isKept(options.script[$0]) && options.script[$0].start < options.timeLimit
    }
    pending.removeAll(where: kept.contains)
    postponed += kept
  }

  mutating func postponeActive() {
    for row in table.openRows where lasts(row) {
      if case .script(let index) = row.source { postponed.append(index) }
    }
  }

  /// Starts the postponed faults whose time has come.
  mutating func resume(at now: Instant) {
    pending += exchange(&postponed, with: [])
    followScript(at: now)
    table.end(at: now) { $0.source.isScripted && !lasts($0) }
  }
}
