import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// The cause of a failed assertion, command or service, and what the reruns have shown.
///
/// Faults are given by their indices in the history.
final class CauseFinding {
  private(set) var cause: FailureCause?
  /// The faults to describe.
  private(set) var named: [Int] = []
  /// What the logs show of the damage, and what to do about it.
  private(set) var pointers: [String] = []
  /// What the reruns have shown.
  private(set) var sentences: [String] = []

  private let recording: Recording
  private var search: CauseSearch
  private let output: OutputHints
  private let numbers: [Int]
  private let disks: [NodeDisk]
  private let time: Instant
  /// The faults that had started before the failure.
  private let suspects: [Int]
  /// The logs of reruns without the deciding fault.
  private var passing: [[LogLine]] = []

  private var faults: [FaultInterval] { search.faults }

  /// The most faults that are described without evidence.
  private static let guessLimit: Int = 3

  init(_ recording: Recording, _ search: CauseSearch, _ output: OutputHints, until time: Instant) {
    (self.recording, self.search, self.output, self.time) = (recording, search, output, time)
    numbers = recording.faultNumbers
    disks = NodeDisk.all(in: recording.disks, of: recording.nodes)
    let all: [FaultInterval] = search.faults
    suspects = all.indices.filter { all[$0].start <= time && all[$0].record.isEffective }
    find(among: search.removable(suspects))
    let since: Instant = named.first.map { all[$0].start } ?? .zero
    pointers = LogComparison(recording, passing: passing, since: since, failure: time).sentences + pointers
  }

