public import EddyHistory
package import EddyWire

/// Counts operations by outcome, in total and by function.
///
/// The other checkers have nothing to judge of a function that was invoked and never succeeded. It makes the history
/// invalid if an answer shows a mistake of the nodes. If each has another explanation (see `Excuse`), the verdict is valid
/// with a remark, or unknown if no operation succeeded at all: a correct node is never invalid because a run was short,
/// slow or full of faults. Jepsen's `stats`, after which this is, makes it invalid in any case. An operation that never
/// completed counts as `info`. Functions that are meant to fail, as in Jepsen's `tests/kafka.clj`, are counted, not judged.
///
/// Histories of other programs are made for one checker, so that a function may be there that never succeeds. Of
/// them the checker only remarks on it, unless one of its replies was malformed, or no operation succeeded at all.
public struct StatsChecker: Checker {
  /// The functions that may never succeed.
  public var exempt: [String]
  /// Whether a function that never succeeded makes the history invalid.
  public var demandsSuccess = true
  /// The functions that must succeed even without ``demandsSuccess``.
  package var requiredFunctions: Set<String> = []
  /// The mean latency between the nodes, in milliseconds: with a long one clients give up on correct nodes.
  public var latency = 0.0

  /// A checker for all functions except these.
  public init(exempt: [String] = ["crash", "debug-topic-partitions"]) { self.exempt = exempt }

  /// Counts the operations, and demands nothing of them.
  static func count(_ history: History) -> CheckResult {
    CheckResult(.valid, details: tally(history).details)
  }

  private static func tally(_ history: History) -> (
    all: Counts, functions: [(key: String, value: Counts)], details: JSONObject
  ) {
    let labels = history.entryLabels
    var byLabel = labels.map { _ in Counts() }
    for index in history.indices {
      let entry = history.outline(of: index)
      if entry.isEnd { byLabel[entry.label].add(entry.kind) }
    }
    var all = Counts()
    var byFunction: [String: Counts] = [:]
    for (label, counts) in zip(labels, byLabel) where counts.total > 0 {
      all.add(counts)
      byFunction[label.function, default: Counts()].add(counts)
    }
    let functions = byFunction.sorted { $0.key < $1.key }
    var details = all.json
    details["by-f"] = .object(
      functions.reduce(into: JSONObject()) { object, entry in
        var counts = entry.value.json
        counts["valid?"] = .bool(entry.value.ok > 0)
        object[entry.key] = .object(counts)
      })
    return (all, functions, details)
  }

  public func check(_ history: History) -> CheckResult {
    let (all, functions, details) = Self.tally(history)
    let failed = functions.filter { $0.value.ok == 0 && !exempt.contains($0.key) }.map(\.key)
    guard !failed.isEmpty else {
      return CheckResult(
        all.ok > 0 ? .valid : .unknown, details: details,
        reason: functions.isEmpty
          ? "no operation was invoked." : "no operation succeeded, so nothing was tested.",
        needsMore: functions.isEmpty)
    }
    let errors = history.entries { $0.isClient && $0.hasError }
    let demanded = requiredFunctions.union(errors.filter(\.isReplyMalformed).map(\.function))
    let required = demandsSuccess ? failed : failed.filter { demanded.contains($0) }
    guard !required.isEmpty else {
      let account = failed.map { "No `\($0)` ever succeeded." }.joined(separator: " ")
      return excused(account, about: failed, all, details)
    }
    let excuses = Excuses(history, latency: latency)
    let silences = required.map { Silence($0, history, excuses) }
    let mistakes = silences.filter { $0.excuse == nil }
    let anomalies = Anomaly.group(
      "never-ok", .unavailable, mistakes,
      "No \(Silence.functions(of: mistakes)) ever succeeded.",
      explain: \.example)
    guard anomalies.isEmpty else { return CheckResult(.invalid, details: details, anomalies: anomalies) }
    return excused(Silence.account(of: silences), about: silences.map(\.subject), all, details)
  }

  /// The result for functions that never succeeded, where that is no mistake.
  private func excused(_ account: String, about subjects: [String], _ all: Counts, _ details: JSONObject)
    -> CheckResult
  {
    var result = CheckResult(
      all.ok > 0 ? .valid : .unknown, details: details,
      reason: "no operation succeeded, so nothing was tested. \(account)")
    if all.ok > 0 {
      result.note = Diagnostic.note(.neverSucceeded, account, about: subjects.joined(separator: ","))
    }
    return result
  }

  private struct Counts {
    var ok = 0
    var fail = 0
    var info = 0

    var total: Int { ok + fail + info }

    mutating func add(_ end: Operation.Kind) {
      switch end {
      case .ok: ok += 1
      case .fail: fail += 1
      case .info, .invoke: info += 1
      }
    }

    mutating func add(_ others: Counts) {
      ok += others.ok
      fail += others.fail
      info += others.info
    }

