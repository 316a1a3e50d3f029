import EddyCheckers
import EddyHistory
import EddyNode
import Foundation

/// Compares the accounts of anomalies with a history of transactions, without the checker's help.
struct ExplanationAudit {
  struct Step {
    var isWrite: Bool
    var key: String
    /// The value written or read, or the elements read; empty for the initial state.
    var values: [String]
  }

  let history: History
  let isList: Bool
  /// The keys and values of all writes, whatever became of them.
  private var written: Set<[String]> = []

  init(_ history: History, isList: Bool) {
    (self.history, self.isList) = (history, isList)
    for entry in history where entry.kind == .invoke {
      for step in steps(of: entry.index) where step.isWrite { written.insert([step.key] + step.values) }
    }
  }

  /// The micro-operations of an entry. Only an acknowledged one has reads.
  func steps(of entry: Int) -> [Step] {
    let operation = history[entry]
    let value = operation.kind == .ok ? operation.value : history[history.invocationIndex(of: entry)].value
    guard case .array(let steps)? = value?.decoded() else { return [] }
    return steps.compactMap { step in
      let isWrite = step[0] != "r"
      guard isWrite || operation.kind == .ok, let key = step[1], let value = step[2] else { return nil }
      let values = if case .array(let elements) = value { elements } else { value == .null ? [] : [value] }
      return Step(isWrite: isWrite, key: RawJSON(encoding: key).description, values: values.map(Self.text))
    }
  }

  private static func text(_ value: JSONValue) -> String { RawJSON(encoding: value).description }
}

// MARK: - Proofs