  private func find(among candidates: [Int]) {
    let needless = FailureCause("The failure needs no \(search.noun).", isConfirmed: true)
    // A run of `--suite` has one fault, and its baseline has passed.
    if candidates.isEmpty || recording.testRecord.hasPasses {
      named = Array(suspects.suffix(Self.guessLimit))
      if !faults.isEmpty, suspects.isEmpty { sentences = ["No fault had started before the failure."] }
      if !search.conditions.isEmpty { cause = search.causeAmongConditions() ?? needless }
      return
    }
    let controls: [RunVariant] = CauseSearch.withoutFaults.withOtherTimings(
      CauseSearch.controlCount, from: nil)
    let favorite: Int? = candidates.first { missingSync(before: $0) != nil }
    // Each step of the bisection waits for the one before, so it starts first. The controls can run beside any step.
    let next: [RunVariant] = search.firstPrefix(of: candidates, favorite: favorite) + controls
    switch search.answer(CauseSearch.withoutFaults, next: next) {
    case .unknown: return guess(among: suspects, "It is unknown whether the failure depends on a fault.")
    case .same:
      sentences = ["This failure also occurs without \(search.noun)s."]
      cause = search.causeAmongConditions() ?? needless
      return
    case .passes: sentences = ["The failure disappears in a rerun without faults."]
    case .other(let failure):
      sentences = ["A rerun without faults fails in another way:".quoting([failure.title])]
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
    let clause: (text: String, isGuess: Bool) = describe(last, in: failing)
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
    if confirmation == .occursWithout {
      sentences.append("With another timing, it also occurs without faults.")
      let text: String =
        "The failure needs no \(search.noun). Fault \(numbers[last]) may only shift the timing."
      cause = FailureCause(text, isConfirmed: false)
      pointers = []
      return
    }
    passing = [prefix.undecided, []].uniqued().compactMap {
      search.reruns?.rerun(RunVariant(faults: $0), next: [])?.log
    }
    if !isOnlyFault {
      sentences.append(
        enough.faults.count == 1
          ? "It still occurs with only fault \(numbers[last])."
          : "It occurs if the faults end with fault \(numbers[last]), but not if they end before it.")
    }
    let rest: String = companions(found, conditions, isConfirmed: confirmation == .confirmed)
    sentences.append(Self.sentence(on: confirmation))
    cause = FailureCause(
      "\(clause.text)\(rest).", faults: named.sorted().map { numbers[$0] },
      isConfirmed: confirmation == .confirmed && !clause.isGuess)
  }

  private static func sentence(on confirmation: CauseSearch.Confirmation) -> String {
    switch confirmation {
    case .confirmed: "It follows the fault under \(CauseSearch.timingCount) other timings too."
    case .untested: "The cause is a guess, because it was not tested under other timings."
    case .missingWith, .occursWithout:
      "The cause is a guess: under another timing the failure did not follow the fault, which may only shift the timing."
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
      doubtful.append(missingSync(before: earlier[0]) ?? clause(on: earlier[0]))
    } else {
      doubtful += earlier.reversed().map { "fault \(numbers[$0])" }
    }
    if !doubtful.isEmpty {
      sentences.append("These may contribute, or only affect the timing: \(doubtful.enumerated(limit: 5)).")
    }
    return text
  }

  /// Names what a fault changed, unless a rerun shows that being down is enough.
  private func describe(_ index: Int, in failing: RunVariant) -> (text: String, isGuess: Bool) {
    let change: FaultChange? = FaultChange(of: index, in: recording, output)
    guard let text = change?.clause ?? missingSync(before: index) else { return (clause(on: index), false) }
    var milder: RunVariant = failing
    (milder.keepsPower, milder.keepsContainers) = (change == nil, change != nil)
    let answer: CauseSearch.Answer = search.answer(milder)
    let isDowntimeEnough: Bool = answer == .same
    guard isDowntimeEnough || answer == .passes else { return (text, true) }
    let swap: String =
      change == nil ? "a power loss that discards no writes" : "a restart of the same container"
    sentences.append("It \(isDowntimeEnough ? "also occurs" : "disappears") with \(swap).")
    if isDowntimeEnough, change == nil {
      sentences.append("A reboot also resets memory, connections and monotonic clocks.")
    }
    if isDowntimeEnough { return (clause(on: index), false) }
    pointers += change?.advice ?? []
    // No rerun shows which of a disk's lost changes mattered.
    return (text, change == nil)
  }

  /// Lists first the faults that lost data or messages, and then the latest ones.
  private func guess(among open: [Int], _ reason: String) {
    let ranked: [Int] = harmful(among: open) + Array(open.reversed())
    named = Array(ranked.uniqued().prefix(Self.guessLimit))
    sentences.append(reason)
    if open.count > named.count {
      sentences.append("\(suspects.count.counted("fault")) had started before the failure.")
    }
    if let first = ranked.first, let clause = missingSync(before: first) {
      cause = FailureCause("\(clause).", faults: [numbers[first]], isConfirmed: false)
    }
  }

  // MARK: What a fault did

  /// The faults that lost unsynced data, then those during which most messages were lost. O(faults × lost messages).
  private func harmful(among candidates: [Int]) -> [Int] {
    let drops: [Instant] = recording.messages.compactMap { $0.dropped.first?.time }
    let ranks: [(Int, Int, Int)] = candidates.compactMap { index in
      let fault = faults[index]
      let lostData = losses(to: index).isEmpty ? 0 : missingSync(before: index) == nil ? 1 : 2
      let lostMessages = drops.count(where: { fault.overlaps($0...$0) })
      if lostData == 0, lostMessages == 0 { return nil }
      return (-lostData, -lostMessages, index)
    }
    return ranks.sorted(by: <).map { $0.2 }
  }

  /// What the disks of its victims lost when a fault started.
  private func losses(to index: Int) -> [(node: String, loss: NodeDisk.Loss)] {
    let fault = faults[index]
    guard fault.fault.endsNodes else { return [] }
    var found: [(node: String, loss: NodeDisk.Loss)] = []
    for disk in disks where fault.record.victims.contains(disk.name) {
      for loss in disk.losses where loss.count > 0 && fault.overlaps(loss.time...loss.time) {
        found.append((node: disk.name, loss: loss))
      }
    }
    return found
  }

  /// A clause on the fsync that would have saved data from a fault; nil if none was missing.
  private func missingSync(before index: Int) -> String? {
    for (node, loss) in losses(to: index) {
      guard let object = FileLoss.all(of: loss, output).compactMap({ $0.missingSync(at: loss.time) }).first
      else { continue }
      return
        "\(node) did not fsync \(object) before the power loss at \(loss.time.seconds) (fault \(numbers[index]))"
    }
    return nil
  }

  private func clause(on index: Int) -> String {
    let fault = faults[index]
    let effect = fault.record.effect(on: recording.nodes) ?? recording.label(of: fault)
    let (from, to) = (fault.start.seconds, fault.end?.seconds ?? "the end")
    let when = from == to ? "at \(from)" : "from \(from) to \(to)"
    return "\(effect) \(when) (fault \(numbers[index]))"
  }
}
