import EddyNode

/// A store of one node, with the requests of lin-kv's or txn-list-append's clients.
struct Store {
  struct Request {
    var function: String
    /// As in the history.
    var text: String
    /// What it does: a read or a write of a key. A write has the value; a compare-and-set also that from which it changes.
    var parts: [Part]
  }

  struct Part {
    var key: Int
    var value: Int?
    var expected: Int?
  }

  struct Outcome {
    var isDone: Bool
    var text: String
  }

  /// The requests: reads, writes and compare-and-sets of few values; reads and writes of unique values; transactions that
  /// append to lists.
  enum Kind: String { case cas, unique, append }

  private let kind: Kind
  private var registers: [Int: Int] = [:]
  private var lists: [Int: [Int]] = [:]
  /// The last unique value.
  private var lastValue = 0
  /// The keys in use, and the number of writes to each of all keys.
  private var keys = Array(0..<10)
  private var writes: [Int: Int] = [:]

  private static let writesPerKey = 16

  init(_ kind: Kind) { self.kind = kind }

  mutating func request(_ random: inout SeededGenerator) -> Request {
    kind == .append ? transaction(&random) : registerRequest(&random)
  }

  private mutating func registerRequest(_ random: inout SeededGenerator) -> Request {
    let key = random.below(10)
    guard random.below(2) == 0 else {
      return Request(function: "read", text: "[\(key),null]", parts: [Part(key: key)])
    }
    lastValue += 1
    let value = kind == .unique ? lastValue : random.below(5)
    guard kind == .cas, random.below(2) == 0 else {
      return Request(function: "write", text: "[\(key),\(value)]", parts: [Part(key: key, value: value)])
    }
    let expected = random.below(5)
    return Request(
      function: "cas", text: "[\(key),[\(expected),\(value)]]",
      parts: [Part(key: key, value: value, expected: expected)])
  }

  private mutating func transaction(_ random: inout SeededGenerator) -> Request {
    let parts = (0...random.below(4)).map { _ in
      let place = random.below(keys.count)
      let key = keys[place]
      guard random.below(2) == 0 else { return Part(key: key) }
      writes[key, default: 0] += 1
      if writes[key] == Self.writesPerKey { keys[place] = (keys.max() ?? 0) + 1 }
      return Part(key: key, value: writes[key])
    }
    let texts = parts.map { part in
      part.value.map { "[\"append\",\(part.key),\($0)]" } ?? "[\"r\",\(part.key),null]"
    }
    return Request(function: "txn", text: "[\(texts.joined(separator: ","))]", parts: parts)
  }

  mutating func carryOut(_ request: Request) -> Outcome {
    guard kind == .append else { return carryOut(request, request.parts[0]) }
    let texts = request.parts.map { part in
      guard let value = part.value else {
        let list = lists[part.key].map { "[\($0.map(String.init).joined(separator: ","))]" }
        return "[\"r\",\(part.key),\(list ?? "null")]"
      }
      lists[part.key, default: []].append(value)
      return "[\"append\",\(part.key),\(value)]"
    }
    return Outcome(isDone: true, text: "[\(texts.joined(separator: ","))]")
  }

  private mutating func carryOut(_ request: Request, _ part: Part) -> Outcome {
    guard let value = part.value else {
      return Outcome(isDone: true, text: "[\(part.key),\(registers[part.key].map(String.init) ?? "null")]")
    }
    if let expected = part.expected, registers[part.key] != expected {
      return Outcome(isDone: false, text: request.text)
    }
    registers[part.key] = value
    return Outcome(isDone: true, text: request.text)
  }
}
