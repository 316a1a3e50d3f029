package import EddyHistory
package import EddyTiming
public import EddyWire

/// One kind of violation: its name, how often it occurred, an explanation and a few examples.
///
/// Two thousand lost values are one anomaly with a count of 2,000, not two thousand anomalies.
public struct Anomaly: Sendable {
  /// One occurrence, with the entries of the history that prove it.
  public struct Example: Sendable {
    /// What happened, to which value, observed by which operation; then the proof, if it takes several steps.
    public var explanation: String {
      get { ([claim] + steps).joined(separator: " ").continued(with: remarks) }
      set { replaceText(with: newValue) }
    }
    /// Indices of the history's entries that prove it: their operations contradict each other without the rest of the
    /// history. The first is the wrong answer.
    public var operations: [Int]
    /// Those of ``operations`` that only bear witness to the others. What their nodes could know is no cause.
    package var witnesses: Set<Int> = []
    /// The value concerned, if messages between nodes may carry it.
    public var value: RawJSON?
    /// The key concerned, if the operations access others too.
    package var key: JSONValue?
    /// Whether every earlier operation and fault is relevant, as for a counter's sum.
    public var concernsWholeRun = false
    /// Sentences about relevant faults and messages; see `Results.explained(by:)` of EddyDiagnosis.
    public var circumstances: [String] = []
    /// Whether the circumstances name faults as a cause.
    package var blamesFaults = false
    /// The numbers of the faults that reruns have not shown to be irrelevant; nil if they have cleared none.
    package var relevantFaults: [Int]?
    /// What brought it about; nil if that is not known, or if the run has nothing to blame.
    package var cause: FailureCause?
    /// The `id`s of the messages that the circumstances are about.
    public var messages: [Int] = []
    /// A picture of what happened; nil if there is none.
    package var figure: Figure?
    /// Where and when it was seen, if no operation shows it: a failed assertion, command or service.
    package var sighting: Sighting?
    /// Where and when a node's Raft state showed it.
    package var moment: Moment?
    /// The failures at its ``sighting``.
    package var signatures: [FailureSignature] = []
    private var claim: String
    /// The steps of the proof.
    private(set) var steps: [String] = []
    /// The sentences after the claim and its proof.
    package var remarks: [String] = []

    /// An occurrence in words.
    public init(_ explanation: String, operations: [Int], value: RawJSON? = nil) {
      claim = explanation
      self.operations = operations
      self.value = value
    }

    /// An occurrence whose proof takes several steps of a sentence or two. Console and page number them.
    package init(_ claim: String, steps: [String], operations: [Int]) {
      self.init(claim, operations: operations)
      self.steps = steps
    }

    /// The explanation, split at the steps of its proof.
    package var parts: (claim: String, steps: [String], rest: String) {
      if steps.isEmpty { return (explanation, [], "") }
      return (claim, steps, "".continued(with: remarks))
    }

    /// Takes the text of a custom checker. The steps stay numbered if it has only changed the sentences around them.
    private mutating func replaceText(with text: String) {
      if !steps.isEmpty, let range = text.firstRange(of: " " + steps.joined(separator: " ")) {
        claim = String(text[..<range.lowerBound])
        remarks = [String(text[range.upperBound...].dropFirst())]
        if explanation == text { return }
      }
      claim = text
      steps = []
      remarks = []
    }

    /// The explanation and the circumstances.
    package var text: String { explanation.continued(with: circumstances) }
  }

  /// A time on the history's clock, and the index of a node.
  package struct Moment: Sendable, Hashable {
    package let time: Instant
    package let node: Int
    /// The index of the Raft state change that broke the rule. Without latency, many changes have the same time.
    package let change: Int?

    package init(time: Instant, node: Int, change: Int? = nil) {
      self.time = time
      self.node = node
      self.change = change
    }

    /// Nil if a field is missing or out of range.
    init?(_ json: JSONValue) {
      guard let nanoseconds = json["time"]?.integer, let time = try? Instant(recorded: nanoseconds),
        let node = json["node"]?.integer
      else { return nil }
      self.init(time: time, node: node, change: json["change"]?.integer)
    }

    var json: JSONValue {
      var object: JSONObject = ["time": JSONValue(time.nanoseconds), "node": JSONValue(node)]
      object["change"] = change.map { JSONValue($0) }
      return .object(object)
    }
  }

  /// The place of an example among the entries of a `TestRecord`.
  package enum Sighting: Sendable, Equatable {
    case observation(Int)
    case command(Int)
    case endedService(Int)
  }

