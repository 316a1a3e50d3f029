import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// A single node whose disk the test operates.
private final class DiskNode {
  let node: Node
  private(set) var disk: RecoveredStorage
  private var unsynced: [StorageOperation] = []
  private var now = Instant.zero
  private var nextID = 1

  init(_ handler: any Handler, disk: RecoveredStorage = RecoveredStorage(), name: String = "n0") {
    self.disk = disk
    node = Node(handler, seed: 1, storage: NodeStorage(disk))
    send("init", ["node_id": .string(name), "node_ids": [.string(name)]])
    sync()
    _ = replies()
  }

  func send(_ type: String, _ fields: JSONObject = [:]) {
    var body = fields
    (body["type"], body["msg_id"]) = (.string(type), JSONValue(nextID))
    nextID += 1
    node.receive((["src": "c1", "dest": "n0", "body": .object(body)] as JSONValue).description, at: now)
  }

  /// The bodies that the node has sent since the last call.
  func replies() -> [JSONValue] {
    var text = ""
    node.drainOutput { text = String(decoding: $0, as: UTF8.self) }
    return text.split(separator: "\n").compactMap { try? Message(parsing: String($0)).body }
  }

  /// Runs the node's timers for 100 ms, and then its disk operations. Returns the number of syncs.
  @discardableResult
  func sync(isFull: Bool = false) -> Int {
    now += .milliseconds(100)
    node.fireTimers(at: now)
    guard let work = node.takeStorageWork() else { return 0 }
    unsynced += work.operations
    guard let position = work.sync else { return 0 }
    guard !isFull else {
      node.storageDidFail(StorageError("the disk is full"), through: position, at: now)
      return 1
    }
    for operation in unsynced {
      switch operation {
      case .append(let record): disk.records.append(record)
      case .replaceAll(let snapshot, let records):
        disk = RecoveredStorage(snapshot: snapshot, records: records)
      }
    }
    unsynced = []
    node.storageDidSync(through: position, at: now)
    return 1
  }
}

/// Sets and registers on a disk.
@Suite(.threaded) struct GossipDiskTests {
  @Test func updatesAndReadsWaitForOneSharedSync() {
    let node = DiskNode(Broadcast())
    for value in 1...3 { node.send("broadcast", ["message": JSONValue(value)]) }
    node.send("read")
    node.send("broadcast", ["message": 1])
    expectEqual(node.replies(), [])
    expectEqual(node.sync(), 1)
    let replies = node.replies()
    expectEqual(
      replies.map { $0["type"] },
      [
        "broadcast_ok", "broadcast_ok", "broadcast_ok", "read_ok", "broadcast_ok",
      ])
    expectEqual(replies[3]["messages"], [1, 2, 3])
    node.send("read")
    expectEqual(node.replies().count, 1, "nothing is left to wait for")
  }

  @Test func aNodeFindsItsValuesWithoutBeingToldOfItsRestart() {
    var disk = RecoveredStorage()
    for value in 1...3 {
      let node = DiskNode(GSet(), disk: disk)
      node.send("add", ["element": JSONValue(value)])
      node.sync()
      node.send("read")
      expectEqual(node.replies().last?["value"], .array((1...value).map { JSONValue($0) }))
      disk = node.disk
    }
  }

  @Test func snapshotsKeepTheDiskAsSmallAsTheRegisters() {
    let node = DiskNode(TxnRegister())
    let padding = String(repeating: "x", count: 10_000)
    for number in 1...500 {
      node.send("txn", ["txn": [["w", JSONValue(number % 3), .string("\(number)\(padding)")]]])
      node.sync()
    }
    #expect((node.disk.snapshot?.count ?? 0) + node.disk.records.reduce(0) { $0 + $1.count } < 1_200_000)
    let restarted = DiskNode(TxnRegister(), disk: node.disk)
    restarted.send("txn", ["txn": [["r", 2, nil], ["w", 2, "new"]]])
    restarted.send("txn", ["txn": [["r", 2, nil]]])
    restarted.sync()
    let values = restarted.replies().map { $0["txn"]?[0]?[2] }
    expectEqual(
      values, [.string("500\(padding)"), "new"], "a write after a reboot wins although the clock went back")
  }

  /// The stored form of a transaction nests deeper than its keys and values.
  @Test(arguments: 253...256, [1, 2]) func aDeeplyNestedWriteIsStoredOrRejected(depth: Int, position: Int) {
    var write: [JSONValue] = ["w", 1, 1]
    for _ in 0..<depth { write[position] = [write[position]] }
    let node = DiskNode(TxnRegister())
    node.send("txn", ["txn": [.array(write)]])
    node.sync()
    let reply = node.replies().first
    #expect(depth <= 254 ? reply?["type"] == "txn_ok" : reply?["code"] == 12, "\(reply as Any)")
    expectEqual(DiskNode(TxnRegister(), disk: node.disk).node.storageFailure, nil)
  }

  @Test func aFullDiskHoldsAcceptedUpdatesAndRejectsNewOnes() {
    let node = DiskNode(Broadcast())
    node.send("broadcast", ["message": 1])
    for _ in 0..<3 { expectEqual(node.sync(isFull: true), 1) }
    node.send("broadcast", ["message": 2])
    node.send("read")
    expectEqual(node.replies().map { $0["code"] }, [11, 11])
    node.sync()
    expectEqual(node.replies().map { $0["type"] }, ["broadcast_ok"])
    let restarted = DiskNode(Broadcast(), disk: node.disk)
    restarted.send("read")
    expectEqual(restarted.replies().first?["messages"], [1])
  }

  @Test func requestsThatWaitForASlowDiskAreBounded() {
    let node = DiskNode(GSet())
    for value in 0..<9000 { node.send("add", ["element": JSONValue(value)]) }
    expectEqual(node.replies().count { $0["code"] == 11 }, 9000 - 8192)
    node.sync()
    expectEqual(node.replies().count { $0["type"] == "add_ok" }, 8192)
  }

  @Test func aNodeStopsOnADiskWithAMissingRecord() {
    let owner = DiskNode(GSet())
    for value in 1...3 {
      owner.send("add", ["element": JSONValue(value)])
      owner.sync()
    }
    func failure(_ node: DiskNode) -> String { node.node.storageFailure ?? "none" }
    var damaged = owner.disk
    damaged.records.remove(at: 1)
    expectSuffix(failure(DiskNode(GSet(), disk: damaged)), "a record is missing")
  }

  @Test(arguments: UInt64(1)...10) func acknowledgedTransactionsSurviveAPowerLossOfAllNodes(seed: UInt64)
    throws
  {
    var random = SeededGenerator(seed: seed)
    let disks = DiskConditions(latency: .milliseconds(5), faults: [.tear])
    let cluster = Simulation(nodes: 3, seed: seed, disks: disks) { TxnRegister() }
    var keys: [JSONValue] = []
    for round in 0..<4 {
      for number in 0..<5 {
        keys.append(JSONValue(round * 5 + number))
        try cluster.request(
          random.pick(cluster.nodes)!, "txn", ["txn": [["w", keys.last!, 1], ["w", "all", 1]]])
        cluster.advance(by: .milliseconds(random.below(100) * (4 - number)))
      }
      for node in 0..<3 { cluster.cutPower(node) }
      for node in 0..<3 { cluster.restart(node) }
    }
    cluster.advance(by: .seconds(3))
    for node in cluster.nodes {
      let read = try cluster.request(node, "txn", ["txn": .array(keys.map { ["r", $0, nil] })])
      expectEqual(read["txn"], .array(keys.map { ["r", $0, 1] }))
    }
  }
}
