import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Tells a proof that a string is not linearizable: the wrong answer, and the operations in the order of time.
struct StringExplanation {
  private let trace: StringTrace
  private let history: History
  private let name: String
  /// The operations of the proof, by their indices in the trace.
  private let members: [Int]
  /// The get of the proof that ended last.
  private let offender: Int
  /// The writes of the key that failed.
  private let failed: [StringOperation]

  /// The greatest numbers of operations that are told one by one, and of bytes that are shown of a text.
  private static let limit = (steps: 20, bytes: 60)

  init(_ members: [Int], of trace: StringTrace, key: RawJSON, _ failed: [StringOperation], _ history: History)
  {
    (self.members, self.trace, self.failed, self.history) = (members, trace, failed, history)
    name = "key \(key.excerpt)"
    let operations = trace.operations
    // Writes alone have an order, so there is one.
    offender =
      members.filter { operations[$0].function == .get }.max {
        operations[$0].completion < operations[$1].completion
      }!
  }

  private var wrong: StringOperation { trace.operations[offender] }
  private var others: [StringOperation] { members.filter { $0 != offender }.map { trace.operations[$0] } }

  var example: Anomaly.Example {
    let cited = [wrong.lastEvent, Int(wrong.invocation)] + others.map(\.lastEvent).sorted(by: >).prefix(200)
    let answer =
      "The get of \(name) \(history[wrong.lastEvent].whereAndWhen) returned \(quoted(wrong.text, focus))"
    guard !others.isEmpty else {
      let (reason, entries) = reasonAlone
      return Anomaly.Example(answer + reason, operations: cited + entries)
    }
    guard members.count <= Self.limit.steps else {
      return Anomaly.Example(
        "\(answer), which contradicts earlier operations. "
          + "There are too many possible orders to find a short proof. "
          + "The shortest proof found has \(members.count.grouped) operations, "
          + "starting at operation \(others[0].lastEvent).",
        operations: cited)
    }
    var example = Anomaly.Example(answer + reason, steps: members.indices.map(step), operations: cited)
    let hasOthers = trace.operations.indices.dropFirst().contains {
      trace.operations[$0].function != .get && !members.contains($0)
    }
    example.remarks.append(
      "These operations have no valid order\(hasOthers ? ", no matter when the other puts and appends took effect" : "")."
    )
    example.figure = .matrix(matrix)
    return example
  }

  /// The place in the results that matters: where the offender's differs from another, or has a member's text.
  private var focus: Int {
    if let made = trace.madeLengths[offender] { return max(0, made) }
    if let other = others.first(where: { $0.function == .get }) {
      return other.text.commonLength(with: wrong.text[...])
    }
    return others.lazy.compactMap { wrong.text.firstRange(of: $0.text)?.lowerBound }.first ?? wrong.text.count
  }

  /// A text in quotes; of a long one the part around a place.
  private func quoted(_ text: [UInt8], _ place: Int = 0, length: Int = limit.bytes) -> String {
    func boundary(_ index: Int) -> Int {
      text.indices.dropFirst(index).first { text[$0] & 0xC0 != 0x80 } ?? text.count
    }
    let start = boundary(max(0, min(place - length / 2, text.count - length)))
    let end = boundary(min(text.count, start + length))
    let part = String(decoding: text[start..<end], as: UTF8.self)
    return RawJSON(string: (start > 0 ? "…" : "") + part + (end < text.count ? "…" : "")).description
  }
}

// MARK: - Why the answer is wrong

