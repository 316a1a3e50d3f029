/// Checks a run's records of states one after the other, and limits their number.
///
/// A record of a run is a difference to the node's record before it, so that all up to a certain one can be kept, and
/// none can be left out. It knows the lengths of the states and not their texts: its memory is O(nodes).
package struct StateChain: Sendable {
  /// The memory that the states of a run may take, in bytes: 64 MiB.
  package static let defaultLimit = 64 << 20

  /// Why a record cannot follow the ones before it.
  package struct Break: Error, CustomStringConvertible, Sendable {
    package let description: String
  }

  /// By node: the length of its state, in bytes.
  private var lengths: [Int]
  private let limit: Int
  private var taken = 0

  /// - Parameters:
  ///   - nodes: The number of nodes.
  ///   - limit: The memory that the records may take, in bytes.
  package init(nodes: Int, limit: Int = Self.defaultLimit) {
    lengths = Array(repeating: 0, count: nodes)
    self.limit = limit
  }

  /// Takes the next record. Returns whether it is to be kept; if not, no later one may be.
  package mutating func take(_ record: StateRecord) throws(Break) -> Bool {
    guard lengths.indices.contains(record.node) else {
      throw Break(description: "there is no node number \(record.node)")
    }
    let length = lengths[record.node]
    guard record.prefix >= 0, record.suffix >= 0, record.prefix <= length,
      record.suffix <= length - record.prefix
    else {
      throw Break(
        description:
          "the previous state has \(length) bytes, too few for a prefix of \(record.prefix) bytes and "
          + "a suffix of \(record.suffix) bytes")
    }
    taken += record.middle.utf8.count + MemoryLayout<StateRecord>.stride
    guard taken <= limit else { return false }
    lengths[record.node] = record.prefix + record.middle.utf8.count + record.suffix
    return true
  }
}
