import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
public import EddyVerdicts
import EddyWire

extension Results {
  /// The same results, with circumstances added to each example of an anomaly: the faults that caused it, the fate of the
  /// messages that carried a lost value, what services and their users did, what nodes could know, and what their disks lost. Of a run that
  /// is not valid they also have the likely cause, such as a deadlock or an exception in a node's log.
  ///
  /// A checker knows only the history; this step adds the network. It does not change the verdict.
  ///
  /// - Complexity: O(n log n) in the events of the run.
  public func explained(by recording: Recording) -> Results {
    explained(by: recording, reruns: nil)
  }

  /// - Parameters:
  ///   - reruns: With them, a fault or a loss is named only if the anomaly does not occur without it.
  ///   - mistakes: Sentences on breaches of the protocol that kept replies from their clients.
  ///   - known: The entries for known failures, which are explained only if a command has no others.
  package func explained(
    by recording: Recording, reruns: (any Reruns)?, mistakes: [String] = [], known: [String] = []
  ) -> Results {
    let own = anomalies.isEmpty ? nil : EventCauses(recording)
    func search(for anomaly: Anomaly, of value: RawJSON? = nil) -> CauseSearch {
      CauseSearch(
        faults: recording.history.faults, reruns: reruns, signature: anomaly.signatures[0],
        originals: signatures,
        value: value
      ).choosing(among: anomaly.examples.flatMap(\.signatures).uniqued().filter { !$0.isKnown(among: known) })
    }
    if clients == nil {
      let results: Results = mapAnomalies { (anomaly: Anomaly) -> Anomaly in
        guard let own, anomaly.category != .raft, anomaly.category != .suite else { return anomaly }
        return own.explained(anomaly, by: search(for: anomaly))
      }
      return results.withObviousCauses(in: recording, mistakes: mistakes)
    }
    // A finding on Raft is its own explanation. Guesses from the pattern of messages would only distract from it.
    if anomalies.first?.category == .raft { return withObviousCauses(in: recording, mistakes: mistakes) }
    let raft = RaftChecker(recording.raft, recording.history, RaftLabOptions(), disks: recording.disks)
    var explainer = Explainer(recording, anomalies, followsKeys: true)
    var faults = FaultCauses(recording)
    var headline: String?
    var results = mapAnomalies { anomaly in
      if let own, anomaly.examples[0].sighting != nil {
        return own.explained(anomaly, by: search(for: anomaly))
      }
      let explained = anomaly.examples.map {
        example -> (example: Anomaly.Example, account: AnomalyExplanation) in
        guard let scope = AnomalyScope(example, recording.history) else {
          return (example, AnomalyExplanation())
        }
        var account = explainer.account(of: example, anomaly.category)
        faults.add(
          to: &account, of: explainer.values(of: example, anomaly.category),
          search(for: anomaly, of: example.value), scope)
        var example = example
        example.circumstances = [raft.deposedLeader(in: example)].compactMap(\.self) + account.sentences
        example.messages = (example.messages + account.messages).uniqued()
        (example.blamesFaults, example.relevantFaults) = (account.blamesFaults, account.relevantFaults)
        return (example, account)
      }
      // Readers stop at the first example.
      let ordered = explained.enumerated().sorted {
        (-$0.element.account.weight, $0.offset) < (-$1.element.account.weight, $1.offset)
      }.map(\.element)
      if anomaly.name == anomalies[0].name || headline == nil && ordered[0].account.isConfirmed {
        headline = ordered[0].account.headline ?? headline
      }
      var anomaly = anomaly
      anomaly.examples = ordered.map(\.example)
      if !anomaly.examples[0].blamesFaults,
        recording.history.faults.isEmpty || faults.needsNoFault(anomaly.name)
      {
        // The messages say more than a guess about conditions would.
        anomaly.examples[0].cause =
          search(for: anomaly).causeAmongDelays()
          ?? search(for: anomaly).causeAmongConditions().flatMap { $0.isConfirmed ? $0 : nil }
      } else if let race = ThreadRace(
        search(for: anomaly), in: RunVariant(ofFaults: recording.history.faults.count))
      {
        anomaly.examples[0].circumstances.append(race.cause.sentence)
      }
      return anomaly
    }
    results.likelyCauses = likelyCauses(
      in: recording, mistakes: mistakes, headline: headline,
      needsNoFault: anomalies.first.map { faults.needsNoFault($0.name) } ?? false
    ) { explainer.calls }
    return results
  }

