import EddyHistory
package import EddyWire

/// How an assertion, a test command, a service or a guided number has fared in a run: a row of its table.
package struct CheckTally: Sendable, Equatable {
  /// In the order of a table.
  package enum Kind: String, CaseIterable, Sendable {
    case always
    case alwaysOrUnreachable = "always-or-unreachable"
    case unreachable, sometimes, reachable, command, service
    /// A number of `antithesis_guidance`, which is to be raised or lowered.
    case maximize, minimize
    /// The checkers of the operations, and whatever else fails a run. A finding of `--suite` has a row of its own.
    case judge

    /// The word in tables for people. Files for programs have the raw value.
    package var label: String { self == .judge ? "checker" : rawValue }

    package var isGuidance: Bool { self == .maximize || self == .minimize }

    package var isAssertion: Bool { ![.command, .service, .judge].contains(self) && !isGuidance }

    /// Whether it passes although nothing was seen of it.
    var passesUnseen: Bool { self == .alwaysOrUnreachable || self == .unreachable || self == .service }
  }

  package enum Outcome: String, Sendable {
    case failed, passed
    case neverSeen = "never seen"
  }

  package struct Key: Hashable, Sendable {
    let kind: Kind
    let id: String
  }

  /// The ID of the row that the checkers share.
  static let checkersID = "the run and its operations"

  package var kind: Kind
  package var id: String
  /// The message of an assertion, or the name of a command with its service.
  package var name: String
  /// The place of an assertion in the code, as far as it is known.
  package var file = ""
  package var line = 0
  /// The numbers of its evaluations or runs, and of those that passed and failed. A false `sometimes` and a command that
  /// was killed do neither.
  package var (count, passes, failures) = (0, 0, 0)
  /// How often a service's restart policy has started it again.
  package var restarts = 0
  /// The first failure in words, and the details that the program gave with it.
  package var failure = ""
  package var details: RawJSON?
  /// Whether it has failed, and the user has listed that as a known failure.
  package var isKnown = false
  /// The furthest that a guided number has come.
  package var record: Double?

  package init(_ kind: Kind, id: String, name: String? = nil) {
    (self.kind, self.id, self.name) = (kind, id, name ?? id)
  }

  package var key: Key { Key(kind: kind, id: id) }

  package var outcome: Outcome {
    failures > 0 ? .failed : passes > 0 || kind.passesUnseen ? .passed : .neverSeen
  }

  /// The name of the anomaly if it fails; nil for the checkers, whose anomalies have their own names.
  package var failureName: String? {
    switch kind {
    case .command: FailureName.command(title: name).text
    case .service: FailureName.service(name).text
    case .judge: id == Self.checkersID ? nil : name
    default:
      kind.isAssertion ? FailureName.assertion(title: Assertion.title(message: name, id: id)).text : nil
    }
  }

  /// An outcome in a table. A command that was not seen to end has either never run, or was killed each time.
  package func word(for outcome: Outcome) -> String {
    kind != .command || outcome != .neverSeen ? outcome.rawValue : count == 0 ? "never ran" : "killed"
  }

  /// Such as `bank.py:12`; empty if the place is not known.
  package var place: String { file.isEmpty || line == 0 ? file : "\(file):\(line)" }

  /// Whether a number goes further than its record.
  package func isExceeded(by number: Double) -> Bool {
    record.map { kind == .maximize ? number > $0 : number < $0 } ?? true
  }

  /// The order of a table: by kind, then by name.
  package func precedes(_ other: CheckTally) -> Bool {
    let ranks = [kind, other.kind].map { Kind.allCases.firstIndex(of: $0) ?? 0 }
    return (ranks[0], name, id) < (ranks[1], other.name, other.id)
  }
}

// MARK: - JSON

extension CheckTally {
  /// Without the members that are empty.
  package var json: JSONValue {
    var object: JSONObject = ["kind": .string(kind.rawValue), "name": .string(name)]
    if id != name { object["id"] = .string(id) }
    if !file.isEmpty { object["file"] = .string(file) }
    if line > 0 { object["line"] = JSONValue(line) }
    if !kind.isGuidance { object["outcome"] = .string(word(for: outcome)) }
    for (key, number) in [
      ("count", count), ("passes", passes), ("failures", failures), ("restarts", restarts),
    ] where number > 0 {
      object[key] = JSONValue(number)
    }
    if !failure.isEmpty { object["failure"] = .string(failure) }
    if isKnown { object["known"] = .bool(true) }
    object["details"] = details?.decoded()
    object["record"] = record.map { JSONValue($0) }
    return .object(object)
  }

