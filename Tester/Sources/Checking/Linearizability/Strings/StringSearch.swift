import EddyHistory

/// Looks for a linearization of operations on a string whose results can be made in several ways.
///
/// It is the search of ``ConfigurationSearch``: when an operation completes, it must have taken effect, and only what
/// is seen takes effect before it. All strings that no later result begins with are one value, so the orders of appends
/// that nobody sees are not tried.
///
/// - Complexity: Exponential in the number of operations that overlap, up to the limit.
struct StringSearch {
  private struct Pending: Hashable {
    let operation: Int32
    /// Whether it is a write that may have taken effect just before a put.
    var isHidden = false
  }

  private struct State: Hashable {
    /// The index of the next event.
    var position = 0
    /// -1 for a string that no result begins with.
    var value: Int
    /// The operations of known outcome that were invoked and have not taken effect.
    var pending: [Pending] = []
    /// The operations of unknown outcome that were used, and whose texts may be needed again; ascending.
    var used: [Int32] = []
    /// Whether a write has taken effect before it had to, and nothing has seen it yet.
    var isOwing = false

    func hasUsed(_ operation: Int) -> Bool {
      let place = used.partitioningIndex { $0 >= operation }
      return place < used.count && used[place] == operation
    }
  }

  /// The number of visited states that a new one is compared with.
  private static let rivalLimit = 16

  private let trace: StringTrace
  private let events: [(time: Int32, operation: Int, isCompletion: Bool)]
  /// By text of appends and of puts: the operations that need not take effect, by the times from which they may.
  private var optional: (appends: [[(from: Int32, operation: Int)]], puts: [[(from: Int32, operation: Int)]])
  private var optionalPuts: [Int] = []
  /// By text of an append: the last completion of a get that may need it.
  private var lastUses: [Int32]
  /// By state without its `used`: the sets that it was reached with. One that has used less can do all that another can.
  private var visited: [State: [[Int32]]] = [:]
  private let countsUses: Bool
  private var agenda: [State] = []
  /// About the number of words that states have taken, and of operations that were looked at.
  private(set) var work = 0

  /// - Parameters:
  ///   - members: The gets that count, and the writes whose times count; ascending. Other writes may take effect at any
  ///     time, or never.
  ///   - countsUses: False to let a write of unknown outcome take effect again and again. There are far fewer states
  ///     then, and only the answer that there is no linearization is certain.
  init(_ members: [Int], of trace: StringTrace, countsUses: Bool = true) {
    (self.trace, self.countsUses) = (trace, countsUses)
    let operations = trace.operations
    events = members.filter { operations[$0].isDefinite }
      .flatMap { [(operations[$0].invocation, $0, false), (operations[$0].completion, $0, true)] }
      .sorted { $0.0 < $1.0 }
    let timed = Set(members + [0])
    func spare(_ writers: [Int]) -> [(from: Int32, operation: Int)] {
      writers.filter { !timed.contains($0) }.map { (-1, $0) }
        + writers.filter { timed.contains($0) && !operations[$0].isDefinite }.map {
          (operations[$0].invocation, $0)
        }
    }
    optional = (trace.appends.writers.map(spare), trace.puts.writers.map(spare))
    lastUses = trace.appends.texts.map { _ in -1 }
    for value in trace.values {
      for (text, next) in value.steps { lastUses[text] = max(lastUses[text], trace.values[next].lastUse) }
    }
    optionalPuts = optional.puts.indices.filter { !optional.puts[$0].isEmpty && trace.valuesOfPuts[$0] >= 0 }
    work = operations.count + trace.values.count
  }

  /// Whether there is a linearization; nil if the work exceeds a limit.
  mutating func run(limit: Int) -> Bool? {
    visit(State(value: trace.valuesOfPuts[trace.numbers[0]]))
    while let state = agenda.popLast() {
      if state.position == events.count { return true }
      guard work < limit else { return nil }
      let first = agenda.count
      move(from: state)
      agenda[first...].reverse()
    }
    return false
  }

