import EddyNode

/// Ranges of entries in a message: lists of an origin's node and name, and then the start and the end of each range.
struct RangeListing: Equatable {
  private(set) var lists: [[Int]] = []

  init() {}

  init(_ ranges: [EntryRange], of log: GossipLog) {
    var previous: Int?
    for range in ranges {
      let origin: Origin = log.origins[range.origin]
      if range.origin != previous { lists.append([origin.node, origin.incarnation]) }
      lists[lists.count - 1] += [range.numbers.lowerBound, range.numbers.upperBound]
      previous = range.origin
    }
  }

  init(_ field: String, of message: Message, nodes: Int) throws(RPCError) {
    lists = try message.value(field, as: [[Int]].self)
    for list in lists {
      guard list.count >= 4, list.count % 2 == 0,
        Origin(node: list[0], incarnation: list[1]).isValid(nodes: nodes),
        list[2...].allSatisfy(GossipLog.numbers.contains),
        stride(from: 2, to: list.count, by: 2).allSatisfy({ list[$0] < list[$0 + 1] })
      else { throw Message.outOfRange(field) }
    }
  }

  func resolve(in log: inout GossipLog) -> [EntryRange] {
    lists.flatMap { list in
      let origin: Int = log.index(of: Origin(node: list[0], incarnation: list[1]))
      return stride(from: 2, to: list.count, by: 2).map {
        EntryRange(origin: origin, numbers: list[$0]..<list[$0 + 1])
      }
    }
  }
}