  /// Reads what ``json`` has written, but for the details; nil for anything else.
  package init?(_ json: JSONValue) {
    guard let kind = json["kind"]?.text.flatMap(Kind.init), let name = json["name"]?.text else { return nil }
    self.init(kind, id: json["id"]?.text ?? name, name: name)
    func number(_ key: String) -> Int { max(0, json[key]?.integer ?? 0) }
    (line, count, passes, failures) = (number("line"), number("count"), number("passes"), number("failures"))
    (file, failure) = (json["file"]?.text ?? "", json["failure"]?.text ?? "")
    restarts = number("restarts")
    isKnown = json["known"] == JSONValue.bool(true)
    record = json["record"]?.number
  }
}

// MARK: - Text

extension CheckTally {
  package static let headings = ["outcome", "kind", "count", "failures", "name"]
  /// The number of rows of one outcome that the console shows, unless they have failed.
  package static let rowLimit = 40

  /// The texts below ``headings``.
  package var cells: [String] {
    guard let record else {
      return [word(for: outcome), kind.label, count.grouped, failures.grouped, name(restarts: restarts)]
    }
    return ["best \(record.shortest)", kind.label, "", "", name]
  }

  /// The name in a table, such as `app (5 restarts)`.
  package func name(restarts: Int) -> String {
    restarts == 0 ? name : "\(name) (\(restarts.counted("restart")))"
  }

  /// The table of a run for the console. Services are in it only if they have ended.
  static func lines(of checks: [CheckTally]) -> [String] {
    let shown = checks.filter { $0.kind != .service && $0.kind != .command || $0.count > 0 }
    let groups = [Outcome.failed, .passed, .neverSeen].map { outcome in
      shown.filter { $0.outcome == outcome && !$0.kind.isGuidance }.map(\.cells)
    }
    return table(headings, groups + [shown.filter(\.kind.isGuidance).map(\.cells)], rest: "results.json")
  }

  /// The table of a valid run in short, such as `Passed: 2 assertions and 1 test command.`
  static func sentences(on checks: [CheckTally]) -> [String] {
    let passed: [CheckTally] = checks.filter { $0.outcome == .passed }
    let assertions: Int = passed.count(where: { $0.kind.isAssertion })
    let commands: Int = passed.count(where: { $0.kind == .command })
    var parts: [String] = assertions > 0 ? [assertions.counted("assertion")] : []
    if commands > 0 { parts.append(commands.counted("test command")) }
    for row in passed where row.kind == .service && row.count > 0 {
      parts.append("service \(row.name(restarts: row.restarts))")
    }
    let unseen: [CheckTally] = checks.filter { $0.kind.isAssertion && $0.outcome == .neverSeen }
    let names: [String] = unseen.map { "\"\($0.name.visible(limit: 80))\"" }
    let first: [String] = parts.isEmpty ? [] : ["Passed: \(parts.enumerated(limit: 6))."]
    return names.isEmpty ? first : first + ["Never seen: \(names.enumerated(limit: 4))."]
  }

  /// Groups of rows in aligned columns; nothing if there is no row. Those after the first group are cut.
  ///
  /// - Parameter rest: Where the rows are that are left out.
  package static func table(_ headings: [String], _ groups: [[[String]]], rest: String) -> [String] {
    let cut = groups.enumerated().flatMap { $0.offset == 0 ? $0.element[...] : $0.element.prefix(rowLimit) }
    guard !cut.isEmpty else { return [] }
    let rows = [headings] + cut
    let widths = headings.indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
    let lines = rows.map { row in
      let padded = zip(row.dropLast(), widths).map { $0.padded(to: $1 + 2) }
      return padded.joined() + row[row.count - 1].onOneLine.shortened(to: 200)
    }
    let more = groups.reduce(0) { $0 + $1.count } - cut.count
    return lines + (more > 0 ? ["… and \(more.grouped) more rows, none of which failed. See \(rest)"] : [])
  }
}

extension String {
  /// The text with a space in place of each break between lines.
  package var onOneLine: String { split(whereSeparator: \.isNewline).joined(separator: " ") }
}
