import EddyRaft

/// The answer to a request.
public enum Answer: Equatable, Sendable {
  case done
  /// The order was not executed, as a balance does not allow it.
  case declined
  case balance(Int)
  /// The request was not executed and never will be. It may be sent again, to any node.
  case unavailable
  /// The order may have been executed, or may be later.
  case unknown
}

/// One node of the bank: the host of a Raft engine. It has no clock and no socket, so tests run it in virtual time.
///
/// After an error the replica must not be used again: its state could differ from that of the others.
public final class Replica {
  public private(set) var raft: Raft
  public private(set) var accounts = Accounts()
  public private(set) var disk: any Disk
  /// Sends bytes to a node. They may be lost, duplicated, or overtake others.
  private let send: ([UInt8], Int) -> Void

  /// The requests that wait, the oldest first.
  private var orders: [(token: Int, deadline: Instant, reply: (Answer) -> Void)] = []
  private var reads: [(number: Int, account: Int, deadline: Instant, reply: (Answer) -> Void)] = []
  private var lastToken = 0
  /// The number of records that this process has written, and the number of them that are durable.
  private var (written, synced) = (0, 0)

  /// The time after which a request is answered, even without a majority.
  private static let patience = Duration.seconds(3)

  /// Starts a node from what its disk has.
  ///
  /// - Parameter session: Greater than the number of every order of the node's earlier processes, such as the microseconds
  ///   of a clock.
  public init(
    id: Int, count: Int, options: RaftOptions = RaftOptions(), session: Int, disk: any Disk, at now: Instant,
    send: @escaping ([UInt8], Int) -> Void
  ) throws {
    (self.disk, self.send) = (disk, send)
    let records = try disk.read().map { try RaftRecord(decoding: $0) }
    guard RaftRecord.areWellFormed(records, count: count) else { throw UnreadableData() }
    raft = Raft(id: id, count: count, options: options, session: session, start: .recovered(records), at: now)
    try carryOut(at: now)
  }

  /// Handles bytes from another node. Drops them if they are no message.
  public func receive(_ bytes: [UInt8], from sender: Int, at now: Instant) throws {
    guard let message = try? RaftMessage(decoding: bytes) else { return }
    raft.receive(message, from: sender, at: now)
    try carryOut(at: now)
  }

  /// The time at which ``advance(to:)`` is due. Every call may change it.
  public var nextDeadline: Instant? {
    [raft.nextDeadline, orders.first?.deadline, reads.first?.deadline].compactMap { $0 }.min()
  }

  public func advance(to now: Instant) throws {
    raft.advance(to: now)
    try carryOut(at: now)
    while let order = orders.first, order.deadline <= now {
      answer(order.token, raft.withdraw(token: order.token) ? .unavailable : .unknown)
    }
    while let read = reads.first, read.deadline <= now { reads.removeFirst().reply(.unavailable) }
  }

  /// Has an order executed by all nodes. `reply` is called once, and must not call the replica.
  public func submit(_ order: Order, at now: Instant, reply: @escaping (Answer) -> Void) throws {
    lastToken += 1
    guard raft.propose(order.encoded, token: lastToken, at: now) else { return reply(.unavailable) }
    orders.append((lastToken, now + Self.patience, reply))
    raft.flush(isComplete: true, at: now)
    try carryOut(at: now)
  }

  /// Reads a balance that includes every order which any node has answered.
  public func balance(of account: Int, at now: Instant, reply: @escaping (Answer) -> Void) throws {
    if raft.readability(at: now) == .everything {
      raft.noteActivity(at: now)
      return reply(.balance(accounts[account]))
    }
    reads.append((raft.requestRead(at: now), account, now + Self.patience, reply))
    raft.flush(isComplete: true, at: now)
    try carryOut(at: now)
  }

  /// Carries out all that follows from an event.
  private func carryOut(at now: Instant) throws {
    while case let directives = raft.takeDirectives(), !directives.isEmpty {
      for directive in directives { try carryOut(directive, at: now) }
      if synced < written {
        try disk.sync()
        synced = written
        raft.noteDurable(synced, at: now)
      }
    }
  }

  private func carryOut(_ directive: RaftDirective, at now: Instant) throws {
    switch directive {
    case .send(let message, let receiver):
      send(message.encoded, receiver)
    case .persist(let record):
      try disk.append(record.encoded)
      written += 1
    case .rewrite(let records):
      try disk.replaceAll(with: records.map(\.encoded))
      written += 1
    case .apply(_, let batch, let tokens):
      for (index, command) in batch.commands.enumerated() {
        let isDone = accounts.execute(try Order(decoding: command))
        if let tokens { answer(tokens[index], isDone ? .done : .declined) }
      }
    case .restore(let snapshot):
      accounts = try Accounts(decoding: snapshot.data)
    case .forget(let tokens):
      for token in tokens { answer(token, .unknown) }
    case .takeSnapshot:
      raft.compact(accounts.encoded, at: now)
    case .serveReads(let number):
      while let read = reads.first, read.number <= number {
        reads.removeFirst().reply(.balance(accounts[read.account]))
      }
    case .note:
      break
    }
  }

  /// Answers an order, unless it has been given up.
  private func answer(_ token: Int, _ answer: Answer) {
    guard let index = orders.firstIndex(where: { $0.token == token }) else { return }
    orders.remove(at: index).reply(answer)
  }
}
