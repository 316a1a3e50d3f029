import EddyHistory

/// A few operations on a register that have no legal order, whatever the other operations did.
///
/// To leave operations out could make a contradiction of its own: a read without the write that it saw. So with each
/// operation whose observation counts, a proof has every write that may have been the last one before it. A legal order of the
/// whole history is then a legal order of the proof, which has none. Writes that a member of the proof separates from the
/// observer cannot be that last one.
struct RegisterProof {
  struct Member: Equatable {
    /// The index in the operations of the trace.
    var index: Int
    /// What the proof uses of it. A compare-and-set whose comparison does not matter is a write; an operation that completes
    /// after the wrong answer has an unknown outcome.
    var operation: RegisterOperation
  }

  /// In the order of their invocations.
  let members: [Member]
  /// The operation with the wrong answer.
  let offender: Member
  let initial: Int32

  /// Finds a proof from which no operation can be taken. It is the smallest one if that needs two operations beside the
  /// offender and the writes that these saw. The work is bounded: of a very hard trace a larger proof may be left.
  ///
  /// - Parameter offender: An operation that cannot be ordered together with what was invoked before it completed.
  init(_ trace: RegisterTrace, offender: Int, limit: Int) {
    var search = ProofSearch(trace, offender: offender, limit: limit)
    members = search.smallest(
      suspecting: UniqueValueZones(trace, until: trace.operations[offender].completion)?.conflict)
    self.offender = Member(index: offender, operation: trace.operations[offender])
    initial = trace.initial
  }

  /// The members beside the offender.
  var others: [Member] { members.filter { $0.index != offender.index } }

  /// A legal order of the members beside the offender, by their indices in ``others``; nil if none was found.
  var orderOfOthers: [Int]? {
    RegisterVerdict.linearization(
      of: RegisterTrace(others.map(\.operation), initial: initial), limit: Self.limit)
  }

  /// The values that the offender can find in the legal orders of the others; ascending.
  var possibleValues: [Int32] {
    let others = others.map(\.operation)
    let values = others.filter { !$0.changesNothing }.map(\.written) + [initial]
    return values.uniqued().sorted().filter { value in
      let read = RegisterOperation.read(value, offender.operation.invocation, offender.operation.completion)
      return RegisterVerdict(RegisterTrace(others + [read], initial: initial), limit: Self.limit)
        == .linearizable
    }
  }

  /// The configurations of one search among some of the operations.
  fileprivate static let limit = 20_000
}

/// Chooses operations, completes each choice by the writes that its observers may have seen, and keeps the smallest that has no
/// legal order.
private struct ProofSearch {
  typealias Member = RegisterProof.Member

  /// What was invoked before the offender completed, without the offender. Those that ended last come last.
  private let candidates: [Member]
  private let offender: Member
  private let initial: Int32
  /// By value: the candidates that write it, as writes, in the order of their completions.
  private let writers: [Int32: [Member]]
  private let limit: Int
  /// The operations and configurations that searches may still visit.
  private var budget = 4_000_000
  private var chosen: [Member] = []
  private var best: [Member] = []

  /// The number of operations that are tried in pairs, and among which one is looked for that separates others.
  private static let nearby = 48

  init(_ trace: RegisterTrace, offender: Int, limit: Int) {
    let end = trace.operations[offender].completion
    self.offender = Member(index: offender, operation: trace.operations[offender])
    initial = trace.initial
    self.limit = min(limit, RegisterProof.limit)
    candidates = trace.operations.enumerated().prefix { $0.element.invocation < end }.compactMap {
      index, operation in
      var operation = operation
      if operation.completion > end { operation.completion = RegisterOperation.never }
      return index == offender || (operation.changesNothing && !operation.isDefinite)
        ? nil : Member(index: index, operation: operation)
    }.sorted { $0.operation.lastEvent < $1.operation.lastEvent }
    let writes = candidates.filter { !$0.operation.changesNothing }.map(\.asWrite)
    writers = Dictionary(grouping: writes.sorted(by: Member.completesBefore), by: \.operation.written)
  }

  /// - Parameter suspects: Operations that are known to contradict each other, however far apart they are.
  mutating func smallest(suspecting suspects: [Int]?) -> [Member] {
    let all = (candidates + [offender]).sorted { $0.index < $1.index }
    best = all
    attempt([])
    if best.count > 1 { tryPairs() }
    if best.count > 3, let suspects = suspects.map(Set.init),
      attempt(candidates.filter { suspects.contains($0.index) }, mustShrink: true)
    {
      while budget > 0, takeAway() || weaken() {}
    }
    if best.count > 3 {
      let found = best
      (chosen, best) = (candidates, all)
      narrowToTheEnd()
      while budget > 0, takeAway() || weaken() {}
      if found.count < best.count { return found }
    }
    return best
  }

