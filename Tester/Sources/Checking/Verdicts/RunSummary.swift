import EddyHistory
public import EddyWire

/// The verdict and the main figures of a run's results, Eddy's or Maelstrom's. What the results lack is nil.
///
/// Console, pages, challenges and grades read them here.
public struct RunSummary: Sendable {
  /// An anomaly without its examples.
  public struct Finding: Sendable {
    public let name: String
    public let explanation: String?
    /// Indices of the history's entries that prove its first example.
    public let operations: [Int]
    /// The `id`s of the messages that the account of that example is about.
    package let messages: [Int]
    /// Where and when that example broke a rule of Raft.
    package let moment: Anomaly.Moment?
    /// What brought that example about; nil if it is not known.
    package let cause: FailureCause?
    /// Whether the explanation of that example names faults as a cause.
    package let blamesFaults: Bool
  }

  /// Nil if the run was not checked.
  public let validity: Validity?
  /// Why the run could not be carried out.
  public let failure: String?
  /// Why the verdict is unknown.
  public let reason: String?
  /// The anomalies of all checkers: those of Raft's rules first, and then the workload's.
  public let anomalies: [Finding]
  /// What most likely went wrong.
  package let likelyCauses: [String]
  /// The number of operations that completed, and of those that succeeded.
  public let operations, okOperations: Int?
  /// The messages between servers for each operation, and the fraction of the operations that succeeded.
  public let messagesPerOperation, okFraction: Double?
  /// The time until a value was stable, in milliseconds. Nil if values were lost: those never became stable.
  public let medianLatency, longestLatency: Double?
  /// The number of values that a set lost; nil if it lost none.
  package let lostValues: Int?

  /// - Parameter results: Those of `results.json`.
  public init(_ results: JSONValue) {
    let verdict = results["valid?"]
    validity = verdict.map { $0 == true ? .valid : $0 == false ? .invalid : .unknown }
    failure = results["failure"]?.text
    likelyCauses = results["likely-causes"]?.strings ?? []
    let parts: JSONObject = if case .object(let parts) = results { parts } else { [:] }
    reason = parts.compactMap { $0.value["reason"]?.text }.first
    let leading = ["raft", "workload"]
    let ordered = leading.compactMap { parts[$0] } + parts.filter { !leading.contains($0.key) }.map(\.value)
    let found: [JSONValue] = ordered.flatMap { $0["anomalies"]?.elements ?? [] }
    anomalies = found.map { anomaly in
      let operations: [JSONValue] = anomaly["operations"]?.elements ?? []
      let messages: [JSONValue] = anomaly["examples"]?[0]?["messages"]?.elements ?? []
      return Finding(
        name: anomaly["name"]?.text ?? "", explanation: anomaly["explanation"]?.text,
        operations: operations.compactMap(\.integer), messages: messages.compactMap(\.integer),
        moment: anomaly["examples"]?[0]?["moment"].flatMap(Anomaly.Moment.init),
        cause: FailureCause(json: anomaly["examples"]?[0]?["cause"]),
        blamesFaults: anomaly["examples"]?[0]?["blames-faults"] == true)
    }
    (operations, okOperations) = (results["stats"]?["count"]?.integer, results["stats"]?["ok-count"]?.integer)
    messagesPerOperation = results["net"]?["servers"]?["msgs-per-op"]?.number
    okFraction = results["availability"]?["ok-fraction"]?.number
    lostValues = results["workload"]?["lost-count"]?.integer.flatMap { $0 > 0 ? $0 : nil }
    let latencies = lostValues == nil ? results["workload"]?["stable-latencies"] : nil
    (medianLatency, longestLatency) = (latencies?["0.5"]?.number, latencies?["1"]?.number)
  }

  /// The members of a checker's results in which ``init(_:)`` looks.
  private static let keys: Set = [
    "reason", "anomalies", "count", "ok-count", "servers", "ok-fraction", "stable-latencies", "lost-count",
  ]

  /// Reads `results.json`. Skips what it does not need: a list of lost values may be long.
  public init(reading reader: inout JSONReader) throws(JSONError) {
    var results = JSONObject()
    try reader.beginObject()
    while let name = try reader.nextKey() {
      guard reader.peek() == .object else {
        results[name] = try reader.readValue()
        continue
      }
      var part = JSONObject()
      try reader.beginObject()
      while let key = try reader.nextKey() {
        if Self.keys.contains(key) { part[key] = try reader.readValue() } else { try reader.skip() }
      }
      results[name] = .object(part)
    }
    self.init(.object(results))
  }

  /// `valid`, `invalid`, `unknown` or `no results`; `aborted` with the reason if the run could not be carried out.
  package var verdict: String {
    switch validity {
    case .valid: "valid"
    case .invalid: "invalid"
    case .unknown: failure.map { "aborted: \($0)" } ?? "unknown"
    case nil: "no results"
    }
  }

  /// Why the run is not valid.
  package var explanation: String? { failure ?? anomalies.first?.explanation ?? reason }
}
