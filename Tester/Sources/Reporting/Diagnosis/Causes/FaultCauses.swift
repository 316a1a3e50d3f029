import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

/// Decides which faults and lost messages an explanation lists: those that caused the anomaly, as far as that can be known.
///
/// If the run can be repeated without some of its faults, a fault is a cause if the anomaly goes with it. Otherwise a
/// partition or loss is named only if it took a message whose loss is part of the account, and a kill or a pause if it
/// concerned a node in question.
struct FaultCauses {
  private let recording: Recording
  private let faults: [FaultInterval]
  private let numbers: [Int]
  /// The anomalies of which it has been said that they need no fault.
  private var told: Set<String> = []

  init(_ recording: Recording) {
    self.recording = recording
    faults = recording.history.faults
    numbers = recording.faultNumbers
  }

  /// The maximum number of faults in sentences.
  private static let limit = 4

  /// Whether a rerun has shown that an anomaly occurs without faults.
  func needsNoFault(_ name: String) -> Bool { told.contains(name) }

  /// Adds the causes among the faults and the discarded writes to an account.
  mutating func add(
    to account: inout AnomalyExplanation, of values: [LostValue], _ search: CauseSearch, _ scope: AnomalyScope
  ) {
    let causes: [Int] = add(to: &account, search, scope)
    guard !account.isConfirmed, !needsNoFault(search.signature.name) else { return }
    // Reruns cannot tell apart the examples that have no value, so they must keep the writes of all.
    let isOfOneWrite: Bool =
      search.value != nil && !values.isEmpty && scope.span.lowerBound < scope.span.upperBound
    let span: ClosedRange<Instant> = isOfOneWrite ? scope.span : .zero...max(.zero, scope.span.upperBound)
    let disk: DiskCause = DiskCause(
      recording.disks, of: recording.nodes, isCluster: true, during: span, values: values)
    disk.examine(RunVariant(ofFaults: faults.count), search, deciding: causes.map { faults[$0] })
    account.sentences += disk.sentences + disk.findings
    if let culprit = disk.culprit {
      (account.headline, account.isConfirmed) = ("\(culprit.clause).\(disk.remedy)", true)
    }
    // Of several crashes, the last is the one that the node has not recovered from.
    guard let crash = causes.first, account.blamesFaults,
      let calls = recording.lastCalls(
        before: faults[crash], disk, namesFiles: disk.culprit == nil && !disk.sentences.isEmpty)
    else { return }
    account.headline = "\(account.headline ?? "A node crashed between two system calls.") \(calls)"
  }

  /// Adds the causes among the faults to an account, before its other sentences. If the anomaly needs no fault,
  /// messages lost to faults are no cause either. Returns the indices of the causes.
  private mutating func add(
    to account: inout AnomalyExplanation, _ search: CauseSearch, _ scope: AnomalyScope
  ) -> [Int] {
    let earlier = faults.indices.filter { faults[$0].start <= scope.span.upperBound }
    guard !earlier.isEmpty else { return [] }
    let isNeeded: Bool? = search.occurs(in: CauseSearch.withoutFaults).map { !$0 }
    if isNeeded == false {
      if !account.losses.isEmpty { account = AnomalyExplanation() }
      account.relevantFaults = []
      if told.insert(search.signature.name).inserted {
        account.sentences.append(
          "This failure also occurs without faults\(search.citation(of: CauseSearch.withoutFaults)).")
      }
      return []
    }
    let meanwhile = earlier.filter { faults[$0].overlaps(scope.span) }
    let inForce = meanwhile.filter { sentence($0, concerning: scope.nodes) != nil }
    let suspects = inForce.filter { canHaveCaused($0, account, isOfValue: search.value != nil) }
    var causes = Array(suspects.reversed())
    if isNeeded == true {
      // A fault of another node matters too, such as that of the leader.
      let candidates: [Int] = search.removable(earlier)
      let shortest = Bisection(candidates, favorite: suspects.first, fails: search.occurs(withFaults:next:))
      var found: Bisection = search.extend(shortest, among: candidates, confirmsNext: false)
      found.minimize(fails: search.occurs(withFaults:next:))
      let open: [Int] = earlier.filter { found.undecided.contains($0) || !faults[$0].record.isInjected }
      causes = (found.deciding + open.filter(suspects.contains)).sorted(by: >)
      if causes.isEmpty { causes = open.reversed().filter(inForce.contains) }
      // Reruns cannot tell apart the examples that have no value, so the shortest prefix may be that of an earlier one.
      if search.value == nil, let last = found.deciding.first, !meanwhile.contains(last), !suspects.isEmpty,
        search.occurs(withFaults: search.removable(suspects), next: []) == true
      {
        causes = (suspects + causes).uniqued().sorted(by: >)
        account.sentences.append(
          "This kind of anomaly occurs with fault \(numbers[last]), and also with only the later faults"
            + "\(search.citation(of: RunVariant(faults: search.removable(suspects)))).")
      }
      examineLosses(of: &account, search)
      if !causes.isEmpty { account.relevantFaults = (causes + found.undecided).uniqued().map { numbers[$0] } }
    }
    account.sentences = sentences(on: causes, scope) + account.sentences
    account.blamesFaults = isNeeded == true || !causes.isEmpty
    return causes
  }

