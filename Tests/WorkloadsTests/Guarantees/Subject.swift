import EddyNetwork
import EddyNode
import EddyRegistry
import EddySimulation
import EddyTiming
import TestSupport
import Testing

/// A built-in workload with flags, and requests that treat it as a set of the numbers 0 to 9.
struct Subject: Sendable, ExpressibleByStringLiteral, CustomTestStringConvertible {
  typealias Request = (type: String, fields: JSONObject)

  static let sets: [Subject] = ["broadcast", "g-set"]
  static let replicatedSets: [Subject] = ["broadcast --ack replicated", "g-set --ack replicated"]
  static let counters: [Subject] = ["g-counter", "pn-counter"]
  static let raft: [Subject] = ["lin-kv", "txn-list-append"]
  static let gossiping = sets + counters + ["txn-rw-register"]
  static let durable = sets + raft + ["txn-rw-register"]
  static let stateful = gossiping + raft + ["kafka"]
  static let all = stateful + ["echo", "unique-ids"]

  private let command: String
  var announcesRestarts = true

  init(stringLiteral words: String) { command = words }

  var testDescription: String { command + (announcesRestarts ? "" : ", without `restarted`") }

  var name: String { words[0] }
  private var words: [String] { command.split(separator: " ").map(String.init) }

  func factory() throws -> () -> any Handler {
    try require(try HandlerRegistry.factory(name, arguments: Array(words.dropFirst())))
  }

  /// A cluster that has started and fallen silent.
  func cluster(
    nodes: Int = 3, latency: Double = 10, hasDisks: Bool = false, line: Int? = nil,
    wrap: @escaping (any Handler) -> any Handler = { $0 }
  ) throws -> Simulation {
    let make = try factory()
    let cluster = Simulation(
      nodes: nodes, seed: 1, latency: Latency(mean: latency), disks: hasDisks ? DiskConditions() : nil,
      maximumLineLength: line
    ) { wrap(make()) }
    cluster.announcesRestarts = announcesRestarts
    cluster.advance(by: .seconds(5))
    return cluster
  }

  /// Adds a number, which stands for `value` where the workload takes any JSON.
  func update(_ number: Int, value: JSONValue? = nil) -> Request {
    let key = JSONValue(number)
    let value = value ?? key
    return switch name {
    case "echo": ("echo", ["echo": value])
    case "unique-ids": ("generate", [:])
    case "broadcast": ("broadcast", ["message": value])
    case "g-set": ("add", ["element": value])
    case "g-counter", "pn-counter": ("add", ["delta": JSONValue(1 << (number % 10))])
    case "kafka": ("send", ["key": .string("\(number)"), "msg": value])
    case "lin-kv": ("write", ["key": key, "value": value])
    default: ("txn", ["txn": [[name == "txn-rw-register" ? "w" : "append", key, value]]])
    }
  }

  func add(_ number: Int, value: JSONValue? = nil, at node: Int, _ cluster: Simulation) throws {
    let (type, fields) = update(number, value: value)
    try cluster.request("n\(node)", type, fields)
  }

  /// How many of the numbers a node has.
  func count(at node: Int, _ cluster: Simulation) throws -> Int {
    func ask(_ type: String, _ fields: JSONObject = [:]) throws -> JSONObject {
      try cluster.request("n\(node)", type, fields)
    }
    switch name {
    case "kafka":
      let offsets = JSONObject((0..<10).map { ("\($0)", 0) })
      guard case .object(let logs)? = try ask("poll", ["offsets": .object(offsets)])["msgs"] else { return 0 }
      return logs.keys.count
    case "lin-kv": return (0..<10).count { (try? ask("read", ["key": JSONValue($0)])) != nil }
    case "txn-rw-register", "txn-list-append":
      let reads: [JSONValue] = (0..<10).map { ["r", JSONValue($0), .null] }
      guard case .array(let results)? = try ask("txn", ["txn": .array(reads)])["txn"] else { return 0 }
      return zip(reads, results).count { $0 != $1 }
    default:
      return switch try ask("read")[name == "broadcast" ? "messages" : "value"] {
      case .array(let values)?: values.count
      case .integer(let sum)?: sum.nonzeroBitCount
      default: 0
      }
    }
  }
}

/// A handler that exits without waiting for answers, as the daemon does at the end of its input.
final class WithoutInput: Handler {
  private let base: any Handler

  init(_ base: any Handler) { self.base = base }
  func start(on node: Node) { base.start(on: node) }
  func stop(on node: Node) {
    node.awaitsAnswers = false
    base.stop(on: node)
  }
  func receive(_ message: Message, on node: Node) throws(RPCError) { try base.receive(message, on: node) }
}

/// A single node whose disk the test controls.
final class NodeOnDisk {
  let node: Node
  private(set) var disk: RecoveredStorage
  private(set) var replies: [JSONValue] = []
  var isFull = false
  private var unsynced: [StorageOperation] = []

  init(
    _ subject: Subject, _ disk: RecoveredStorage = RecoveredStorage(), name: String = "n0",
    cluster: [String] = ["n0"]
  ) throws {
    self.disk = disk
    node = Node(try subject.factory()(), seed: 1, storage: NodeStorage(disk))
    send(("init", ["node_id": .string(name), "node_ids": .array(cluster.map { .string($0) })]))
  }

  func send(_ request: Subject.Request) {
    var body = request.fields
    body["type"] = .string(request.type)
    body["msg_id"] = 1
    node.receive(
      JSONValue.object(["src": "c1", "dest": "n0", "body": .object(body)]).description, at: node.now)
    collect()
  }

  /// Lets a second pass, and completes or fails the syncs.
  func sync() {
    node.fireTimers(at: node.now + .seconds(1))
    while let work = node.takeStorageWork() {
      unsynced += work.operations
      guard let position = work.sync else { continue }
      guard !isFull else {
        node.storageDidFail(StorageError("the disk is full"), through: position, at: node.now)
        continue
      }
      for operation in unsynced {
        switch operation {
        case .append(let record): disk.records.append(record)
        case .replaceAll(let snapshot, let records):
          disk = RecoveredStorage(snapshot: snapshot, records: records)
        }
      }
      unsynced = []
      node.storageDidSync(through: position, at: node.now)
    }
    collect()
  }

  private func collect() {
    node.drainOutput { output in
      let messages = output.split(separator: 10).compactMap { try? Message(parsing: Array($0)) }
      replies += messages.filter { $0.destination == "c1" }.map(\.body)
    }
  }
}
