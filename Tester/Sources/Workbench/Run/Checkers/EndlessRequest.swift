import EddyCheckers
import EddyHistory
import EddyTiming
import EddyWire

/// What ``LoopWatch`` has found. It is the last entry of the history, so that `eddy check` gives the same verdict.
struct EndlessRequest {
  private static let name: String = "endless-request"

  private let facts: JSONValue

  /// - Parameter sent: On the history's clock.
  init(_ request: Message, sent: Instant, _ series: RepeatedMessage, during duration: Duration) {
    let isUnchanged: Bool = series.unchangedCount >= 3
    var facts: JSONObject = [
      "client": .string(request.source), "node": .string(request.destination),
      "request": .string(request.type), "request-fields": .object(request.payload),
      "sent": JSONValue(sent.nanoseconds), "duration": JSONValue(duration.nanoseconds),
      "src": .string(series.kind.sender), "dest": .string(series.kind.destination),
      "type": .string(series.kind.type), "fields": .object(series.payload), "id": JSONValue(series.number),
      "unchanged": .bool(isUnchanged), "count": JSONValue(isUnchanged ? series.unchangedCount : series.count),
    ]
    facts["code"] = series.code.map { JSONValue($0) }
    self.facts = .object(facts)
  }

  /// Nil if the history has no such entry.
  init?(_ history: History) {
    guard let last = history.last, !last.isClient, last.function == Self.name, let value = last.value else {
      return nil
    }
    facts = value.decoded()
  }

  func entry(at time: Instant) -> Operation {
    Operation(
      time: time, process: .nemesis, kind: .info, function: Self.name, value: RawJSON(encoding: facts))
  }

  func anomaly(in history: History) -> Anomaly {
    let sent = Instant(nanoseconds: number("sent"))
    let client: String = text("client")
    let invocation: Operation? = history.last { $0.kind == .invoke && $0.client == client && $0.time <= sent }
    let place: String = invocation.map { " (operation \($0.index))" } ?? ""
    let isUnchanged: Bool = facts["unchanged"] == true
    var sentences: [String] = [
      "\(text("node")) never answered `\(text("request"))` \(fields("request-fields")), sent at \(sent.seconds)\(place).",
      """
      After the load and the faults had ended, \(text("src")) sent \(isUnchanged ? "the same " : "")`\(text("type"))` \
      to \(text("dest")) \(number("count").grouped) times in \(Duration.nanoseconds(number("duration")).short).
      """,
      "The first was message \(number("id")): \(fields("fields")).",
    ]
    if let code = facts["code"]?.integer {
      sentences.append("Each reply was error \(code).")
      if isUnchanged, code == RPCError.preconditionFailed().code, facts["fields"]?["from"] != nil {
        sentences.append("Its `from` was unchanged, although the key had another value.")
      }
    }
    var example = Anomaly.Example(
      sentences.joined(separator: " "), operations: invocation.map { [$0.index] } ?? [])
    example.messages = [number("id")]
    return Anomaly(Self.name, .unavailable, count: 1, example.explanation, examples: [example])
  }

  private func text(_ key: String) -> String { facts[key]?.text ?? "" }
  private func number(_ key: String) -> Int { facts[key]?.integer ?? 0 }

  private func fields(_ key: String) -> String {
    guard case .object(let fields)? = facts[key] else { return "{}" }
    let texts: [String] = fields.prefix(6).map { "\"\($0.key)\":\(RawJSON(encoding: $0.value).excerpt)" }
    return "{\(texts.joined(separator: ","))\(fields.count > texts.count ? ",…" : "")}"
  }
}
