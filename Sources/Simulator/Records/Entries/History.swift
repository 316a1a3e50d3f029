package import EddyTiming
public import EddyWire
import Synchronization

/// The history of a run: the invocations and completions of clients and the entries of the nemesis, in order.
///
/// An entry takes 24 bytes and the text of its value, so that a run of a million operations fits into 100 MB. An
/// ``Operation`` is made of it whenever somebody asks for one.
public struct History: Sendable {
  /// The number of entries.
  public private(set) var count = 0
  private var chunks: ContiguousArray<EntryChunk> = []
  private var labels = LabelTable()
  /// The numbers of processes that are too large for an entry.
  private var largeProcesses: [Int] = []
  private var errors = ErrorTable()
  /// The values that are long, and share parts of their texts.
  private var longValues: ContiguousArray<SharedText> = []
  private var sharing = TextSharing()
  private var open = OpenInvocations()
  private(set) var faultCache = FaultCache()
  package var source = HistorySource()

  /// An empty history.
  public init() {}

  /// A history of these entries, with indices set from their order. See ``append(_:)`` for what they must
  /// satisfy.
  public init(_ operations: [Operation]) {
    for operation in operations { append(operation) }
  }

  /// The entries of clients, without those of the nemesis.
  public var clientEntries: some Sequence<Operation> { entries { $0.isClient } }

  /// The completion of an invocation; nil if it never completed. O(1).
  public func completion(of invocation: Operation) -> Operation? {
    partner(of: invocation.index).map { self[$0] }
  }

  /// The invocation of a completion; nil if the history lacks it. O(1).
  public func invocation(of completion: Operation) -> Operation? {
    partner(of: completion.index).map { self[$0] }
  }
}

// MARK: - Reading

extension History: RandomAccessCollection {
  public var startIndex: Int { 0 }
  public var endIndex: Int { count }

  /// The entry with this index. O(1).
  public subscript(index: Int) -> Operation {
    let outline = self.outline(of: index)
    let label = labels[outline.label]
    var operation = Operation(
      index: index, time: outline.time, process: process(outline.entry.process), kind: outline.kind,
      function: label.function, isFinal: outline.isFinal, node: label.node, client: label.client)
    if outline.hasError { operation.error = error(of: index) }
    operation.storedValue = value(of: index)
    operation.hasTime = outline.time != .zero || hasTimes
    return operation
  }
}

extension History {
  /// What most passes over a history need of an entry. O(1), and a fraction of the time of making an operation.
  @inline(__always)
  package func outline(of index: Int) -> EntryOutline {
    EntryOutline(entry: chunks[index >> EntryChunk.shift].entries[index & EntryChunk.mask])
  }

  /// The function, node and client of entries, by ``EntryOutline/label``.
  package var entryLabels: ContiguousArray<EntryLabel> { labels.all }

  /// The process of an entry. O(1).
  package func process(of index: Int) -> Operation.Process { process(outline(of: index).entry.process) }

  /// The functions of clients' operations, in no order. O(length of the history).
  package var clientFunctions: Set<String> {
    var isClients = labels.all.map { _ in false }
    for index in indices {
      let entry = outline(of: index)
      if entry.isClient { isClients[entry.label] = true }
    }
    return Set(zip(labels.all, isClients).filter(\.1).map(\.0.function))
  }

  /// The entries whose outlines satisfy a condition, in order.
  package func entries(where isIncluded: @escaping (EntryOutline) -> Bool) -> some Sequence<Operation> {
    (0..<count).lazy.filter { isIncluded(outline(of: $0)) }.map { self[$0] }
  }

  /// The entries of clients that have this function and kind, in order.
  package func entries(of function: String, _ kind: Operation.Kind) -> some Sequence<Operation> {
    let isSought = entryLabels.map { $0.function == function }
    return entries { $0.isClient && $0.kind == kind && isSought[$0.label] }
  }

  /// The last entry of each operation of a client, in order: its completion, or an invocation without one.
  package var lastEntries: some Sequence<Operation> {
    entries { $0.isClient && ($0.kind != .invoke || $0.partner == nil) }
  }

  /// The index of an entry's completion or invocation; nil if it has none. O(1).
  package func partner(of index: Int) -> Int? { outline(of: index).partner }

  /// The index of the invocation that a client's entry belongs to: its own if it is one, or has none. O(1).
  package func invocationIndex(of index: Int) -> Int {
    let entry = outline(of: index)
    return entry.kind == .invoke ? index : entry.partner ?? index
  }

  /// The error of an entry; nil if it has none. O(1).
  package func error(of index: Int) -> OperationError? {
    outline(of: index).hasError ? errors[chunks[index >> EntryChunk.shift].number(of: index, at: 0)] : nil
  }

  /// Whether a completion has the value of its invocation, to the byte. False may mean that the values are long.
  package func repeatsValue(_ completion: Int) -> Bool { outline(of: completion).entry.value == .ofPartner }

