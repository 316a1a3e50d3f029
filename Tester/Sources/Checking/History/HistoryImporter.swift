import EddyTiming
import EddyWire

/// Makes a history of entries in the order of their file, which may be damaged, truncated or from another tool.
///
/// It checks the preconditions of ``History/append(_:)``, so that a bad file is an error, not a trap.
struct HistoryImporter {
  /// Whether Eddy wrote the entries, so that they inherit nothing.
  let isStored: Bool
  /// The unit of `--time-unit`.
  let unit: TimeUnit?
  private(set) var history: History = History()
  /// The number of entries with another index in the file than in the history: a part of the file is missing,
  /// or it was joined from several files.
  private(set) var renumberedCount: Int = 0
  /// By entry: its time and its index in the file. Empty if Eddy wrote the entries.
  private(set) var written: [(time: Timestamp?, index: Int?)] = []
  private var hasAllIndices: Bool = true
  private var hasBackwardIndex: Bool = false, hasBackwardTime: Bool = false
  private var lastIndex: Int = .min
  private var time: Instant = .zero
  /// The start of the test on the file's clock, in nanoseconds; nil before the first time.
  private var origin: Int?

  init(isStored: Bool, unit: TimeUnit? = nil) {
    self.isStored = isStored
    self.unit = unit
  }

  /// Whether ``HistoryAssembly`` would certainly keep the order of the entries.
  var isInOrder: Bool { !hasBackwardIndex && (hasAllIndices || !hasBackwardTime) }

  /// Whether the times may have another unit than the importer has assumed.
  var mayHaveUnixTimes: Bool {
    guard unit == nil, let epoch = written.lazy.compactMap(\.time).first?.epochUnit else { return false }
    return epoch != .nanoseconds && written.allSatisfy { $0.time == nil || $0.time?.epochUnit != nil }
  }

  /// Whether an entry of the history can hold all that a line says, in whatever order the lines turn out to be.
  func isSelfContained(_ line: ParsedLine) -> Bool {
    guard line.start == nil, line.end == nil, line.key == nil else { return false }
    if let time = line.time {
      guard let stamp = Timestamp(json: time.bytes), stamp.form == .integer,
        let nanoseconds = stamp.nanoseconds(in: unit ?? .nanoseconds), nanoseconds >= origin ?? 0
      else { return false }
    }
    guard !line.isOfNemesis else { return true }
    guard let number = line.process?.integer, number >= 0 else { return false }
    if !line.unknownFields.isEmpty,
      OperationLine(line).misplacedField(for: line.function?.name ?? "txn") != nil
    {
      return false
    }
    guard line.kind != .invoke, line.function == nil || line.value == nil,
      let invocation = history.openInvocation(of: .client(number))
    else { return true }
    return line.function != nil && invocation.value == nil
  }

  /// Appends an entry. Throws if the fields are incomplete or the process cannot have this entry now.
  mutating func append(_ fields: ParsedLine) throws {
    let stamp: Timestamp? = fields.time.flatMap { Timestamp(json: $0.bytes) }
    if fields.time != nil { try advance(to: stamp) }
    let line: OperationLine = OperationLine(fields)
    var entry: Operation =
      try fields.isOfNemesis ? line.nemesisEntry(at: time) : entry(of: line, by: fields.process)
    if isStored, let error = fields.error { entry.error = try OperationError(parsing: error.json) }
    if let index = fields.index {
      if index != history.count { renumberedCount += 1 }
      if index <= lastIndex { hasBackwardIndex = true }
      lastIndex = index
    } else {
      hasAllIndices = false
    }
    if !isStored { written.append((stamp, fields.index)) }
    _ = history.add(entry)
  }

  private func entry(of line: OperationLine, by name: JSONText?) throws(MalformedEntry) -> Operation {
    guard let number = name?.integer, number >= 0 else { throw .init(reason: "unknown \"process\"") }
    let process: Operation.Process = .client(number)
    let invoked: String? = history.openFunction(of: process)
    if let invoked { try Self.require(line, toComplete: invoked) }
    if !isStored, let invocation = history.openInvocation(of: process) {
      return line.entry(at: time, completing: invocation, asked: nil)
    }
    var entry: Operation = try line.entry(at: time)
    entry.process = process
    if let invoked { entry.function = invoked }
    return entry
  }

  private static func require(_ line: OperationLine, toComplete invoked: String) throws(MalformedEntry) {
    guard line.kind != .invoke else {
      throw .init(reason: "the process invokes an operation before its previous operation has completed")
    }
    guard let function = line.function, function != invoked,
      invoked != "txn" || !OperationLine.isNameOfTransactions(function)
    else { return }
    throw .init(reason: "the process completes \(function), but its open operation is \(invoked)")
  }

  private mutating func advance(to stamp: Timestamp?) throws {
    guard let stamp, stamp.form == .integer, let nanoseconds = stamp.nanoseconds(in: unit ?? .nanoseconds)
    else { throw MalformedEntry(reason: "\"time\" must be a whole number of nanoseconds") }
    guard nanoseconds >= 0 else { throw MalformedEntry(reason: "\"time\" must not be negative") }
    let start: Int = origin ?? (stamp.epochUnit == unit ?? .nanoseconds ? nanoseconds : 0)
    origin = start
    if nanoseconds - start < time.nanoseconds { hasBackwardTime = true }
    time = try Instant(recorded: max(0, nanoseconds - start))
  }
}
