package import EddyTiming
package import EddyWire

/// Puts the lines that programs write for a test into a ``TestRecord``, in bounded memory.
///
/// Of each sort of line, such as the failures of one assertion, the first few are kept. The last of them counts the rest.
package struct ObservationLines: Sendable {
  package typealias Members = [(name: String, value: RawJSON)]

  package static let operation = "eddy_operation"
  package static let guidance = "antithesis_guidance"
  /// The events that stand for lines that cannot be read, with their `line` and their `problem`. Those of the second name
  /// were meant to be judged.
  package static let (strayLine, malformedLine) = ("eddy_stray_line", "eddy_malformed_line")
  /// The event that counts the lines for which there is no room.
  package static let omitted = "eddy_omitted_lines"
  private static let assertion = "antithesis_assert"

  /// The numbers of lines that are kept of an assertion's outcome, and of the events of one name.
  static let (keptPasses, keptFailures, keptEvents) = (3, 10, 2_000)
  /// The longest details and events that are kept whole, in bytes.
  static let longestValue = 16_384

  private enum Sort: Hashable {
    case assertion(Assertion.Key, Bool?)
    case guidance(id: String)
    case event(name: String)
    /// A line of which only the first is of interest.
    case notice(name: String)
  }

  /// What may still be kept.
  private struct Room {
    var lines: Int
    var bytes: Int

    mutating func take(bytes size: Int) -> Bool {
      guard lines > 0, bytes >= size else { return false }
      (lines, bytes) = (lines - 1, bytes - size)
      return true
    }
  }

  /// For each sort, the number of its observations and the index of the last one.
  private var sorts: [Sort: (kept: Int, last: Int)] = [:]
  /// The processes whose conditions follow JavaScript's rules of truth.
  private var javaScriptWriters: Set<EventWriter> = []
  private var records: [String: Double] = [:]
  // Each has its own, so that no flood of other lines hides a failure.
  private var roomForFailures = Room(lines: 2_000, bytes: 64 << 20)
  private var roomForAssertions = Room(lines: 100_000, bytes: 32 << 20)
  private var roomForEvents = Room(lines: 20_000, bytes: 16 << 20)

  package init() {}

  /// Takes a line without its newline. Operations are left to the caller.
  ///
  /// - Returns: The members of its object; empty if it is no object.
  @discardableResult
  package mutating func add(
    _ line: UnsafeRawBufferPointer, by writer: EventWriter, at time: Instant, to record: inout TestRecord
  ) -> Members {
    // A file that one process empties while another writes it begins with zeros.
    var bytes = Array(line.drop { $0 == 0 })
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { bytes.removeFirst(3) }
    guard bytes.contains(where: { $0 > UInt8(ascii: " ") }) else { return [] }
    let place = Observation(.event(name: "", .null), time: time, node: writer.node, command: writer.command)
    let members: Members
    do throws(JSONError) {
      members =
        if let exact = try? Self.members(of: bytes) { exact } else {
          try Self.members(of: LooseJSON.repaired(bytes))
        }
    } catch {
      // UTF-16 has a zero beside each letter.
      let letters: [UInt8] = bytes.filter { $0 != 0 }
      let isJudged = [Self.assertion, Self.operation].contains { letters.firstRange(of: $0.utf8) != nil }
      let name = isJudged ? Self.malformedLine : Self.strayLine
      refuse(bytes, as: name, because: "the line is not a JSON object: \(error)", place, &record)
      return []
    }
    for (name, value) in members {
      switch name {
      case Self.operation: break
      case Self.assertion:
        do throws(Assertion.Malformed) {
          let fields = (try? Self.members(of: Array(value.bytes))) ?? []
          add(
            try Assertion(fields, isJavaScript: javaScriptWriters.contains(writer.withoutThread)), place,
            &record)
        } catch {
          refuse(bytes, as: Self.malformedLine, because: error.reason, place, &record)
        }
      case Self.guidance: add(guidance: value, place, &record)
      // Each process begins with it.
      case "antithesis_sdk":
        notice(name, Self.bounded(value), place, &record)
        let language = value.decoded()["language"]?["name"]?.text?.lowercased() ?? ""
        if ["javascript", "typescript", "node"].contains(where: language.hasPrefix) {
          javaScriptWriters.insert(writer.withoutThread)
        } else {
          javaScriptWriters.remove(writer.withoutThread)
        }
      default: add(event: name.shortened(to: 200), value, place, &record)
      }
    }
    return members
  }

  /// Notes an operation that no judge will see.
  package mutating func addUnjudgedOperation(
    by writer: EventWriter, at time: Instant, to record: inout TestRecord
  ) {
    let place = Observation(.event(name: "", .null), time: time, node: writer.node, command: writer.command)
    notice(Self.operation, .null, place, &record)
  }

  /// Bytes that are not UTF-8 become U+FFFD: an assertion about binary data is an assertion all the same.
  private static func members(of bytes: [UInt8]) throws(JSONError) -> Members {
    let isASCII = bytes.allSatisfy { $0 < 0x80 }
    var reader = JSONReader(isASCII ? bytes : Array(String(decoding: bytes, as: UTF8.self).utf8))
    var members = Members()
    try reader.beginObject()
    while let name = try reader.nextKey() { members.append((name, try reader.readRaw())) }
    try reader.finish()
    return members
  }

  /// The value, or a string with its beginning if it is too long to be kept.
  private static func bounded(_ value: RawJSON) -> RawJSON {
    guard value.bytes.count > longestValue else { return value }
    let beginning = String(decoding: value.bytes.prefix(longestValue / 8), as: UTF8.self)
    return RawJSON(string: "\(beginning)… (\(value.bytes.count.grouped) bytes)")
  }

  private mutating func add(_ assertion: Assertion, _ place: Observation, _ record: inout TestRecord) {
    var assertion = assertion
    assertion.details = assertion.details.map(Self.bounded)
    let sort = Sort.assertion(assertion.key, assertion.condition)
    let limit = assertion.fails ? Self.keptFailures : assertion.condition == nil ? 1 : Self.keptPasses
    let texts = [assertion.id, assertion.message, assertion.file, assertion.details?.description ?? ""]
    let size = texts.reduce(0) { $0 + $1.utf8.count }
    if sorts[sort]?.kept ?? 0 < limit,
      assertion.fails ? roomForFailures.take(bytes: size) : roomForAssertions.take(bytes: size)
    {
      keep(.assertion(assertion), as: sort, place, &record)
    } else if let last = sorts[sort]?.last {
      if assertion.condition != nil { record.observations[last].count += 1 }
    } else {
      notice(Self.omitted, .null, place, &record)
    }
  }

  /// Keeps guidance that sets a record. The last line that is kept is replaced by each better one.
  private mutating func add(guidance value: RawJSON, _ place: Observation, _ record: inout TestRecord) {
    guard value.bytes.count <= Self.longestValue, let guidance = Guidance(value),
      records[guidance.id].map(guidance.exceeds) ?? true
    else { return }
    let (sort, kind) = (Sort.guidance(id: guidance.id), Observation.Kind.event(name: Self.guidance, value))
    if sorts[sort]?.kept ?? 0 < Self.keptPasses, roomForAssertions.take(bytes: value.bytes.count) {
      keep(kind, as: sort, place, &record)
    } else if let last = sorts[sort]?.last {
      let count = record.observations[last].count
      record.observations[last] = Observation(
        kind, time: place.time, node: place.node, command: place.command)
      record.observations[last].count = count + 1
    } else {
      return notice(Self.omitted, .null, place, &record)
    }
    records[guidance.id] = guidance.value
  }

  private mutating func add(
    event name: String, _ value: RawJSON, _ place: Observation, _ record: inout TestRecord
  ) {
    let (sort, value) = (Sort.event(name: name), Self.bounded(value))
    guard sorts[sort]?.kept ?? 0 < Self.keptEvents, roomForEvents.take(bytes: value.bytes.count) else {
      return notice(Self.omitted, .null, place, &record)
    }
    keep(.event(name: name, value), as: sort, place, &record)
  }

  private mutating func refuse(
    _ line: [UInt8], as name: String, because problem: String, _ place: Observation,
    _ record: inout TestRecord
  ) {
    let text = String(decoding: line.prefix(1_200), as: UTF8.self).shortened(to: 300)
    let value: JSONValue = ["line": .string(text), "problem": .string(problem)]
    notice(name, RawJSON(encoding: value), place, &record)
  }

  /// Keeps the first event of a name, and counts the others.
  private mutating func notice(
    _ name: String, _ value: RawJSON, _ place: Observation, _ record: inout TestRecord
  ) {
    guard let last = sorts[.notice(name: name)]?.last else {
      return keep(.event(name: name, value), as: .notice(name: name), place, &record)
    }
    record.observations[last].count += 1
  }

  private mutating func keep(
    _ kind: Observation.Kind, as sort: Sort, _ place: Observation, _ record: inout TestRecord
  ) {
    sorts[sort] = ((sorts[sort]?.kept ?? 0) + 1, record.observations.count)
    record.observations.append(Observation(kind, time: place.time, node: place.node, command: place.command))
  }
}

extension EventWriter {
  fileprivate var withoutThread: EventWriter { EventWriter(node: node, command: command, process: process) }
}

extension TestRecord {
  /// The record of a file of lines in UTF-8, which has neither times nor nodes.
  package init(lines: [UInt8]) {
    self.init()
    var reader = ObservationLines()
    for line in lines.split(separator: UInt8(ascii: "\n")) {
      line.withUnsafeBytes { _ = reader.add($0, by: EventWriter(node: 0), at: .zero, to: &self) }
    }
  }
}
