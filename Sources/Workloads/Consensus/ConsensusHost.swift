import EddyNode
import EddyRaft
import EddyTiming

/// Joins a state machine, a Raft engine and a node: clients' requests become commands or reads, and the engine's
/// directives become messages, records on the disk, timers and replies.
///
/// **Answered at once**, by a leader that holds its lease: whatever changes nothing, such as a read, or a compare-and-set
/// that fails. A follower asks the leader before it reads.
///
/// **Errors.** A request that nobody has seen is answered with error 11 when no leader has taken it in time. One that
/// may be executed later gets no answer, so that its client records it as indefinite.
///
/// **Long requests.** A command that would not fit a line between nodes is refused with error 12; see ``CommandBudget``.
/// One of many megabytes is proposed in pieces; see ``LoggedCommand``.
/// Results do not travel between nodes: each node executes all commands, and answers its own clients at any length.
///
/// **Restarts.** With a disk the node is the same as before. Without one it has lost its vote, and takes part as a
/// learner: it forwards commands and has all entries, and counts for no majority. A node with a new disk is a learner
/// until the leader readmits it.
///
/// **Unreadable data.** A node that cannot read a record of its disk, a committed command or a snapshot stops,
/// with the reason: if it went on without it, its state would differ from that of the others.
final class ConsensusHost<Machine: StateMachine>: RaftHandler {
  private typealias Logged = LoggedCommand<Machine.Command>

  private var options: ConsensusOptions
  /// The engine; nil before the start, and once the node has stopped.
  private(set) var raft: Raft?
  private var replicated = ReplicatedState<Machine>()
  private var disk: DurableLog?
  private var lab = LabSettings(nil)
  /// Nil for a learner.
  private var stateLines: StateLines?
  private var waiting = WaitingRequests<Machine.Command>()
  private var groupCommit = GroupCommit(memory: .zero)
  private var budget = CommandBudget.unlimited
  private var parts = EntryParts()
  private var indices: [String: Int] = [:]
  private var membership = Membership()
  /// The keys that uncommitted entries may change, as far as they were looked at.
  private var uncommitted: [Position: Set<CanonicalJSON>?] = [:]
  /// The timer for the engine's and the requests' next deadline.
  private var timer: (id: TimerID, deadline: Instant)?
  /// The number of records that the engine has asked to persist.
  private var recordCount = 0
  private var isFlushScheduled = false
  /// Until this time, requests wait for a new cluster's first election.
  private var endOfStartup = Instant.zero

  init(_ options: ConsensusOptions) { self.options = options }

  func start(on node: Node) {
    for (index, name) in node.cluster.enumerated() { indices[name] = index }
    membership = Membership(node.cluster)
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
    groupCommit = GroupCommit(memory: raftOptions.window * 4)
    let start: Raft.Start
    do throws(RPCError) {
      let wasMember = node.isRestart || options.rejoins
      disk = try DurableLog(of: node, workload: Machine.workload)
      start = try disk?.startRaft(Machine.self, wasMember: wasMember, on: node) ?? (wasMember ? .lost : .new)
    } catch {
      return node.rejectStorage(error.text)
    }
    disk?.didSync = { [unowned self] node in
      raft?.noteDurable(durableCount, at: node.now)
      proceed(on: node)
    }
    if case .new = start { endOfStartup = node.now + options.patience * 3 }
    raftOptions.readmitsLearners = disk != nil
    raft = Raft(
      id: node.index, count: node.cluster.count, options: raftOptions,
      session: 1 + node.drawName(bits: 43), start: start, at: node.now)
    beginStateLines(on: node)
    raft?.advance(to: node.now)
    proceed(on: node)
  }

  /// Ends the node's part in the cluster.
  private func stop(_ node: Node, unreadable what: String, _ error: some Error) {
    raft = nil
    node.stopTakingPart("cannot read \(what): \(error)")
  }