  /// A short name, such as `lost` or `duplicated`.
  public var name: String
  package var category: AnomalyCategory
  /// The number of occurrences.
  public var count: Int
  /// A sentence or two about all occurrences; the example's explanation if there is only one.
  public var explanation: String
  /// The first few occurrences, at least one.
  public var examples: [Example]
  /// The failures for whose examples there was no room.
  var furtherSignatures: [FailureSignature] = []

  /// An anomaly that occurred once.
  public init(_ name: String, _ explanation: String, operations: [Int]) {
    self.init(name, count: 1, explanation, examples: [Example(explanation, operations: operations)])
  }

  /// An anomaly that occurred `count` times. There is at least one example and at most `count`.
  public init(_ name: String, count: Int, _ explanation: String, examples: [Example]) {
    self.init(name, AnomalyCategory(ofCustomAnomaly: name), count: count, explanation, examples: examples)
  }

  package init(
    _ name: String, _ category: AnomalyCategory, count: Int, _ explanation: String, examples: [Example]
  ) {
    precondition(!examples.isEmpty && count >= examples.count, "an anomaly has 1 to count examples")
    self.name = name
    self.category = category
    self.count = count
    self.explanation = explanation
    self.examples = examples
  }

  /// Indices of the history's entries that prove the first example.
  public var operations: [Int] { examples[0].operations }

  /// The anomaly as in `results.json`.
  public var json: JSONValue {
    [
      "name": .string(name), "count": JSONValue(count), "explanation": .string(explanation),
      "operations": Self.json(operations), "examples": .array(examples.map(Self.json)),
    ]
  }

  private static func json(_ example: Example) -> JSONValue {
    var object: JSONObject = [
      "explanation": .string(example.explanation), "operations": json(example.operations),
    ]
    if !example.circumstances.isEmpty {
      object["circumstances"] = .array(example.circumstances.map { .string($0) })
    }
    if !example.messages.isEmpty { object["messages"] = json(example.messages) }
    if example.blamesFaults { object["blames-faults"] = true }
    object["relevant-faults"] = example.relevantFaults.map { json($0) }
    object["cause"] = example.cause?.json
    object["moment"] = example.moment?.json
    return .object(object)
  }

  private static func json(_ operations: [Int]) -> JSONValue {
    .array(operations.map { JSONValue($0) })
  }
}

extension Anomaly {
  /// The maximum number of operations that an example cites: enough to show a pattern, few enough to read.
  package static let operationLimit = 8
  /// The maximum number of examples of one anomaly.
  package static let exampleLimit = 3

  /// One anomaly for these findings; an empty array if there are no findings.
  ///
  /// - Parameter diagnosis: The explanation of the anomaly if there is more than one finding.
  package static func group<Finding>(
    _ name: String, _ category: AnomalyCategory, _ findings: [Finding],
    _ diagnosis: @autoclosure () -> String,
    explain: (Finding) -> Example
  ) -> [Anomaly] {
    guard !findings.isEmpty else { return [] }
    let examples = findings.prefix(exampleLimit).map(explain)
    return [
      Anomaly(
        name, category, count: findings.count, findings.count == 1 ? examples[0].explanation : diagnosis(),
        examples: examples)
    ]
  }

  /// The anomaly with the remark that Eddy is stricter than Maelstrom here.
  package var beyondMaelstrom: Anomaly { remarking("Maelstrom does not check for this anomaly.") }

  /// The anomaly with a sentence after its explanation.
  package func remarking(_ sentence: String?) -> Anomaly {
    guard let sentence else { return self }
    var anomaly = self
    anomaly.explanation = explanation.continued(with: [sentence])
    if isOneCase { anomaly.examples[0].remarks.append(sentence) }
    assert(anomaly.isOneCase || !isOneCase, "a single example keeps the explanation of its anomaly")
    return anomaly
  }

  /// Whether the explanation only repeats that of the single example.
  package var isOneCase: Bool { examples.count == 1 && examples[0].explanation == explanation }

  /// Its distinct failures, at least one. The first belongs to the first example.
  package var signatures: [FailureSignature] {
    let all: [FailureSignature] = examples.flatMap(\.signatures) + furtherSignatures
    return all.isEmpty ? [FailureSignature(name: name)] : all.uniqued()
  }

  /// Whether it is the failure of an assertion, a command or a service.
  package var isSighted: Bool { examples[0].sighting != nil }
}

extension [Anomaly] {
  /// The anomalies with the remark that Eddy is stricter than Maelstrom, unless the history is a user's own file.
  package func beyondMaelstrom(in history: History) -> [Anomaly] {
    history.source.places.isEmpty ? map(\.beyondMaelstrom) : self
  }
}