  /// Tries the last operations alone and in pairs, the latest first.
  private mutating func tryPairs() {
    let last = candidates.filter(\.operation.isDefinite).suffix(Self.nearby).reversed()
    let options: [Member] = last.flatMap { $0.isChange ? [$0.asWrite, $0] : [$0] }
    for option in options { attempt([option], mustShrink: true) }
    for (number, first) in options.enumerated() where best.count > 3 {
      for second in options[..<number] where second.index != first.index {
        attempt([first, second], mustShrink: true)
      }
    }
  }

  /// Chooses the last 8, 16, 32, … operations, until they are a proof. Those at their beginning observe nothing, or they
  /// would need every earlier write.
  private mutating func narrowToTheEnd() {
    for count in sequence(first: 8, next: { 2 * $0 }).prefix(while: { [candidates] in $0 < candidates.count })
    {
      let last = candidates.suffix(count)
      let start = last.first { $0.operation.isDefinite && !$0.operation.changesNothing }?.operation.completion
      let choice = last.compactMap { member -> Member? in
        if let start, member.operation.invocation > start { return member }
        return member.operation.changesNothing ? nil : member.asWrite
      }
      if attempt(choice) { return }
    }
  }

  /// Takes away halves, quarters, … single operations, the earliest first. Returns whether any could go.
  private mutating func takeAway() -> Bool {
    let before = chosen.count
    for size in sequence(first: max(1, before / 2), next: { $0 > 1 ? $0 / 2 : nil }) {
      var start = 0
      while start < chosen.count, budget > 0 {
        if !attempt(Array(chosen[..<start] + chosen.dropFirst(start + size))) { start += size }
      }
    }
    return chosen.count < before
  }

  /// Lets compare-and-sets count as writes. Returns whether any could.
  private mutating func weaken() -> Bool {
    var isWeaker = false
    for place in chosen.indices where chosen[place].isChange {
      var choice = chosen
      choice[place] = choice[place].asWrite
      if attempt(choice) { isWeaker = true }
    }
    return isWeaker
  }

  /// Takes a choice if it gives a proof that is no larger than the best one. Returns whether it does.
  @discardableResult
  private mutating func attempt(_ choice: [Member], mustShrink: Bool = false) -> Bool {
    guard budget > 0 else { return false }
    let members = completed(choice + [offender])
    budget -= members.count
    guard members.count + (mustShrink ? 1 : 0) <= best.count else { return false }
    let trace = RegisterTrace(members.map(\.operation), initial: initial)
    switch RegisterVerdict(trace, limit: limit + trace.events.count) {
    case .impossible:
      (chosen, best) = (choice, members)
      return true
    case .undecided: budget -= limit
    case .linearizable: break
    }
    return false
  }

  /// The choice with the writes that its observers may have seen. An observer that can have seen none gets the last write of
  /// its value, which shows where the value came from.
  private func completed(_ choice: [Member]) -> [Member] {
    let ended = choice.filter(\.operation.isDefinite).sorted(by: Member.completesBefore)
    var (members, indices) = (choice, Set(choice.map(\.index)))
    let byValue = Dictionary(grouping: choice.map(\.operation).filter(\.observes), by: \.expected)
    // Any order: the members are sorted.
    for (value, observers) in byValue {
      let writers = writers[value] ?? []
      let windows = observers.map { (start: separation(before: $0, among: ended), end: $0.completion) }
      let first = writers.partitioningIndex { [start = windows.map(\.start).min() ?? 0] in
        $0.operation.completion > start
      }
      var needed = writers[first...].filter { writer in
        windows.contains { $0.start < writer.operation.completion && writer.operation.invocation < $0.end }
      }
      if needed.isEmpty, first > 0 { needed = [writers[first - 1]] }
      members += needed.filter { indices.insert($0.index).inserted }
    }
    return members.sorted { $0.index < $1.index }
  }

  /// The latest invocation of an operation that ended before an observer began, and that wrote or saw another value; -1 if
  /// there is none. No write that ended before it is the last one before the observer.
  private func separation(before observer: RegisterOperation, among ended: [Member]) -> Int32 {
    let count = ended.partitioningIndex { $0.operation.completion > observer.invocation }
    return ended[..<count].suffix(Self.nearby).map(\.operation)
      .filter { !$0.changesNothing || $0.expected != observer.expected }.map(\.invocation).max() ?? -1
  }
}

extension RegisterProof.Member {
  /// Whether it is a compare-and-set to another value.
  fileprivate var isChange: Bool { operation.observes && !operation.changesNothing }

  /// The member without what it observes.
  fileprivate var asWrite: Self {
    Self(index: index, operation: .write(operation.written, operation.invocation, operation.completion))
  }

  fileprivate static func completesBefore(_ a: Self, _ b: Self) -> Bool {
    (a.operation.completion, a.index) < (b.operation.completion, b.index)
  }
}
