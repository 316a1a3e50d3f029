import EddyHistory
import EddyVerdicts
import EddyWire

/// The order of reads and writes of keys that are written once: a write precedes the reads that see it, and follows
/// those that do not. A vertex is an operation, by the index of its invocation.
struct ForkGraph {
  /// A key of a successful read.
  struct Look {
    let read, key: Int
    /// Nil if the read found nothing.
    let value: RawJSON?
  }

  let calls: Calls
  private(set) var keys = Names()
  /// By key: its write that did not fail, or else one that did.
  private(set) var writes: [Int: (operation: Int, value: RawJSON)] = [:]
  /// In the order of the reads.
  private(set) var looks: [Look] = []
  /// The looks that found what nobody can have written.
  private(set) var unexpected: [Look] = []
  private(set) var readCount = 0
  /// Whether a read of several written keys saw a write.
  private(set) var isTelling = false
  private var successors = Groups()

  private static let form =
    #"only reads, such as [["r", 1, null], ["r", 2, null]], or only writes, such as [["w", 1, 1]]"#

  init(_ history: History) throws(MalformedHistory) {
    calls = Calls(history, .longFork)
    try calls.each { (call) throws(MalformedHistory) in try add(call) }
    var edges: [(Int, Int)] = []
    var last: (read: Int, keys: Int, hasSeen: Bool) = (-1, 0, false)
    for look in looks {
      let write = writes[look.key].flatMap { calls[$0.operation].outcome == .fail ? nil : $0 }
      if let value = look.value {
        guard let write, write.value.name == value.name, write.operation < calls[look.read].end else {
          unexpected.append(look)
          continue
        }
      }
      guard let write else { continue }
      edges.append(look.value == nil ? (look.read, write.operation) : (write.operation, look.read))
      if last.read != look.read { last = (look.read, 0, false) }
      last = (look.read, last.keys + 1, last.hasSeen || look.value != nil)
      if last.keys > 1, last.hasSeen { isTelling = true }
    }
    successors = Groups(count: history.count, edges)
  }

  private mutating func add(_ call: Call) throws(MalformedHistory) {
    let result = call.result
    let hasResult = result.withText(\.isArray)
    let value = hasResult ? result : call.argument
    if value == .null, call.outcome != .ok, call.function == "read" { return }
    let steps = value.arrayElements?.map { $0.arrayElements ?? [] } ?? []
    let functions = steps.map { $0.first?.name }
    let isWrite = functions.allSatisfy { $0 == "w" || $0 == "write" }
    let isRead = functions.allSatisfy { $0 == "r" || $0 == "read" }
    guard isRead != isWrite,
      steps.allSatisfy({
        $0.count == 3 ? isRead || $0[2] != .null : $0.count == 2 && isRead && call.outcome != .ok
      })
    else { throw MalformedHistory(call, has: value, expected: Self.form) }
    guard isWrite || call.outcome == .ok else { return }
    if isRead {
      guard hasResult else { throw MalformedHistory(call, has: call.result, expected: Self.form) }
      readCount += 1
    }
    for step in steps {
      let key = keys.number(of: step[1].name)
      if isRead {
        looks.append(Look(read: call.start, key: key, value: step[2] == .null ? nil : step[2]))
      } else if let other = writes[key].map({ calls[$0.operation] }), other.outcome != .fail {
        guard call.outcome != .fail else { continue }
        throw MalformedHistory(
          "key \(keys[key]) is written \(other.place) and again \(call.place). "
            + "Expected: at most one write per key."
        )
      } else {
        writes[key] = (call.start, step[2])
      }
    }
  }

  /// A vertex of each of some cycles that share no vertex; none only if there is no cycle. O(vertices + edges).
  var cycles: [Int] {
    enum Mark { case new, open, done }
    var marks = Array(repeating: Mark.new, count: calls.history.count)
    var found: [Int] = []
    for root in marks.indices where marks[root] == .new {
      var path = [(vertex: root, rest: successors[root])]
      marks[root] = .open
      while !path.isEmpty {
        guard let next = path[path.count - 1].rest.popFirst().map(Int.init) else {
          marks[path.removeLast().vertex] = .done
          continue
        }
        if marks[next] == .new {
          marks[next] = .open
          path.append((next, successors[next]))
        } else if marks[next] == .open {
          found.append(next)
          while marks[next] == .open { marks[path.removeLast().vertex] = .done }
        }
      }
    }
    return found
  }

  /// A shortest cycle through a vertex that is on one, from that vertex on. O(vertices + edges).
  func shortestCycle(through start: Int) -> [Int] {
    var parents: [Int: Int] = [:]
    var (queue, place) = ([start], 0)
    while parents[start] == nil {
      for next in successors[queue[place]].map(Int.init) where parents[next] == nil {
        parents[next] = queue[place]
        queue.append(next)
      }
      place += 1
    }
    return [start] + sequence(first: start) { parents[$0] }.dropFirst().prefix { $0 != start }.reversed()
  }

  /// The keys of a read; none for a write.
  func looks(of read: Int) -> ArraySlice<Look> {
    looks[looks.partitioningIndex { $0.read >= read }..<looks.partitioningIndex { $0.read > read }]
  }
}
