package import EddyTiming

// MARK: - Starting

extension Node {
  enum Phase {
    case new, serving, stopping
  }

  @inline(never)
  func initialize(_ message: Message) {
    do throws(RPCError) {
      let (name, names, index) = try Self.membership(message)
      let isFirst = id.isEmpty
      guard isFirst || (id == name && cluster == names) else {
        throw .malformedRequest("this node is already initialized as \"\(id)\" in another cluster or order")
      }
      (self.name, place.cluster, place.index) = (name, names, index)
      messageStart = JSONWriter(messagesFrom: name)
      guard isFirst else { return reply(to: message, type: "init_ok") }
      place.isRestart = (try? message.bool("restarted")) ?? false
      startHandler(for: message)
    } catch {
      reject(message, error)
    }
  }

  /// The contents of an `init`: the node's name, all names, and its index among them. Handlers rely on names
  /// that are unique and not empty.
  private static func membership(_ message: Message) throws(RPCError) -> (String, [String], Int) {
    let name = try message.string("node_id")
    let names = try message.strings("node_ids")
    guard !names.contains("") else { throw .malformedRequest("the name of a node must not be empty") }
    guard Set(names).count == names.count else {
      throw .malformedRequest("the field \"node_ids\" must name every node once")
    }
    guard let index = names.firstIndex(of: name) else {
      throw .malformedRequest("the field \"node_ids\" does not contain the node_id \"\(name)\"")
    }
    return (name, names, index)
  }

  /// Starts the handler before the reply to `init`, because the handler may find that it cannot use its disk.
  private func startHandler(for request: Message) {
    let start = outbox.count
    phase = .serving
    initMessage = request
    handler.start(on: self)
    initMessage = nil
    storage?.releaseRecovered()
    unansweredInit = (request, outbox.withUnsafeBytes { Array($0[start...]) })
    outbox.truncate(to: start)
    if !postponesInitReply || storageFailure != nil { answerInit() }
  }

  package var owesInitReply: Bool { unansweredInit != nil }

  /// Replies to `init`, unless that has been done.
  package func answerInit() {
    guard let (request, output) = unansweredInit.take() else { return }
    guard storageFailure == nil else { return refuse(request) }
    reply(to: request, type: "init_ok")
    guard !output.isEmpty else { return }
    outbox.encoded(output.dropLast())
    outbox.endLine()
  }

  /// Answers nothing but `init`, and that with an error: a node must not start without the disk it should have.
  @inline(never)
  func refuse(_ message: Message) {
    guard message.isInit, let reason = storageFailure else { return }
    reject(message, .crash(reason))
    hasRefusedInit = true
  }

  /// The error for a message before `init` or during a stop; nil if the handler gets the message.
  @inline(never)
  func reasonToReject(_ message: Message) -> RPCError? {
    if cluster.isEmpty { return .temporarilyUnavailable("this node has not been initialized") }
    return cluster.contains(message.source) ? nil : .temporarilyUnavailable("this node is stopping")
  }
}

// MARK: - Stopping

extension Node {
  /// The time after which a driver ends a stop. Enough for several round trips on a slow network, and well within
  /// Docker's grace period.
  package static let stopTimeout = Duration.seconds(3)

  /// Tells the handler that the process is about to end. Nothing if the node has not started.
  package func stop(at now: Instant) { stop(at: now, awaitsAnswers: false) }

  package func stop(at now: Instant, awaitsAnswers: Bool) {
    guard !isStopping else { return }
    self.awaitsAnswers = awaitsAnswers
    move(to: now)
    phase = .stopping
    guard !id.isEmpty, storageFailure == nil else { return }
    handler.stop(on: self)
  }

  package var isStopping: Bool { phase == .stopping }

  /// Whether the node was stopped, and has nothing left to wait for.
  package var isReadyToExit: Bool {
    guard isStopping else { return false }
    return id.isEmpty || storageFailure != nil
      || handler.isReadyToExit(on: self) && storage?.isSyncing != true
  }

  /// Logs an error and returns true if exiting now would lose acknowledged data. Call it at the end of a stop.
  @discardableResult
  package func reportDataLoss() -> Bool {
    guard !id.isEmpty, storageFailure == nil, handler.wouldLoseData(on: self) else { return false }
    log(.error, "exits with acknowledged data that was neither stored nor handed over")
    return true
  }

  /// Stops the node for good, because it cannot go on without being wrong: it cannot read what others have executed,
  /// for example.
  ///
  /// The node ignores every later message and fires no timer. The daemon exits with 1, and a simulated run ends with
  /// the reason, which is a clause without a full stop.
  package func stopTakingPart(_ reason: String) {
    log(.error, "stops taking part", ["reason": reason])
    storage?.abandon()
    storageFailure = reason
    hasStopped = true
    answerInit()
  }
}
