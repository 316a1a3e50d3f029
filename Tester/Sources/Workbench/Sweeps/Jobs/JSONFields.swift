import EddyWire

/// The members of an object on one line: a job's report, or a line of a sweep's file.
struct JSONFields {
  private var members: [String: RawJSON] = [:]

  /// Reads a line. Nil unless it is one object.
  init?(_ line: some Sequence<UInt8>) {
    var reader = JSONReader(Array(line))
    do throws(JSONError) {
      try reader.beginObject()
      while let key = try reader.nextKey() { members[key] = try reader.readRaw() }
      try reader.finish()
    } catch {
      return nil
    }
  }

  mutating func set(_ name: String, to value: JSONValue) { members[name] = RawJSON(encoding: value) }

  func has(_ name: String) -> Bool { members[name] != nil }

  func text(_ name: String) -> String? { try? members[name]?.decoded(as: String.self) }

  func value(_ name: String) -> JSONValue? { members[name]?.decoded() }

  /// A seed: a number of up to 64 bits.
  func number(_ name: String) -> UInt64? { members[name].flatMap { UInt64($0.description) } }

  /// A range of seeds: an array of its first and its last one.
  func range(_ name: String) -> ClosedRange<UInt64>? { seeds(name)?.contiguous }

  /// Ranges of seeds: an array with the first and the last seed of each range.
  func seeds(_ name: String) -> SeedRanges? {
    guard let ends = try? members[name]?.decoded(as: [RawJSON].self), ends.count % 2 == 0
    else { return nil }
    var ranges: [ClosedRange<UInt64>] = []
    for index in stride(from: 0, to: ends.count, by: 2) {
      guard let first = UInt64(ends[index].description), let last = UInt64(ends[index + 1].description),
        first <= last
      else { return nil }
      ranges.append(first...last)
    }
    return SeedRanges(ranges)
  }
}
