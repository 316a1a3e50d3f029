import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// The cause of a failed assertion, command or service, or of an abort, and what the reruns have shown.
///
/// Faults are given by their indices in the history.
final class CauseFinding {
  private(set) var cause: FailureCause?
  /// The faults to describe.
  private(set) var named: [Int] = []
  /// The numbers of the faults that reruns have not shown to be irrelevant; nil if they have cleared none.
  private(set) var relevantFaults: [Int]?
  /// The start of the deciding fault; nil if that is not known.
  private(set) var start: Instant?
  /// What power losses discarded; nil if the failure needs no fault.
  private(set) var disk: DiskCause?
  /// What the logs show of the damage, and what to do about it.
  private(set) var pointers: [String] = []
  /// Whether nothing that Eddy has injected or varied is known to cause the failure.
  private var needsNothing: Bool = false
  /// What the reruns have shown.
  private(set) var sentences: [String] = []

  private let recording: Recording
  private var search: CauseSearch
  private let output: OutputHints
  private let numbers: [Int]
  private let values: [LostValue]
  private let time: Instant
  /// The faults that had started before the failure.
  private let suspects: [Int]
  /// The logs of reruns without the deciding fault.
  private var passing: [[LogLine]] = []

  private var faults: [FaultInterval] { search.faults }

  /// The most faults that are described without evidence.
  private static let guessLimit: Int = 3

  init(
    _ recording: Recording, _ search: CauseSearch, _ output: OutputHints, values: [LostValue],
    until time: Instant
  ) {
    (self.recording, self.search, self.output, self.time) = (recording, search, output, time)
    numbers = recording.faultNumbers
    self.values = values
    let all: [FaultInterval] = search.faults
    suspects = all.indices.filter { all[$0].start <= time && all[$0].record.isEffective }
    find(among: search.removable(suspects))
    if suspects.count == 1, named == suspects { start = all[suspects[0]].start }
    guard let start else { return }
    pointers = LogComparison(recording, passing: passing, since: start, failure: time).sentences + pointers
  }

  /// Sentences on the named faults that the cause does not describe.
  var periods: [String] {
    named.filter { cause?.faults.contains(numbers[$0]) != true }.compactMap {
      faults[$0].sentence(concerning: recording.nodes, number: numbers[$0])
    }
  }

  private func causeWithoutFaults() -> FailureCause {
    let variation: FailureCause? = search.causeAmongDelays() ?? search.causeAmongConditions()
    needsNothing = variation == nil || search.reruns == nil
    return variation ?? FailureCause("The failure needs no \(search.noun).", isConfirmed: true)
  }

  /// Says that the simulation may be the cause, if no fault is.
  var simulationHint: [String] { needsNothing ? recording.simulationHint : [] }

  private func find(among candidates: [Int]) {
    // A run of `--suite` has one fault, and its baseline has passed.
    if candidates.isEmpty || recording.testRecord.hasPasses {
      named = Array(suspects.suffix(Self.guessLimit))
      if !faults.isEmpty, suspects.isEmpty { sentences = ["No fault had started before the failure."] }
      disk = diskCause(during: .zero...max(.zero, time))
      needsNothing = suspects.isEmpty
      if candidates.isEmpty, !search.conditions.isEmpty { cause = causeWithoutFaults() }
      return
    }
    let controls: [RunVariant] = CauseSearch.withoutFaults.withOtherTimings(
      CauseSearch.controlCount, from: nil)
    let lost: [LostFile] = LostFile.all(
      in: recording.disks, of: recording.nodes, during: .zero...max(.zero, time), seeking: values)
    let favorite: Int? = lost.filter(\.isNeglected).compactMap(fault).filter(candidates.contains).min()
    let flags: String = search.citation(of: CauseSearch.withoutFaults)
    // Each step of the bisection waits for the one before, so it starts first. The controls can run beside any step.
    let next: [RunVariant] = search.firstPrefix(of: candidates, favorite: favorite) + controls
    switch search.answer(CauseSearch.withoutFaults, next: next) {
    case .unknown: return guess(among: suspects, "It is unknown whether the failure depends on a fault.")
    case .same:
      sentences = ["This failure also occurs without \(search.noun)s\(flags)."]
      (cause, relevantFaults) = (causeWithoutFaults(), [])
      return
    case .passes: sentences = ["The failure disappears in a rerun without faults\(flags)."]
    case .other(let failure):
      sentences = ["A rerun without faults\(flags) fails in another way:".quoting([failure.title])]
    }
    search.upcoming = controls
    let prefix: Bisection = search.lastingPrefix(of: candidates, favorite: favorite)
    guard let last = prefix.deciding.first else {
      return guess(among: prefix.undecided, "It is unknown which faults it depends on.")
    }
    explain(last, endOf: prefix, isOnlyFault: candidates.count == 1)
  }

