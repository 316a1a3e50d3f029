import EddyHistory
import EddyTiming

/// The latest value of each field that a node's current process has logged.
struct LoggedFields {
  /// A value that cannot be read.
  struct Unreadable: Error {
    let field: StateLine.Field
    let expected: String
  }

  /// The state, without a log if the node logs only ``last``.
  private(set) var state = RaftState()
  private(set) var last: LogPosition?
  private(set) var snapshot = LogPosition.zero
  private var ends: [LogPosition]?
  private var applied: Int?
  /// Whether a `state=` was skipped, because it may belong to the previous or to the next `applied=`.
  private(set) var hasSkippedState = false
  /// The time of a line with a new `applied=` that no `state=` has followed yet.
  private var loneAppliedTime: Instant?
  /// The time of a line with `state=` but without `applied=`, and whether it completed the preceding `applied=`.
  private var loneState: (text: String, time: Instant, followsApplied: Bool)?

  /// Larger numbers are rejected, so that no arithmetic on indices overflows.
  static let largestNumber = 1 << 62
  /// How languages print a missing value.
  private static let absent: Set = ["", "-", "none", "null", "nil", "<nil>", "undefined", "-1"]

  /// Takes the fields of a line. The other fields keep their values.
  ///
  /// - Parameter time: When the node printed the line; nil in real time, where only the time of reading is known.
  mutating func update(with line: StateLine, at time: Instant?, nodes: [String]) throws(Unreadable) {
    let old = state
    if line[.role] != nil { state.role = line.role ?? .follower }
    if let text = line[.term] { state.term = try Self.number(text, .term) }
    if let text = line[.vote] {
      state.vote = try Self.vote(text, nodes)
    } else if state.term != old.term, state.vote != .nobody {
      // The node may or may not have voted for the same candidate again.
      state.vote = nil
    }
    // A leader that has adopted a higher term may log that before it steps down.
    if old.role == .leader, state.role == .leader, state.term > old.term,
      line[.role] == nil || state.vote == .nobody
    {
      state.role = .follower
    }
    if let text = line[.commit] { state.commit = try Self.number(text, .commit) }
    if let text = line[.last] { last = try? Self.position(text, .last) }
    if let text = line[.snapshot] { snapshot = try Self.position(text, .snapshot) }
    if let text = line[.log] { ends = try Self.log(text) }
    try updateChecksum(with: line, at: time)
    if let ends, line[.log] ?? line[.snapshot] != nil {
      state.log = LogOutline(snapshot: snapshot, ends: ends)
    }
  }

  /// Pairs `state=` with `applied=`. A handler may print the two fields on separate lines, in either order.
  private mutating func updateChecksum(with line: StateLine, at time: Instant?) throws(Unreadable) {
    let previous = applied
    if let text = line[.applied] { applied = try Self.number(text, .applied) }
    if let text = line[.state].map(Self.shortened) {
      loneState = line[.applied] == nil ? time.map { (text, $0, loneAppliedTime == $0) } : nil
      loneAppliedTime = nil
      guard let applied else { return }
      if line.hasIncompleteState { throw Unreadable(field: .state, expected: "a value on one line") }
      if line[.applied] == nil, time == nil {
        hasSkippedState = true
      } else {
        state.checksum = RaftState.Checksum(index: applied, text: text)
      }
    } else if let applied, applied != previous {
      loneAppliedTime = time
      guard let lone = loneState.take(), lone.time == time else { return }
      // A state between two new indexes could belong to either index.
      state.checksum = lone.followsApplied ? nil : RaftState.Checksum(index: applied, text: lone.text)
      if !lone.followsApplied { loneAppliedTime = nil }
    }
  }

  /// The index before the first entry is -1 if indices start at 0.
  private static func number(_ text: some StringProtocol, _ field: StateLine.Field) throws(Unreadable) -> Int
  {
    guard let number = Int(text), (-1...largestNumber).contains(number) else {
      throw Unreadable(field: field, expected: "a whole number")
    }
    return max(0, number)
  }

  private static func vote(_ text: String, _ nodes: [String]) throws(Unreadable) -> RaftState.Vote {
    if let node = nodes.firstIndex(of: text) { return .node(node) }
    if absent.contains(text.lowercased()) { return .nobody }
    throw Unreadable(
      field: .vote, expected: "\"-\" or a node (\(nodes.enumerated(limit: 5, conjunction: "or")))")
  }

  private static func position(_ text: some StringProtocol, _ field: StateLine.Field) throws(Unreadable)
    -> LogPosition
  {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    if parts.count == 2, let index = try? number(parts[0], field), let term = try? number(parts[1], field) {
      return index == 0 ? .zero : LogPosition(index: index, term: term)
    }
    if absent.contains(text.lowercased()) { return .zero }
    throw Unreadable(
      field: field,
      expected: field == .log ? "a list of INDEX:TERM, such as 5:1,9:3" : "INDEX:TERM, such as 40:2")
  }

  private static func log(_ text: String) throws(Unreadable) -> [LogPosition] {
    var ends: [LogPosition] = []
    for part in text.split(whereSeparator: { $0 == "," || $0 == " " }) {
      ends.append(try position(part, .log))
    }
    // The list may come from a hash map.
    return ends.sorted { $0.index < $1.index }
  }

  /// A node may print its whole state machine. Its beginning and its FNV-1a hash are enough to compare it.
  private static func shortened(checksum text: String) -> String {
    guard text.utf8.count > 64 else { return text }
    let hash = text.utf8.fnv1a()
    return text.visible(limit: 40) + String(hash, radix: 16)
  }
}
