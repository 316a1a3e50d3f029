package import EddyTiming
package import EddyWire

/// Encodes and decodes the entries of the nemesis. No other code relates a fault to its functions.
package struct FaultCodec: Sendable {
  /// The meaning of an entry of the nemesis.
  package enum Entry {
    case start(FaultRecord)
    /// The end of a fault of this kind, with the entry's value.
    case stop(Fault, JSONValue?)
  }

  private let faults: [Fault]

  /// A codec for these faults.
  package init(_ faults: [Fault] = Fault.recorded) { self.faults = faults }

  /// The entry for the start of a fault.
  package static func start(of record: FaultRecord, at time: Instant) -> Operation {
    entry(marker(of: record) + record.fault.entries.start, record.value, at: time)
  }

  /// The entry for the end of a fault.
  ///
  /// - Parameter isAlone: Whether no other fault of its kind is in force.
  package static func stop(
    of record: FaultRecord, isAlone: Bool = true, at time: Instant
  ) -> Operation {
    let value: JSONValue? = record.fault.hitsNodes || !isAlone ? record.value : nil
    return entry(marker(of: record) + record.fault.entries.stop, value, at: time)
  }

  /// Precedes the functions of the test's own faults.
  private static let testMarker = "ctl-"

  private static func marker(of record: FaultRecord) -> String { record.isByTest ? testMarker : "" }

  static func isByTest(_ entry: Operation) -> Bool { entry.function.hasPrefix(testMarker) }

  /// The entry that precedes the start of a fault at a system call.
  package static func trigger(call: String, isEntering: Bool = false, in node: String, at time: Instant)
    -> Operation
  {
    var fields: JSONObject = ["call": .string(call), "node": .string(node)]
    if isEntering { fields["entering"] = true }
    return entry("trigger", .object(fields), at: time)
  }

  /// The entry that precedes the start of a fault that follows any other event.
  package static func trigger(event: String, in node: String, rule: String, at time: Instant) -> Operation {
    entry("trigger", ["event": .string(event), "node": .string(node), "rule": .string(rule)], at: time)
  }

  /// The system call of such an entry; nil for other entries.
  static func call(of entry: Operation) -> (text: String, isEntering: Bool)? {
    guard entry.function == "trigger", let raw = entry.value else { return nil }
    let value: JSONValue = raw.decoded()
    return value["call"]?.text.map { ($0, value["entering"] == true) }
  }

  static func entry(_ function: String, _ value: JSONValue?, at time: Instant) -> Operation {
    Operation(
      time: time, process: .nemesis, kind: .info, function: function,
      value: value.map { RawJSON(encoding: $0) })
  }

  /// The meaning of an entry; nil if it belongs to none of the faults.
  package func decode(_ entry: Operation) -> Entry? {
    guard !entry.isClient else { return nil }
    let isByTest = Self.isByTest(entry)
    let function = String(entry.function.dropFirst(isByTest ? Self.testMarker.count : 0))
    for fault in faults {
      if function == fault.entries.start {
        var record = FaultRecord(fault, started: entry.value?.decoded())
        record.isByTest = isByTest
        return .start(record)
      }
      if function == fault.entries.stop { return .stop(fault, entry.value?.decoded()) }
    }
    return nil
  }

  /// The values of the two entries that Jepsen writes for one of Eddy's: the request and its outcome.
  package func jepsenValues(of entry: Operation) -> [RawJSON] {
    let own = entry.value ?? RawJSON.null
    switch decode(entry) {
    case .start(let record):
      guard record.fault.effect == .links, let kind = record.links.kind else { return [own, own] }
      return [
        RawJSON(string: kind), RawJSON(encoding: JSONValue.array(["isolated", record.links.isolatedValue])),
      ]
    case .stop(let fault, _):
      guard case .null = own.decoded(), fault.effect == .links else { return [own, own] }
      return [own, RawJSON(string: "network-healed")]
    case nil: return [own, own]
    }
  }
}
