import EddyNode
import EddyRaft
import EddyTiming

/// Joins a state machine, a Raft engine and a node: clients' requests become commands or reads, and the engine's
/// directives become messages, records on the disk, timers and replies.
///
/// **Answered at once**, without a message: whatever changes nothing in a state that a lease shows to be up to date,
/// such as a read, or a compare-and-set that fails. If the log has a command that is not known to be committed and
/// may change the outcome, a read waits until that is applied.
///
/// **Errors.** A request that nobody has seen is answered with error 11 when no leader has taken it in time. One that
/// may be executed later gets no answer, so that its client records it as indefinite.
///
/// **Long requests.** A command that would not fit a line between nodes is refused with error 12; see ``CommandBudget``.
/// One of many megabytes is proposed in pieces; see ``SplitCommands``.
/// Results do not travel between nodes: each node executes all commands, and answers its own clients at any length.
///
/// **Restarts.** With a disk the node is the same as before. Without one it has lost its vote, and takes part as a
/// learner: it forwards commands and has all entries, and counts for no majority.
///
/// **Unreadable data.** A node that cannot read a record of its disk, a committed command or a snapshot stops,
/// with the reason: if it went on without it, its state would differ from that of the others.
final class ConsensusHost<Machine: StateMachine>: RaftHandler {
  private var options: ConsensusOptions
  /// The engine; nil before the start, and once the node has stopped.
  private(set) var raft: Raft?
  private(set) var machine = Machine()
  private var split = SplitCommands()
  private var sessions = ClientSessions()
  private var lab = LabSettings(nil)
  /// Nil for a learner.
  private var stateLines: StateLines?
  private var waiting = WaitingRequests<Machine.Command>()
  private var groupCommit: GroupCommit
  private var budget = CommandBudget.unlimited
  private var parts = EntryParts()
  private var indices: [String: Int] = [:]
  /// Commands of entries that are not known to be committed, as far as they were looked at.
  private var uncommitted: [Position: [Machine.Command]] = [:]
  /// The timer for the engine's and the requests' next deadline.
  private var timer: (id: TimerID, deadline: Instant)?
  /// The number of records written, the number that a requested sync covers, and the number that are durable.
  private var records = (written: 0, syncing: 0, durable: 0)

  /// The time until a full disk is tried again.
  private let fullDiskDelay = Duration.milliseconds(100)

  init(_ options: ConsensusOptions) {
    self.options = options
    groupCommit = GroupCommit(memory: options.window * 4)
  }

  func start(on node: Node) {
    for (index, name) in node.cluster.enumerated() { indices[name] = index }
    budget = CommandBudget(line: node.maximumLineLength, cluster: node.cluster)
    var raftOptions = RaftOptions()
    raftOptions.window = options.window
    raftOptions.compactionThreshold = options.compactionThreshold
    raftOptions.messageLimit = min(raftOptions.messageLimit, budget.messageLimit)
    // The longest command must find room, with the escapes of its pieces.
    raftOptions.queueLimit = max(raftOptions.queueLimit, min(node.maximumLineLength, .max / 4) / 4 * 9)
    lab = LabSettings(node.initMessage)
    lab.apply(to: &raftOptions)
    if let timeout = lab.electionTimeout { options.patience = min(options.patience, timeout * 2) }
    let start: Raft.Start
    do {
      start = try recovered(on: node)
    } catch {
      return stop(node, unreadable: "a record of its disk", error)
    }
    if case .recovered(let records) = start, !RaftRecord.areWellFormed(records, count: node.cluster.count) {
      return node.stopTakingPart(
        "its disk has a record that no node of a cluster of \(node.cluster.count) writes")
    }
    raft = Raft(
      id: node.index, count: node.cluster.count, options: raftOptions,
      session: max(1, node.now.nanoseconds / 1000), start: start, at: node.now)
    if let raft, !raft.isLearner {
      stateLines = StateLines(raft, includesLog: lab.electionTimeout != nil || node.logLevel == .debug)
    }
    raft?.advance(to: node.now)
    proceed(on: node)
  }

  /// Ends the node's part in the cluster.
  private func stop(_ node: Node, unreadable what: String, _ error: some Error) {
    raft = nil
    node.stopTakingPart("cannot read \(what): \(error)")
  }

