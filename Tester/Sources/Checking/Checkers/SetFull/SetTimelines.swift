import EddyHistory
import EddyVerdicts
import EddyWire

/// The timeline of each element of a grow-only set.
///
/// Three points of a timeline classify an element, as in Jepsen's `set-full`: when it was first known to
/// be in the set, and the latest-invoked reads that returned and that missed it. Every point is an index
/// in the history.
struct SetTimelines {
  /// An element that a client tried to add.
  struct Element {
    /// The first invocation of its add.
    var add: Int
    /// Whether an add of it has begun that does not end with a definite failure.
    var mayExist = false
    /// Whether an add of it has succeeded.
    var isAcknowledged: Bool = false
    /// The completion of its add or of the first read that returned it, whichever came first.
    var known: Int?
    /// The invocation of the latest-invoked read that returned it.
    var lastPresent: Int?
    /// The invocation of the latest-invoked read that missed it, of those that completed after `add`.
    var lastAbsent: Int?

    /// Whether the latest-invoked read returned it.
    var isReturnedLast: Bool { (lastAbsent ?? -1) < (lastPresent ?? -1) }

    /// Records a read that returned it.
    fileprivate mutating func present(in read: Int, since invocation: Int) {
      if known == nil { known = read }
      lastPresent = max(lastPresent ?? invocation, invocation)
    }

    /// Records a read that missed it.
    fileprivate mutating func absent(since invocation: Int) {
      lastAbsent = max(lastAbsent ?? invocation, invocation)
    }
  }

  /// An element that a read returned more than once.
  struct Duplicate {
    /// The greatest number of copies in one read.
    var copies: Int
    /// The completion of that read.
    var read: Int
  }

  private(set) var interner = JSONInterner()
  /// The elements, by id. Ids are in the order of the first add.
  private(set) var elements: [Element] = []
  private(set) var duplicates: [Int: Duplicate] = [:]
  /// By id: the first read that returned an element before any add of it was invoked, or when all had failed.
  private(set) var unexpected: [Int: Int] = [:]
  /// The reads that did not return an array.
  private(set) var malformed: [Int] = []

  private(set) var connectedLatencies: ConnectedLatencies
  /// By id: the invocation of the first final read that missed an element known at that time.
  private(set) var absentAtEnd: [Int: Int] = [:]
  /// Where each element was seen; nil if the run healed its faults, so that all nodes are connected.
  private(set) var components: ComponentWitnesses?
  /// The elements that any final read returned.
  private(set) var presentAtEnd = BitSet()
  /// The invocations of final reads that missed some of them.
  private(set) var incompleteReads: [Int] = []

  let finals: FinalReads
  private var present = BitSet()
  /// By node: its last read.
  private var latestReads: [String: ElementList] = [:]
  /// The function that reads.
  private let read: String

  /// - Complexity: O(length of all reads + reads × elements / 64 + elements missed, over all reads).
  init(_ history: History, add: String, read: String) {
    self.read = read
    finals = FinalReads(history, read: read, after: [add])
    // All added elements get their ids first. The elements added so far are then always those below a
    // bound, and elements that are read but never added have ids above all of them.
    let isAdd = history.entryLabels.map { $0.function == add }
    let isRead = history.entryLabels.map { $0.function == read }
    connectedLatencies = ConnectedLatencies(history)
    components = LastingFaults(history).map(ComponentWitnesses.init)
    for operation in history.entries(of: add, .invoke) {
      _ = interner.id(of: operation.element)
    }
    elements.reserveCapacity(interner.count)

    let matters = { (entry: EntryOutline) in
      entry.isClient
        && (isAdd[entry.label] && entry.kind == .invoke
          || (isAdd[entry.label] || isRead[entry.label]) && entry.kind == .ok)
    }
    for operation in history.entries(where: matters) {
      switch operation.kind {
      case .invoke: attempt(operation, fails: history.span(at: operation.index).outcome == .fail)
      case .ok where operation.function == add:
        if let invocation = history.invocation(of: operation) { acknowledge(invocation, by: operation) }
      case .ok:
        if let invocation = history.invocation(of: operation) {
          observe(operation, since: invocation, history)
        }
      default: break
      }
    }
    latestReads = [:]
    compareFinalReads(history)
  }

  private mutating func attempt(_ add: Operation, fails: Bool) {
    let id = interner.id(of: add.element)
    if id == elements.count {
      elements.append(Element(add: add.index))
      connectedLatencies.added(on: add.node)
    }
    if !fails { elements[id].mayExist = true }
  }

  private mutating func acknowledge(_ add: Operation, by completion: Operation) {
    let id = interner.id(of: add.element)
    elements[id].known = elements[id].known ?? completion.index
    elements[id].isAcknowledged = true
    components?.note(CollectionOfOne(id), by: completion)
  }

