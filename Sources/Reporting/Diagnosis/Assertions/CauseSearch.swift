import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// Finds the faults and conditions that are enough for a failure, and says what the reruns have shown.
///
/// Faults are given by their indices in the history.
struct CauseSearch {
  struct Finding {
    /// The faults to describe.
    var faults: [Int] = []
    /// What the reruns have shown.
    var sentences: [String] = []
    var cause: FailureCause?
  }

  private let recording: Recording
  private let attribution: FaultAttribution
  private let output: OutputHints
  private let numbers: [Int]
  private let disks: [NodeDisk]
  /// The faults that had started before the failure.
  private let suspects: [Int]
  private var faults: [FaultInterval] { attribution.faults }

  /// Reruns keep the faults that the test causes itself.
  private var noun: String { faults.contains { $0.record.isByTest } ? "injected fault" : "fault" }

  /// The most faults that are tried alone before the bisection, and that are described without evidence.
  private static let limit = (favorites: 2, guesses: 3)
  private static let withoutAll = "The failure disappears in a rerun without faults."

  init(_ recording: Recording, _ attribution: FaultAttribution, _ output: OutputHints, until time: Instant) {
    self.recording = recording
    self.attribution = attribution
    self.output = output
    numbers = recording.faultNumbers
    disks = NodeDisk.all(in: recording.disks, of: recording.nodes)
    let all = attribution.faults
    suspects = all.indices.filter { all[$0].start <= time && all[$0].record.isEffective }
  }

  func run() -> Finding {
    let candidates = attribution.removable(suspects)
    if candidates.isEmpty {
      let sentences = faults.isEmpty || !suspects.isEmpty ? [] : ["No fault had started before the failure."]
      return Finding(
        faults: Array(suspects.suffix(Self.limit.guesses)), sentences: sentences,
        cause: attribution.trials.conditions.isEmpty ? nil : causeWithoutFaults())
    }
    guard let needsNoFault = attribution.occurs(in: RunVariant(faults: [])) else {
      return guess(among: suspects, ["It is unknown whether the failure depends on a fault."])
    }
    if needsNoFault {
      return Finding(sentences: ["This failure also occurs without \(noun)s."], cause: causeWithoutFaults())
    }
    let favorites = Array(harmful(among: candidates).prefix(Self.limit.favorites))
    let found = attribution.bisect(candidates, favorites: favorites)
    if found.deciding.isEmpty {
      return guess(among: found.undecided, [Self.withoutAll, "It is unknown which faults it depends on."])
    }
    return finding(of: found, candidateCount: candidates.count)
  }

  private func finding(of found: Bisection, candidateCount: Int) -> Finding {
    var sentences = [Self.withoutAll]
    var variant = RunVariant(faults: found.deciding + found.undecided)
    let enough: [Int] = variant.faults.sorted()
    let last: Int = found.deciding[0]
    let earlier: [Int] = enough.filter { $0 != last }
    // Leaving out an earlier fault shifts everything after it, so that the last fault may miss its moment. In a large set,
    // only the last one is known to do more than that.
    let isSmall = enough.count <= 2
    let described: [Int] = isSmall || found.undecided.isEmpty ? enough : [last]
    var rest = ""
    if enough.count < candidateCount, described == enough {
      sentences.append("It still occurs with only \(names(of: enough)).")
    }
    if found.undecided.isEmpty {
      if let needed = conditions(for: variant)?.deciding, !needed.isEmpty {
        rest = ", together with \(words(ofConditions: needed))"
      }
    }
    if !isSmall || !found.undecided.isEmpty {
      sentences.append(
        "It occurs if the faults end with fault \(numbers[last]), but not if they end before it.")
      sentences.append(
        "Earlier faults may contribute, or only affect the timing: \(names(of: Array(earlier.reversed()))).")
    }
    var blamesDisk = described.contains { missingSync(before: $0) != nil }
    variant.keepsPower = true
    if blamesDisk, let isCrashEnough = attribution.occurs(in: variant) {
      blamesDisk = !isCrashEnough
      sentences.append(
        "It \(isCrashEnough ? "also occurs" : "disappears") with a crash instead of a power loss.")
    }
    func describe(_ index: Int) -> String {
      (blamesDisk ? missingSync(before: index) : nil) ?? clause(on: index)
    }
    var text: String = describe(last)
    if isSmall, let first = earlier.first {
      text =
        found.undecided.isEmpty
        ? "\(describe(first)), and \(text)" : "\(text). Before that, \(describe(first))"
    } else if described.count > 1 {
      text += ", following \(names(of: earlier))"
      if blamesDisk, missingSync(before: last) == nil,
        let loss = earlier.last(where: { missingSync(before: $0) != nil })
      {
        rest += ". Before that, \(describe(loss))"
      }
    }
    // No rerun shows which of the lost changes mattered.
    let cause = FailureCause(
      "\(text)\(rest).", faults: described.map { numbers[$0] }, isConfirmed: !blamesDisk)
    return Finding(faults: Array(described.reversed()), sentences: sentences, cause: cause)
  }

  /// Lists first the faults that lost data or messages, and then the latest ones.
  private func guess(among open: [Int], _ sentences: [String]) -> Finding {
    let ranked: [Int] = harmful(among: open) + Array(open.reversed())
    var finding = Finding(faults: Array(ranked.uniqued().prefix(Self.limit.guesses)), sentences: sentences)
    if open.count > finding.faults.count {
      finding.sentences.append("\(suspects.count.counted("fault")) had started before the failure.")
    }
    if let first = ranked.first, let clause = missingSync(before: first) {
      finding.cause = FailureCause("\(clause).", faults: [numbers[first]], isConfirmed: false)
    }
    return finding
  }

  // MARK: Conditions

  /// The conditions that a failing variant needs; nil if it is not known whether it needs any.
  private func conditions(for variant: RunVariant) -> Bisection? {
    let all = Array(attribution.trials.conditions.indices)
    func fails(with kept: [Int]) -> Bool? {
      var changed = variant
      changed.removedConditions = Set(all).subtracting(kept)
      return all.isEmpty ? true : attribution.occurs(in: changed)
    }
    guard let needsNone = fails(with: []) else { return nil }
    return Bisection(needsNone ? [] : all, fails: fails)
  }

  private func causeWithoutFaults() -> FailureCause {
    let search = conditions(for: RunVariant(faults: []))
    guard let found = search, found.undecided.isEmpty else {
      let open: [Int] =
        search.map { $0.deciding + $0.undecided } ?? Array(attribution.trials.conditions.indices)
      return FailureCause(
        "The failure needs no \(noun), but may need \(words(ofConditions: open, conjunction: "or")).",
        isConfirmed: false)
    }
    let needed = found.deciding.isEmpty ? "" : ", only \(words(ofConditions: found.deciding))"
    return FailureCause("The failure needs no \(noun)\(needed).", isConfirmed: true)
  }

  private func words(ofConditions indices: [Int], conjunction: String = "and") -> String {
    let words: [String] = indices.sorted().map { attribution.trials.conditions[$0] }
    return words.enumerated(limit: .max, conjunction: conjunction)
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

  private func names(of indices: [Int]) -> String {
    let names: [String] = indices.map { "fault \(numbers[$0])" }
    return names.enumerated(limit: 5)
  }
}
