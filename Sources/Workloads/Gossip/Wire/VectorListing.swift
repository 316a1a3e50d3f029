import EddyNode

/// A version vector in a message.
///
/// The names of origins are long, and every restart adds one. So a node repeats them only until the peer has echoed them.
enum VectorListing: Equatable {
  /// Three numbers per origin: its node, its name and its count. A node's active origin is its last.
  case full([Int])
  /// The counts of the active origins, by node. Everything else is as in the sender's latest full listing.
  case counts([Int])

  /// A vector by the local indices of a log, with the sender's active origins.
  struct Resolved {
    var vector = VersionVector()
    var active: [Int] = []
  }

  init(of log: GossipLog) { self = .full(Self.numbers(of: log)) }

  init(countsOf log: GossipLog) {
    var counts: [Int] = []
    counts.reserveCapacity(log.active.count)
    for case let origin? in log.active { counts.append(log.versions[origin]) }
    self = .counts(counts)
  }

  static func numbers(of log: GossipLog) -> [Int] {
    var numbers: [Int] = []
    numbers.reserveCapacity(3 * log.origins.count)
    func list(_ index: Int) {
      guard log.versions[index] > 0 else { return }
      numbers.append(log.origins[index].node)
      numbers.append(log.origins[index].incarnation)
      numbers.append(log.versions[index])
    }
    for (index, origin) in log.origins.enumerated() where log.active[origin.node] != index { list(index) }
    for case let index? in log.active { list(index) }
    return numbers
  }

  /// About the bytes that it takes.
  var length: Int {
    switch self {
    case .full(let numbers): numbers.count * 8
    case .counts(let counts): counts.count * 6
    }
  }

  /// - Parameter previous: The sender's previous listing; nil if it is not known. Counts alone then give nil.
  func resolve(in log: inout GossipLog, after previous: Resolved? = nil) -> Resolved? {
    switch self {
    case .full(let numbers):
      var vector = VersionVector(capacity: log.origins.count)
      var active: [Int?] = Array(repeating: nil, count: log.active.count)
      for start in stride(from: 0, to: numbers.count, by: 3) {
        let origin: Int = log.index(of: Origin(node: numbers[start], incarnation: numbers[start + 1]))
        vector.raise(origin, to: numbers[start + 2])
        while active.count <= numbers[start] { active.append(nil) }
        active[numbers[start]] = origin
      }
      return Resolved(vector: vector, active: active.compactMap { $0 })
    case .counts(let counts):
      guard var next = previous, next.active.count == counts.count else { return nil }
      for (origin, count) in zip(next.active, counts) { next.vector.raise(origin, to: count) }
      return next
    }
  }

  init(_ message: Message, nodes: Int) throws(RPCError) {
    if message.contains("counts") {
      let counts: [Int] = try message.value("counts", as: [Int].self)
      guard counts.allSatisfy(GossipLog.numbers.contains) else { throw Message.outOfRange("counts") }
      self = .counts(counts)
    } else {
      self = .full(try Self.numbers(in: "has", of: message, nodes: nodes))
    }
  }

  static func numbers(in field: String, of message: Message, nodes: Int) throws(RPCError) -> [Int] {
    let numbers: [Int] = try message.value(field, as: [Int].self)
    for start in stride(from: 0, to: numbers.count, by: 3) {
      guard start + 2 < numbers.count, GossipLog.numbers.contains(numbers[start + 2]),
        Origin(node: numbers[start], incarnation: numbers[start + 1]).isValid(nodes: nodes)
      else { throw Message.outOfRange(field) }
    }
    return numbers
  }

  func write(to body: inout JSONWriter) {
    if case .full(let numbers) = self { body.field("has", numbers) }
    if case .counts(let counts) = self { body.field("counts", counts) }
  }
}