  /// The engine's start: new, recovered from the disk, or lost.
  private func recovered(on node: Node) throws -> Raft.Start {
    guard let storage = node.storage else { return node.isRestart ? .lost : .new }
    let stored = storage.recovered
    guard node.isRestart || stored.snapshot != nil || !stored.records.isEmpty else { return .new }
    return .recovered(
      try ([stored.snapshot].compactMap { $0 } + stored.records).map(RaftRecord.init(stored:)))
  }

  func stop(on node: Node) {
    raft?.transferLeadership(at: node.now)
    carryOut(on: node)
  }

  func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard RaftMessage.types.contains(message.type) else {
      return handle(message, try Machine.Command(request: message), on: node)
    }
    guard let sender = indices[message.source] else {
      throw .malformedRequest("\(message.source) is not a node of this cluster")
    }
    var decoded = try RaftMessage(message)
    if message.type == "entry_part", try !parts.complete(&decoded, with: EntryParts.Part(message)) { return }
    raft?.receive(decoded, from: sender, at: node.now)
    proceed(on: node)
  }
}

// MARK: - Requests

extension ConsensusHost {
  private func handle(_ message: Message, _ command: Machine.Command, on node: Node) {
    let client = message.source
    groupCommit.hear(client, at: node.now)
    let readability = raft?.readability(at: node.now) ?? .nothing
    let ticket = command.isReadOnly ? nil : ClientSessions.ticket(of: message)
    // The leader may read what is committed. A command whose outcome others may still change joins them in the log:
    // it costs no message then, and answering it before them would make it fail more often.
    let outcome = readability == .nothing || ticket != nil ? nil : machine.outcomeWithoutChange(command)
    let mustWait =
      outcome != nil && (readability == .exceptUncommitted || !command.isReadOnly)
      && hasPending(before: command)
    if let outcome, !mustWait {
      raft?.noteActivity(at: node.now)
      return reply(to: message, outcome, on: node)
    }
    let encoded = command.isReadOnly ? nil : ClientSessions.wrap(Self.encode(command), with: ticket)
    if let refusal = encoded.flatMap(budget.refusal) { return node.reject(message, refusal) }
    var request = WaitingRequests<Machine.Command>.Request(message: message, client: client, command: command)
    if command.isReadOnly { request.read = raft?.requestRead(at: node.now) }
    let token = waiting.add(request, until: node.now + options.patience)
    if let encoded, !propose(encoded, token: token, at: node.now) {
      _ = waiting.remove(token)
      return reply(to: message, .failure(.temporarilyUnavailable("too many requests wait")), on: node)
    }
    let isComplete = groupCommit.isComplete(at: node.now) { waiting.isWaiting($0) }
    raft?.flush(isComplete: isComplete, at: node.now)
    proceed(on: node)
  }

  /// Proposes a command, in pieces if it is long. Only the last one has the request's token; the others have its negative.
  private func propose(_ command: RaftCommand, token: Int, at now: Instant) -> Bool {
    guard let limit = budget.pieceLimit(of: command, above: options.pieceLength) else {
      return raft?.propose(command, token: token, at: now) ?? false
    }
    let pieces = SplitCommands.pieces(of: command, limit: limit)
    let isTaken = pieces.indices.allSatisfy {
      raft?.propose(pieces[$0], token: $0 == pieces.count - 1 ? token : -token, at: now) ?? false
    }
    if !isTaken { withdrawPieces(of: token) }
    return isTaken
  }

  /// Takes back the pieces of a command that will not be finished, as far as they have not left this node.
  private func withdrawPieces(of token: Int) { while raft?.withdraw(token: -token) == true {} }

  private static func encode(_ command: Machine.Command) -> RaftCommand {
    var writer = JSONWriter()
    writer.value(command)
    return writer.bytes
  }

  private static func decode(_ bytes: RaftCommand) throws(JSONError) -> Machine.Command {
    var reader = JSONReader(bytes)
    let command = try Machine.Command(reading: &reader)
    try reader.finish()
    return command
  }

  private func hasPending(before command: Machine.Command) -> Bool {
    func isAwaited(_ position: Position, _ batch: Batch) -> Bool {
      // A command that cannot be read may change anything.
      commands(of: batch, at: position)?.contains(where: command.dependsOn) ?? true
    }
    if command.isReadOnly { return raft?.mayHaveCommitted(isAwaited) ?? false }
    return waiting.hasCommand(where: command.dependsOn) || raft?.hasPending(isAwaited) ?? false
  }

