public import EddyHistory
public import EddyWire

/// A checker's verdict on a history.
public enum Validity: Sendable {
  /// No anomaly was found.
  case valid
  /// The history is too short to check.
  case unknown
  /// At least one anomaly was found.
  case invalid

  /// The worst of several verdicts, in the order invalid, unknown, valid; valid if there are none.
  public static func merge(_ verdicts: [Validity]) -> Validity {
    verdicts.contains(.invalid) ? .invalid : verdicts.contains(.unknown) ? .unknown : .valid
  }

  /// As in Maelstrom's results: true, false or "unknown".
  public var json: JSONValue {
    switch self {
    case .valid: true
    case .invalid: false
    case .unknown: "unknown"
    }
  }
}

/// A checker's verdict and its findings.
public struct CheckResult: Sendable {
  /// The verdict.
  public var validity: Validity
  /// The members of `results.json` beside `valid?`, under Maelstrom's names.
  public var details: JSONObject
  /// The anomalies found. One that may cause others comes before them.
  public var anomalies: [Anomaly]
  /// Why the verdict is unknown, in a sentence or two; nil for other verdicts.
  public var reason: String?
  /// What sets ``reason`` apart from the checker's other reasons. A custom checker cannot name it, so the default is
  /// the reason without its counts and times.
  package var cause: String {
    get { namedCause ?? reason?.withoutQuantities ?? "" }
    set { namedCause = newValue }
  }
  private var namedCause: String?
  /// Whether more operations would have allowed a verdict.
  public var needsMore: Bool
  /// A sentence on what the verdict does not prove; nil for none.
  public var remark: String? {
    get { note?.text }
    set { note = newValue.map { Diagnostic.note(.remark, $0, about: $0.withoutQuantities) } }
  }
  /// The remark with its code. Only custom checkers assign text.
  package var note: Diagnostic?
  /// What the checker could compare, in clauses such as "FIFO order compared for 61% of the messages".
  package var coverage: [String] = []
  /// Possible failures, each of which leaves the verdict unknown unless it is a known failure.
  var suspicions: [(signature: FailureSignature, reason: String)] = []

  /// A verdict with its findings. The reason is dropped unless the verdict is unknown.
  public init(
    _ validity: Validity, details: JSONObject = [:], anomalies: [Anomaly] = [], reason: String? = nil,
    needsMore: Bool = false
  ) {
    self.validity = validity
    self.details = details
    self.anomalies = anomalies
    self.reason = validity == .unknown ? reason : nil
    self.needsMore = validity == .unknown && needsMore
  }

  /// An unknown verdict with the ``cause`` of its reason.
  package static func unknown(_ reason: String, cause: String, details: JSONObject = [:]) -> CheckResult {
    var result = CheckResult(.unknown, details: details, reason: reason)
    result.cause = cause
    return result
  }

  /// The result with these clauses as its ``coverage``.
  package func covering(_ clauses: String?...) -> CheckResult {
    var result = self
    result.coverage = clauses.compactMap(\.self)
    return result
  }

  /// The result as in `results.json`.
  public var json: JSONValue {
    var object = details
    if !anomalies.isEmpty { object["anomalies"] = .array(anomalies.map(\.json)) }
    object["reason"] = reason.map { .string($0) }
    object["remark"] = remark.map { .string($0) }
    object["valid?"] = validity.json
    return .object(object)
  }
}

/// Checks a history.
///
/// A checker is a pure function of the history: it reads no clock, no randomness and no file.
public protocol Checker: Sendable {
  /// Checks a whole history.
  func check(_ history: History) -> CheckResult
}

/// The checker of a test that selects no checker.
package struct NoChecker: Checker {
  package init() {}

  package func check(_ history: History) -> CheckResult { CheckResult(.valid) }
}

/// A checker whose result is already known.
package struct FixedResult: Checker {
  private let result: CheckResult

  package init(_ result: CheckResult) { self.result = result }

  package func check(_ history: History) -> CheckResult { result }
}
