import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Something that a client had a node store, and that an anomaly shows to be missing later.
struct ClientWrite {
  /// The index by which explanations cite the operation.
  let number: Int
  let node: String
  /// From its arrival to its answer.
  let span: ClosedRange<Instant>
  let isAcknowledged: Bool
  /// Such as "write 17 to key 3".
  let label: String
  /// The texts by which value and key are known in a file; empty if there is none.
  let value, key: [UInt8]
  /// Whether no other operation writes the same value to the key.
  let isUnique: Bool

  /// Nil if the operation failed or has no node.
  init?(_ invocation: Int, _ fact: Fact, _ history: History) {
    let (operation, entry) = (history.span(at: invocation), history[invocation])
    guard let node = entry.node, operation.outcome != .fail else { return nil }
    self.node = node
    isAcknowledged = operation.outcome == .ok
    number = isAcknowledged ? operation.completion ?? invocation : invocation
    span = operation.start...max(operation.start, operation.end ?? operation.start + .seconds(5))
    func text(_ value: JSONValue?) -> [UInt8] { value.map { Array(($0.text ?? $0.description).utf8) } ?? [] }
    (value, key) = (fact.verb == .count ? [] : text(fact.value), text(fact.key))
    isUnique = fact.verb != .write || entry.function == "txn"
    let verb =
      switch fact.verb {
      case .append: "append"
      case .generate: "the ID"
      case .write where entry.function == "txn": "write"
      default: entry.function
      }
    let place = fact.key.map {
      " \(verb == "cas" ? "of" : "to") key \(($0.text ?? $0.description).visible(limit: 40))"
    }
    label = "\(verb)\(verb == "cas" ? " to" : "") \(fact.value.description.shortened(to: 80))\(place ?? "")"
  }

  /// Such as "n1 acknowledged write 17 at 4.200 s (operation 31)".
  var words: String {
    let time = isAcknowledged ? span.upperBound : span.lowerBound
    return
      "\(node) \(isAcknowledged ? "acknowledged" : "received") \(label) at \(time.seconds) (operation \(number))"
  }
}

/// A value under a key, as an operation writes or reads it.
struct Fact: Hashable {
  enum Verb { case add, count, generate, write, append, send }

  var verb: Verb
  var key: JSONValue?
  var value: JSONValue
}

/// What an operation on keys writes and reads.
private struct Accesses {
  private(set) var writes: [Fact] = []
  private(set) var reads: [Fact] = []
  /// The keys that it reads, also without a result.
  private(set) var readKeys: Set<JSONValue> = []
  /// The records of kafka, each with its key and its offset.
  private(set) var records: [(place: JSONValue, fact: Fact)] = []

  init(_ invocation: Int, _ history: History) {
    let operation = history.span(at: invocation)
    let entry = history[operation.outcome == .ok ? operation.completion ?? invocation : invocation]
    if entry.function == "send" || entry.function == "poll" {
      for step in KafkaMicroOperation.list(entry.value) { take(step) }
      return
    }
    guard let value = entry.value?.decoded() else { return }
    switch (entry.function, value[0], value[1]) {
    case ("txn", _, _): for step in value.elements { take(step[0]?.text, step[1], step[2]) }
    case ("read", let key, let value): take("r", key, value)
    case ("write", let key, let value): take("w", key, value)
    case ("cas", let key, let pair):
      take("r", key, pair?[0])
      take("w", key, pair?[1])
    default: break
    }
  }

  private mutating func take(_ function: String?, _ key: JSONValue?, _ value: JSONValue?) {
    guard let key, let value else { return }
    guard function == "r" else {
      return writes.append(Fact(verb: function == "append" ? .append : .write, key: key, value: value))
    }
    readKeys.insert(key)
    if case .array(let elements) = value {
      reads += elements.map { Fact(verb: .append, key: key, value: $0) }
    } else if value != .null {
      reads.append(Fact(verb: .write, key: key, value: value))
    }
  }

  private mutating func take(_ step: KafkaMicroOperation) {
    let lists: [(key: String, records: [KafkaMicroOperation.Record])] =
      switch step {
      case .send(let key, let record): [(key, [record])]
      case .poll(let lists): lists
      }
    for (key, list) in lists {
      for record in list {
        let fact = Fact(verb: .send, key: .string(key), value: record.message.decoded())
        if step.isSend { writes.append(fact) } else { reads.append(fact) }
        if let offset = record.offset { records.append(([.string(key), .integer(offset)], fact)) }
      }
    }
  }

