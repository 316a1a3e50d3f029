import CYaml

/// Builds ``Value``s from the events of Yams' parser. Aliases and `<<` are resolved.
///
/// Yams' own tree needs Foundation and its 40 MB of Unicode data, and has no limit on aliases.
struct YAMLReader {
  private struct Event {
    var type: yaml_event_type_t
    var place: Place
    var anchor: String?
    var tag: String?
    var text = ""
    var isPlain = false
  }

  /// A value with its cost for the ``Budget`` and its levels of lists and maps.
  private struct Measured {
    var value: Value
    var bytes = Budget.valueBytes
    var height = 0
  }

  private static let tooDeep = "lists and maps are nested more than \(Budget.depth) levels deep"

  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private let text: UnsafeBufferPointer<UInt8>
  private let start: Place
  private let budget: Budget
  private var anchors: [String: Measured] = [:]

  /// The documents of a text that are not empty.
  static func documents(_ text: [UInt8], at start: Place, budget: Budget) throws -> [Value] {
    guard !text.isEmpty else { return [] }
    let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    defer { parser.deallocate() }
    guard yaml_parser_initialize(parser) == 1 else {
      throw start.problem("not enough memory to parse the file")
    }
    defer { yaml_parser_delete(parser) }
    return try YAMLRepair.repaired(text).withUnsafeBufferPointer { text in
      yaml_parser_set_input_string(parser, text.baseAddress, text.count)
      var reader = YAMLReader(parser: parser, text: text, start: start, budget: budget)
      var documents: [Value] = []
      while case let event = try reader.next(), event.type != YAML_STREAM_END_EVENT {
        guard event.type == YAML_DOCUMENT_START_EVENT else { continue }
        documents.append(try reader.value(from: reader.next(), depth: 0).value)
      }
      return documents.filter { !$0.isNull }
    }
  }