  private func beginStateLines(on node: Node) {
    guard let raft, !raft.isLearner else { return }
    let includesLog = lab.electionTimeout != nil || node.logLevel == .debug
    stateLines = StateLines(raft, includesLog: includesLog, firstRecord: recordCount)
  }

  func stop(on node: Node) {
    raft?.flush(isComplete: true, at: node.now)
    raft?.transferLeadership(at: node.now)
    proceed(on: node)
  }

  func isReadyToExit(on node: Node) -> Bool { waiting.isEmpty && raft?.isTransferring != true }

  func wouldLoseData(on node: Node) -> Bool {
    disk == nil && node.peers.isEmpty && replicated.snapshot != ReplicatedState<Machine>().snapshot
  }

  func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard RaftMessage.types.contains(message.type) else {
      return try handle(message, Machine.Command(request: message), on: node)
    }
    guard try membership.accepts(message, from: message.source, on: node) else { return }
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
  private func handle(_ message: Message, _ command: Machine.Command, on node: Node) throws(RPCError) {
    groupCommit.hear(message.source, at: node.now)
    let readability = raft?.readability(at: node.now) ?? .nothing
    let ticket = command.isReadOnly ? nil : try ClientSessions.ticket(of: message)
    // The leader may read what is committed. A command whose outcome others may still change joins them in the log:
    // it costs no message then, and answering it before them would make it fail more often.
    let outcome =
      readability == .nothing || ticket != nil ? nil : replicated.machine.outcomeWithoutChange(command)
    if let outcome, command.isReadOnly || !hasPending(before: command) {
      raft?.noteActivity(at: node.now)
      return reply(to: message, outcome, on: node)
    }
    let encoded = command.isReadOnly ? nil : Logged.whole(command, ticket).encoded
    if let encoded { try budget.check(encoded) }
    try waiting.admission.checkRoom(on: encoded == nil ? nil : disk)
    var request = WaitingRequests<Machine.Command>.Request(message: message, command: command)
    if command.isReadOnly { request.read = raft?.requestRead(at: node.now) }
    let token = waiting.add(request, until: node.now + options.patience)
    if let encoded, !propose(encoded, token: token, at: node.now) {
      _ = waiting.remove(token)
      return reply(to: message, .failure(.temporarilyUnavailable("too many requests wait")), on: node)
    }
    // A single node has no rounds to share.
    guard node.cluster.count > 1 else { return flush(on: node) }
    if !isFlushScheduled { node.after(.zero) { [unowned self] in flush(on: $0) } }
    isFlushScheduled = true
  }

  /// Lets the engine send the requests that were read in one turn of the loop.
  private func flush(on node: Node) {
    isFlushScheduled = false
    let isComplete = groupCommit.isComplete(at: node.now) { waiting.admission.isWaiting($0) }
    raft?.flush(isComplete: isComplete, at: node.now)
    proceed(on: node)
  }

  /// Proposes a command, in pieces if it is long. Only the last one has the request's token; the others have its negative.
  private func propose(_ command: RaftCommand, token: Int, at now: Instant) -> Bool {
    guard let limit = budget.pieceLimit(of: command, above: options.pieceLength) else {
      return raft?.propose(command, token: token, at: now) ?? false
    }
    let pieces = Logged.pieces(of: command, limit: limit)
    let isTaken = pieces.indices.allSatisfy {
      raft?.propose(pieces[$0], token: $0 == pieces.count - 1 ? token : -token, at: now) ?? false
    }
    if !isTaken { withdrawPieces(of: token) }
    return isTaken
  }

  /// Takes back the pieces of a command that will not be finished, as far as they have not left this node.
  private func withdrawPieces(of token: Int) { while raft?.withdraw(token: -token) == true {} }

  private func hasPending(before command: Machine.Command) -> Bool {
    let keys = command.keys
    func isAwaited(_ position: Position, _ batch: Batch) -> Bool {
      writtenKeys(of: batch, at: position)?.isDisjoint(with: keys) != true
    }
    return keys.contains { waiting.hasWrite(to: $0) } || raft?.hasPending(isAwaited) ?? false
  }

