import EddyHistory
import EddyWire

/// What an operation of kafka, a transaction or a register writes and reads.
struct Accesses {
  struct Item: Hashable {
    let key: String
    let value: String

    /// As ``ValuePlaces`` spells it.
    var text: String { ValuePlaces.text(of: value, key: key) }
  }

  private(set) var writes: [Item] = []
  private(set) var reads: [Item] = []
  /// The keys that it reads, also without a result.
  private var readKeys: Set<String> = []
  /// The offsets of kafka's records.
  private var offsets: [Item: Int] = [:]
  private(set) var isOfKafka: Bool = false

  init(_ invocation: Int, _ history: History) {
    let operation: OperationSpan = history.span(at: invocation)
    let entry: Operation = history[operation.outcome == .ok ? operation.completion ?? invocation : invocation]
    if entry.function == "send" || entry.function == "poll" {
      isOfKafka = true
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
    guard let key = key?.plainText, let value else { return }
    let items: [Item] = (value.elements + [value]).compactMap(\.plainText).map { Item(key: key, value: $0) }
    guard function == "r" else {
      writes += items
      return
    }
    readKeys.insert(key)
    reads += items
  }

  private mutating func take(_ step: KafkaMicroOperation) {
    let lists: [(key: String, records: [KafkaMicroOperation.Record])] =
      switch step {
      case .send(let key, let record): [(key, [record])]
      case .poll(let lists): lists
      }
    for (key, list) in lists {
      for record in list {
        guard let value = record.message.plainText else { continue }
        let item: Item = Item(key: key, value: value)
        if step.isSend { writes.append(item) } else { reads.append(item) }
        offsets[item] = record.offset
      }
    }
  }

  /// What another operation wrote or read, and this one did not see although it should have.
  func missing(from other: Accesses) -> [Item] {
    let seen: Set<Item> = Set(reads + writes)
    let written: [Item] = other.writes.reversed().filter { !seen.contains($0) }
    let all: [Item] = written + other.reads.filter { !seen.contains($0) }
    guard isOfKafka else { return all.filter { readKeys.contains($0.key) } }
    // A poll begins anywhere, so what another poll returned is missing only among its own offsets.
    let ranges: [String: (Int, Int)] = Dictionary(offsets.map { ($0.key.key, ($0.value, $0.value)) }) {
      (min($0.0, $1.0), max($0.1, $1.1))
    }
    return all.filter { (item: Item) -> Bool in
      if writes.isEmpty, written.contains(item) { return true }
      guard let (low, high) = ranges[item.key], let offset = other.offsets[item] else { return false }
      return low <= offset && offset <= high
    }
  }
}
