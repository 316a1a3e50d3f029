import Bank
import EddyRaft

/// Three replicas in virtual time. A message takes 10 ms. Raft's invariants are checked after every millisecond.
final class Cluster {
  private(set) var replicas: [Replica?] = [nil, nil, nil]
  /// Nodes whose messages are lost.
  var cutOff: Set<Int> = []
  private(set) var violation: String?
  private(set) var now = Instant.zero
  private(set) var disks = [MemoryDisk(), MemoryDisk(), MemoryDisk()]

  private var inFlight: [(arrival: Instant, bytes: [UInt8], sender: Int, receiver: Int)] = []
  private var invariants = RaftInvariants()

  init() throws {
    for id in replicas.indices { try start(id) }
    try advance(by: .seconds(2))
  }

  var leader: Int? { replicas.firstIndex { $0?.raft.isLeader == true } }

  func start(_ id: Int) throws {
    var options = RaftOptions()
    options.compactionThreshold = 200
    replicas[id] = try Replica(
      id: id, count: 3, options: options, session: now.nanoseconds / 1000 + 1, disk: disks[id], at: now
    ) { [unowned self] bytes, receiver in
      guard cutOff.isDisjoint(with: [id, receiver]) else { return }
      inFlight.append((now + .milliseconds(10), bytes, id, receiver))
    }
  }

  func crash(_ id: Int) throws {
    disks[id] = MemoryDisk(try replicas[id]!.disk.read())
    replicas[id] = nil
  }

  func advance(by duration: Duration, until isDone: () -> Bool = { false }) throws {
    let end = now + duration
    while now < end, !isDone() {
      now += .milliseconds(1)
      while let message = inFlight.first, message.arrival <= now {
        inFlight.removeFirst()
        try replicas[message.receiver]?.receive(message.bytes, from: message.sender, at: now)
      }
      for case let replica? in replicas where replica.nextDeadline.map({ $0 <= now }) ?? false {
        try replica.advance(to: now)
      }
      violation = violation ?? invariants.check(replicas.compactMap { $0?.raft }) { _ in now }
    }
  }

  func submit(_ order: Order, at id: Int) throws -> Answer? {
    try wait { try replicas[id]?.submit(order, at: now, reply: $0) }
  }

  func balance(of account: Int, at id: Int) throws -> Answer? {
    try wait { try replicas[id]?.balance(of: account, at: now, reply: $0) }
  }

  private func wait(for request: (@escaping (Answer) -> Void) throws -> Void) throws -> Answer? {
    var answer: Answer?
    try request { answer = $0 }
    try advance(by: .seconds(5)) { answer != nil }
    return answer
  }
}
