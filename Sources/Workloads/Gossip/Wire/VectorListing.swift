import EddyNode

/// A version vector in a message.
///
/// Every restart leaves a dead origin behind, whose count no longer changes. If there are many, a checksum replaces them while
/// the peer's checksum is the same.
struct VectorListing: Equatable {
  /// Three numbers per origin: its node, its incarnation and its count.
  var numbers: [Int] = []
  var checksum: Int?
  /// Whether the checksum replaces the dead origins.
  var isAbridged = false

  init(of log: GossipLog, for peer: Peer? = nil) {
    checksum = Self.checksum(of: log)
    isAbridged = checksum != nil && checksum == peer?.checksum
    numbers.reserveCapacity(3 * log.latest.count)
    func list(_ index: Int) {
      guard log.versions[index] > 0 else { return }
      numbers.append(log.origins[index].node)
      numbers.append(log.origins[index].incarnation)
      numbers.append(log.versions[index])
    }
    for case let index? in log.latest { list(index) }
    if !isAbridged { log.dead.forEach(list) }
  }

  /// The vector by the local indices of a log; nil if the checksum stands for other origins than the log has.
  func resolve(in log: inout GossipLog) -> VersionVector? {
    var vector = VersionVector(capacity: log.origins.count)
    if isAbridged {
      guard checksum == Self.checksum(of: log) else { return nil }
      for index in log.dead { vector.raise(index, to: log.versions[index]) }
    }
    for start in stride(from: 0, to: numbers.count, by: 3) {
      vector.raise(log.index(of: origin(at: start)), to: numbers[start + 2])
    }
    return vector
  }

  private func origin(at start: Int) -> Origin {
    Origin(node: numbers[start], incarnation: numbers[start + 1])
  }

  /// A hash of the dead origins and their counts, in any order; nil if they are few.
  private static func checksum(of log: GossipLog) -> Int? {
    guard log.dead.count > 8 else { return nil }
    func mix(_ hash: UInt64, _ number: Int) -> UInt64 {
      let product = ((hash ^ UInt64(number)) &+ 1).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
      return product.high ^ product.low
    }
    var sum: UInt64 = 0
    for index in log.dead where log.versions[index] > 0 {
      let origin = log.origins[index]
      sum &+= mix(mix(mix(0, log.versions[index]), origin.incarnation), origin.node)
    }
    // A network may read numbers as doubles.
    return Int(sum >> 11)
  }

  init(_ message: Message, nodes: Int) throws(RPCError) {
    numbers = try message.value("has", as: [Int].self)
    checksum = try message.optionalInteger("checksum")
    isAbridged = checksum != nil && message.contains("abridged")
    for start in stride(from: 0, to: numbers.count, by: 3) {
      guard start + 2 < numbers.count, origin(at: start).isValid(nodes: nodes),
        GossipLog.numbers.contains(numbers[start + 2])
      else { throw Message.outOfRange("has") }
    }
  }

  func write(to body: inout JSONWriter) {
    body.field("has", numbers)
    if let checksum { body.field("checksum", checksum) }
    if isAbridged { body.field("abridged", true) }
  }
}
