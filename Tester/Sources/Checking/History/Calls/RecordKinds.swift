import EddyWire

/// Tells the records of whole calls in one file from invocations and completions, which may have a `start` or an `end` too.
struct RecordKinds {
  private struct Begun: Hashable {
    let process: String?
    let start: String
  }

  private var hasInvocations: Bool = false
  /// The open invocations that have a `start`, with their number.
  private var begun: [Begun: Int] = [:]

  /// Returns whether a line is a whole call. Any other line gets its `start` or its `end` as its time, if it has none.
  mutating func isCall(_ line: inout ParsedLine) -> Bool {
    if line.kind == .invoke, !line.isOfNemesis { hasInvocations = true }
    guard line.start != nil || line.end != nil else { return false }
    if line.time != nil, line.start == nil || hasInvocations || line.isOfNemesis {
      line.unknownFields += (line.start == nil ? [] : ["start"]) + (line.end == nil ? [] : ["end"])
      return false
    }
    let key: Begun? = line.start.map { Begun(process: line.process?.name, start: $0.name) }
    if line.kind == .invoke || line.isOfNemesis {
      if let key, !line.isOfNemesis { begun[key, default: 0] += 1 }
      line.time = line.start
      return false
    }
    if let key {
      guard let count = begun[key] else { return true }
      begun[key] = count > 1 ? count - 1 : nil
    } else if !hasInvocations {
      return true
    }
    line.time = line.end ?? line.start
    return false
  }
}