  /// Whether it goes on as if a fact of an earlier operation were not there.
  func misses(_ fact: Fact, of earlier: Accesses) -> Bool {
    guard !reads.contains(fact), let key = fact.key else { return false }
    guard fact.verb == .send else { return readKeys.contains(key) || writes.contains { $0.key == key } }
    // A poll begins anywhere, so what another poll returned is missing only if another record has its place.
    let place = earlier.records.first { $0.fact == fact }?.place
    return earlier.writes.contains(fact) || records.contains { $0.place == place && $0.fact != fact }
  }
}

/// Finds the writes whose loss would explain an example of an anomaly.
struct MissingWrites {
  private let history: History
  /// The times of all losses of power, in order.
  private let losses: [Instant]
  /// The invocations that write each fact, in order; made when a proof has a read without its write.
  private var writers: [Fact: [Int]]?

  /// The maximum number of writes found, and of the operations of a proof that are looked at.
  private static let limit = (writes: 6, cited: 40)

  init(_ history: History, losses: [Instant]) { (self.history, self.losses) = (history, losses) }

  /// The writes, the most likely one first.
  ///
  /// - Parameter cited: The invocations of the example's operations, the wrong answer first.
  mutating func find(in example: Anomaly.Example, cited: [Int]) -> [ClientWrite] {
    let found: [ClientWrite?]
    if let value = example.value {
      found = cited.filter { history[$0].value == value }.map {
        ClientWrite($0, Fact(verb: .add, value: value.decoded()), history)
      }
    } else if history[cited[0]].function == "generate" {
      found = cited.dropFirst().map { invocation in
        let id = history.partner(of: invocation).flatMap { history[$0].value }
        return id.flatMap { ClientWrite(invocation, Fact(verb: .generate, value: $0.decoded()), history) }
      }
    } else {
      found = writesOfKeys(Array(cited.prefix(Self.limit.cited)))
    }
    let writes = found.compactMap(\.self)
    return Array(
      (writes.filter(\.isAcknowledged) + writes.filter { !$0.isAcknowledged }).prefix(Self.limit.writes))
  }

  /// The acknowledged adds of a counter that change it, in the order of their invocations.
  var adds: [ClientWrite] {
    history.entries(of: "add", .invoke).compactMap { add in
      guard let amount = add.value?.decoded(), amount != 0 else { return nil }
      return ClientWrite(add.index, Fact(verb: .count, value: amount), history)
    }.filter(\.isAcknowledged)
  }

  /// What an operation before a loss of power wrote or saw, and one after it misses: the latest writes first, then what was
  /// only seen.
  private mutating func writesOfKeys(_ cited: [Int]) -> [ClientWrite?] {
    let operations = cited.map { (span: history.span(at: $0), accesses: Accesses($0, history)) }
    var (written, seen) = ([(Int, Fact)](), [(Int, Fact)]())
    for (span, accesses) in operations.sorted(by: { $0.span.invocation > $1.span.invocation }) {
      guard let loss = losses.first(where: { $0 >= span.start }) else { continue }
      let later = operations.filter { $0.span.invocation != span.invocation && $0.span.end ?? loss >= loss }
      // A write to a key shows nothing of the key if the proof has a read of it.
      func isMissed(_ fact: Fact) -> Bool {
        let readers = later.filter { fact.key.map($0.accesses.readKeys.contains) ?? false }
        let isInAnswer = operations[0].span.start >= loss && operations[0].accesses.reads.contains(fact)
        return !isInAnswer
          && (readers.isEmpty ? later : readers).contains { $0.accesses.misses(fact, of: accesses) }
      }
      written += accesses.writes.filter(isMissed).map { (span.invocation, $0) }
      seen += accesses.reads.lazy.filter(isMissed).prefix(Self.limit.writes).map {
        (span.completion ?? span.invocation, $0)
      }
    }
    for (read, fact) in seen where !written.contains(where: { $0.1 == fact }) {
      if let writer = writer(of: fact, before: read) { written.append((writer, fact)) }
    }
    return written.map { ClientWrite($0, $1, history) }
  }

  /// The last operation that began before an entry, writes a fact, and did not fail. O(length of the history) for the first call.
  private mutating func writer(of fact: Fact, before entry: Int) -> Int? {
    if writers == nil {
      var all: [Fact: [Int]] = [:]
      for span in history.spans where span.outcome != .fail {
        guard !["read", "poll"].contains(history[span.invocation].function) else { continue }
        for fact in Accesses(span.invocation, history).writes {
          all[fact, default: []].append(span.invocation)
        }
      }
      writers = all
    }
    return writers?[fact]?.last { $0 < entry }
  }
}
