import EddyHistory

/// One way in which a history may have come about: which of its transactions committed, and in which order the versions
/// of each key were written.
struct Execution {
  /// A read or write of a register or a list.
  struct Step: Equatable {
    var isWrite: Bool
    var isList: Bool
    var key: Character
    /// The value of a register, the element appended, or the elements read; empty for the initial state.
    var value: String

    init(_ text: Substring) {
      isWrite = "wa".contains(text.first!)
      isList = "la".contains(text.first!)
      key = text.dropFirst().first!
      value = text.dropFirst(2) == "_" ? "" : String(text.dropFirst(2))
    }

    var isInitial: Bool { value.isEmpty }

    /// The key and its value, or the last element of a list, which has one digit.
    var version: String { "\(key)\(isList ? String(value.suffix(1)) : value)" }

    /// Whether a read returned a write of the same key.
    func shows(_ write: Step) -> Bool {
      key == write.key && (isList ? value.contains(write.value) : value == write.value)
    }
  }

  /// The micro-operations of the transactions that committed.
  let steps: [[Step]]
  /// By key: its versions from the first to the last.
  private let orders: [Character: [String]]
  /// Whether the order of a key's versions is that of the lists that were read, and of each transaction's writes.
  private(set) var agreesWithReads = true
  private(set) var ww: Relation
  private(set) var wr: Relation
  private(set) var rw: Relation
  let process: Relation
  let realtime: Relation

  var count: Int { steps.count }

  private init(_ committed: [Txn], _ orders: [Character: [String]]) {
    let steps = committed.map(\.executedSteps)
    (self.steps, self.orders) = (steps, orders)
    let none = Relation.none(committed.count)
    (ww, wr, rw) = (none, none, none)
    let all = committed.indices
    // Nobody knows when one of unknown outcome took effect, but for that it had begun.
    let realtime = Relation(
      rows: all.map { a in
        all.map { b in
          a != b && committed[a].outcome == .ok
            && committed[a].milliseconds.upperBound <= committed[b].milliseconds.lowerBound
        }
      })
    self.realtime = realtime
    process = Relation(
      rows: all.map { a in
        all.map {
          realtime.rows[a][$0] && committed[a].process != nil && committed[a].process == committed[$0].process
        }
      })
    for a in all { for b in all where a != b { relate(a, b) } }
    for read in steps.joined() where read.isList && !read.isWrite {
      let order = orders[read.key]?.map { $0.dropFirst() }.joined()
      if order?.hasPrefix(read.value) != true { agreesWithReads = false }
    }
    for steps in steps {
      let writes = steps.filter(\.isWrite)
      for (place, write) in writes.enumerated() where writes[..<place].contains(where: { isOlder(write, $0) })
      {
        agreesWithReads = false
      }
    }
  }

  private mutating func relate(_ a: Int, _ b: Int) {
    for first in steps[a] {
      for second in steps[b] where first.key == second.key {
        switch (first.isWrite, second.isWrite) {
        case (true, true): if isOlder(first, second) { ww.rows[a][b] = true }
        case (true, false): if first.version == second.version { wr.rows[a][b] = true }
        case (false, true): if !isOwn(first, a), isOlder(first, second) { rw.rows[a][b] = true }
        case (false, false): break
        }
      }
    }
  }

  /// Whether a version of a key precedes another one, as far as they have an order.
  func isOlder(_ a: Step, _ b: Step) -> Bool {
    guard let order = orders[a.key], let later = order.firstIndex(of: b.version) else { return false }
    return a.isInitial || order.firstIndex(of: a.version).map { $0 < later } ?? false
  }

  /// Whether a read returned what its transaction wrote itself.
  func isOwn(_ read: Step, _ reader: Int) -> Bool {
    steps[reader].contains { $0.isWrite && $0.version == read.version }
  }
}

extension Txn {
  /// The steps that are known to have taken effect: of an unknown outcome only the writes.
  fileprivate var executedSteps: [Execution.Step] {
    steps.split(separator: " ").map(Execution.Step.init).filter { outcome == .ok || $0.isWrite }
  }
}

// MARK: - All executions

extension Execution {
  /// Calls `body` with every execution that may have led to what the transactions of a history returned.
  ///
  /// Registers have an initial version, which precedes all others, and a transaction that reads a version overwrites it
  /// if it then writes the key. Elle assumes the same. A list shows the order of its elements. If lists of a key
  /// contradict each other, they show none.
  static func forEach(of history: [Txn], _ body: (Execution) -> Void) {
    let certain = history.filter { $0.outcome == .ok }
    let uncertain = history.filter { $0.outcome != .ok && $0.outcome != .fail }
    for choice in 0..<1 << uncertain.count {
      let committed = certain + uncertain.indices.filter { choice >> $0 & 1 == 1 }.map { uncertain[$0] }
      let steps = committed.map(\.executedSteps)
      var combinations: [[Character: [String]]] = [[:]]
      for key in Set(steps.joined().map(\.key)).sorted() {
        let orders = orders(steps.map { $0.filter { $0.key == key } })
        combinations = combinations.flatMap { chosen in orders.map { chosen.merging([key: $0]) { $1 } } }
      }
      for orders in combinations { body(Execution(committed, orders)) }
    }
  }

  /// The possible orders of a key's versions.
  private static func orders(_ steps: [[Step]]) -> [[String]] {
    let written = steps.joined().filter(\.isWrite).map(\.version)
    let lists = steps.joined().filter { $0.isList && !$0.isWrite }.map(\.value)
    guard lists.allSatisfy({ a in lists.allSatisfy { a.hasPrefix($0) || $0.hasPrefix(a) } }) else {
      return [[]]
    }
    let longest = lists.max { $0.count < $1.count } ?? ""
    let shown = longest.compactMap { element in written.first { $0.last == element } }
    let orders = permutations(of: written.filter { !shown.contains($0) }).map { shown + $0 }
    guard steps.joined().contains(where: { !$0.isList }) else { return orders }
    return orders.filter { order in
      steps.allSatisfy { steps in
        steps.enumerated().allSatisfy { place, write in
          let overwritten = steps[..<place].compactMap { order.firstIndex(of: $0.version) }
          return !write.isWrite || overwritten.allSatisfy { $0 <= order.firstIndex(of: write.version)! }
        }
      }
    }
  }

  private static func permutations(of versions: [String]) -> [[String]] {
    guard !versions.isEmpty else { return [[]] }
    return versions.flatMap { first in
      permutations(of: versions.filter { $0 != first }).map { [first] + $0 }
    }
  }
}
