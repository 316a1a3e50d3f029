import EddyNode

/// The time at which a transaction was executed, in an order on which all nodes agree.
struct TransactionStamp: Comparable {
  /// A reading of the ``HybridClock`` of the node that executed it.
  var time: Int
  /// The readings that a stamp can have. Every node refuses others: no clock reaches them.
  static let times = 0..<(1 << 62)
  /// Distinguishes transactions that two nodes, or two incarnations of one, execute at the same time.
  var writer: Int

  static func < (a: TransactionStamp, b: TransactionStamp) -> Bool { (a.time, a.writer) < (b.time, b.writer) }
}

/// The writes of a transaction: the last value that it wrote to each key.
///
///     [1700000000, 81726, [3, 17], ["x", null]]
struct WriteSet {
  var stamp: TransactionStamp
  var writes: [(key: RawJSON, value: RawJSON)]
}

extension WriteSet: JSONEncodable {
  func encode(into writer: inout JSONWriter) {
    writer.array {
      $0.value(stamp.time)
      $0.value(stamp.writer)
      for (key, value) in writes { $0.value([key, value]) }
    }
  }

  /// Nil if the value is no write set.
  init?(_ entry: RawJSON) {
    do {
      var reader = entry.reader
      var fields: [RawJSON] = []
      try reader.beginArray()
      while try reader.nextElement() { fields.append(try reader.readRaw()) }
      guard fields.count >= 2 else { return nil }
      var (time, writer) = (fields[0].reader, fields[1].reader)
      stamp = TransactionStamp(time: try time.readInt(), writer: try writer.readInt())
      guard TransactionStamp.times.contains(stamp.time) else { return nil }
      writes = []
      for field in fields.dropFirst(2) {
        var pair = field.reader
        let parts = try [RawJSON](reading: &pair)
        guard parts.count == 2 else { return nil }
        writes.append((parts[0], parts[1]))
      }
    } catch {
      return nil
    }
  }
}

/// The last written value of each key.
///
/// Write sets may be applied in any order, and twice: the state is the same in the end. A set is applied as a
/// whole between two transactions, so none ever sees a part of it.
final class Registers {
  private struct Register {
    let key: CanonicalJSON
    var value: RawJSON
    var stamp: TransactionStamp
    var source: EntryID
  }

  /// Called with each write set of which every value has been overwritten.
  var superseded: (EntryID) -> Void = { _ in }

  private(set) var clock = HybridClock()
  /// In the order of their first writes. None is ever removed.
  private var registers: [Register] = []
  /// By key: the index of its register.
  private var places: [CanonicalJSON: Int] = [:]
  /// By write set: how many registers hold one of its values.
  private var holders: [EntryID: Int] = [:]
  /// The first registers in the order of ``writeState(to:)``. Used only while a run is recorded.
  private var sorted: [Place] = []

  /// Nil for a key that nobody has written. O(1).
  func value(of key: CanonicalJSON) -> RawJSON? { places[key].map { registers[$0].value } }

  /// A stamp later than those of all write sets that were applied; nil if there is none.
  func nextStamp(writer: Int, on node: Node) -> TransactionStamp? {
    clock.tick(at: node.now).map { TransactionStamp(time: $0, writer: writer) }
  }

  /// Writes each key whose register has an earlier stamp: the last writer wins.
  func apply(_ set: WriteSet, from source: EntryID) {
    clock.observe(set.stamp.time)
    // Holds the set until everything is written: a later write of the same set may replace an earlier one.
    holders[source, default: 0] += 1
    for (spelledKey, value) in set.writes {
      let key = CanonicalJSON(spelledKey)
      let new = Register(key: key, value: value, stamp: set.stamp, source: source)
      if let place = places[key] {
        let known = registers[place]
        if known.stamp > set.stamp { continue }
        registers[place] = new
        holders[source, default: 0] += 1
        release(known.source)
      } else {
        places[key] = registers.count
        registers.append(new)
        holders[source, default: 0] += 1
      }
    }
    release(source)
  }

  /// The place of a register in the order of ``writeState(to:)``: by key.
  private struct Place: Comparable {
    let key: CanonicalJSON
    let index: Int

    static func < (a: Place, b: Place) -> Bool { a.key < b.key }
  }

  /// Writes each key's value with the stamp of the transaction that wrote it. O(n), also for each new key.
  func writeState(to state: inout JSONWriter) {
    for index in sorted.count..<registers.count {
      let new = Place(key: registers[index].key, index: index)
      sorted.insert(new, at: sorted.countBelow(new))
    }
    state.field("registers") {
      $0.object { members in
        for place in sorted {
          let register = registers[place.index]
          members.field(key: register.key.json.description) {
            $0.object {
              $0.field("value", register.value)
              $0.field("stamp", [register.stamp.time, register.stamp.writer])
            }
          }
        }
      }
    }
  }

  private func release(_ source: EntryID) {
    let count: Int = holders[source]! - 1
    holders[source] = count > 0 ? count : nil
    if count == 0 { superseded(source) }
  }
}