  /// The keys that an entry may change; nil if they are unknown. An entry is decoded once, however many requests ask.
  private func writtenKeys(of batch: Batch, at position: Position) -> Set<CanonicalJSON>? {
    if let known = uncommitted[position] { return known }
    var keys: Set<CanonicalJSON>? = []
    for bytes in batch.commands {
      if case .whole(let command, _)? = try? Logged(bytes) {
        keys?.formUnion(command.writtenKeys)
      } else {
        keys = nil
      }
    }
    uncommitted[position] = .some(keys)
    return keys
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
      guard let outcome = replicated.machine.outcomeWithoutChange(request.command) else { continue }
      reply(to: request.message, outcome, on: node)
    }
  }

  /// Gives up the requests that have waited too long, if they are certain not to be executed. As long as a leader is
  /// heard they wait: the network may be slow.
  private func giveUp(on node: Node) {
    let isHeard = raft?.hearsLeader(at: node.now) ?? false
    for token in waiting.takeImpatient(at: node.now) {
      if isHeard || raft?.commit == 0 && node.now < endOfStartup {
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
      + (disk == nil
        ? "; killed without a data directory, and so without a vote: "
        : "; without a vote after a lost disk: ") + names
      + (disk == nil || raft.canHaveLeader
        ? "" : ". To accept a loss of data, empty their directories and start them as new nodes")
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
      if disk == nil { raft?.noteDurable(recordCount, at: node.now) }
    }
    if raft != nil {
      stateLines?.log(raft!, durableCount: durableCount, on: node) {
        lab.snapshotEntries.map { _ in replicated.machine.checksum }
      }
    }
    disk?.sync(through: recordCount)
  }

  private var durableCount: Int { disk?.durable ?? recordCount }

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
      recordCount += 1
      stateLines?.noteWritten(record, number: recordCount)
      disk?.append(record.encoded)
    case .rewrite(let stored):
      recordCount += 1
      disk?.replaceAll(snapshot: stored[0].encoded, records: stored.dropFirst().map(\.encoded))
      guard stateLines == nil else { return }
      node.log(.info, "has caught up and may vote again")
      beginStateLines(on: node)
    case .apply(let index, let batch, let tokens):
      // Any order: only which remain.
      if !uncommitted.isEmpty { uncommitted = uncommitted.filter { $0.key.index > index } }
      apply(batch, tokens, on: node)
    case .restore(let snapshot): restore(snapshot, on: node)
    case .forget(let tokens): for token in tokens { _ = waiting.remove(token) }
    case .takeSnapshot: raft?.compact(replicated.snapshot, at: node.now)
    case .serveReads(let number): answerReads(through: number, on: node)
    case .note(let event):
      if event == .hasLostItsVote, stateLines.take() != nil { disk?.markLost() }
      log(event, on: node)
    }
  }

  private func apply(_ batch: Batch, _ tokens: [Int]?, on node: Node) {
    for (index, bytes) in batch.commands.enumerated() {
      let request = (tokens?[index]).flatMap { waiting.remove($0) }
      do throws(JSONError) {
        let outcome = try replicated.execute(bytes, from: batch.origin, wantsReply: request != nil)
        if let request, let outcome { reply(to: request.message, outcome, on: node) }
      } catch {
        let text = String(decoding: bytes.prefix(80), as: UTF8.self)
        return stop(node, unreadable: "the committed command \(text)", error)
      }
    }
  }

  private func restore(_ snapshot: Snapshot, on node: Node) {
    do throws(JSONError) {
      replicated = try ReplicatedState(snapshot: snapshot.data)
    } catch {
      stop(node, unreadable: "the snapshot of the state after entry \(snapshot.position.index)", error)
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
        "has lost its log and its vote: it takes part as a learner"
          + (disk == nil ? "; a data directory prevents this" : " until the leader has reached all nodes"))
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
    replicated.machine.writeState(to: &state)
  }
}