  private func explain(_ last: Int, endOf prefix: Bisection, isOnlyFault: Bool) {
    let failing = RunVariant(faults: prefix.undecided + [last])
    search.upcoming += failing.withOtherTimings(CauseSearch.timingCount, from: last)
    var clause: (text: String, isGuess: Bool) = describe(last, in: failing)
    var found: Bisection = prefix
    // Usually one fault is enough, which a single rerun can show.
    let alone: RunVariant = search.keeping(conditions: [], in: RunVariant(faults: [last]))
    let isEnough: Bool = alone == failing || search.occurs(in: alone) == true
    let overlapping: [Int] = prefix.undecided.filter { search.lasts($0, until: last) }
    found.minimize(likely: overlapping) { isEnough ? true : search.occurs(withFaults: $0, next: $1) }
    let enough = RunVariant(faults: found.deciding + found.undecided)
    if found.undecided.isEmpty, found.deciding.count > 1 {
      search.upcoming += enough.withOtherTimings(CauseSearch.timingCount, from: enough.faults.min())
    }
    let conditions: [Int] = found.undecided.isEmpty && !isEnough ? search.conditions(for: enough).needed : []
    let confirmation = search.confirm(failing, from: last, against: CauseSearch.withoutFaults)
    search.upcoming = []
    named = [last]
    let race: ThreadRace? = isEnough ? nil : ThreadRace(search, in: failing)
    if confirmation == .occursWithout {
      sentences.append("With another timing, it also occurs without faults.")
      let text: String =
        "The failure needs no \(search.noun), only a certain timing."
      cause = race?.cause ?? FailureCause(text, isConfirmed: false)
      pointers = []
      return
    }
    start = faults[last].start
    passing = [prefix.undecided, []].uniqued().compactMap {
      search.reruns?.rerun(RunVariant(faults: $0), next: [])?.log
    }
    if !isOnlyFault { sentences.append(necessity(of: last, in: failing, isAlone: enough.faults.count == 1)) }
    var rest: String = companions(found, conditions, isConfirmed: confirmation == .confirmed)
    // The damage of an earlier power loss may only show after the last fault.
    let first: Int = (found.deciding + named).min() ?? last
    disk = diskCause(during: faults[first].start...faults[last].start)
    disk?.examine(failing, search, deciding: named.map { faults[$0] })
    if let disk, let culprit = disk.culprit, let index = fault(of: culprit) {
      let text: String = "\(culprit.clause) (fault \(numbers[index]))"
      if index != last { rest = ". After that, \(clause.text)" }
      named = (named + [index]).uniqued()
      clause = (text, !disk.isConfirmed)
    }
    if confirmation == .confirmed { relevantFaults = Set(named + enough.faults).sorted().map { numbers[$0] } }
    sentences.append(Self.sentence(on: confirmation))
    if let race, !race.cause.isConfirmed { sentences.append(race.cause.sentence) }
    let delays: String = race.flatMap { $0.cause.isConfirmed ? " \($0.cause.sentence)" : nil } ?? ""
    let isDiskOpen: Bool = disk?.culprit == nil && disk?.sentences.isEmpty == false
    let calls: String =
      recording.lastCalls(before: faults[last], disk, namesFiles: isDiskOpen).map { " \($0)" } ?? ""
    cause = FailureCause(
      "\(clause.text)\(rest).\(disk?.remedy ?? "")\(delays)\(calls)",
      faults: named.sorted().map { numbers[$0] },
      isConfirmed: confirmation == .confirmed && !clause.isGuess)
  }

  private func necessity(of last: Int, in failing: RunVariant, isAlone: Bool) -> String {
    // The search may have removed the conditions too, which no command can do.
    let alone: RunVariant = RunVariant(faults: [last])
    if isAlone, search.occurs(in: alone) == true {
      return "It still occurs with only fault \(numbers[last])\(search.citation(of: alone))."
    }
    return
      "It occurs if the faults end with fault \(numbers[last])\(search.citation(of: failing)), but not if they end before it."
  }

