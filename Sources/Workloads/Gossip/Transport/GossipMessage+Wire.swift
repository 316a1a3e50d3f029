import EddyNode
import EddyTiming

extension GossipMessage {
  /// Far above any real count or time, and so low that sums of them cannot overflow.
  private static let limit = 1 << 50
  private static let counts = 0..<limit
  private static let times = -limit..<limit
  /// The valid incarnations. Each has a next one.
  static let incarnations = 0..<(1 << 62)
  private static let flagNames: [(Flags, String)] = [
    (.pending, "pending"), (.complete, "complete"), (.push, "push"), (.urgent, "urgent"),
    (.replyRequested, "reply"),
    (.acknowledgementRequested, "ack"), (.leaving, "leaving"),
  ]
}

// MARK: - Reading

extension GossipMessage {
  /// Reads a message and checks every number in it, so that no message can make a node trap.
  ///
  /// Throws `RPCError.malformedRequest(_:)` if the body is no gossip message of a cluster with `nodes`
  /// nodes.
  init(_ message: Message, nodes: Int) throws(RPCError) {
    let indices = 0..<nodes
    incarnation = try message.integer("incarnation", in: Self.incarnations)
    receiver = message.contains("to") ? try message.integer("to", in: Self.incarnations) : nil
    stamp = Timestamp(microseconds: try message.integer("at", in: Self.times))
    parent = message.contains("parent") ? try message.integer("parent", in: indices) : nil
    for (flag, name) in Self.flagNames where message.contains(name) { flags.insert(flag) }
    below = try message.nodes("below", in: indices)
    unreached = try message.nodes("unreached", in: indices)
    let numbers = try message.integers("route", in: [indices, Self.counts, Self.times])
    route = RootRoute(
      root: numbers[0], depth: numbers[1], rootStamp: Timestamp(microseconds: numbers[2]))
    if message.contains("echo") {
      let numbers = try message.integers("echo", in: [Self.times, Self.times])
      echo = Echo(
        stamp: Timestamp(microseconds: numbers[0]), held: numbers[1] < 0 ? nil : .microseconds(numbers[1]))
    }
    if message.contains("round") {
      let numbers = try message.integers("round", in: [Self.counts, Self.times, Self.times])
      round = Round(
        due: .microseconds(numbers[1]), batchOffset: .microseconds(numbers[2]),
        isKeepalivePromised: message.contains("keepalive"))
    }
    entries = try message.runs(nodes: nodes)
    if message.contains("backlog") { backlog = try message.counts("backlog", nodes: nodes) }
    if message.contains("acks") { acknowledgements = try message.counts("acks", nodes: nodes) }
    try readTree(of: message, nodes: nodes)
  }

  private mutating func readTree(of message: Message, nodes: Int) throws(RPCError) {
    guard message.contains("tree") else { return }
    let parents = try message.value("tree", as: [Int].self)
    tree = SpanningTree(parents: parents.map { $0 < 0 ? nil : $0 })
    guard parents.count == nodes, tree != nil else {
      throw .malformedRequest("the field \"tree\" must give each node's parent, and one root")
    }
  }
}

extension Message {
  /// The runs of the fields `entries` and `forgotten`, those of one origin in their order.
  func runs(nodes: Int) throws(RPCError) -> [GossipLog.Run] {
    var runs = contains("entries") ? try array("entries", of: Self.readRun) : []
    if contains("forgotten") {
      runs += try array("forgotten", of: Self.readForgotten)
      // A run of forgotten entries may belong between two runs of entries.
      runs.sort {
        ($0.origin.node, $0.origin.incarnation, $0.first) < ($1.origin.node, $1.origin.incarnation, $1.first)
      }
    }
    let areSound = runs.allSatisfy {
      Self.isSound($0.origin, $0.first, nodes) && GossipLog.numbers.contains($0.content.count)
    }
    guard areSound else { throw Self.outOfRange("entries") }
    return runs
  }

  /// A field of origins, each with a number of entries.
  func counts(_ field: String, nodes: Int) throws(RPCError) -> [GossipMessage.Acknowledgement] {
    let counts = try array(field, of: Self.readAcknowledgement)
    guard counts.allSatisfy({ Self.isSound($0.origin, $0.count, nodes) }) else {
      throw Self.outOfRange(field)
    }
    return counts
  }

  /// A field of node indices in ascending order; empty if the field is missing.
  fileprivate func nodes(_ field: String, in indices: Range<Int>) throws(RPCError) -> [Int] {
    guard contains(field) else { return [] }
    let nodes = try value(field, as: [Int].self)
    guard nodes.allSatisfy(indices.contains), zip(nodes, nodes.dropFirst()).allSatisfy(<) else {
      throw .malformedRequest("the field \"\(field)\" must list nodes of the cluster in ascending order")
    }
    return nodes
  }