    package var json: JSONObject {
      [
        "count": JSONValue(total), "ok-count": JSONValue(ok), "fail-count": JSONValue(fail),
        "info-count": JSONValue(info),
      ]
    }
  }
}

/// A function of which no operation succeeded.
private struct Silence {
  let function: String
  /// The last entries of its operations.
  private let ends: [Operation]
  /// The most frequent explanation of its failures; nil if one of them is a mistake of the nodes.
  let excuse: Excuse?

  init(_ function: String, _ history: History, _ excuses: Excuses) {
    self.function = function
    ends = history.entries { $0.isEnd }.filter { $0.function == function }
    var counts: [Excuse: Int] = [:]
    for end in ends {
      guard let excuse = excuses.excuse(for: end) else {
        self.excuse = nil
        return
      }
      counts[excuse, default: 0] += 1
    }
    excuse = Excuse.allCases.max { counts[$0, default: 0] < counts[$1, default: 0] }
  }

  /// Such as "No `cas` ever succeeded: 3 failed, 1 has an unknown outcome".
  private var summary: String {
    let malformed = ends.count { $0.isReplyMalformed }
    let failed = ends.count { $0.kind == .fail }
    let unknown = ends.count - malformed - failed
    let outcomes = [
      (failed, "failed"), (malformed, "got a malformed reply"),
      (unknown, "\(unknown == 1 ? "has" : "have") an unknown outcome"),
    ]
    let counts = outcomes.filter { $0.0 > 0 }.map { "\($0.0.grouped) \($0.1)" }.joined(separator: ", ")
    return "No `\(function)` ever succeeded: \(counts)"
  }

  /// The function, its excuse and the names of its errors.
  var subject: String {
    let errors: [String] = ends.map { $0.error?.name ?? "" }
    let cause: String = excuse.map { String(describing: $0) } ?? ""
    return ([function, cause] + Set(errors).sorted()).joined(separator: " ")
  }

  var example: Anomaly.Example {
    let first = ends[0]
    let reason = first.error.map { ", with the error \($0)" } ?? ""
    return Anomaly.Example(
      "\(summary). The first attempt was \(first.whereAndWhen)\(reason)."
        + MalformedRepliesChecker.shape(for: first),
      operations: ends.prefix(Anomaly.operationLimit).map(\.index))
  }

  /// Such as "`cas` or `read`".
  static func functions(of silences: [Silence]) -> String {
    silences.map { "`\($0.function)`" }.enumerated(limit: .max, conjunction: "or")
  }

  /// The functions with their errors, and why these are no mistakes.
  static func account(of silences: [Silence]) -> String {
    Excuse.allCases.compactMap { excuse in
      let alike = silences.filter { $0.excuse == excuse }
      guard !alike.isEmpty else { return nil }
      let errors = Dictionary(grouping: alike.flatMap(\.ends)) { end -> String in
        end.error.map { "ended with the error \($0.name)" } ?? "got no reply"
      }.mapValues(\.count)
      let list = errors.sorted { (-$0.value, $0.key) < (-$1.value, $1.key) }.map {
        "\($0.value.grouped) \($0.key)"
      }
      return "No \(functions(of: alike)) ever succeeded: \(list.joined(separator: ", ")). \(excuse.sentence)"
    }.joined(separator: " ")
  }
}

extension EntryOutline {
  /// Whether it is the last entry of a client's operation: its completion, or its invocation if it never completed.
  fileprivate var isEnd: Bool { isClient && (kind != .invoke || partner == nil) }
}

extension Operation {
  /// Whether the reply violated the workload's protocol, as Eddy or Maelstrom recorded it.
  package var isReplyMalformed: Bool {
    guard let error else { return false }
    return error.name == OperationError.malformedReply
      || error.name == "indeterminate" && error.text?.hasPrefix("Malformed RPC response") == true
  }
}

extension OperationError {
  /// The name of the error of an operation whose reply violated the workload's protocol.
  static let malformedReply = "malformed-reply"

  /// The name of the error of an operation whose values the workbench has made too long for the nodes.
  package static let tooLong = "too-long"

  /// Histories store it as a part of the text, so it must not change.
  private static let offsetLabel = " at byte "

  /// Whether the text says where the JSON of a reply is malformed.
  var hasByteOffset: Bool { text?.contains(Self.offsetLabel) == true }

  /// An error with the defect of a reply, and what the reply has there. The codec reports it as an RPC error; only its text is
  /// kept, because no node sent the code.
  package init(malformedReply problem: any Error, in reply: Message) {
    var text = (problem as? RPCError)?.text ?? "\(problem)"
    if let error = problem as? JSONError {
      let offset = error.offset
      let part = reply.withUnsafeBytes { String(decoding: $0.prefix(offset + 20).suffix(70), as: UTF8.self) }
      text = "\(error.reason)\(Self.offsetLabel)\(offset) of `\(reply.type)`, in …\(part)"
    } else if problem is RPCError {
      text += ", in \(reply.rawBody.description.shortened(to: 120))"
    }
    self.init(name: Self.malformedReply, text: text)
  }
}
