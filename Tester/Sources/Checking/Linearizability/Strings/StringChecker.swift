package import EddyHistory
package import EddyVerdicts
import EddyWire

/// Demands that the operations on each string are linearizable: `put` and `append` of `[key, text]`, and `get`, which
/// returns `[key, text]`.
///
/// A missing key is the empty string, or `null`. An operation that failed did not happen. One of unknown outcome took
/// effect at any time after its invocation, or never. Operations of another form are ignored.
package struct StringChecker: Checker {
  /// What strings hold at the beginning, where they are not empty.
  package var initialValues: InitialValues
  /// The work after which the search on one string gives up.
  var workLimit = StringVerdict.workLimit

  package init(initialValues: InitialValues = InitialValues()) { self.initialValues = initialValues }

  package func check(_ history: History) -> CheckResult {
    var keys = JSONInterner()
    // By key: the invocations. Texts are read for one key at a time.
    var spans: [[OperationSpan]] = []
    for span in history.spans {
      func key(of entry: Int) -> Int? {
        history.withValue(of: entry) { $0?.pair.map { keys.id(of: $0.first) } }
      }
      guard let number = key(of: span.invocation) ?? span.completion.flatMap(key) else { continue }
      if number == spans.count { spans.append([]) }
      spans[number].append(span)
    }
    var (failures, undecided) = ([Int](), [Int]())
    var (testedCount, getCount) = (0, 0)
    var examples: [Int: Anomaly.Example] = [:]
    for (number, key) in keys.values.enumerated() {
      guard let initial = (initialValues.value(of: key) ?? .null).withText(Self.bytes) else {
        return CheckResult(.unknown, reason: "the initial value of key \(key.excerpt) is not a string.")
      }
      let trace = StringTrace(spans[number].compactMap { Self.operation($0, in: history) }, initial: initial)
      let gets = trace.operations.filter { $0.function == .get }
      let firstWrite = trace.operations.first {
        $0.function != .get && $0.completion != RegisterOperation.never
      }
      if gets.contains(where: { !$0.text.isEmpty || $0.completion > firstWrite?.invocation ?? .max }) {
        testedCount += 1
      }
      getCount += gets.count
      // Many hard keys take no longer than a few.
      let limit = workLimit >> min(undecided.count, 10)
      switch StringVerdict(trace, limit: limit) {
      case .linearizable: break
      case .undecided: undecided.append(number)
      case .impossible:
        failures.append(number)
        guard examples.count < Anomaly.exampleLimit else { break }
        let failed = spans[number].filter { $0.outcome == .fail }.compactMap { Self.write($0, in: history) }
        examples[number] =
          StringExplanation(
            StringVerdict.proof(of: trace, limit: limit), of: trace, key: key, failed, history
          )
          .example
      }
    }
    let anomalies = Anomaly.group(
      "nonlinearizable", .stale, failures,
      "\(failures.count.grouped) of \(keys.count.counted("key")) are not linearizable."
    ) { examples[$0]! }
    let names = { (numbers: [Int]) in JSONValue.array(numbers.map { keys.values[$0].decoded() }) }
    var details: JSONObject = ["key-count": JSONValue(keys.count), "failures": names(failures)]
    if !undecided.isEmpty { details["undecided"] = names(undecided) }
    return CheckResult(
      !anomalies.isEmpty ? .invalid : undecided.isEmpty && testedCount > 0 ? .valid : .unknown,
      details: details,
      anomalies: anomalies, reason: Self.reason(undecided: undecided.map { keys.values[$0] })
    ).covering(
      "\(getCount.counted("result")) compared",
      keys.count > 1 ? "\(testedCount.grouped) of \(keys.count.grouped) keys read after a write" : nil)
  }

  private static func reason(undecided: [RawJSON]) -> String {
    guard !undecided.isEmpty else { return LinearizabilityExplainer.reasonWithoutReads }
    return
      "there are too many possible operation orders to check for \(undecided.map { "key \($0.excerpt)" }.enumerated(limit: 3)). "
      + "Make each written text unique and end it with a delimiter, as in \"x 3 17 y\". "
      + "Each get then reveals the write order, and no search is needed."
  }

  /// The text of an entry whose value is `[key, text]`.
  private static func text(of entry: Int, in history: History) -> [UInt8]? {
    history.withValue(of: entry) { $0?.pair.flatMap { bytes($0.second) } }
  }

  private static func bytes(_ text: JSONText) -> [UInt8]? {
    text.isNull ? [] : text.plainContent.map(Array.init) ?? text.string.map { Array($0.utf8) }
  }

  /// The operation; nil if it did not happen, or claims nothing.
  private static func operation(_ span: OperationSpan, in history: History) -> StringOperation? {
    guard history.entryLabels[span.label].function == "get" else {
      return span.outcome == .fail ? nil : write(span, in: history)
    }
    guard let end = span.completion,
      let text = span.outcome == .ok ? text(of: end, in: history) : history[end].foundNoKey ? [] : nil
    else { return nil }
    return StringOperation(
      function: .get, text: text, invocation: Int32(span.invocation), completion: Int32(end))
  }

  private static func write(_ span: OperationSpan, in history: History) -> StringOperation? {
    guard let function = StringOperation.Function(rawValue: history.entryLabels[span.label].function),
      function != .get,
      let text = text(of: span.invocation, in: history)
    else { return nil }
    let completion = span.outcome == .info ? nil : span.completion
    return StringOperation(
      function: function, text: text, invocation: Int32(span.invocation),
      completion: completion.map(Int32.init) ?? RegisterOperation.never)
  }
}