extension ExplanationAudit {
  /// Whether the operations that an example cites have no execution that a model allows; nil if they have too many
  /// executions to try.
  ///
  /// Only the keys that the example names count. A value of an uncited writer gets a writer that does nothing else and
  /// may run at any time. Such elements within a list are left out. Each of these changes keeps a legal execution legal.
  func isProof(_ example: Anomaly.Example, under model: ConsistencyModel) -> Bool? {
    let keys = Set(example.explanation.groups(of: #"key ("[^"]*"|-?\d+)"#).map { $0[0] })
    let cited = example.operations.map { steps(of: $0).filter { keys.contains($0.key) } }
    let reads = cited.joined().filter { !$0.isWrite }
    let isImpossible = reads.contains { read in
      Set(read.values).count < read.values.count
        || read.values.contains { !written.contains([read.key, $0]) }
    }
    if isImpossible { return true }
    let own = Set(cited.joined().filter(\.isWrite).map { [$0.key] + $0.values })
    let foreign = decisiveValues(of: reads, own).filter { !own.contains($0) }
    guard executionCount(cited, foreign) <= 300 else { return nil }
    var script = Script(isList: isList, kept: own.union(foreign))
    var transactions = zip(example.operations, cited).map { transaction($0, $1, &script) }
    transactions += foreign.map {
      txn(script.text(Step(isWrite: true, key: $0[0], values: [$0[1]])), -1...history.count)
    }
    var isLegal = false
    Execution.forEach(of: transactions) { isLegal = isLegal || $0.satisfies(model) }
    return !isLegal
  }

  /// With their keys: the last value of each read, its first element that another read lacks there, and the elements
  /// before those of cited writers.
  private func decisiveValues(of reads: [Step], _ own: Set<[String]>) -> [[String]] {
    reads.flatMap { read in
      let differences = reads.filter { $0.key == read.key }.compactMap { other in
        read.values.dropFirst(zip(read.values, other.values).prefix { $0 == $1 }.count).first
      }
      let predecessors = zip(read.values, read.values.dropFirst()).filter { own.contains([read.key, $1]) }
        .map(\.0)
      return (read.values.suffix(1) + differences + predecessors).map { [read.key, $0] }
    }.uniqued()
  }

  /// An upper bound of the orders of versions.
  private func executionCount(_ cited: [[Step]], _ foreign: [[String]]) -> Double {
    let steps = Array(cited.joined())
    let shown =
      isList ? Set(steps.filter { !$0.isWrite }.flatMap { read in read.values.map { [read.key, $0] } }) : []
    let open = (steps.filter(\.isWrite).map { [$0.key] + $0.values } + foreign).filter { !shown.contains($0) }
    return Dictionary(grouping: open) { $0[0] }.values.flatMap { 1...$0.count }.reduce(1) { $0 * Double($1) }
  }

  private func transaction(_ entry: Int, _ kept: [Step], _ script: inout Script) -> Txn {
    var kept = kept
    // Update-serializable demands more of a transaction that writes.
    if !kept.contains(where: \.isWrite), steps(of: entry).contains(where: \.isWrite) {
      kept.append(Step(isWrite: true, key: "only of \(entry)", values: ["1"]))
    }
    let operation = history[entry]
    let process: Int? = if case .client(let number) = operation.process { number } else { nil }
    return txn(
      kept.map { script.text($0) }.joined(separator: " "), history.invocationIndex(of: entry)...entry,
      by: process,
      operation.kind == .invoke ? nil : operation.kind)
  }

  /// Writes micro-operations as ``Txn`` has them, with a character for each key and value.
  private struct Script {
    let isList: Bool
    /// The keys and values that reads keep.
    let kept: Set<[String]>
    var characters: [[String]: String] = [:]

    mutating func text(_ step: Step) -> String {
      let values = step.values.filter { step.isWrite || kept.contains([step.key, $0]) }
      let function = isList ? step.isWrite ? "a" : "l" : step.isWrite ? "w" : "r"
      let value = values.map { character([step.key, $0]) }.joined()
      return function + character([step.key]) + (value.isEmpty ? "_" : value)
    }

    private mutating func character(_ name: [String]) -> String {
      let character = characters[name] ?? String(UnicodeScalar(0x4E00 + characters.count)!)
      characters[name] = character
      return character
    }
  }
}

// MARK: - Facts

extension ExplanationAudit {
  /// What an example says that the history or its citations do not bear out.
  func falsehoods(in example: Anomaly.Example) -> [String] {
    let numbers = example.explanation.groups(of: #"operation (\d+)"#).compactMap { Int($0[0]) }
    var found = numbers.filter { !example.operations.contains($0) }.map { "operation \($0) is not cited" }
    found += example.operations.filter { !numbers.contains($0) }.map { "operation \($0) is not named" }
    found += ["and so on", #"[[""#].filter(example.explanation.contains).map { "says \($0)" }
    let text = Self.withNumbers(example.explanation)
    let read = #"#(\d+) read (\[[^\]]*\]|[^\s,]+) from key (\S+?)"#
    let facts: [(pattern: String, holds: ([String]) -> Bool)] = [
      (read + #"[.,: ]"#, { !reads($0).isEmpty }),
      (
        read + #", (including|without) element (\S+), which #(\d+) appended"#,
        { fact in
          reads(fact).contains { $0.contains(fact[4]) == (fact[3] == "including") }
            && wrote(fact[5], fact[4], fact[2])
        }
      ),
      (read + #", which #(\d+) wrote"#, { wrote($0[3], $0[1], $0[2]) }),
      (
        read + #", with (\S+) before (\S+?)[.,]"#,
        { fact in reads(fact).contains { $0.drop { $0 != fact[3] }.contains(fact[4]) } }
      ),
      (
        read + #", with (\S+) and without (\S+?)[.,]"#,
        { fact in reads(fact).contains { $0.contains(fact[3]) && !$0.contains(fact[4]) } }
      ),
      (read + #" and then wrote (\S+?)[., ]"#, { overwrote($0) }),
      (#"#(\d+) (?:appended|wrote) (\S+) to key (\S+?)[.,: ]"#, { wrote($0[0], $0[1], $0[2]) }),
      (#"#(\d+) completed at \S+ s, before #(\d+) began"#, { precedes($0[0], $0[1]) }),
      (
        #"executed #(\d+) before #(\d+)"#,
        { precedes($0[0], $0[1]) && history[Int($0[0])!].process == history[Int($0[1])!].process }
      ),
      (#"No read of key (\S+) contains (\S+?)[.,]"#, { !isRead($0[1], $0[0]) }),
      (#"An append to key (\S+) is lost\. The append of (\S+) was"#, { !isRead($0[1], $0[0]) }),
    ]
    for (pattern, holds) in facts {
      found += text.groups(of: pattern).filter { !holds($0) }.map { "\($0) is not in the history" }
    }
    if text.groups(of: " from key ").count != text.groups(of: read + "[.,: ]").count {
      found.append("a read is told in unknown words")
    }
    return found
  }

  /// The text with `#12` for each mention of the transaction that is operation 12.
  private static func withNumbers(_ explanation: String) -> String {
    var text = explanation
    for name in explanation.groups(of: #"(T\d+) \(operation (\d+)"#) {
      text = text.replacingOccurrences(
        of: #"\b\#(name[0])\b( \(operation [^)]*\))?"#, with: "#\(name[1])", options: .regularExpression)
    }
    return text
  }

  /// The reads that fit an operation's number, a quoted result and a key. An ellipsis stands for any elements.
  private func reads(_ fact: [String]) -> [[String]] {
    let pattern = NSRegularExpression.escapedPattern(for: fact[1]).replacingOccurrences(
      of: "… ", with: "(.+, )"
    )
    .replacingOccurrences(of: "…", with: ".+")
    return steps(of: Int(fact[0])!).filter { !$0.isWrite && $0.key == fact[2] }.map(\.values).filter {
      values in
      let text = isList ? "[\(values.joined(separator: ", "))]" : values.first ?? "null"
      return text.range(of: "^\(pattern)$", options: .regularExpression) != nil
    }
  }

  private func wrote(_ entry: String, _ value: String, _ key: String) -> Bool {
    steps(of: Int(entry)!).contains { $0.isWrite && $0.key == key && $0.values == [value] }
  }

  private func overwrote(_ fact: [String]) -> Bool {
    steps(of: Int(fact[0])!).filter { $0.key == fact[2] }.drop { $0.isWrite || $0.values != [fact[1]] }
      .contains { $0.isWrite && $0.values == [fact[3]] }
  }

  private func precedes(_ first: String, _ second: String) -> Bool {
    history[Int(first)!].kind == .ok && Int(first)! < history.invocationIndex(of: Int(second)!)
  }

  private func isRead(_ value: String, _ key: String) -> Bool {
    history.contains { entry in
      entry.kind == .ok && entry.value?.description.contains(value) == true
        && steps(of: entry.index).contains { !$0.isWrite && $0.key == key && $0.values.contains(value) }
    }
  }
}

extension String {
  /// The groups of each match of a regular expression.
  fileprivate func groups(of pattern: String) -> [[String]] {
    let text = NSString(string: self)
    let matches = try? NSRegularExpression(pattern: pattern).matches(
      in: self, range: NSRange(location: 0, length: text.length))
    guard let matches else { preconditionFailure("no regular expression: \(pattern)") }
    return matches.map { match in (1..<match.numberOfRanges).map { text.substring(with: match.range(at: $0)) }
    }
  }
}
