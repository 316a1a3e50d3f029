import EddyHistory
import EddyTiming
package import EddyWire

// A trace in a stored run: the changes are the lines of `raft.jsonl`, and the rest is a field of `options.json`.

extension RaftTrace {
  static let damagedFile = "raft.jsonl is missing, truncated or damaged"

  /// Everything but the changes, which it only counts.
  package var header: JSONValue {
    var object: JSONObject = [
      "changes": JSONValue(changes.count), "ordered": .bool(isOrdered), "services": .bool(hasServices),
      "end": JSONValue(end.nanoseconds), "messages": JSONValue(usage.messages),
      "bytes": JSONValue(usage.bytes),
      "busiest-link": JSONValue(usage.busiestLink), "retries": JSONValue(usage.retries),
    ]
    if hasInferredLogs { object["inferred-logs"] = true }
    if hasSkippedChecksums { object["skipped-checksums"] = true }
    object["directory-size"] = usage.directorySize.map { JSONValue($0) }
    object["service-call"] = usage.serviceCall.map { .string($0) }
    object["gap"] = gap.map { .string($0) }
    object["ignored-change"] = ignoredChange.map { .string($0) }
    object["ignored-line"] = ignoredLine.map { .string($0) }
    return .object(object)
  }

  /// Reads a ``header``, and takes the changes that could be read. If some are missing, the trace has a gap.
  package init(header: JSONValue, changes: [Change], nodes: [String]) {
    self.init(nodes: nodes)
    self.changes = changes
    isOrdered = header["ordered"] == true
    hasServices = header["services"] == true
    hasInferredLogs = header["inferred-logs"] == true
    hasSkippedChecksums = header["skipped-checksums"] == true
    end = header["end"]?.instant ?? .zero
    ignoredChange = header["ignored-change"]?.text
    ignoredLine = header["ignored-line"]?.text
    gap =
      header["changes"]?.integer == changes.count
      ? header["gap"]?.text : Self.damagedFile
    usage = Usage(
      messages: header["messages"]?.count ?? 0, bytes: header["bytes"]?.count ?? 0,
      busiestLink: header["busiest-link"]?.count ?? 0, retries: header["retries"]?.count ?? 0,
      directorySize: header["directory-size"]?.count, serviceCall: header["service-call"]?.text)
  }
}

extension RaftTrace.Change {
  package func json(nodes: [String]) -> JSONValue {
    var object: JSONObject = ["time": JSONValue(time.nanoseconds), "node": .string(nodes[node])]
    guard let state else {
      object["event"] = .string(kind == .stopped ? "stopped" : "restarted")
      return .object(object)
    }
    object["role"] = .string(state.role.rawValue)
    object["term"] = JSONValue(state.term)
    if let vote = state.vote {
      object["vote"] = if case .node(let node) = vote { .string(nodes[node]) } else { .string("-") }
    }
    if let log = state.log {
      if log.snapshot != .zero { object["snapshot"] = log.snapshot.json }
      object["log"] = .array(log.spans.map(\.last.json))
    }
    object["commit"] = state.commit.map { JSONValue($0) }
    object["applied"] = state.checksum.map { JSONValue($0.index) }
    object["state"] = state.checksum.map { .string($0.text) }
    object["line"] = line.map { .string($0) }
    if hasMessage { object["with-message"] = true }
    object["next-message"] = nextMessage.map { JSONValue($0.nanoseconds) }
    return .object(object)
  }

  /// Reads what ``json(nodes:)`` has written; nil for anything else.
  package init?(_ json: JSONValue, nodes: [String]) {
    guard let time = json["time"]?.instant, let node = json["node"]?.text.flatMap(nodes.firstIndex) else {
      return nil
    }
    switch (json["event"]?.text, RaftState(json, nodes: nodes)) {
    case ("stopped", _): self.init(time: time, node: node, kind: .stopped)
    case ("restarted", _): self.init(time: time, node: node, kind: .restarted)
    case (_, let state?): self.init(time: time, node: node, kind: .state(state))
    default: return nil
    }
    line = json["line"]?.text
    hasMessage = json["with-message"] == true
    nextMessage = json["next-message"]?.instant
  }
}

extension RaftState {
  fileprivate init?(_ json: JSONValue, nodes: [String]) {
    guard let role = json["role"]?.text.flatMap(Role.init), let term = json["term"]?.count else { return nil }
    self.init()
    self.role = role
    self.term = term
    vote = json["vote"]?.text.map { nodes.firstIndex(of: $0).map(Vote.node) ?? .nobody }
    commit = json["commit"]?.count
    if let elements = json["log"]?.elements {
      let ends = elements.compactMap(LogPosition.init)
      guard ends.count == elements.count,
        let snapshot = LogPosition(json["snapshot"] ?? LogPosition.zero.json)
      else { return nil }
      log = LogOutline(snapshot: snapshot, ends: ends)
    }
    if let index = json["applied"]?.count, let text = json["state"]?.text {
      checksum = Checksum(index: index, text: text)
    }
  }
}

extension LogPosition {
  fileprivate var json: JSONValue { .array([JSONValue(index), JSONValue(term)]) }

  fileprivate init?(_ json: JSONValue) {
    guard let index = json[0]?.count, let term = json[1]?.count else { return nil }
    self.init(index: index, term: term)
  }
}

extension JSONValue {
  fileprivate var count: Int? { integer.flatMap { (0...LoggedFields.largestNumber).contains($0) ? $0 : nil } }
  fileprivate var instant: Instant? { integer.flatMap { try? Instant(recorded: $0) } }
}