  /// The value of an entry, without making an ``Operation``. O(length of the value).
  package func rawValue(of index: Int) -> RawJSON? { value(of: index)?.json }

  /// Calls `body` with the text of an entry's value, which is valid only until `body` returns. Most values are not copied.
  @inlinable
  package func withValue<Result>(of index: Int, _ body: (JSONText?) -> Result) -> Result {
    guard let (bytes, range) = bytes(ofValue: index) else { return body(nil) }
    return bytes.withUnsafeBytes { body(JSONText(validated: UnsafeRawBufferPointer(rebasing: $0[range]))) }
  }

  @usableFromInline
  func bytes(ofValue index: Int) -> (bytes: [UInt8], range: Range<Int>)? {
    let entry = outline(of: index).entry
    switch entry.value {
    case .none: return nil
    case .here:
      return (chunks[index >> EntryChunk.shift].bytes, chunks[index >> EntryChunk.shift].range(of: index))
    case .ofPartner: return bytes(ofValue: Int(entry.partner))
    case .long:
      let bytes = longValues[chunks[index >> EntryChunk.shift].number(of: index, at: entry.hasError ? 4 : 0)]
        .bytes
      return (bytes, bytes.indices)
    }
  }

  /// The number of operations that clients have invoked.
  package var invocationCount: Int {
    indices.count { index in
      let entry = outline(of: index)
      return entry.isClient && entry.kind == .invoke
    }
  }

  /// The function of the open invocation of a process; nil if there is none. O(1).
  package func openFunction(of process: Operation.Process) -> String? {
    open[process].map { labels[outline(of: $0).label].function }
  }

  /// The open invocation of a process; nil if there is none. O(1).
  package func openInvocation(of process: Operation.Process) -> Operation? { open[process].map { self[$0] } }

  private func process(_ number: Int32) -> Operation.Process {
    switch number {
    case PackedEntry.nemesis: .nemesis
    case ..<PackedEntry.nemesis: .client(largeProcesses[Int(PackedEntry.nemesis - 1 - number)])
    default: .client(Int(number))
    }
  }

  private func value(of index: Int) -> StoredValue? {
    let chunk = chunks[index >> EntryChunk.shift]
    let entry = chunk.entries[index & EntryChunk.mask]
    switch entry.value {
    case .none: return nil
    case .here: return .part(chunk.bytes, chunk.range(of: index))
    case .long: return .shared(longValues[chunk.number(of: index, at: entry.hasError ? 4 : 0)])
    case .ofPartner: return value(of: Int(entry.partner))
    }
  }

  /// Writes the entries from index `start` on as lines of `history.jsonl`.
  package func write(from start: Int, into writer: inout JSONWriter) { write(start..<count, into: &writer) }

  /// Writes what `Operation.encode(into:)` writes, without making each operation.
  package func write(_ indices: Range<Int>, into writer: inout JSONWriter) {
    for index in indices {
      let entry = outline(of: index)
      guard entry.isClient, !entry.hasError, !entry.isFinal, entry.entry.process >= 0 else {
        self[index].encode(into: &writer)
        writer.endLine()
        continue
      }
      writer.beginObject()
      writer.field("index", index)
      writer.field("time", entry.entry.time)
      writer.field("process", Int(entry.entry.process))
      writer.field("type", entry.kind.rawValue)
      writer.field("f", labels.all[entry.label].function)
      if let (bytes, range) = bytes(ofValue: index) {
        writer.field("value") { StoredValue.part(bytes, range).writeOnOneLine(into: &$0) }
      }
      if let node = labels.all[entry.label].node { writer.field("node", node) }
      if let client = labels.all[entry.label].client { writer.field("client", client) }
      writer.endObject()
      writer.endLine()
    }
  }
}

// MARK: - Appending

extension History {
  /// Appends an entry and returns it with its index. Amortized O(length of the value).
  ///
  /// An invocation opens its process, which must not be open; a completion closes it. Entries of the nemesis
  /// are not paired.
  @discardableResult
  public mutating func append(_ operation: Operation) -> Operation {
    var operation = operation
    operation.index = add(operation)
    return operation
  }

  /// The same as ``append(_:)``. Returns the entry's index.
  package mutating func add(_ operation: Operation) -> Int {
    var entry = NewEntry(
      time: operation.time, process: operation.process, kind: operation.kind, isFinal: operation.isFinal,
      label: labels.number(of: operation))
    entry.error = operation.error
    if let value = operation.value {
      value.withText { add(entry, value: $0.bytes) }
    } else {
      add(entry, value: nil)
    }
    return count - 1
  }

  /// The number of a label, for a ``NewEntry``.
  package mutating func number(of label: EntryLabel) -> Int { labels.number(of: label) }