  /// The commands of an entry; nil if one cannot be read. Each is decoded once, however many requests ask for it.
  private func commands(of batch: Batch, at position: Position) -> [Machine.Command]? {
    if let known = uncommitted[position] { return known }
    guard let commands = try? batch.commands.map({ try Self.decode(ClientSessions.unwrap($0).command) })
    else { return nil }
    uncommitted[position] = commands
    return commands
  }

  private func reply(to message: Message, _ outcome: Outcome, on node: Node) {
    switch outcome {
    case .success(let reply):
      node.reply(to: message, type: reply.type) { body in
        if let field = reply.field { body.field(field.name, field.value) }
      }
    case .failure(let error): node.reply(to: message, error: error)
    }
  }

  /// Answers the reads up to a number from the present state.
  private func answerReads(through number: Int, on node: Node) {
    for request in waiting.removeReads(through: number) {
      guard let outcome = machine.outcomeWithoutChange(request.command) else { continue }
      reply(to: request.message, outcome, on: node)
    }
  }

  /// Gives up the requests that have waited too long, if they are certain not to be executed. As long as a leader is
  /// heard they wait: the network may be slow.
  private func giveUp(on node: Node) {
    let isHeard = raft?.hearsLeader(at: node.now) ?? false
    for token in waiting.takeImpatient(at: node.now) {
      if isHeard {
        waiting.postpone(token, to: node.now + options.patience)
        continue
      }
      guard waiting[token]?.read != nil || raft?.withdraw(token: token) == true,
        let request = waiting.remove(token)
      else { continue }
      if request.read == nil { withdrawPieces(of: token) }
      reply(to: request.message, .failure(.temporarilyUnavailable(reasonWithoutLeader(on: node))), on: node)
    }
  }

  /// The reason why no leader has taken a request.
  private func reasonWithoutLeader(on node: Node) -> String {
    guard let raft, !raft.nodesWithoutVote.isEmpty else { return "no leader has taken the request" }
    let names = raft.nodesWithoutVote.map { node.cluster[$0] }.joined(separator: ", ")
    return (raft.canHaveLeader ? "no leader has taken the request" : "no leader can be elected any more")
      + "; killed without a disk (--data-dir), and so without a vote: \(names)"
  }
}

// MARK: - The engine

extension ConsensusHost {
  /// Carries out all that follows from an event that the engine has been given.
  private func proceed(on node: Node) {
    carryOut(on: node)
    giveUp(on: node)
    arm(on: node)
  }

  private func carryOut(on node: Node) {
    while let directives = raft?.takeDirectives(), !directives.isEmpty {
      for directive in directives { carryOut(directive, on: node) }
      if node.storage == nil { noteDurable(records.written, on: node) }
    }
    if raft != nil {
      stateLines?.log(raft!, durableCount: records.durable, on: node) {
        lab.snapshotEntries.map { _ in machine.checksum }
      }
    }
    sync(on: node)
  }

  private func noteDurable(_ count: Int, on node: Node) {
    records.durable = count
    raft?.noteDurable(count, at: node.now)
  }

  private func carryOut(_ directive: RaftDirective, on node: Node) {
    // A directive before this one may have stopped the node.
    guard raft != nil else { return }
    switch directive {
    case .send(let message, let receiver):
      guard let entry = budget.overlongEntry(of: message) else {
        return message.send(to: node.cluster[receiver], on: node)
      }
      for part in EntryParts.cut(entry, limit: budget.partLimit) {
        message.send(part, to: node.cluster[receiver], on: node)
      }
    case .persist(let record):
      records.written += 1
      stateLines?.noteWritten(record, number: records.written)
      node.storage?.append(record.encoded)
    case .rewrite(let stored):
      records.written += 1
      node.storage?.replaceAll(snapshot: stored[0].encoded, records: stored.dropFirst().map(\.encoded))
    case .apply(let index, let batch, let tokens):
      // Any order: only which remain.
      if !uncommitted.isEmpty { uncommitted = uncommitted.filter { $0.key.index > index } }
      apply(batch, tokens, on: node)
    case .restore(let snapshot): restore(snapshot, on: node)
    case .forget(let tokens): for token in tokens { _ = waiting.remove(token) }
    case .takeSnapshot:
      var writer = JSONWriter()
      split.writeSnapshot(with: machine, to: &writer)
      raft?.compact(sessions.added(to: writer.bytes), at: node.now)
    case .serveReads(let number): answerReads(through: number, on: node)
    case .note(let event): log(event, on: node)
    }
  }

