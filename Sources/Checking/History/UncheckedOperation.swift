package import EddyTiming
package import EddyWire

/// One entry of a history's file as its fields say it, before it is checked that they make an operation.
package struct UncheckedOperation {
  /// The entry's index in the file.
  package var index: Int?
  package var time: Instant?
  package var process: Operation.Process?
  package var kind: Operation.Kind?
  package var function: String?
  package var value: RawJSON?
  /// The key, if it stands beside the value.
  var key: RawJSON?
  package var error: OperationError?
  package var isFinal = false
  package var node: String?
  package var client: String?
  /// The names of the fields that ``HistoryFile`` does not have.
  var unknownFields: [String] = []

  /// No fields.
  package init() {}

  /// Reads an object as ``HistoryFile`` describes it. Throws `JSONError` or ``MalformedEntry``.
  package init(json line: ArraySlice<UInt8>) throws {
    var reader = JSONReader(Array(line))
    try reader.beginObject()
    while let key = try reader.nextKey() { try set(key, to: try reader.readRaw()) }
    try reader.finish()
  }

  /// Reads an object whose members have been found. `names` knows them from the last object.
  package init(_ members: ObjectFields, _ names: inout MemberNames) throws {
    for index in 0..<members.count {
      let field = names.field(at: index, of: members)
      if !set(field, to: members, index, &names) { try set(members.key(index), to: members.value(index)) }
    }
  }

  /// Sets a field whose value is as ``HistoryFile`` writes it. Returns false for any other.
  private mutating func set(
    _ field: MemberNames.Field, to members: ObjectFields, _ index: Int, _ names: inout MemberNames
  ) -> Bool {
    // Larger numbers are checked elsewhere.
    func number() -> Int? { members.integer(index).flatMap { 0..<1 << 53 ~= $0 ? $0 : nil } }
    func take<Value>(_ value: Value?, _ field: inout Value?) -> Bool {
      field = value
      return value != nil
    }
    return switch field {
    case .index: take(number(), &self.index)
    case .time: take(number().map { Instant(nanoseconds: $0) }, &time)
    case .process: take(number().map { .client($0) }, &process)
    case .kind: take(names.string(index, of: members).flatMap { Operation.Kind(rawValue: $0) }, &kind)
    case .function: take(names.string(index, of: members), &function)
    case .node: take(names.string(index, of: members), &node)
    case .client: take(names.string(index, of: members), &client)
    case .value: take(members.value(index), &value)
    case .other: false
    }
  }

  /// Sets a field from a member of a JSON object or EDN map. Throws `JSONError`, ``MalformedEntry`` or ``ImpossibleTime``.
  package mutating func set(_ name: String, to value: RawJSON) throws {
    var reader = value.reader
    let isNull = reader.peek() == .null
    switch name {
    case "index": index = isNull ? nil : try reader.readInt()
    case "time":
      time = isNull ? nil : try Instant(recordedIn: &reader)
      if let time, time < .zero { throw MalformedEntry(reason: "\"time\" must not be negative") }
    case "process": process = isNull ? nil : try Operation.Process(reading: &reader)
    case "type":
      guard let kind = Operation.Kind(rawValue: try reader.readString()) else {
        throw MalformedEntry(reason: "\"type\" must be invoke, ok, fail or info")
      }
      self.kind = kind
    case "f": function = isNull ? nil : try reader.readString()
    case "value": self.value = value
    case "key": key = isNull ? nil : value
    case "error": error = isNull ? nil : try OperationError(parsing: value)
    // The second is Jepsen's name in an `assign` that starts at the beginning of each log.
    case "final?", "final", "seek-to-beginning?": isFinal = isFinal || value.decoded() == true
    case "node": node = isNull ? nil : try reader.readString()
    case "client": client = isNull ? nil : try reader.readString()
    default: unknownFields.append(name)
    }
  }

  /// Whether some tests give this name to transactions, by what they do.
  static func isNameOfTransactions(_ function: String) -> Bool {
    switch function {
    case "read", "write", "read-write", "read-only", "write-only", "update": true
    default: false
    }
  }

  /// The entry. Throws if a required field is missing. An entry without a function is a transaction if its value is
  /// one: workloads of transactions have no other function, and some programs leave it out. So is one that is named by
  /// what it does.
  ///
  /// - Parameter previous: The time of the previous entry, for an entry without a time.
  package consuming func operation(after previous: Instant) throws(MalformedEntry) -> Operation {
    func required<Value>(_ value: Value?, _ name: String) throws(MalformedEntry) -> Value {
      guard let value else { throw MalformedEntry(missingField: name) }
      return value
    }
    if function.map(Self.isNameOfTransactions) ?? true,
      value?.withText({ [function] in $0.isTransaction(orEmpty: function == nil) }) == true
    {
      function = "txn"
    }
    return Operation(
      time: time ?? previous, process: try required(process, "process"), kind: try required(kind, "type"),
      function: try required(function, "f"), value: value, error: error, isFinal: isFinal, node: node,
      client: client)
  }
}