  /// Puts the next states on the agenda, the most promising first.
  private mutating func move(from state: State) {
    let (now, due, _) = events[state.position]
    let operation = trace.operations[due]
    // Of equal writes the one that completes first is enough, but one that is hidden need not take effect any more.
    var tried: Set<[Int]> = []
    let writes = state.pending.filter { trace.operations[Int($0.operation)].function != .get }
      .sorted {
        trace.operations[Int($0.operation)].completion < trace.operations[Int($1.operation)].completion
      }
    func kind(_ write: Int, isHidden: Bool) -> [Int] {
      [trace.numbers[write], trace.operations[write].function == .put ? 1 : 0, isHidden ? 1 : 0]
    }
    var choices = writes.filter { tried.insert(kind(Int($0.operation), isHidden: $0.isHidden)).inserted }
      .map { Int($0.operation) }
    let steps = state.value < 0 ? [] : trace.values[state.value].steps
    let spares =
      steps.map { optional.appends[$0.text] } + (state.isOwing ? [] : optionalPuts.map { optional.puts[$0] })
    for spare in spares {
      guard let write = spare.first(where: { !state.hasUsed($0.operation) }), write.from < now,
        ![true, false].contains(where: { tried.contains(kind(write.operation, isHidden: $0)) })
      else { continue }
      choices.append(write.operation)
    }
    work += writes.count + spares.count
    for write in choices where write != due && !(state.isOwing && trace.operations[write].function == .put) {
      let next = value(after: write, from: state.value, at: now)
      guard next >= 0, operation.function == .append || isWanted(next, by: state) else { continue }
      take(write, to: next, from: state, isOwing: true)
    }
    guard operation.function != .get else { return }
    let next = value(after: due, from: state.value, at: now)
    if !state.isOwing, state.pending.contains(Pending(operation: Int32(due), isHidden: true)) {
      var hidden = state
      hidden.pending.removeAll { $0.operation == due }
      visit(hidden)
    }
    if !state.isOwing || operation.function == .append && next >= 0 {
      take(due, to: next, from: state, isOwing: false)
    }
  }

  private func value(after write: Int, from value: Int, at now: Int32) -> Int {
    let text = trace.numbers[write]
    let next =
      trace.operations[write].function == .put
      ? trace.valuesOfPuts[text]
      : value < 0 ? -1 : trace.values[value].steps.first { $0.text == text }?.value ?? -1
    return next >= 0 && trace.values[next].lastUse >= now ? next : -1
  }

  /// Whether a value may lead to the result of a pending get.
  private func isWanted(_ value: Int, by state: State) -> Bool {
    let (first, last) = trace.values[value].ranks
    return state.pending.contains {
      first <= trace.ranks[Int($0.operation)] && trace.ranks[Int($0.operation)] <= last
    }
  }

  private mutating func take(_ write: Int, to value: Int, from state: State, isOwing: Bool) {
    var next = state
    (next.value, next.isOwing) = (value, isOwing)
    if let place = next.pending.firstIndex(where: { $0.operation == write }) {
      next.pending.remove(at: place)
    } else if countsUses {
      next.used.insert(Int32(write), at: next.used.partitioningIndex { $0 > write })
    }
    let count = next.pending.count
    next.pending.removeAll { isAnswered(Int($0.operation), by: value) }
    if next.pending.count < count { next.isOwing = false }
    if trace.operations[write].function == .put {
      for place in next.pending.indices {
        next.pending[place].isHidden = trace.operations[Int(next.pending[place].operation)].function != .get
      }
    }
    visit(next)
  }

  private func isAnswered(_ operation: Int, by value: Int) -> Bool {
    value >= 0 && trace.operations[operation].function == .get && trace.numbers[operation] == value
  }

  /// Moves on to the next completion of an operation that has not taken effect, and puts a new state on the agenda.
  private mutating func visit(_ state: State) {
    var state = state
    while state.position < events.count {
      let (now, operation, isCompletion) = events[state.position]
      if !isCompletion {
        if !isAnswered(operation, by: state.value) {
          state.pending.append(Pending(operation: Int32(operation)))
        }
      } else if state.pending.contains(where: { $0.operation == operation }) {
        if state.value >= 0, trace.values[state.value].lastUse < now { state.value = -1 }
        state.used.removeAll { lastUse(ofTextOf: Int($0)) < now }
        break
      }
      state.position += 1
      work += 1
    }
    work += 24 + state.pending.count + state.used.count
    var key = state
    key.used = []
    let rivals = visited[key]?.suffix(Self.rivalLimit) ?? []
    work += rivals.count * (1 + state.used.count)
    guard !rivals.contains(where: { $0.allSatisfy { state.hasUsed(Int($0)) } }) else { return }
    visited[key, default: []].append(state.used)
    agenda.append(state)
  }

  private func lastUse(ofTextOf write: Int) -> Int32 {
    let text = trace.numbers[write]
    return trace.operations[write].function == .put
      ? trace.values[trace.valuesOfPuts[text]].lastUse : lastUses[text]
  }
}