  private func apply(_ batch: Batch, _ tokens: [Int]?, on node: Node) {
    for (index, bytes) in batch.commands.enumerated() {
      let request = (tokens?[index]).flatMap { waiting.remove($0) }
      do throws(JSONError) {
        guard let whole = try split.take(bytes, from: batch.origin) else { continue }
        let (ticket, encoded) = try ClientSessions.unwrap(whole)
        let command = if let request { request.command } else { try Self.decode(encoded) }
        let outcome =
          if let ticket {
            sessions.outcome(of: ticket) { machine.execute(command, wantsReply: true) }
          } else {
            machine.execute(command, wantsReply: request != nil)
          }
        if let request, let outcome { reply(to: request.message, outcome, on: node) }
      } catch {
        let text = String(decoding: bytes.prefix(80), as: UTF8.self)
        return stop(node, unreadable: "the committed command \(text)", error)
      }
    }
  }

  private func restore(_ snapshot: Snapshot, on node: Node) {
    do throws(JSONError) {
      var reader = JSONReader(try sessions.restore(from: snapshot.data))
      machine = try split.restore(from: &reader)
      try reader.finish()
    } catch {
      stop(node, unreadable: "the snapshot of the state after entry \(snapshot.position.index)", error)
    }
  }

  /// Asks for a sync of what was written, unless one that is to come covers it.
  private func sync(on node: Node) {
    guard let storage = node.storage, records.written > records.syncing else { return }
    let count = records.written
    records.syncing = count
    storage.sync { [unowned self] error, node in
      guard error == nil else {
        records.syncing = 0
        node.after(fullDiskDelay) { [unowned self] in sync(on: $0) }
        return
      }
      noteDurable(count, on: node)
      proceed(on: node)
    }
  }

  /// Sets the timer to the next deadline.
  private func arm(on node: Node) {
    let deadline = Instant.earliest(raft?.nextDeadline, waiting.nextDeadline).map { max($0, node.now) }
    guard deadline != timer?.deadline else { return }
    if let timer { node.cancel(timer.id) }
    timer = deadline.map { deadline in
      let id = node.after(deadline - node.now) { [unowned self] node in
        timer = nil
        raft?.advance(to: node.now)
        proceed(on: node)
      }
      return (id, deadline)
    }
  }

  private func log(_ event: RaftEvent, on node: Node) {
    switch event {
    case .becameLeader(let term):
      node.log(.info, "becomes the leader", ["term": "\(term)"])
    case .becameCandidate(let term): node.log(.info, "becomes a candidate", ["term": "\(term)"])
    case .follows(let leader, let term):
      node.log(
        .info, "follows a leader", ["leader": node.cluster[leader], "term": "\(term)"])
    case .suspectsLeader(let term): node.log(.info, "does not hear a leader", ["term": "\(term)"])
    case .lostQuorum(let term): node.log(.warning, "does not hear a majority", ["term": "\(term)"])
    case .fellSilent(let term): node.log(.debug, "falls silent", ["term": "\(term)"])
    case .installedSnapshot(let index): node.log(.info, "has installed a snapshot", ["index": "\(index)"])
    case .hasLostItsVote:
      node.log(
        .warning,
        "has lost its log and its vote: it takes part as a learner; a --data-dir that is kept prevents this")
    }
  }
}

extension ConsensusHost {
  /// Writes the node's part in the consensus, and what the committed commands have made.
  func writeState(to state: inout JSONWriter, on node: Node) {
    guard let raft else { return }
    state.field("role", raft.isLearner ? "learner" : raft.roleName)
    state.field("term", raft.term)
    state.field("leader", raft.leader.map { node.cluster[$0] })
    state.field("log_end", raft.lastPosition.index)
    state.field("commit_index", raft.commit)
    machine.writeState(to: &state)
  }
}
