import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Asks reruns which faults and conditions a failure needs, in any kind of test.
///
/// Faults are given by their indices in the history.
struct CauseSearch {
  enum Answer: Equatable {
    case same
    /// The rerun has a failure that the original run does not have.
    case other(FailureSignature)
    case passes, unknown
  }

  /// What reruns with other timings say about a suspected cause.
  enum Confirmation {
    /// The failure occurs each time with the cause, and never without it.
    case confirmed
    case occursWithout, missingWith, untested
  }

  /// The numbers of other timings with a suspected cause and without it. A failure that is independent of the cause passes
  /// them all in at most 1 of 28 cases.
  static let timingCount: Int = 3
  static let controlCount: Int = 2
  static let withoutFaults = RunVariant(faults: [])

  let faults: [FaultInterval]
  let reruns: (any Reruns)?
  private(set) var signature: FailureSignature
  /// All failures of the run.
  let originals: [FailureSignature]
  /// The value that must have the anomaly; nil for any.
  var value: RawJSON?
  /// The reruns that will be needed whatever the next answers are, so that idle jobs can start on them.
  var upcoming: [RunVariant] = []

  /// Shared by the copies of a search.
  let witnesses = Witnesses()

  /// The variants in which the failure has occurred.
  final class Witnesses { fileprivate var variants: Set<RunVariant> = [] }

  var conditions: [Int] { Array((reruns?.conditionNames ?? []).indices) }

  func answer(_ variant: RunVariant, next: [RunVariant] = []) -> Answer {
    guard let rerun = reruns?.rerun(variant, next: upcoming + next) else { return .unknown }
    if rerun.has(signature, of: value) {
      witnesses.variants.insert(variant)
      return .same
    }
    // A change that saves the acknowledged values cures their loss, even if an unacknowledged one is still lost.
    let others: [FailureSignature] = rerun.signatures.filter { !originals.contains($0) }
    return others.first { !originals.contains(where: $0.isMilderForm) }.map(Answer.other) ?? .passes
  }

  /// Nil if that is not known.
  func occurs(in variant: RunVariant, next: [RunVariant] = []) -> Bool? {
    let answer: Answer = answer(variant, next: next)
    return answer == .unknown ? nil : answer == .same
  }

  /// Whether the failure has occurred in such a variant so far. It starts no rerun.
  func hasOccurred(in isMeant: (RunVariant) -> Bool) -> Bool { witnesses.variants.contains(where: isMeant) }

  /// Whether a change makes the failure disappear. Nil if that is not known, or if it only leads to another failure.
  func isCured(by variant: RunVariant, next: [RunVariant] = []) -> Bool? {
    let answer: Answer = answer(variant, next: next)
    return answer == .same ? false : answer == .passes ? true : nil
  }

  /// The flags with which a user can repeat a rerun, in parentheses and after a space; empty if there are none.
  func citation(of variant: RunVariant) -> String { reruns?.flags(of: variant).map { " (`\($0)`)" } ?? "" }

  /// A sentence on a rerun without the failure. Other values may still have the anomaly there.
  func disappearance(in variant: RunVariant, _ change: String) -> String {
    let hasOthers: Bool = reruns?.rerun(variant, next: [])?.signatures.contains(signature) ?? false
    let rerun: String = "a rerun that \(change)\(citation(of: variant))"
    return hasOthers
      ? "In \(rerun), other values still fail, but not this one." : "The failure disappears in \(rerun)."
  }

  /// The search for the first of several failures that needs a fault. The others would fail without Eddy too.
  func choosing(among failures: [FailureSignature]) -> CauseSearch {
    let hasChoice: Bool = failures.count > 1 && faults.contains(where: \.record.isInjected)
    let anyway: [FailureSignature] =
      hasChoice ? reruns?.rerun(Self.withoutFaults, next: [])?.signatures ?? [] : []
    var search: CauseSearch = self
    search.signature = failures.first { !anyway.contains($0) } ?? failures.first ?? signature
    return search
  }

  // MARK: Faults

  /// The candidates that a rerun can leave out, unlike a node's exit after a disk error or an action of the test.
  func removable(_ candidates: [Int]) -> [Int] { candidates.filter { faults[$0].record.isInjected } }

  /// The fault that has cut the power of a node at a time.
  func fault(endingNode node: String, at time: Instant) -> Int? {
    faults.lastIndex {
      $0.start <= time && $0.record.isEffective && $0.fault.endsNodes && $0.record.victims.contains(node)
    }
  }

  func occurs(withFaults kept: [Int], next: [[Int]]) -> Bool? {
    occurs(in: RunVariant(faults: kept), next: next.map(RunVariant.init(faults:)))
  }

  /// The rerun with which ``lastingPrefix(of:favorite:)`` begins, if it needs any.
  func firstPrefix(of candidates: [Int], favorite: Int?) -> [RunVariant] {
    var asked: [RunVariant] = []
    _ = Bisection(candidates, favorite: favorite, startsEarly: true) { (kept: [Int], _: [[Int]]) -> Bool? in
      asked.append(RunVariant(faults: kept))
      return nil
    }
    return asked
  }

  /// Whether a fault was still in force when a later one started.
  func lasts(_ fault: Int, until later: Int) -> Bool {
    faults[fault].end.map { faults[later].start < $0 } ?? true
  }

  /// Finds the shortest failing prefix whose damage lasts. The failure must need some candidate.
  func lastingPrefix(of candidates: [Int], favorite: Int?) -> Bisection {
    let shortest = Bisection(
      candidates, favorite: favorite, startsEarly: true, fails: occurs(withFaults:next:))
    return extend(shortest, among: candidates, confirmsNext: true)
  }

