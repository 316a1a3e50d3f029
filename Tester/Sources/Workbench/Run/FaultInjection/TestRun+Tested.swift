package import EddyHistory
package import EddyTiming

// Which faults of the table were tested: those that had an effect before the last check.

extension TestRun {
  /// Why a fault was not tested.
  struct Reason {
    /// The same in all seeds that have this reason.
    let cause: String
    /// The rest of a sentence whose subject is the fault.
    let text: String

    static func noEffect(_ cause: String, _ text: String) -> Reason {
      Reason(cause: cause, text: "had no effect: \(text)")
    }
  }

  /// The number of injected faults that have had an effect so far.
  package var effectiveFaultCount: Int { faults.rows.count { $0.source.isInjected && $0.effectCount > 0 } }

  /// The injected faults that were tested. To be read when the run is over.
  package var testedFaults: [FaultRecord] { tested(faults.rows.filter(\.source.isInjected)).map(\.record) }

  package var hasTestedLongPause: Bool { !tested(faults.rows.filter { $0.source == .longPause }).isEmpty }

  package var hasTestedLongOutage: Bool {
    tested(faults.rows).contains { row in
      (row.record.fault.endsNodes || row.record.fault == .partition)
        && (row.end ?? now) - row.start >= Swarm.longOutage
    }
  }

  /// How many of the effects at these times had a check during or after them.
  package func countTested(_ times: [Instant]) -> Int {
    timeOfLastCheck.map { last in times.count { $0 <= last } } ?? 0
  }

  func tested(_ rows: [FaultTable.Row]) -> [FaultTable.Row] {
    guard let last = timeOfLastCheck else { return [] }
    // A check that ends at the instant at which a fault starts may have come first, unless it has caused the fault.
    return rows.filter { row in
      (row.start < last || row.source == .test) && row.firstEffect.map { $0 <= last } == true
    }
  }

  private var timeOfLastCheck: Instant? {
    if failure != nil { return now + .nanoseconds(1) }
    let completion: Operation? = history.last { $0.isClient && $0.kind != .invoke }
    let checks: [Instant?] = [completion.map { origin + ($0.time - .zero) }, driver.timeOfLastCheck(self)]
    return checks.compactMap(\.self).max()
  }

  /// Explains a row that is not among the tested ones.
  func reason(for row: FaultTable.Row) -> Reason {
    if row.effectCount > 0 {
      let advice: String =
        row.source == .longPause
        ? "A suite runs only once, so add a parallel_driver_ or an eventually_ command"
        : "Start it earlier, or make the test longer"
      return Reason(cause: "unchecked", text: "was not tested: no check ran during or after it. \(advice)")
    }
    let fault: Fault = row.record.fault
    switch fault.effect {
    case .nodes where row.record.isLimitedToLinks, .messages where row.record.isLimitedToLinks:
      return .noEffect("no-traffic", "it hit no message on those links while it was active")
    case .nodes(.diskError, _):
      let full: String = fault == .full ? ", or no write needed more space" : ""
      return .noEffect("no-error", "the file is not on a simulated disk\(full)")
    case .nodes(.held, _):
      return .noEffect("no-traffic", "no message from another node arrived while it was active")
    case .lookups:
      return .noEffect(
        "no-lookup",
        """
        it delayed no lookup, because the names of running services still resolve at once. Add a kill or a stop of a \
        service whose name is looked up during the fault
        """)
    case .nodes: return reason(for: row.miss, of: row.record)
    case .links where options.nodes.count == 1 && !options.isSelfDriven:
      return .noEffect(
        "too-few", "it requires at least two nodes" + options.advice(onFlags: ". Raise --node-count"))
    case .links where options.nodes.count == 1 || row.source.isRandom && !options.canHit(fault):
      return Self.tooFewServices
    case .links where !row.record.isEffective:
      return .noEffect("not-separated", "it did not separate any nodes")
    case .links:
      return .noEffect(
        "no-traffic",
        "no message tried to cross it while it was active. Add a load that makes the nodes talk to each other"
      )
    case .messages where !options.canHit(fault): return Self.tooFewServices
    case .messages(.split): return .noEffect("no-traffic", "it met no TCP write of more than 1,448 bytes")
    case .messages(.cut): return .noEffect("no-traffic", "it met no TCP reply, and no long request")
    case .messages(.reset), .messages(.closed):
      return .noEffect("no-traffic", "little or no data was sent over TCP while it was active")
    case .messages:
      return .noEffect(
        "no-traffic",
        "it affected no messages, because little or no network traffic was sent while it was active"
          + options.advice(onFlags: ". Add load, or remove the fault"))
    }
  }

  private func reason(for miss: FaultTable.Miss?, of record: FaultRecord) -> Reason {
    let victims: String = record.victims.enumerated(limit: 4)
    switch miss {
    case nil: return .noEffect("no-target", "it selected no node")
    case .exited: return .noEffect("exited", "\(victims) had already exited")
    case .stoppedByTest: return .noEffect("stopped", "the test kept \(victims) stopped or paused")
    case .alreadyDown: return .noEffect("killed", "another fault had already killed \(victims)")
    case .noDuration: return .noEffect("instant", "it ended at the instant at which it began")
    case .noFiles:
      let laterWriters: [String] = record.victims.filter { name in
        !unusedDisks.contains { options.nodes[$0] == name }
      }
      if record.fault == .powerLoss, !laterWriters.isEmpty {
        return .noEffect(
          "before-first-write",
          """
          it affected no files, because the power failed before the first write of \
          \(laterWriters.enumerated(limit: 4))
          """ + options.advice(onFlags: ". Use --fault with a later time, or make the test longer"))
      }
      let storage: String = record.fault.storage ?? ""
      return .noEffect(
        "no-files",
        "it affected no files, because \(victims) had written nothing to \(storage). \(diskAdvice)")
    }
  }

  static let tooFewServices = Reason.noEffect(
    "too-few", "it requires two services that are not exempt from network faults")

  /// Where programs must keep their data for disk faults to reach it, without a full stop.
  var diskAdvice: String {
    let place =
      hasServices ? "a volume that only one service writes to" : "$EDDY_DATA_DIR or {dir}"
    return "Keep the data in \(place). If the program stores no data, use the fault kill instead"
  }
}
