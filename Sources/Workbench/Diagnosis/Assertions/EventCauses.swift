import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// Explains what no client of Eddy's has seen: a failed assertion, command or service, or an anomaly of operations that
/// programs have written. Which message served which of them is not known, so the explanation only tells what came before.
struct EventCauses {
  private typealias Sentence = (time: Instant, text: String)
  /// A sentence on messages, and the `id`s of a few of them.
  private typealias Hindrance = (sentence: Sentence, messages: [Int])

  private let recording: Recording
  private let trials: Trials
  private let faults: [FaultInterval]
  private let numbers: [Int]
  private let marks: [RecordMark]

  /// The maximum number of faults, and of pairs of nodes, in sentences.
  private static let limit = (faults: 3, pairs: 2)

  init(_ recording: Recording, _ trials: Trials) {
    (self.recording, self.trials, marks) = (recording, trials, recording.recordMarks)
    (faults, numbers) = (recording.history.faults, recording.faultNumbers)
  }

  /// The anomaly with the circumstances of its first example. Those of the others would say the same.
  func explained(_ anomaly: Anomaly) -> Anomaly {
    var anomaly = anomaly
    let example = anomaly.examples[0]
    let prelude = example.sighting.flatMap { Prelude($0, marks, recording) }
    let span = AnomalyScope(example, recording.history)?.span
    guard let time = prelude?.failure.time ?? span?.upperBound else { return anomaly }
    let clues = prelude?.events.map { $0.time...$0.time } ?? [span].compactMap(\.self)
    let attribution = FaultAttribution(faults: faults, trials: trials, example: example, name: anomaly.name)
    let (named, finding) = examine(suspects(until: time, clues), attribution)
    let losses = hinderedMessages(by: named.map { faults[$0] }, until: time)
    var told: [Sentence] = named.compactMap { index in
      faults[index].sentence(concerning: recording.nodes, number: numbers[index]).map {
        (faults[index].start, $0)
      }
    }
    told += losses.map(\.sentence) + diskLosses(to: named.map { faults[$0] }, until: time)
    told += prelude?.eventSentences ?? []
    anomaly.examples[0].circumstances =
      told.sorted { $0.time < $1.time }.map(\.text) + (prelude?.commandSentences ?? [])
      + [finding].compactMap(\.self)
    anomaly.examples[0].messages = losses.flatMap(\.messages)
    return anomaly
  }

  /// The faults that had begun by a time: those first during which something was noticed, and of these the latest.
  private func suspects(until time: Instant, _ clues: [ClosedRange<Instant>]) -> [Int] {
    let earlier = faults.indices.reversed().filter {
      faults[$0].start <= time && faults[$0].record.isEffective
    }
    return (earlier.filter { clues.contains(where: faults[$0].overlaps) } + earlier).uniqued()
  }

  /// The faults to name, and a sentence on what reruns have shown.
  private func examine(_ suspects: [Int], _ attribution: FaultAttribution) -> (named: [Int], finding: String?)
  {
    guard !suspects.isEmpty else {
      return ([], faults.isEmpty ? nil : "No fault had started before the failure.")
    }
    let isNeeded = attribution.needsAnyFault
    if isNeeded == false { return ([], "This failure also occurs without faults.") }
    var findings = FaultAttribution.Findings(untested: suspects)
    if isNeeded == true, suspects.count == 1, faults[suspects[0]].fault != .givingUp {
      findings = FaultAttribution.Findings(needed: suspects)
    } else if isNeeded == true {
      // Each rerun takes as long as the run.
      findings = attribution.examine(suspects, stopsAtFirst: true)
    }
    if let fault = findings.needed.first {
      let without = suspects.count == 1 ? "faults" : "fault \(numbers[fault])"
      return ([fault], "The failure disappears in a rerun without \(without).")
    }
    let named = Array(suspects.prefix(Self.limit.faults))
    let rest =
      suspects.count > named.count
      ? " \(suspects.count.counted("fault")) had started before the failure." : ""
    let finding =
      isNeeded == nil
      ? "It is unknown whether the failure depends on a fault."
      : "The failure disappears in a rerun without faults. "
        + (findings.untested.isEmpty
          ? "Removing any single fault does not prevent it." : "It is unknown which faults it depends on.")
    return (named, finding + rest)
  }

  /// What some faults have lost, and what had to wait at a paused node. O(messages).
  private func hinderedMessages(by faults: [FaultInterval], until time: Instant) -> [Hindrance] {
    guard !faults.isEmpty else { return [] }
    let pauses = faults.filter { $0.fault == .pause }
    let lost = recording.messages.filter { message in
      message.received.isEmpty
        && message.dropped.contains { drop in
          drop.time <= time && faults.contains { $0.overlaps(drop.time...drop.time) }
        }
    }
    let held = recording.messages.filter { message in
      guard let arrival = message.received.first, arrival <= time, !Recording.isRoutine(message.type)
      else { return false }
      return pauses.contains {
        $0.overlaps(arrival...arrival) && arrival != $0.end && $0.record.victims.contains(message.destination)
      }
    }
    let paused = "reached a paused \(recording.nodeNoun)"
    return tell(lost) { $0 == 1 ? "was lost" : "were lost" } + tell(held) { _ in paused }
  }

  /// Sentences on some messages, for the pairs of nodes that have most of them.
  private func tell(_ messages: [MessageRecord], fate: (_ count: Int) -> String) -> [Hindrance] {
    let pairs = Dictionary(grouping: messages) { [$0.source, $0.destination].sorted() }
    return pairs.values.sorted { (-$0.count, $0[0].id) < (-$1.count, $1[0].id) }.prefix(Self.limit.pairs).map
    {
      // A message of a known protocol says most.
      let (first, named) = ($0[0], $0.first { !$0.type.hasPrefix("tcp") } ?? $0[0])
      let count = "\($0.count.counted("message")) between \(first.source) and \(first.destination)"
      let text =
        "Starting at \(first.sent.seconds), \(count) \(fate($0.count))\($0.count == 1 ? ":" : ". One of the messages was") "
        + "`\(named.type.visible(limit: 60))` to \(named.destination) (message \(named.id))."
      return ((first.end, text), ([named.id] + $0.prefix(3).map(\.id)).uniqued())
    }
  }

  /// What each disk lost at the one of some faults that took most.
  private func diskLosses(to faults: [FaultInterval], until time: Instant) -> [Sentence] {
    NodeDisk.all(in: recording.disks, of: recording.nodes).compactMap { disk in
      let losses = disk.losses.filter { loss in
        loss.time <= time && loss.count > 0 && faults.contains { $0.overlaps(loss.time...loss.time) }
      }
      guard let loss = losses.max(by: { $0.count < $1.count }) else { return nil }
      let link = loss.count == 1 ? "in" : "including changes to"
      let file = FileLoss.all(of: loss).first.map { ", \(link) \($0.line)" } ?? ""
      return (
        loss.time,
        "On \(disk.name), \(loss.phrase), and its disk lost \(loss.count.counted("change"))\(file)."
      )
    }
  }
}