  private mutating func observe(_ read: Operation, since invocation: Operation, _ history: History) {
    let node = read.node ?? ""
    guard interner.read(read.returned, into: &latestReads[node, default: ElementList()]) else {
      return malformed.append(read.index)
    }
    present.removeAll()
    var copies: [Int: Int] = [:]
    for id in latestReads[node]?.ids ?? [] {
      if !present.insert(id) {
        copies[id, default: 1] += 1
        continue
      }
      if id < elements.count { elements[id].present(in: read.index, since: invocation.index) }
      if id >= elements.count || !elements[id].mayExist, unexpected[id] == nil { unexpected[id] = read.index }
    }
    if components != nil, let ids = latestReads[node]?.ids { components?.note(ids, by: read) }
    connectedLatencies.beginRead(invocation)
    present.forEachAbsent(below: elements.count) { id in
      elements[id].absent(since: invocation.index)
      guard connectedLatencies.wasEverCut, let known = elements[id].known else { return }
      connectedLatencies.missed(id, knownSince: history.outline(of: known).time)
    }
    for (id, count) in copies where count > duplicates[id]?.copies ?? 1 {
      duplicates[id] = Duplicate(copies: count, read: read.index)
    }
  }
}

// MARK: - Final reads

extension SetTimelines {
  /// Finds the elements that the final read of a node lacks.
  ///
  /// When the final reads begin, every node has had the time to learn what any node knew. So an element that one of
  /// them returns must be in all of them, like one that was known before.
  ///
  /// - Complexity: O(length of the final reads + final reads × elements / 64 + elements missed).
  private mutating func compareFinalReads(_ history: History) {
    guard let begin = finals.reads.map(\.invocation).min() else { return }
    var lacking: [(invocation: Int, ids: [Int])] = []
    for (invocation, read) in finals.reads {
      guard let ids = interner.ids(ofElements: history[read].returned) else { continue }
      present.removeAll()
      for id in ids { _ = (present.insert(id), presentAtEnd.insert(id)) }
      var missed: [Int] = []
      present.forEachAbsent(below: elements.count) { id in
        guard let known = witness(of: id, forRead: invocation, history) else { return }
        let hadEnded = history.partner(of: elements[id].add).map { $0 < begin } ?? false
        guard known < invocation || hadEnded else { return }
        absentAtEnd[id] = absentAtEnd[id] ?? invocation
        missed.append(id)
      }
      lacking.append((invocation, missed))
    }
    incompleteReads = lacking.filter { $0.ids.contains(where: presentAtEnd.contains) }.map(\.invocation)
  }

  /// The completion that proves that a final read had to return an element; nil if it did not have to.
  func witness(of id: Int, forRead invocation: Int, _ history: History) -> Int? {
    guard let components else { return elements[id].known }
    return components.witness(of: id, for: history[invocation])
  }

  /// The invocations of the final reads without an element, and of those with it. With lasting faults only the component
  /// counts in which the element is lost.
  ///
  /// - Complexity: O(length of these reads).
  func finalReads(of id: Int, _ history: History) -> (lacking: [Int], having: [Int]) {
    var (interner, lacking, having) = (interner, [Int](), [Int]())
    let component = absentAtEnd[id].flatMap { components?.component(of: history[$0]) }
    for (invocation, read) in finals.reads where components?.component(of: history[read]) == component {
      guard let ids = interner.ids(ofElements: history[read].returned) else { continue }
      if ids.contains(id) { having.append(invocation) } else { lacking.append(invocation) }
    }
    return (lacking, having)
  }

  /// The number of these elements that were read only on the node that received their first add.
  ///
  /// - Complexity: O(length of all reads).
  func countReadOnlyOnOrigin(_ ids: [Int], _ history: History) -> Int {
    var interner = interner
    var isReadOnOrigin = Array(repeating: false, count: elements.count)
    var isReadElsewhere = isReadOnOrigin
    let origins = elements.map { history[$0.add].node }
    for read in history.clientEntries where read.kind == .ok && read.function == self.read {
      for id in interner.ids(ofElements: read.returned) ?? [] where id < elements.count {
        if read.node == origins[id] { isReadOnOrigin[id] = true } else { isReadElsewhere[id] = true }
      }
    }
    return ids.count { isReadOnOrigin[$0] && !isReadElsewhere[$0] }
  }
}

extension Operation {
  /// The element of an add.
  fileprivate var element: RawJSON { value ?? RawJSON.null }

  /// The array that a read returned. As for clients, null is the empty one.
  fileprivate var returned: RawJSON {
    if let value, value != .null { value } else { RawJSON(encoding: JSONValue.array([])) }
  }
}