  /// The results with breaches of the protocol and an uncaught exception as their likely causes.
  package func withObviousCauses(in recording: Recording, mistakes: [String]) -> Results {
    var results = self
    // The fault of a suite causes exceptions in correct programs too.
    let isExpected: Bool = recording.testRecord.hasPasses && anomalies.allSatisfy { $0.category == .suite }
    let exception: String? = recording.exception.flatMap {
      $0.isUncaught && !$0.isBeforeRestart && !isExpected ? $0.sentence : nil
    }
    results.likelyCauses = (mistakes + [exception].compactMap(\.self)).map { .init($0, operations: []) }
    return results
  }

  /// The causes of the anomalies, as far as the messages tell, the first one first.
  package func causes(by recording: Recording) -> [AnomalyCause] {
    guard clients != nil, anomalies.first?.category != .raft else { return [] }
    var explainer = Explainer(recording, anomalies, followsKeys: false)
    return anomalies.flatMap { anomaly in
      anomaly.examples.filter { AnomalyScope($0, recording.history) != nil }
        .flatMap { explainer.account(of: $0, anomaly.category).causes }
    }.uniqued()
  }
}

/// Finds what the messages of a run tell of its anomalies.
private struct Explainer {
  private let recording: Recording
  private let anomalies: [Anomaly]
  private let followsKeys: Bool
  private lazy var deliveries = ValueDeliveries(
    recording,
    of: anomalies.flatMap { anomaly in anomaly.examples.flatMap { values(of: $0, anomaly.category) } })
  private lazy var trace = Trace(recording)
  private lazy var knowledge = CausalKnowledge(trace)
  private lazy var store = ServiceCauses(trace)
  private(set) lazy var calls = RemoteCalls(recording)
  private lazy var hasOldAnswers = recording.messages.contains(where: \.isFromOldState)
  /// Of the sums that are wrong: whether the first is explained; nil before it.
  private var isSumExplained: Bool?

  /// - Parameter followsKeys: Whether to follow the values of keys, which takes too long for each step of shrinking.
  init(_ recording: Recording, _ anomalies: [Anomaly], followsKeys: Bool) {
    (self.recording, self.anomalies, self.followsKeys) = (recording, anomalies, followsKeys)
  }

  func values(of example: Anomaly.Example, _ category: AnomalyCategory) -> [LostValue] {
    example.value != nil || followsKeys && category.missesValues
      ? LostValue.all(in: example, recording.history, messages: recording.messages) : []
  }

  /// The anomalies that do not come from what a node did not know.
  private static let local: Set<AnomalyCategory> = [.unavailable, .impossibleSum, .malformed, .fabricated]

  mutating func account(of example: Anomaly.Example, _ category: AnomalyCategory) -> AnomalyExplanation {
    if let timeout = mistakenTimeout(in: example, category) { return timeout }
    let trails: [AnomalyExplanation] = values(of: example, category).map { deliveries.account(of: $0) }
    let trail: AnomalyExplanation =
      trails.first { $0.headline != nil } ?? trails.first { !$0.isEmpty } ?? trails.first
      ?? AnomalyExplanation()
    var account: AnomalyExplanation = trail
    if account.causes == [.unsent], let add = example.operations.min() {
      tellPendingCall(during: add, to: &account)
    }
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
    guard account.isEmpty || example.value == nil && !example.concernsWholeRun, recording.hasAllMessages,
      !Self.local.contains(category)
    else { return account }
    account = knowledge.account(of: example)
    if !trail.isEmpty {
      // No retry would help a node that answers without asking the others.
      let headline: String? =
        category.needsFinalReads ? trail.headline ?? account.headline : account.headline ?? trail.headline
      account = trail
      account.headline = headline
    }
    // Ids need no coordination, and neither do the weakest models of transactions.
    let needsNone = [.interleaved, .dirtyRead, .duplicated].contains(category)
    if needsNone { account.headline = nil }
    if account.headline == nil, !example.concernsWholeRun {
      store.tellRetries(during: example.operations[0], to: &account)
    }
    return account
  }

  /// By how much a read exceeds the sum of all adds; nil if it does not, or if there are decrements, whose loss would do the same.
  private func excess(of read: Int) -> Int? {
    let amounts = recording.history.entries(of: "add", .invoke).map { $0.value?.integer ?? 0 }
    let excess = (recording.history[read].value?.integer ?? 0) &- amounts.reduce(0, &+)
    return excess > 0 && amounts.allSatisfy { $0 >= 0 } ? excess : nil
  }

  /// Whether a final read of a counter that only grows is below the sum of the acknowledged adds.
  private func lacksAdds(_ read: Int) -> Bool {
    let amounts: [Int] = recording.history.entries(of: "add", .ok).map { $0.value?.integer ?? 0 }
    return amounts.allSatisfy { $0 >= 0 }
      && recording.history[read].value?.integer ?? 0 < amounts.reduce(0, &+)
  }