extension JSONText {
  /// Whether the value is a list of reads and writes, of registers or of lists.
  func isTransaction(orEmpty: Bool) -> Bool {
    guard isArray else { return false }
    var rest = bytes.dropFirst().drop { $0 <= UInt8(ascii: " ") }
    guard rest.popFirst() == UInt8(ascii: "[") else { return orEmpty && rest.isEmpty }
    rest = rest.drop { $0 <= UInt8(ascii: " ") }
    return rest.starts(with: #""r""#.utf8) || rest.starts(with: #""w""#.utf8)
      || rest.starts(with: #""append""#.utf8)
  }
}

extension Operation.Process {
  fileprivate init(reading reader: inout JSONReader) throws {
    if reader.peek() == .number {
      let number = try reader.readInt()
      guard number >= 0 else {
        throw MalformedEntry(reason: "\"process\" must not be negative")
      }
      self = .client(number)
    } else if reader.peek() == .string, try reader.readString() == "nemesis" {
      self = .nemesis
    } else {
      throw MalformedEntry(reason: "unknown \"process\"")
    }
  }
}

/// The names of an object's members, remembered from one object to the next: most objects of a file have the same ones, in
/// the same order. So are short texts, such as the names of nodes.
package struct MemberNames {
  /// The fields whose values are numbers, names, or taken as they are.
  enum Field: String {
    case index, time, process, value, node, client
    case kind = "type"
    case function = "f"
    case other
  }

  /// The first eight bytes of each name as they are written.
  private var known: [(start: UInt64, field: Field)] = []
  /// Texts of up to six characters, each at a place that follows from its bytes; 0 for no text.
  private var texts = Array(repeating: (word: 0 as UInt64, text: ""), count: 1 << textBits)
  private static let textBits = 8

  package init() {}

  /// The field of a member. Only names of up to seven bytes are remembered.
  mutating func field(at index: Int, of members: ObjectFields) -> Field {
    let start = members.start(ofKey: index)
    if index < known.count, known[index].start == start { return known[index].field }
    let field = Field(rawValue: members.key(index)) ?? .other
    if start >> 56 == 0, start != 0 {
      if index == known.count {
        known.append((start, field))
      } else if index < known.count {
        known[index] = (start, field)
      }
    }
    return field
  }

  /// The value of a member as a string; nil if it is none.
  mutating func string(_ index: Int, of members: ObjectFields) -> String? {
    guard let word = members.word(index) else { return members.string(index) }
    // Fibonacci hashing: the highest bits of the product depend on all bytes.
    let place = Int(truncatingIfNeeded: (word &* 0x9E37_79B9_7F4A_7C15) >> UInt64(64 - Self.textBits))
    if texts[place].word == word { return texts[place].text }
    let text = members.string(index)
    if let text { texts[place] = (word, text) }
    return text
  }
}
