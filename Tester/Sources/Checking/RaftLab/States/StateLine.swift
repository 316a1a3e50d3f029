import EddyText

/// The Raft fields of a log line, as text: `role=leader term=3 vote=n1 log=5:1,9:3 commit=7`.
struct StateLine {
  enum Field: String, CaseIterable {
    case role, term, vote, log, last, commit, snapshot, applied, state
  }

  /// In the order of the line.
  private var fields: [(field: Field, value: String)] = []
  /// The rest of the line.
  private var rest: [UInt8] = []
  /// Whether the value of `state=` opens a bracket that the line does not close, as a value of several lines does.
  private(set) var hasIncompleteState = false

  /// Nil if the line has no such field. O(length).
  init?(_ line: UnsafeRawBufferPointer) {
    guard line.contains(UInt8(ascii: "=")) else { return nil }
    let bytes = line.contains(Self.escape) ? line.withoutEscapeSequences : Array(line)
    var position = 0
    while fields.count <= Self.mostFields, let equals = bytes[position...].firstIndex(of: UInt8(ascii: "=")) {
      let start = bytes[position..<equals].lastIndex { !$0.isInName }.map { $0 + 1 } ?? position
      guard let field = Self.field(named: bytes[start..<equals]) else {
        rest += bytes[position...equals]
        position = equals + 1
        continue
      }
      let text = bytes[(equals + 1)...]
      let value: ArraySlice<UInt8>
      if field == .state, FieldValue.isCollection(text) {
        let collection = FieldValue.collection(atStartOf: text)
        hasIncompleteState = collection == nil
        value = collection ?? text
      } else {
        value = FieldValue.plain(atStartOf: text, isList: field == .log || field == .state)
      }
      fields.append((field, String(decoding: value, as: UTF8.self)))
      rest += bytes[position..<start]
      position = value.endIndex
    }
    guard !fields.isEmpty else { return nil }
    rest += bytes[position...]
  }

  subscript(field: Field) -> String? { fields.last { $0.field == field }?.value }

  /// Its fields among those that a node has at all times.
  var mainFields: Set<Field> { Self.main.filter { self[$0] != nil } }

  /// The beginning of a line, without colors, for a quote.
  static func text(of line: UnsafeRawBufferPointer) -> String {
    // One more byte shows that the line is longer.
    let bytes = line.withoutEscapeSequences.prefix(RaftTrace.Change.lineLimit + 1)
    return String(decoding: bytes.map { $0 < 0x20 ? UInt8(ascii: " ") : $0 }, as: UTF8.self)
  }

  /// Whether a field has two values, as when a line shows the node's term and the term of a message.
  var isAmbiguous: Bool { fields.count > Self.mostFields || fields.contains { self[$0.field] != $0.value } }

  /// The role; nil if the line has none, or a role that Raft does not have. `Role.LEADER` and `StateLeader` are leaders too.
  var role: RaftState.Role? {
    guard let text = self[.role] else { return nil }
    if let role = RaftState.Role(rawValue: text) { return role }
    let name = text.lowercased().split { $0 == "." || $0 == ":" }.last ?? ""
    return RaftState.Role(
      rawValue: String(name.trimmingPrefix("state").trimmingPrefix("role").trimmingPrefix("_")))
  }

  /// Whether the line can be a node's first state line. `role=admin term=xterm` is not about Raft.
  var canStartState: Bool { self[.term] != nil && (role != nil || self[.role] != nil && self[.vote] != nil) }

  /// The words outside of the fields, without numbers and without the words that loggers add, such as `INFO` and `Thread-2`.
  var otherWords: Set<String> {
    let words = rest.split { !$0.isInWord }.filter { $0.first.map { $0.isLetter || $0 >= 0x80 } == true }
    return Set(words.map { String(decoding: $0, as: UTF8.self).lowercased() }).subtracting(Self.loggerWords)
      .filter { !$0.contains("thread") }
  }

  private static let loggerWords: Set = [
    "trace", "debug", "info", "warn", "warning", "root", "raft", "state", "node", "time", "ts", "level",
    "msg",
  ]
  private static let main: Set<Field> = [.role, .term, .vote, .log, .commit]
  private static let mostFields = 64
  private static let escape: UInt8 = 0x1B
  private static let names = Field.allCases.map { (bytes: Array($0.rawValue.utf8), field: $0) }

  private static func field(named name: ArraySlice<UInt8>) -> Field? {
    names.first { $0.bytes.count == name.count && $0.bytes.elementsEqual(name) { $0 == $1 | 0x20 } }?.field
  }
}

extension UInt8 {
  fileprivate var isInWord: Bool { isInName || self >= 0x80 }

  /// So `last_term=`, `prev-term=` and `message.term=` are not the field `term`.
  var isInName: Bool { isLetter || isDigit || "_-.".utf8.contains(self) }
}