  /// Adds a call that a node was waiting for when it was given a value that it never passed on.
  private mutating func tellPendingCall(during add: Int, to account: inout AnomalyExplanation) {
    let add = recording.history[add]
    guard let node = add.node, add.time > .zero,
      let call = calls.made(by: node, during: .zero...add.time).last(where: {
        $0.end.map { $0 > add.time } ?? false
      }),
      let end = call.end, let reply = call.reply
    else { return }
    let sentence =
      """
      When \(node) received the value, it was waiting for the reply to \(call.words), which arrived \
      at \(end.seconds).
      """
    account.sentences.append(sentence)
    account.messages += [call.request.id, reply.id]
    account.headline = account.headline.map { "\($0) \(sentence)" }
  }

  private mutating func mistakenTimeout(in example: Anomaly.Example, _ category: AnomalyCategory)
    -> AnomalyExplanation?
  {
    let history = recording.history
    let cited = example.operations.filter { history.indices.contains($0) && history.outline(of: $0).isClient }
    let isSum = category.isAboutSum
    let hasFailure =
      !Self.local.contains(category) && cited.contains { history.outline(of: $0).kind == .fail }
    guard isSum ? isSumExplained == nil : hasFailure || category == .duplicated else { return nil }
    let timeouts = MistakenTimeouts(recording, calls)
    var account = timeouts.falseFailure(among: cited)
    // A repeated add cannot make a sum too low.
    let isTooLow: Bool = category == .wrongSum && cited.first.map(lacksAdds) == true
    if account.isEmpty, isSum && !isTooLow || category == .duplicated {
      account = timeouts.repetition(among: isSum ? history.entries(of: "add", .ok).map(\.index) : cited)
    }
    if account.isEmpty, category == .wrongSum, let read = cited.first, let node = history[read].node,
      let excess = excess(of: read)
    {
      account = timeouts.lostAnswer(of: node, excess: excess)
    }
    guard !account.isEmpty else { return nil }
    if isSum { isSumExplained = true }
    return account
  }
}

/// The time and the nodes that an example of an anomaly concerns.
struct AnomalyScope {
  let span: ClosedRange<Instant>
  /// The distinct nodes of the operations, in the order of time; empty if the whole cluster is concerned.
  let nodes: [String]
  /// The node of the most relevant operation; for a lost value, the node whose read missed it.
  let reader: String?
  /// The node of the earliest operation; for a lost value, the node that was given it.
  let origin: String?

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
    origin = inOrder.first
  }
}

extension FaultInterval {
  /// A sentence about the fault's effect on the first of these nodes that it concerned, or on the cluster if
  /// `nodes` is empty; nil if it had none.
  func sentence(concerning nodes: [String], number: Int) -> String? {
    guard let what = record.effect(on: nodes) else { return nil }
    let (from, to) = (start.seconds, end?.seconds ?? "the end")
    let when = from == to ? "At \(from)" : "From \(from) to \(to)"
    // The number shares the parentheses of a detail such as "(killed)".
    let head = what.hasSuffix(")") ? "\(what.dropLast()), " : "\(what) ("
    return "\(when), \(head)fault \(number))."
  }
}

/// A kind of cause of an anomaly. Two runs that fail in the same way may do so for different causes.
package enum AnomalyCause {
  case oldAnswer, lostUpdate, ignoredRefusal, lostMessage, overtaken, mistakenTimeout
  /// A value that no message contained, that reached other nodes only, or that arrived all the same.
  case unsent, undelivered, forgotten
}

/// An explanation of an anomaly from the messages of its run.
struct AnomalyExplanation {
  /// The causes that the sentences state, the first one first.
  var causes: [AnomalyCause] = []
  var sentences: [String] = []
  /// The `id`s of the messages that the sentences are about.
  var messages: [Int] = []
  /// The `id`s of messages that would have told a node what it did not know, had they arrived.
  var losses: [Int] = []

  /// The mistake of the nodes that the sentences show, for the top of a report; nil if they show none.
  var headline: String?
  /// Whether a repetition of the run, or a change that a disk lost, has confirmed the cause.
  var isConfirmed = false
  /// Whether it follows a value of a key, which a rerun cannot tell from other values with the same anomaly.
  var isOfOneKey = false
  /// Whether the sentences name faults as a cause.
  var blamesFaults = false
  var relevantFaults: [Int]?

  var isEmpty: Bool { sentences.isEmpty && headline == nil }

  /// Greater if it explains more.
  var weight: Int { (headline == nil ? 0 : 2) + (isConfirmed ? 1 : 0) }
}
