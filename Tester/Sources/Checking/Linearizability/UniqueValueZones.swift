import EddyHistory

/// Decides in O(n log n) whether a register's history is linearizable, if no value is written twice.
///
/// Gibbons and Korach, "Testing shared memories", 1997: the operations of a value are its write and its reads.
/// In a linearization they are adjacent. The zone of a value is the time between its first completion and its
/// last invocation. It is forward if the completion is first: then the register has the value during all of
/// it. Otherwise it is backward: all its operations overlap, and can take effect at any one moment of it. A
/// history is linearizable if and only if no value is read before its write is invoked, forward zones do not
/// overlap, and no backward zone lies within a forward one. See also Lee and Mathur, "Efficient decrease and
/// conquer linearizability monitoring", 2025.
///
/// A compare-and-set must directly follow the operations of the value that it replaces. So a write and the chain of
/// compare-and-sets after it share one zone, within which the order is fixed.
struct UniqueValueZones {
  /// An index of the history, with the operation that it belongs to.
  private struct Moment {
    let index: Int32
    /// An index of the trace's operations; -1 for the initial value.
    let operation: Int32
  }

  private struct Zone {
    var firstCompletion = Moment(index: .max, operation: -1)
    var lastInvocation = Moment(index: -1, operation: -1)

    var isForward: Bool { firstCompletion.index < lastInvocation.index }
    var witnesses: [Int32] { [firstCompletion.operation, lastInvocation.operation] }

    init() {}

    init(_ operation: RegisterOperation, number: Int32) {
      firstCompletion = Moment(index: operation.completion, operation: number)
      lastInvocation = Moment(index: operation.invocation, operation: number)
    }

    mutating func include(_ other: Zone) {
      if other.firstCompletion.index < firstCompletion.index { firstCompletion = other.firstCompletion }
      if other.lastInvocation.index > lastInvocation.index { lastInvocation = other.lastInvocation }
    }
  }

  private struct Value {
    /// The write or compare-and-set, as in ``Moment/operation``.
    let writer: Int32
    var reads = Zone()
    /// The value that a compare-and-set put in its place.
    var next: Int32?
    /// Whether the write is known to have taken effect.
    var isWritten = false
  }

  private let operations: [RegisterOperation]
  /// The initial value is the first.
  private var values = [Value(writer: -1, isWritten: true)]
  private var numbers: [Int32: Int32]
  /// Some operations that contradict each other, as indices of the trace's operations; nil if there are none.
  private(set) var conflict: [Int]?

  var isLinearizable: Bool { conflict == nil }

  /// Nil if the method does not apply, because a value is written twice.
  ///
  /// - Parameter end: An index of the history. Operations that complete after it count as having an unknown outcome.
  init?(_ trace: RegisterTrace, until end: Int32 = .max) {
    operations =
      end == .max
      ? trace.operations
      : trace.operations.prefix { $0.invocation < end }.map { operation in
        var known = operation
        if known.completion > end { known.completion = RegisterOperation.never }
        return known
      }
    numbers = [trace.initial: 0]
    numbers.reserveCapacity(operations.count / 2)
    for (number, operation) in operations.enumerated() where !operation.changesNothing {
      guard numbers.updateValue(Int32(values.count), forKey: operation.written) == nil else { return nil }
      values.append(Value(writer: Int32(number)))
    }
    var zones: [Zone] = []
    let found = addObservations() ?? findZones(&zones) ?? Self.collision(among: zones)
    conflict = found?.filter { $0 >= 0 }.map(Int.init)
  }

  /// Gives each value its reads and its successor. Returns the operations that make this impossible.
  private mutating func addObservations() -> [Int32]? {
    var writer = 0
    for (number, operation) in operations.enumerated() {
      if !operation.changesNothing { writer += 1 }
      guard operation.isDefinite else { continue }
      guard let value = operation.changesNothing ? numbers[operation.expected].map(Int.init) : writer else {
        return [Int32(number)]
      }
      if operation.changesNothing { values[value].reads.include(Zone(operation, number: Int32(number))) }
      if let conflict = markWritten(value) { return conflict + [Int32(number)] }
    }
    return nil
  }

  /// Notes that a value was written, and so were the values that its compare-and-sets replaced.
  private mutating func markWritten(_ last: Int) -> [Int32]? {
    var value = last
    while !values[value].isWritten {
      values[value].isWritten = true
      let writer = values[value].writer
      guard operations[Int(writer)].observes else { return nil }
      guard let previous = numbers[operations[Int(writer)].expected].map(Int.init) else { return [writer] }
      if let rival = values[previous].next { return [writer, values[Int(rival)].writer] }
      values[previous].next = Int32(value)
      value = previous
    }
    return nil
  }

  /// Follows the chain of each write. Returns operations whose order in a chain contradicts their times.
  private func findZones(_ zones: inout [Zone]) -> [Int32]? {
    var isInChain = Array(repeating: false, count: values.count)
    for (first, value) in values.enumerated() where value.isWritten {
      guard value.writer < 0 || !operations[Int(value.writer)].observes else { continue }
      var zone = Zone()
      if value.writer < 0 { zone.firstCompletion = Moment(index: -1, operation: -1) }
      var next: Int? = first
      while let current = next {
        isInChain[current] = true
        let writer = values[current].writer
        let write = writer < 0 ? Zone() : Zone(operations[Int(writer)], number: writer)
        if write.firstCompletion.index < zone.lastInvocation.index {
          return [writer, zone.lastInvocation.operation]
        }
        zone.include(write)
        let reads = values[current].reads
        if reads.firstCompletion.index < zone.lastInvocation.index {
          return [reads.firstCompletion.operation, zone.lastInvocation.operation]
        }
        zone.include(reads)
        next = values[current].next.map(Int.init)
      }
      zones.append(zone)
    }
    // What is left are compare-and-sets that need each other's values.
    let cycle = values.indices.filter { values[$0].isWritten && !isInChain[$0] }
    return cycle.isEmpty ? nil : cycle.map { values[$0].writer }
  }

  /// The operations that bound two zones of which neither can come first; nil if there are no such zones.
  private static func collision(among zones: [Zone]) -> [Int32]? {
    let forward = zones.filter(\.isForward).sorted { $0.firstCompletion.index < $1.firstCompletion.index }
    for (zone, next) in zip(forward, forward.dropFirst())
    where next.firstCompletion.index < zone.lastInvocation.index {
      return zone.witnesses + next.witnesses
    }
    for zone in zones where !zone.isForward {
      let count = forward.partitioningIndex { $0.firstCompletion.index >= zone.lastInvocation.index }
      if count > 0, zone.firstCompletion.index < forward[count - 1].lastInvocation.index {
        return zone.witnesses + forward[count - 1].witnesses
      }
    }
    return nil
  }
}