  /// Extends a failing prefix until its damage is in the original run too, and is not repaired by a later restart.
  ///
  /// - Parameter confirmsNext: Whether idle jobs should start on the reruns with other timings.
  func extend(_ shortest: Bisection, among candidates: [Int], confirmsNext: Bool) -> Bisection {
    var found: Bisection = shortest
    while let last = found.deciding.first {
      // Another restart of the same nodes would rather repeat the damage.
      var seen: Set<String> = faults[last].fault.endsNodes ? Set(faults[last].record.victims) : []
      var prefixes: [RunVariant] = []
      for index in candidates.dropLast().reversed() where index > last && faults[index].fault.endsNodes {
        if !seen.isSuperset(of: faults[index].record.victims) {
          prefixes.append(RunVariant(faults: candidates.filter { $0 <= index }))
        }
        seen.formUnion(faults[index].record.victims)
      }
      // Without the faults that start during it, a fault meets other events than in the original run.
      if let end = candidates.last(where: { lasts(last, until: $0) }), end > last, end != candidates.last {
        prefixes.append(RunVariant(faults: candidates.filter { $0 <= end }))
      }
      let failing = RunVariant(faults: found.undecided + [last])
      let next: [RunVariant] =
        prefixes + (confirmsNext ? failing.withOtherTimings(Self.timingCount, from: last) : [])
      guard let repaired = prefixes.first(where: { occurs(in: $0, next: next) == false }) else { break }
      found = Bisection(candidates, passing: repaired.faults.count, fails: occurs(withFaults:next:))
    }
    return found
  }

  // MARK: Conditions

  func keeping(conditions kept: [Int], in variant: RunVariant) -> RunVariant {
    var changed: RunVariant = variant
    changed.removedConditions = Set(conditions).subtracting(kept)
    return changed
  }

  /// The conditions that a failing variant needs, and those that no rerun has cleared.
  func conditions(for variant: RunVariant) -> (needed: [Int], open: [Int]) {
    func fails(with kept: [Int], next: [[Int]]) -> Bool? {
      let asked: RunVariant = keeping(conditions: kept, in: variant)
      // If one condition alone is enough, it is confirmed next.
      let isAlone: Bool = kept.count == 1 && variant.faults.isEmpty
      let timings: [RunVariant] = isAlone ? asked.withOtherTimings(Self.timingCount, from: nil) : []
      return occurs(in: asked, next: next.map { keeping(conditions: $0, in: variant) } + timings)
    }
    guard !conditions.isEmpty, let needsNone = fails(with: [], next: []) else { return ([], conditions) }
    var found = Bisection(needsNone ? [] : conditions, fails: fails)
    found.minimize(fails: fails)
    return (found.deciding, found.undecided)
  }

  /// The thread delays behind a failure that needs no fault.
  func causeAmongDelays() -> FailureCause? {
    ThreadRace(self, in: faults.isEmpty ? RunVariant(ofFaults: 0) : Self.withoutFaults)?.cause
  }

  /// The conditions behind a failure that needs no fault; nil if it needs none of them.
  func causeAmongConditions() -> FailureCause? {
    var search: CauseSearch = self
    search.upcoming = keeping(conditions: [], in: Self.withoutFaults).withOtherTimings(
      Self.controlCount, from: nil)
    let (needed, open) = search.conditions(for: Self.withoutFaults)
    guard !needed.isEmpty || !open.isEmpty else { return nil }
    let start: String = "The failure needs no \(noun)"
    let unfinished = FailureCause(
      "The search did not finish. It has not ruled out \(words(needed + open, conjunction: "or")).",
      isConfirmed: false)
    guard open.isEmpty else { return unfinished }
    let enough: RunVariant = keeping(conditions: needed, in: Self.withoutFaults)
    switch confirm(enough, from: nil, against: keeping(conditions: [], in: enough)) {
    case .confirmed: return FailureCause("\(start), only \(words(needed)).", isConfirmed: true)
    case .occursWithout: return nil
    case .untested: return unfinished
    case .missingWith:
      return FailureCause("\(start), only \(words(needed)) or a certain timing.", isConfirmed: false)
    }
  }

  /// Reruns keep the faults that the test causes itself.
  var noun: String { faults.contains { $0.record.isByTest } ? "injected fault" : "fault" }

  func words(_ conditions: [Int], conjunction: String = "and") -> String {
    let names: [String] = conditions.sorted().compactMap { reruns?.conditionNames[$0] }
    return names.enumerated(limit: .max, conjunction: conjunction)
  }

  // MARK: Other timings

  /// Removing a fault or a condition shifts all later events, which alone can hide a failure.
  ///
  /// - Parameters:
  ///   - fault: The failing variant keeps its timing until this fault starts, so that the fault hits the same moment.
  ///   - control: The variant without the suspected cause.
  ///   - isBrief: Whether one rerun of each is enough, because the timing of the run can hardly differ.
  func confirm(_ failing: RunVariant, from fault: Int?, against control: RunVariant?, isBrief: Bool = false)
    -> Confirmation
  {
    let controls: [RunVariant] = control?.withOtherTimings(isBrief ? 1 : Self.controlCount, from: nil) ?? []
    let all: [RunVariant] = controls + failing.withOtherTimings(isBrief ? 1 : Self.timingCount, from: fault)
    for variant in all {
      guard let occurs = occurs(in: variant, next: all) else { return .untested }
      if occurs == controls.contains(variant) { return occurs ? .occursWithout : .missingWith }
    }
    return .confirmed
  }
}