  private static func sentence(on confirmation: CauseSearch.Confirmation) -> String {
    switch confirmation {
    case .confirmed: "It follows the fault under \(CauseSearch.timingCount) other timings too."
    case .untested: "The cause is a guess, because it was not tested under other timings."
    case .missingWith, .occursWithout:
      "The cause is a guess: under another timing the failure did not follow the fault."
    }
  }

  /// The rest of the cause: the conditions and earlier faults without which the failure disappeared. They may only have
  /// brought the last fault to the right moment, so they count only if the failure does not depend on that moment.
  private func companions(_ found: Bisection, _ conditions: [Int], isConfirmed: Bool) -> String {
    let enough = RunVariant(faults: found.deciding + found.undecided)
    let earlier: [Int] = enough.faults.sorted().dropLast()
    func isRobust(from fault: Int?) -> Bool {
      isConfirmed && found.undecided.isEmpty
        && search.confirm(enough, from: fault, against: nil) == .confirmed
    }
    var text: String = ""
    var doubtful: [String] = []
    if !conditions.isEmpty {
      let words: String = search.words(conditions)
      if isRobust(from: nil) { text = ", together with \(words)" } else { doubtful = [words] }
    }
    // A crash during a recovery cannot even start without the crash before it.
    let isFollowUp: Bool =
      earlier.count == 1 && found.undecided == earlier && faults[earlier[0]].fault.endsNodes
    if !earlier.isEmpty, isFollowUp || isRobust(from: earlier[0]) {
      text += ". Before that, " + earlier.map(clause(on:)).joined(separator: ", and ")
      named += earlier.reversed()
    } else if earlier.count == 1 {
      doubtful.append(clause(on: earlier[0]))
    } else {
      doubtful += earlier.reversed().map { "fault \(numbers[$0])" }
    }
    if !doubtful.isEmpty {
      sentences.append("Reruns neither confirmed nor ruled out: \(doubtful.enumerated(limit: 5)).")
    }
    return text
  }

  /// Names what a fault changed, unless a rerun shows that being down is enough.
  private func describe(_ index: Int, in failing: RunVariant) -> (text: String, isGuess: Bool) {
    guard let change = FaultChange(of: index, in: recording, output) else {
      return (clause(on: index), false)
    }
    var milder: RunVariant = failing
    milder.keepsContainers = true
    guard let isCured = search.isCured(by: milder) else { return (change.clause, true) }
    sentences.append(
      "It \(isCured ? "disappears" : "also occurs") with a restart of the same container\(search.citation(of: milder))."
    )
    if isCured { pointers += change.advice }
    return (isCured ? change.clause : clause(on: index), false)
  }

  /// Lists the power loss that discarded the failure's ID, the faults during which most messages were lost, and the latest ones.
  private func guess(among open: [Int], _ reason: String) {
    disk = diskCause(during: .zero...max(.zero, time))
    let drops: [Instant] = recording.messages.compactMap { $0.dropped.first?.time }
    let counts: [(Int, Int)] = open.map { index in (drops.count { faults[index].overlaps($0...$0) }, index) }
    var ranked: [Int] = counts.sorted(by: >).map(\.1)
    if let culprit = disk?.culprit, let index = fault(of: culprit) {
      ranked.insert(index, at: 0)
      cause = FailureCause(
        "\(culprit.clause) (fault \(numbers[index])).", faults: [numbers[index]], isConfirmed: false)
    }
    named = Array(ranked.uniqued().prefix(Self.guessLimit))
    sentences.append(reason)
    if open.count > named.count {
      sentences.append("\(suspects.count.counted("fault")) had started before the failure.")
    }
  }

  // MARK: What a fault did

  private func diskCause(during span: ClosedRange<Instant>) -> DiskCause {
    DiskCause(recording.disks, of: recording.nodes, isCluster: false, during: span, values: values, output)
  }

  private func fault(of lost: LostFile) -> Int? {
    search.fault(endingNode: lost.disk.name, at: lost.loss.time)
  }

  private func clause(on index: Int) -> String {
    let fault = faults[index]
    let effect = fault.record.effect(on: recording.nodes) ?? recording.label(of: fault)
    let (from, to) = (fault.start.seconds, fault.end?.seconds ?? "the end")
    let when = from == to ? "at \(from)" : "from \(from) to \(to)"
    return "\(effect) \(when) (fault \(numbers[index]))"
  }
}
