import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// Explains what no client of Eddy's has seen: a failed assertion, command or service, or an anomaly of operations that
/// programs have written. Which message served which of them is not known, so the explanation only tells what came before.
final class EventCauses {
  private typealias Sentence = (time: Instant, text: String)
  /// A sentence on messages, and the `id`s of a few of them.
  private typealias Hindrance = (sentence: Sentence, messages: [Int])

  private let recording: Recording
  private let faults: [FaultInterval]
  private let marks: [RecordMark]

  /// The maximum number of pairs of nodes in sentences.
  private static let pairLimit = 2
  private static let actionLimit = 4

  init(_ recording: Recording) {
    (self.recording, marks) = (recording, recording.recordMarks)
    faults = recording.history.faults
  }

  /// The anomaly with the circumstances of the failure that the search is for.
  func explained(_ anomaly: Anomaly, by search: CauseSearch) -> Anomaly {
    var anomaly = anomaly
    let example = anomaly.examples.first { $0.signatures.contains(search.signature) } ?? anomaly.examples[0]
    let prelude = example.sighting.flatMap { Prelude($0, marks, recording) }
    let span = AnomalyScope(example, recording.history)?.span
    guard let time = prelude?.failure.time ?? span?.upperBound else { return anomaly }
    let output = OutputHints(failure: example.explanation, logs: recording.logs)
    let values: [LostValue] =
      LostValue.all(in: example, recording.history)
      + LostValue.all(at: prelude?.failure.entry, time: time, recording)
    let all: [Trail] = Trail.all(of: values, in: recording)
    // Earlier lines may name IDs that are not lost.
    let trails: [Trail] = all.filter { $0.value.context == all[0].value.context }
    let sought: [LostValue] = (values.filter { $0.written != nil } + trails.map(\.value)).uniqued()
    let finding = CauseFinding(recording, search, output, values: sought, until: time)
    // Of several lost IDs, the deciding fault may explain only one.
    let nearest: Trail? = finding.start.flatMap { start in
      trails.min { $0.distance(to: start) < $1.distance(to: start) }
    }
    let trail: AnomalyExplanation =
      (nearest ?? trails.first)?.account(around: finding.start) ?? AnomalyExplanation()
    let disk: [String] = (finding.disk?.sentences ?? []) + (finding.disk?.findings ?? [])
    let isOfDisk: Bool = finding.disk?.culprit != nil
    let named: [Int] = finding.named
    anomaly.examples[0].cause =
      anomaly.signatures.count > 1 ? finding.cause?.limited(to: search.signature) : finding.cause
    let losses = hinderedMessages(by: named.map { faults[$0] }, until: time)
    var effects: [Sentence] =
      losses.map(\.sentence) + (prelude?.eventSentences ?? [])
    effects += actions(until: time)
    let timeline: [String] = finding.periods + effects.sorted { $0.time < $1.time }.map(\.text)
    let waits = recording.waits(at: prelude?.failure)
    let parts: [[String]] = [
      finding.simulationHint, isOfDisk ? disk : [], waits.sentences, trail.sentences, finding.pointers,
      timeline,
      prelude?.commandSentences ?? [],
      isOfDisk ? [] : disk, finding.sentences,
    ]
    anomaly.examples[0].circumstances = Array(parts.joined())
    anomaly.examples[0].relevantFaults = finding.relevantFaults
    anomaly.examples[0].messages = (waits.messages + trail.messages + losses.flatMap(\.messages)).uniqued()
    return anomaly
  }

  /// The test's last calls of eddy-ctl.
  private func actions(until time: Instant) -> [Sentence] {
    var sentences: [Sentence] = []
    for observation in recording.testRecord.observations where observation.time <= time {
      guard let line = observation.action else { continue }
      let text = "At \(observation.time.seconds), the test ran `\(line.visible(limit: 120))`."
      sentences.append((time: observation.time, text: text))
    }
    return Array(sentences.suffix(Self.actionLimit))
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
    return pairs.values.sorted { (-$0.count, $0[0].id) < (-$1.count, $1[0].id) }.prefix(Self.pairLimit).map {
      // A message of a known protocol says most.
      let (first, named) = ($0[0], $0.first { !$0.type.hasPrefix("tcp") } ?? $0[0])
      let count = "\($0.count.counted("message")) between \(first.source) and \(first.destination)"
      let text =
        "Starting at \(first.sent.seconds), \(count) \(fate($0.count))\($0.count == 1 ? ":" : ". One of the messages was") "
        + "`\(named.type.visible(limit: 60))` to \(named.destination) (message \(named.id))."
      return ((first.end, text), ([named.id] + $0.prefix(3).map(\.id)).uniqued())
    }
  }
}