extension StringExplanation {
  /// The end of the claim about a get that is wrong whatever the times, and the entries that it names.
  private var reasonAlone: (String, [Int]) {
    guard let made = trace.madeLengths[offender] else {
      var seen: Set<Int> = []
      let writers = trace.isPlain(offender) ? trace.writers(of: trace.numbers[offender]) : []
      guard let twice = writers.first(where: { !seen.insert($0).inserted }).map({ trace.operations[$0] })
      else {
        return (", which would require more appends than the history contains.", [])
      }
      return (
        ", which contains \(quoted(twice.text)) twice. "
          + "Only operation \(twice.lastEvent) appends that text, so the append took effect twice.",
        [twice.lastEvent]
      )
    }
    let rest = Array(wrong.text[max(0, made)...])
    let sentence =
      made < 0
      ? ", which does not start with the initial value \(quoted(trace.operations[0].text)) or the text of any put."
      : ", which no sequence of puts and appends can produce. "
        + (made == 0 ? "The string" : "The remaining text \(quoted(rest))")
        + " does not start with any text that an operation wrote."
    guard
      let write = failed.first(where: {
        !$0.text.isEmpty && ($0.function == .put ? wrong.text : rest).starts(with: $0.text)
      })
    else { return (sentence, []) }
    return (
      sentence
        + " The \(write.function) of \(quoted(write.text)) \(history[write.lastEvent].whereAndWhen) failed. "
        + "A definite failure means that the operation must have no effect.", [write.lastEvent]
    )
  }

  /// The end of the claim about a get that contradicts other operations.
  private var reason: String {
    func has(_ write: StringOperation) -> Bool {
      write.function == .put
        ? wrong.text.starts(with: write.text) : wrong.text.firstRange(of: write.text) != nil
    }
    if let write = others.first(where: { $0.function != .get && $0.invocation > wrong.completion }) {
      return
        ", but the \(write.function) of \(quoted(write.text)) began only later (operation \(write.invocation))."
    }
    let earlier = others.filter { $0.completion < wrong.invocation }.sorted { $0.completion > $1.completion }
    if let write = earlier.first(where: { $0.function != .get && !has($0) }) {
      let deed = write.function == .put ? "put" : "appended"
      return
        ", without the text \(quoted(write.text)), "
        + "which operation \(write.lastEvent) had \(deed) before the get began."
    }
    if let get = others.last(where: { $0.function == .get && !wrong.text.starts(with: $0.text) }) {
      let time = get.completion < wrong.invocation ? "had already returned" : "returned"
      return ", but operation \(get.lastEvent) \(time) \(quoted(get.text, focus))."
    }
    return ", which contradicts \(others.count.counted("other operation"))."
  }

  /// A member in a sentence, with its relation in time to those before it.
  private func step(_ place: Int) -> String {
    let operation = trace.operations[members[place]]
    let text = quoted(operation.text, operation.function == .get ? focus : 0)
    let node = history[Int(operation.invocation)].node.map { " on \($0)" } ?? ""
    let deed =
      switch (operation.function, operation.isDefinite) {
      case (.get, _): "client\(node) read \(text)"
      case (.put, true): "client\(node) put \(text)"
      case (.append, true): "client\(node) appended \(text)"
      case (_, false): "client\(node) tried to \(operation.function) \(text), with an unknown outcome"
      }
    let earlier = members[..<place].map { (trace.operations[$0].invocation, trace.operations[$0].completion) }
    return history.step(deed, (operation.invocation, operation.completion), after: earlier)
  }

  /// The members by the order of their invocations and completions.
  private var matrix: Matrix {
    let operations = members.map { trace.operations[$0] }
    let events = operations.flatMap { [$0.invocation] + ($0.isDefinite ? [$0.completion] : []) }.sorted()
    let rows = zip(members, operations).map { member, operation in
      let tone: Matrix.Tone = member == offender ? .bad : operation.isDefinite ? .good : .late
      let text = quoted(operation.text, operation.function == .get ? focus : 0, length: 24)
      return Matrix.Row(
        name: "\(operation.function) \(text)",
        cells: events.map { event in
          guard (operation.invocation...operation.completion).contains(event) else { return nil }
          return Matrix.Cell(
            event == operation.invocation ? "begins" : event == operation.completion ? "ends" : "", tone)
        })
    }
    let unknown: [(tone: Matrix.Tone, text: String)] =
      operations.allSatisfy(\.isDefinite) ? [] : [(.late, "unknown outcome")]
    return Matrix(
      title: "\(name): no valid order explains the get shown in red", columnName: "operation",
      columns: events.map { "\($0)" }, rows: rows,
      legend: [(.good, "took effect"), (.bad, "incorrect result")] + unknown)
  }
}
