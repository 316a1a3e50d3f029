import EddyWire

/// Reads the values of `eddy_operation` lines. It keeps its memory from one line to the next.
///
/// Field names count in any letter case, and an empty string counts as a missing field, because Go and C# write
/// structures that way.
final class OperationLineParser {
  typealias Malformed = UncheckedOperation.Malformed

  private enum Field: String {
    case type, value, key, process, node, time, error, final
    case function = "f"
    case jepsenFinal = "final?"
  }

  private let fields = ObjectFields()
  /// Short names of fields by their first bytes. Most lines have the same few.
  @exclusivity(unchecked) private var known: [(start: UInt64, field: Field?)] = []
  @exclusivity(unchecked) private var names = MemberNames()
  /// The text of the last line's `time`; empty if it has none. It is valid until the next line is read.
  @exclusivity(unchecked) private(set) var time = UnsafeRawBufferPointer(start: nil, count: 0)

  /// Loads the text of an operation. Returns false unless it is exactly one JSON object.
  func load(_ bytes: UnsafeRawBufferPointer) -> Bool { fields.read(bytes) }

  func line(of json: RawJSON) throws(Malformed) -> OperationLine {
    guard json.withUnsafeBytes(load) else {
      throw Malformed(reason: "the value of \"eddy_operation\" must be a JSON object")
    }
    return try loadedLine()
  }

  func loadedLine() throws(Malformed) -> OperationLine {
    var line = OperationLine()
    var hasType = false
    time = UnsafeRawBufferPointer(start: nil, count: 0)
    for index in 0..<fields.count {
      switch field(at: index) {
      case .type:
        line.kind = try kind(at: index)
        hasType = true
      case .function: line.function = try name(at: index)
      case .value: line.value = try value(at: index)
      case .key: line.key = isNull(index) ? nil : try value(at: index)
      case .process: line.process = try name(at: index)
      case .node: line.node = try name(at: index)
      case .time: if !isNull(index) { time = fields.bytes(index) }
      case .error: line.error = error(at: index)
      case .final, .jepsenFinal: if try isTrue(index) { line.isFinal = true }
      case nil: line.unknownFields.append(fields.key(index))
      }
    }
    guard hasType else { throw Malformed(reason: "missing field \"type\"") }
    return line
  }

  private func field(at index: Int) -> Field? {
    let start = fields.start(ofKey: index)
    for entry in known where entry.start == start { return entry.field }
    let field = Field(rawValue: fields.key(index).lowercased())
    // Only a name of up to seven bytes is wholly in `start`.
    if start >> 56 == 0, known.count < 32 { known.append((start, field)) }
    return field
  }

  private func isNull(_ index: Int) -> Bool { fields.bytes(index)[0] == UInt8(ascii: "n") }

  private func kind(at index: Int) throws(Malformed) -> Operation.Kind {
    guard let text = names.string(index, of: fields),
      let kind = Operation.Kind(rawValue: text) ?? Operation.Kind(rawValue: text.lowercased())
    else { throw Malformed(reason: "\"type\" must be invoke, ok, fail or info") }
    return kind
  }

  private func name(at index: Int) throws(Malformed) -> String? {
    let bytes = fields.bytes(index)
    switch bytes[0] {
    case UInt8(ascii: "n"): return nil
    case UInt8(ascii: "\""): return bytes.count == 2 ? nil : names.string(index, of: fields)
    case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"):
      return String(decoding: bytes, as: UTF8.self)
    default: throw Malformed(reason: "\"\(fields.key(index).lowercased())\" must be a string or a number")
    }
  }

  private func value(at index: Int) throws(Malformed) -> RawJSON {
    let bytes = fields.bytes(index)
    guard bytes.count <= 2 * RawJSON.nestingLimit || JSONText(prefixOf: bytes) != nil else {
      throw Malformed(reason: "the value is nested more than \(RawJSON.nestingLimit) levels deep")
    }
    return fields.value(index)
  }

  private func error(at index: Int) -> OperationError? {
    let json = fields.value(index)
    guard json != .null, json != RawJSON(string: "") else { return nil }
    return (try? OperationError(parsing: json)) ?? OperationError(name: "error", text: json.description)
  }

  private func isTrue(_ index: Int) throws(Malformed) -> Bool {
    let json = fields.value(index)
    switch json.string?.lowercased() ?? json.description {
    case "true", "1": return true
    case "false", "0", "null", "": return false
    default: throw Malformed(reason: "\"final\" must be true or false")
    }
  }
}