  /// - Parameter value: Valid JSON.
  package mutating func add(_ entry: NewEntry, value: UnsafeRawBufferPointer?) {
    let index = count
    precondition(index < Int32.max, "a history has at most 2^31 entries")
    // A copy of this history may have faults of its own by now.
    if !isKnownUniquelyReferenced(&faultCache) { faultCache = FaultCache() }
    let partner = pair(entry, index)
    let place = chunkWithRoom()
    if let error = entry.error { chunks[place].append(number: errors.number(of: error)) }
    let value = value.map { store($0, label: entry.label, repeating: partner, in: place) } ?? .none
    chunks[place].entries.append(
      PackedEntry(
        time: entry.time.nanoseconds, process: packed(entry.process), partner: Int32(partner ?? -1),
        kind: entry.kind,
        isFinal: entry.isFinal, hasError: entry.error != nil, value: value, label: entry.label,
        end: chunks[place].bytes.count))
    if let partner {
      chunks[partner >> EntryChunk.shift].entries[partner & EntryChunk.mask].partner = Int32(index)
    }
    count += 1
  }

  /// The same history with other names of functions. O(labels).
  ///
  /// - Parameter functions: The new function of each label.
  package func renamingFunctions(to functions: [String]) -> History {
    var renamed = self
    renamed.labels.rename(to: functions)
    renamed.faultCache = FaultCache()
    return renamed
  }

  private mutating func chunkWithRoom() -> Int {
    if count & EntryChunk.mask == 0 { chunks.append(EntryChunk()) }
    return chunks.count - 1
  }

  /// Opens or closes the entry's process. Returns the invocation that a completion completes.
  private mutating func pair(_ entry: NewEntry, _ index: Int) -> Int? {
    let process = entry.process
    guard process != .nemesis else { return nil }
    guard entry.kind == .invoke else {
      defer { open[process] = nil }
      return open[process]
    }
    precondition(open[process] == nil, "a process invokes one operation at a time")
    open[process] = index
    return nil
  }

  private mutating func packed(_ process: Operation.Process) -> Int32 {
    guard case .client(let number) = process else { return PackedEntry.nemesis }
    if number >= 0, let small = Int32(exactly: number) { return small }
    largeProcesses.append(number)
    return PackedEntry.nemesis - Int32(largeProcesses.count)
  }

  /// Stores an entry's value, and returns where it is.
  private mutating func store(
    _ bytes: UnsafeRawBufferPointer, label: Int, repeating partner: Int?, in place: Int
  ) -> PackedEntry.Value {
    guard bytes.count <= EntryChunk.longestValue else {
      let text = sharing.share(Array(bytes)) { [labels] in
        .init(labels[label].node ?? "", labels[label].function)
      }
      chunks[place].append(number: longValues.count)
      longValues.append(text)
      return .long
    }
    if let partner, outline(of: partner).entry.value == .here {
      let range = chunks[partner >> EntryChunk.shift].range(of: partner)
      let isSame =
        range.count == bytes.count
        && chunks[partner >> EntryChunk.shift].bytes.withUnsafeBytes {
          UnsafeRawBufferPointer(rebasing: $0[range]).commonPrefixCount(with: bytes) == bytes.count
        }
      if isSame { return .ofPartner }
    }
    chunks[place].bytes.append(contentsOf: bytes)
    return .here
  }
}

/// An entry for a history, without its value.
package struct NewEntry {
  let time: Instant
  let process: Operation.Process
  let kind: Operation.Kind
  let isFinal: Bool
  /// An index of `History.entryLabels`.
  let label: Int
  package var error: OperationError?

  package init(
    time: Instant, process: Operation.Process, kind: Operation.Kind, isFinal: Bool, label: Int,
    error: OperationError? = nil
  ) {
    (self.time, self.process, self.kind) = (time, process, kind)
    (self.isFinal, self.label, self.error) = (isFinal, label, error)
  }
}

/// By process: the index of its open invocation.
private struct OpenInvocations: Sendable {
  /// By client process: an index, or -1. Nearly all have small numbers, and an array is faster than a dictionary.
  private var small: [Int] = []
  private var others: [Operation.Process: Int] = [:]
  private static let smallCount = 1 << 16

  subscript(process: Operation.Process) -> Int? {
    get {
      guard case .client(let number) = process, 0..<Self.smallCount ~= number else { return others[process] }
      return number < small.count && small[number] >= 0 ? small[number] : nil
    }
    set {
      guard case .client(let number) = process, 0..<Self.smallCount ~= number else {
        others[process] = newValue
        return
      }
      while small.count <= number { small.append(-1) }
      small[number] = newValue ?? -1
    }
  }
}

/// The faults of a history, which are found when somebody asks for them.
///
/// It belongs to one history that grows. A copy that does not grow may share it.
final class FaultCache: Sendable {
  // Any thread: all find the same faults.
  private let faults = Mutex<(count: Int, found: [FaultInterval])?>(nil)

  func faults(of history: History) -> [FaultInterval] {
    faults.withLock { known in
      if let known, known.count == history.count { return known.found }
      let found = history.faults(FaultCodec())
      known = (history.count, found)
      return found
    }
  }
}