  private func next() throws -> Event {
    var raw = yaml_event_t()
    guard yaml_parser_parse(parser, &raw) == 1 else { throw syntaxProblem() }
    defer { yaml_event_delete(&raw) }
    func string(_ text: UnsafeMutablePointer<UInt8>?) -> String? { text.map { String(cString: $0) } }
    var event = Event(type: raw.type, place: start.at(line: raw.start_mark.line + 1))
    switch raw.type {
    case YAML_ALIAS_EVENT: event.anchor = string(raw.data.alias.anchor)
    case YAML_SEQUENCE_START_EVENT:
      (event.anchor, event.tag) = (
        string(raw.data.sequence_start.anchor), string(raw.data.sequence_start.tag)
      )
    case YAML_MAPPING_START_EVENT:
      (event.anchor, event.tag) = (string(raw.data.mapping_start.anchor), string(raw.data.mapping_start.tag))
    case YAML_SCALAR_EVENT:
      let scalar = raw.data.scalar
      (event.anchor, event.tag) = (string(scalar.anchor), string(scalar.tag))
      event.text = String(
        decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
      event.isPlain = scalar.style == YAML_PLAIN_SCALAR_STYLE && event.tag != "tag:yaml.org,2002:str"
      guard !event.text.utf8.contains(0) else { throw event.place.problem("a value contains a NUL byte") }
    default: break
    }
    return event
  }

  private func syntaxProblem() -> Problem {
    let state = parser.pointee
    let line =
      state.error == YAML_READER_ERROR
      ? text.prefix(state.problem_offset).count { $0 == 10 } : state.problem_mark.line
    var sentence = "invalid YAML: " + (state.problem.map { String(cString: $0) } ?? "cannot parse the file")
    // The parser looks ahead, and so may meet its own, higher limit first.
    if sentence.split(separator: " ").contains("nesting") {
      return start.at(line: line + 1).problem(Self.tooDeep)
    }
    if sentence.contains("mapping values") {
      sentence += #" (check the indentation, and quote text that contains ": ")"#
    }
    if let context = state.context, state.context_mark.line != line {
      sentence += " (\(String(cString: context)) from line \(state.context_mark.line + 1))"
    }
    // The cause may be in the line before.
    let lines = text.split(separator: 10, omittingEmptySubsequences: false).prefix(line + 1).suffix(2)
    if lines.contains(where: { $0.prefix(while: \.isBlank).contains(9) }) {
      sentence += ". Indent with spaces, not tabs"
    } else if lines.contains(where: { zip($0, $0.dropFirst()).contains { $0 == (0xC2, 0xA0) } }) {
      sentence += ". Replace the no-break space (U+00A0) on this line or the previous line"
    } else if lines.last?.starts(with: "```".utf8) == true {
      sentence += ". Remove the Markdown code fence (```)"
    }
    return start.at(line: line + 1).problem(sentence)
  }

  private mutating func value(from event: Event, depth: Int) throws -> Measured {
    var result = Measured(value: Value(.null, at: event.place))
    if event.type == YAML_ALIAS_EVENT {
      guard let known = anchors[event.anchor ?? ""] else {
        throw event.place.problem("anchor &\(event.anchor ?? "") must be fully defined before this alias")
      }
      result = known
      result.value.keyPlace = event.place
    }
    guard depth + result.height <= Budget.depth else {
      throw event.place.problem(Self.tooDeep)
    }
    result.bytes += event.text.utf8.count
    try budget.spend(result.bytes, at: event.place)
    switch event.type {
    case YAML_ALIAS_EVENT: return result
    case YAML_SCALAR_EVENT:
      let isNull = event.isPlain && ["", "~", "null", "Null", "NULL"].contains(event.text)
      if !isNull { result.value.content = .text(event.text) }
    default:
      var children: [Value] = []
      while case let inner = try next(), inner.type != YAML_SEQUENCE_END_EVENT,
        inner.type != YAML_MAPPING_END_EVENT
      {
        let child = try value(from: inner, depth: depth + 1)
        children.append(child.value)
        result.bytes += child.bytes
        result.height = max(result.height, child.height + 1)
      }
      result.value.content =
        event.type == YAML_SEQUENCE_START_EVENT ? .list(children) : .map(try Self.entries(of: children))
    }
    if let tag = event.tag, tag != "!", !tag.hasPrefix("tag:yaml.org,2002:") {
      guard tag == "!reset" || tag == "!override" else {
        throw event.place.problem("unknown tag \(tag.quoted). Quote strings that start with !")
      }
      result.value.replaces = true
      if tag == "!reset" { result.value.content = .null }
    }
    if let anchor = event.anchor { anchors[anchor] = result }
    return result
  }

  /// The entries of a map, from its keys and values in turn. Its own keys count before merged ones, and of those the first.
  private static func entries(of children: [Value]) throws -> [Value] {
    var (own, merged) = ([Value](), [Value]())
    var lines: [String: Int] = [:]
    for index in stride(from: 0, to: children.count - 1, by: 2) {
      let key = children[index]
      var entry = children[index + 1].named(try key.named("a key").text())
      entry.keyPlace = key.keyPlace
      if entry.key == "<<" {
        for source in entry.isMap ? [entry] : (try? entry.items()) ?? [entry] {
          merged += try source.entries()
        }
      } else if let line = lines.updateValue(entry.keyPlace.line, forKey: entry.key) {
        throw entry.keyPlace.problem("duplicate key \(entry.key.quoted) (first defined on line \(line))")
      } else {
        own.append(entry)
      }
    }
    // `!reset` discards the values of earlier files, but not the value that `<<` provides.
    let provided = Dictionary(merged.map { ($0.key, $0) }) { first, _ in first }
    for (index, entry) in own.enumerated() where entry.isReset {
      own[index].content = provided[entry.key]?.content ?? .null
    }
    return merged.filter { lines.updateValue(0, forKey: $0.key) == nil } + own
  }
}
