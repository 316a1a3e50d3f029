import EddyTiming
import EddyWire

/// Makes a history of entries that are in their final order, but may be damaged, truncated or from another tool.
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
  /// The number of entries with an earlier time than the entry before them.
  private(set) var backwardsCount: Int = 0
  /// The entries that a checker would misread.
  private(set) var unusable: [(index: Int, reason: MalformedEntry)] = []
  /// By entry: its time as it was written. Empty if Eddy wrote the entries.
  private(set) var timestamps: [Timestamp?] = []
  /// Whether each entry has a higher `index` than the one before it.
  private(set) var hasRisingIndices: Bool = true
  private var lastIndex: Int = -1
  private var time: Instant = .zero
  /// The start of the test on the file's clock, in nanoseconds; nil before the first time.
  private var origin: Int?
  /// Whether operations of clients name their process; nil before the first.
  private var namesProcesses: Bool?
  /// In a history without processes: the process of the last operation, and those with an open invocation.
  private var unnamed: (last: Int, open: [Int]) = (-1, [])
  /// The open invocations that have a key.
  private var keyed: [Operation.Process: OperationLine] = [:]

  init(isStored: Bool, unit: TimeUnit? = nil) {
    self.isStored = isStored
    self.unit = unit
  }

  /// Appends an entry. Throws if the fields are incomplete or the process cannot have this entry now.
  mutating func append(_ fields: ParsedLine) throws {
    let stamp: Timestamp? = fields.time.flatMap { Timestamp(json: $0.bytes) }
    if fields.time != nil { try advance(to: stamp) }
    let line: OperationLine = OperationLine(fields)
    var entry: Operation =
      try fields.isOfNemesis
      ? line.nemesisEntry(at: time) : entry(of: line, by: process(fields.process, of: line))
    if isStored, let error = fields.error { entry.error = try OperationError(parsing: error.json) }
    if let index = fields.index, index != history.count { renumberedCount += 1 }
    if let index = fields.index, index > lastIndex { lastIndex = index } else { hasRisingIndices = false }
    if !isStored { timestamps.append(stamp) }
    _ = history.add(entry)
  }

  /// Whether an operation ended before another began that is invoked above it. Jepsen's threads may record entries
  /// slightly late, but that cannot cause this.
  var hasSwappedOperations: Bool {
    var latest: (Int, Int32) = (.min, 0)
    var latestAtInvocation: [Int: (Int, Int32)] = [:]
    for case (let index, let stamp?) in timestamps.enumerated() {
      let entry: EntryOutline = history.outline(of: index)
      guard entry.isClient else { continue }
      let time: (Int, Int32) = (stamp.whole, stamp.fraction)
      if entry.kind == .invoke {
        latestAtInvocation[index] = latest
        if time > latest { latest = time }
      } else if let partner = entry.partner, let bound = latestAtInvocation.removeValue(forKey: partner),
        time < bound
      {
        return true
      }
    }
    return false
  }

  private mutating func entry(of line: OperationLine, by process: Operation.Process) throws(MalformedEntry)
    -> Operation
  {
    let invoked: String? = history.openFunction(of: process)
    if let invoked { try Self.require(line, toComplete: invoked) }
    let asked: OperationLine? = keyed.isEmpty ? nil : keyed.removeValue(forKey: process)
    if line.kind == .invoke, line.key != nil { keyed[process] = line }
    var entry: Operation
    if !isStored, let invocation = history.openInvocation(of: process) {
      entry = line.entry(at: time, completing: invocation, asked: asked)
    } else {
      entry = try line.entry(at: time)
      entry.process = process
      if let invoked { entry.function = invoked }
    }
    do throws(MalformedEntry) {
      try line.rejectMisplacedField(for: entry.function)
      if let asked, !line.mayComplete(asked) {
        throw MalformedEntry(reason: "this completion has another \"key\" than its invocation")
      }
    } catch {
      unusable.append((history.count, error))
    }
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
    guard let stamp, stamp.form == .integer || unit != nil,
      let nanoseconds = stamp.nanoseconds(in: stamp.isDate ? .seconds : unit ?? .nanoseconds)
    else {
      throw MalformedEntry(
        reason: "\"time\" must be a whole number of nanoseconds, or fit the unit of --time-unit. "
          + "In a history with \"index\", in an array or in EDN, Eddy does not guess the unit. "
          + "For JSON with fractions or dates, pass one, such as --time-unit s")
    }
    guard nanoseconds >= 0 else { throw MalformedEntry(reason: "\"time\" must not be negative") }
    let start: Int = origin ?? (stamp.isDate || stamp.epochUnit == unit ?? .nanoseconds ? nanoseconds : 0)
    origin = start
    if nanoseconds - start < time.nanoseconds { backwardsCount += 1 }
    time = try Instant(recorded: max(0, nanoseconds - start))
  }

  /// The process of a client's entry. In a history without processes, a completion belongs to the only open operation,
  /// and a transaction without an invocation has its own process, so that no session order follows from it.
  private mutating func process(_ name: JSONText?, of line: OperationLine) throws(MalformedEntry)
    -> Operation.Process
  {
    guard namesProcesses ?? (name != nil) == (name != nil) else {
      throw .init(reason: "some operations have a \"process\" field and others do not")
    }
    namesProcesses = name != nil
    if let name {
      guard let number = name.integer else {
        throw .init(
          reason: isStored
            ? "unknown \"process\""
            : "\"process\" must be a number or \"nemesis\" in a history with \"index\", in an array or in EDN"
        )
      }
      guard number >= 0 else { throw .init(reason: "\"process\" must not be negative") }
      return .client(number)
    }
    if line.kind != .invoke, !unnamed.open.isEmpty {
      guard unnamed.open.count == 1 else {
        throw .init(
          reason: "this completion matches \(unnamed.open.count) open operations. "
            + "Add a \"process\" field to every operation")
      }
      return .client(unnamed.open.removeLast())
    }
    let isTransaction: Bool = try line.entry(at: time).function == "txn"
    if isTransaction && line.kind != .invoke || unnamed.last < 0 || !unnamed.open.isEmpty {
      unnamed.last += 1
    }
    if line.kind == .invoke { unnamed.open.append(unnamed.last) }
    return .client(unnamed.last)
  }
}
