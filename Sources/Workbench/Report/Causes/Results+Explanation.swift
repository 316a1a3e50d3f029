import EddyHistory
import EddyNetwork
import EddyTiming
public import EddyVerdicts
import EddyWire

extension Results {
  /// The same results, with circumstances added to each example of an anomaly: the faults that caused it, the fate of the
  /// messages that carried a lost value, what services and their users did, and what nodes could know.
  ///
  /// A checker knows only the history; this step adds the network. It does not change the verdict.
  ///
  /// - Complexity: O(n log n) in the events of the run.
  public func explained(by recording: Recording) -> Results {
    explained(by: recording, trials: Trials(withoutFaults: { _ in nil }, delivering: { _ in nil }))
  }

  /// - Parameter trials: Repetitions of the run. A fault or a loss is named only if the anomaly does not occur without it.
  package func explained(by recording: Recording, trials: Trials) -> Results {
    guard !anomalies.isEmpty else { return self }
    var explainer = Explainer(recording, anomalies.flatMap(\.examples))
    var faults = FaultCauses(recording, trials)
    return mapExamples { example, name in
      guard let scope = AnomalyScope(example, recording.history) else { return example }
      var account = explainer.account(of: example)
      faults.add(to: &account, of: example, name, scope)
      var example = example
      example.circumstances = account.sentences
      example.messages = account.messages
      return example
    }
  }

  /// The causes of the anomalies, as far as the messages tell, the first one first.
  package func causes(by recording: Recording) -> [AnomalyCause] {
    let examples = anomalies.flatMap(\.examples)
    var explainer = Explainer(recording, examples)
    return examples.filter { AnomalyScope($0, recording.history) != nil }
      .flatMap { explainer.account(of: $0).causes }.uniqued()
  }
}

/// Repetitions of a run with a change. Each returns nil if its results are not known.
package struct Trials {
  /// Returns the results without the faults with these numbers.
  package var withoutFaults: (Set<Int>) -> Results?
  /// Returns the results with these messages delivered, which were lost.
  package var delivering: (Set<Int>) -> Results?

  package init(
    withoutFaults: @escaping (Set<Int>) -> Results?, delivering: @escaping (Set<Int>) -> Results?
  ) {
    self.withoutFaults = withoutFaults
    self.delivering = delivering
  }
}

/// Finds what the messages of a run tell of its anomalies.
private struct Explainer {
  private let recording: Recording
  private var deliveries: ValueDeliveries
  private lazy var trace = Trace(recording)
  private lazy var knowledge = CausalKnowledge(trace)
  private lazy var store = ServiceCauses(trace)
  private let hasOldAnswers: Bool
  /// Of the sums that are wrong: whether the first is explained; nil before it.
  private var isSumExplained: Bool?

  init(_ recording: Recording, _ examples: [Anomaly.Example]) {
    self.recording = recording
    hasOldAnswers = recording.messages.contains(where: \.isFromOldState)
    deliveries = ValueDeliveries(recording)
    for example in examples {
      if let scope = AnomalyScope(example, recording.history) { deliveries.track(example.value, scope) }
    }
    deliveries.readMessages()
  }

  mutating func account(of example: Anomaly.Example) -> AnomalyAccount {
    var account = deliveries.account(of: example.value)
    if example.concernsWholeRun {
      account = store.account(ofSum: example.operations[0], isFirst: isSumExplained == nil)
      isSumExplained = isSumExplained ?? !account.isEmpty
      if isSumExplained == true { return account }
    } else if hasOldAnswers {
      for operation in example.operations {
        let old = store.account(of: operation)
        if !old.isEmpty { return old }
      }
    }
    // Only a record of all messages shows what a node could not know.
    return account.isEmpty && recording.hasAllMessages ? knowledge.account(of: example) : account
  }
}

/// The time and the nodes that an example of an anomaly concerns.
struct AnomalyScope {
  let span: ClosedRange<Instant>
  /// The distinct nodes of the operations, in the order of time; empty if the whole cluster is concerned.
  let nodes: [String]
  /// The node of the most relevant operation; for a lost value, the node whose read missed it.
  let reader: String?

  /// Nil if the example cites no entry of the history.
  init?(_ example: Anomaly.Example, _ history: History) {
    let indices = example.operations.filter(history.indices.contains)
    let entries = indices.map { history[$0] }
    let times = entries.flatMap { [$0.time, history.invocation(of: $0)?.time ?? $0.time] }
    guard let first = times.min(), let last = times.max() else { return nil }
    span = example.concernsWholeRun ? min(.zero, last)...last : first...last
    let inOrder = entries.sorted { $0.index < $1.index }.compactMap(\.node)
    nodes = example.concernsWholeRun ? [] : inOrder.uniqued()
    reader = entries[0].node
  }
}

extension FaultInterval {
  /// A sentence about the fault's effect on the first of these nodes that it concerned, or on the cluster if
  /// `nodes` is empty; nil if it had none.
  func sentence(concerning nodes: [String], number: Int) -> String? {
    guard let what = record.effect(on: nodes) else { return nil }
    return "From \(start.seconds) to \(end.map(\.seconds) ?? "the end") \(what), fault \(number)."
  }
}

/// A kind of cause of an anomaly. Two runs that fail in the same way may do so for different causes.
package enum AnomalyCause {
  case oldAnswer, lostUpdate, ignoredRefusal, lostMessage
  /// A value that no message contained, that reached other nodes only, or that arrived all the same.
  case unsent, undelivered, forgotten
}

/// An explanation of an anomaly from the messages of its run.
struct AnomalyAccount {
  /// The causes that the sentences state, the first one first.
  var causes: [AnomalyCause] = []
  var sentences: [String] = []
  /// The `id`s of the messages that the sentences are about.
  var messages: [Int] = []
  /// The `id`s of messages that would have told a node what it did not know, had they arrived.
  var losses: [Int] = []

  var isEmpty: Bool { sentences.isEmpty }
}
