import EddyHistory
import EddyTiming
package import EddyVerdicts

extension Recording {
  /// What has brought about the failure that aborted the run, such as the crash of a node.
  ///
  /// - Parameter reruns: Without them there is no cause, and the circumstances are all troubles of the node's disk.
  /// - Returns: The cause, sentences on the evidence, and those of them that only tell how reruns have confirmed the cause.
  ///   A sentence may have further, indented lines.
  package func cause(ofAbort signature: FailureSignature, reruns: (any Reruns)?) -> (
    cause: FailureCause?, circumstances: [String], confirmations: [String]
  ) {
    let output = OutputHints(failure: "", logs: logs)
    guard let reruns, let abortTime else {
      return (nil, (history.faults.isEmpty ? simulationHint : []) + diskTroubles(in: disks, output), [])
    }
    let search = CauseSearch(
      faults: history.faults, reruns: reruns, signature: signature, originals: [signature])
    // Each rerun could exhaust the same resource.
    let finding: CauseFinding? =
      abortKind == .resource ? nil : CauseFinding(self, search, output, values: [], until: abortTime)
    let isOfFile: Bool = finding?.disk?.isConfirmed == true
    let unexplained: DiskRecord = disksNotRuledOut(by: search, hasLosses: !isOfFile)
    var cause: FailureCause? = finding?.cause
    var circumstances: [String] = (finding?.simulationHint ?? []) + (finding?.periods ?? [])
    circumstances += (isOfFile ? finding?.disk?.sentences ?? [] : []) + diskTroubles(in: unexplained, output)
    let onReruns: [String] = (finding?.disk?.findings ?? []) + (finding?.sentences ?? [])
    circumstances += onReruns
    // The delays of the whole run may be all that reruns can pin down.
    if !search.hasOccurred(in: { $0.delaySites != nil }),
      let race = ThreadRace(search, in: RunVariant(ofFaults: history.faults.count))
    {
      if cause == nil { cause = race.cause } else { circumstances.append(race.cause.sentence) }
    }
    // A quote shows another failure.
    return (cause, circumstances, cause?.isConfirmed == true ? onReruns.filter { !$0.contains("\n") } : [])
  }

  private func diskTroubles(in record: DiskRecord, _ output: OutputHints) -> [String] {
    guard abortKind == .nodeDown, let node = abortCause?.node else { return [] }
    // A node may end because of what another one has lost.
    return record.troubles(of: [node] + nodes, among: nodes, output).map { [$0] } ?? []
  }

  /// The events of the disks, except for those without which a rerun has had the failure.
  private func disksNotRuledOut(by search: CauseSearch, hasLosses: Bool) -> DiskRecord {
    let needsNoErrors: Bool = search.hasOccurred { (variant: RunVariant) -> Bool in
      search.reruns?.diskCondition.map(variant.removedConditions.contains) ?? false
    }
    var lossCounts: [Int] = Array(repeating: 0, count: nodes.count)
    var open = DiskRecord()
    for event in disks.events where nodes.indices.contains(event.node) {
      guard case .loss = event.kind else {
        if !needsNoErrors { open.append(event) }
        continue
      }
      lossCounts[event.node] += 1
      let (node, number): (String, Int) = (nodes[event.node], lossCounts[event.node])
      let removable: [Int] = search.removable(
        search.fault(endingNode: node, at: event.time).map { [$0] } ?? [])
      let isRuledOut: Bool = search.hasOccurred { (variant: RunVariant) -> Bool in
        !variant.faults.isSuperset(of: removable)
          || variant.keptWrites.contains {
            $0.applies(to: node) && $0.file.isEmpty && $0.lastChange == nil && $0.firstLoss <= number
          }
      }
      if hasLosses, !isRuledOut { open.append(event) }
    }
    return open
  }
}
