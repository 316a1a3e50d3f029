import EddyHistory

/// The operations of unknown outcome on one register, as effects that may be used.
///
/// Such an operation can take effect at any time after its invocation. Two operations with the same function
/// and values are interchangeable once both are invoked, so it suffices to count how many of each kind were
/// used. An operation whose effect no later operation can observe is left out: if a linearization contains
/// it, the rest is a linearization too.
struct IndefiniteEffects {
  /// All operations with the same function and values.
  struct Kind: Hashable {
    /// ``RegisterOperation/anyValue`` for a write.
    var expected: Int32
    var written: Int32

    var isWrite: Bool { expected == RegisterOperation.anyValue }
  }

  /// Sorted by the value written, writes first.
  private(set) var kinds: [Kind] = []
  /// By kind: its operations, in the order of their invocations.
  private(set) var operations: [[Int]] = []
  /// By operation: its kind; nil for those with a known outcome and for those left out.
  private(set) var kindOfOperation: [Int32?]
  /// The kinds that need the register to have a value, by that value; the writes by ``RegisterOperation/anyValue``.
  private var kindsByExpected: [Int32: [Int]] = [:]

  /// The kinds that give the register a value.
  func kinds(writing value: Int32) -> Range<Int> {
    kinds.partitioningIndex { $0.written >= value }..<kinds.partitioningIndex { $0.written > value }
  }

  /// The index of a kind; nil if it has no operation.
  func index(of kind: Kind) -> Int? {
    let index: Int = kinds.partitioningIndex { ($0.written, $0.expected) >= (kind.written, kind.expected) }
    return index < kinds.count && kinds[index] == kind ? index : nil
  }

  /// The kinds that need the register to have a value, ascending; writes for ``RegisterOperation/anyValue``.
  func kinds(expecting value: Int32) -> [Int] { kinds.isEmpty ? [] : kindsByExpected[value] ?? [] }

  /// - Complexity: O(operations + (indefinite operations)²).
  init(_ trace: RegisterTrace) {
    let useful = Self.useful(in: trace)
    kindOfOperation = Array(repeating: nil, count: trace.operations.count)
    guard !useful.isEmpty else { return }
    let byKind = Dictionary(grouping: useful) { Kind(trace.operations[$0]) }
    kinds = byKind.keys.sorted { ($0.written, $0.expected) < ($1.written, $1.expected) }
    operations = kinds.map { byKind[$0] ?? [] }
    for (kind, members) in operations.enumerated() {
      for operation in members { kindOfOperation[operation] = Int32(kind) }
      kindsByExpected[kinds[kind].expected, default: []].append(kind)
    }
  }

  /// The indefinite operations whose effect may be observed, in the order of their invocations.
  private static func useful(in trace: RegisterTrace) -> [Int] {
    var candidates = trace.operations.indices.filter {
      !trace.operations[$0].isDefinite && !trace.operations[$0].changesNothing
    }
    guard !candidates.isEmpty else { return [] }
    // By value: the last time at which an operation of known outcome can observe it.
    var lastObserved: [Int32: Int32] = [:]
    for operation in trace.operations where operation.isDefinite && operation.observes {
      let last = lastObserved[operation.expected] ?? -1
      lastObserved[operation.expected] = max(last, operation.completion)
    }
    // An indefinite compare-and-set observes as long as it is not left out itself.
    while true {
      let observed = Set(candidates.map { trace.operations[$0].expected })
      let kept = candidates.filter {
        let operation = trace.operations[$0]
        return observed.contains(operation.written)
          || (lastObserved[operation.written] ?? -1) > operation.invocation
      }
      guard kept.count < candidates.count else { return kept }
      candidates = kept
    }
  }
}

extension IndefiniteEffects.Kind {
  fileprivate init(_ operation: RegisterOperation) {
    self.init(expected: operation.expected, written: operation.written)
  }
}