  /// Repeats the run with the account's lost messages delivered. If the anomaly occurs again, they are no cause, and the account
  /// is emptied.
  private func examineLosses(of account: inout AnomalyExplanation, _ search: CauseSearch) {
    let messages = Set(account.losses)
    let canArrive = messages.allSatisfy { id in
      recording.message(id)?.dropped.allSatisfy { $0.reason == .partition || $0.reason == .loss } ?? false
    }
    let variant = RunVariant(ofFaults: faults.count, delivering: messages)
    guard !messages.isEmpty, canArrive, let occurs = search.occurs(in: variant) else { return }
    if occurs {
      // The anomaly in the rerun may be that of another key.
      if !account.isOfOneKey { account = AnomalyExplanation() }
    } else {
      let subject = messages.count == 1 ? "message \(account.losses[0])" : "the lost messages"
      account.sentences.append(search.disappearance(in: variant, "delivers \(subject)"))
      account.isConfirmed = true
    }
  }

  private func sentences(on causes: [Int], _ scope: AnomalyScope) -> [String] {
    let sentences = causes.prefix(Self.limit).compactMap {
      sentence($0, concerning: scope.nodes) ?? sentence($0, concerning: [])
    }
    let rest = causes.count - Self.limit
    return sentences
      + (rest > 0 ? ["\(rest.counted("earlier fault")) \(rest == 1 ? "is" : "are") not shown."] : [])
  }

  private func sentence(_ index: Int, concerning nodes: [String]) -> String? {
    faults[index].sentence(concerning: nodes, number: numbers[index])
  }

  /// Whether what the fault did is part of an account.
  private func canHaveCaused(_ number: Int, _ account: AnomalyExplanation, isOfValue: Bool) -> Bool {
    // Of a run without messages nothing more is known.
    guard !recording.messages.isEmpty else { return true }
    let fault = faults[number]
    func isDuring(_ time: Instant) -> Bool { fault.start <= time && time <= fault.end ?? time }
    func took(_ reason: Journal.DropReason) -> Bool {
      account.losses.contains { id in
        recording.message(id)?.dropped.contains { $0.reason == reason && isDuring($0.time) } ?? false
      }
    }
    switch fault.fault.effect {
    case .links: return took(.partition)
    case .messages(.lost): return took(.loss)
    case .messages(.reset), .messages(.split), .messages(.closed), .messages(.cut): return true
    case .messages(.duplicated):
      return recording.messages.contains { $0.received.count > 1 && $0.received.contains(where: isDuring) }
    case .messages(.late), .nodes(.held, _): return !isOfValue
    case .lookups: return !fault.record.lookups.isEmpty
    // A pause loses nothing.
    case .nodes(let condition, _): return condition != .paused || !isOfValue
    }
  }
}

extension Recording {
  /// The message with an `id`; nil if it is not recorded.
  func message(_ id: Int) -> MessageRecord? {
    index(ofMessage: id).map { messages[$0] }
  }
}