  private static func outOfRange(_ field: String) -> RPCError {
    .malformedRequest("the field \"\(field)\" must name nodes and numbers in range")
  }

  private static func isSound(_ origin: Origin, _ number: Int, _ nodes: Int) -> Bool {
    (0..<nodes).contains(origin.node) && GossipMessage.incarnations.contains(origin.incarnation)
      && GossipLog.numbers.contains(number)
  }

  private static func readRun(_ reader: inout JSONReader) throws(JSONError) -> GossipLog.Run {
    try reader.beginArray()
    let numbers = try reader.readNextIntegers(3)
    var entries: [RawJSON] = []
    while try reader.nextElement() { entries.append(try reader.readRaw()) }
    return GossipLog.Run(
      origin: Origin(node: numbers[0], incarnation: numbers[1]), first: numbers[2],
      content: .entries(entries))
  }

  private static func readForgotten(_ reader: inout JSONReader) throws(JSONError) -> GossipLog.Run {
    try reader.beginArray()
    let numbers = try reader.readNextIntegers(4)
    while try reader.nextElement() { try reader.skip() }
    return GossipLog.Run(
      origin: Origin(node: numbers[0], incarnation: numbers[1]), first: numbers[2],
      content: .forgotten(numbers[3]))
  }

  private static func readAcknowledgement(_ reader: inout JSONReader) throws(JSONError)
    -> GossipMessage.Acknowledgement
  {
    try reader.beginArray()
    let numbers = try reader.readNextIntegers(3)
    while try reader.nextElement() { try reader.skip() }
    return .init(origin: Origin(node: numbers[0], incarnation: numbers[1]), count: numbers[2])
  }
}

// MARK: - Writing

extension GossipMessage {
  /// The bytes that the fields other than entries take at most. O(1).
  var lengthBesideEntries: Int {
    let nodes = below.count + unreached.count + (tree?.parents.count ?? 0)
    return 500 + GossipLog.Run.overhead * (acknowledgements.count + backlog.count) + 8 * nodes
  }

  /// Writes the fields beside `type`.
  func write(to body: inout JSONWriter) {
    body.field("incarnation", incarnation)
    if let receiver { body.field("to", receiver) }
    body.field("at", stamp.microseconds)
    if let echo { body.field("echo", [echo.stamp.microseconds, echo.held?.microseconds ?? -1]) }
    if let parent { body.field("parent", parent) }
    body.field("route", [route.root, route.depth, route.rootStamp.microseconds])
    if let round {
      body.field("round", [0, round.due.microseconds, round.batchOffset.microseconds])
      if round.isKeepalivePromised { body.field("keepalive", true) }
    }
    if !acknowledgements.isEmpty { body.field("acks", acknowledgements) }
    if !backlog.isEmpty { body.field("backlog", backlog) }
    if let tree { body.field("tree", tree.parents.map { $0 ?? -1 }) }
    if !below.isEmpty { body.field("below", below) }
    if !unreached.isEmpty { body.field("unreached", unreached) }
    for (flag, name) in Self.flagNames where flags.contains(flag) { body.field(key: name, true) }
    if let workload { body.field("workload", workload) }
    entries.write(to: &body)
  }
}

extension GossipMessage.Acknowledgement: JSONEncodable {
  func encode(into writer: inout JSONWriter) { writer.value([origin.node, origin.incarnation, count]) }
}

extension [GossipLog.Run] {
  /// Writes the fields `entries` and `forgotten`, each unless it is empty.
  func write(to body: inout JSONWriter) {
    write(filter { !$0.isForgotten }, "entries", to: &body)
    write(filter(\.isForgotten), "forgotten", to: &body)
  }

  private func write(_ runs: [GossipLog.Run], _ field: StaticString, to body: inout JSONWriter) {
    guard !runs.isEmpty else { return }
    body.field(field) { $0.array { list in for run in runs { run.write(to: &list) } } }
  }
}

extension GossipLog.Run {
  fileprivate func write(to runs: inout JSONWriter) {
    runs.array { list in
      list.value(origin.node)
      list.value(origin.incarnation)
      list.value(first)
      switch content {
      case .entries(let entries): for entry in entries { list.value(entry) }
      case .forgotten(let count): list.value(count)
      }
    }
  }
}

extension Duration {
  fileprivate var microseconds: Int { nanoseconds / 1000 }
}
