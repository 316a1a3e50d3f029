import EddyEventLoop
import EddyNode
import EddyTiming

/// A node on an event loop over the standard streams, from start to end.
///
/// During a turn the node gets lines and due timers at once. What it produces (output, disk operations, log
/// lines, the next deadline) is handled once, at the end of the turn. So one sync serves the whole turn, and
/// output that waits for no sync is written before it.
final class NodeDriver {
  /// The number of bytes of output at which the node is drained within a turn. Memory stays bounded even if
  /// a read of input leads to far more output. More than one read, so that replies of about the length of
  /// their requests are written once per turn.
  private static let drainThreshold = 256 << 10

  /// Input goes on while the queued output is less than this many of the largest steps, and this many bytes. Two nodes on
  /// each other's pipes would wait for ever if both paused at the first long message.
  private static let queuedSteps = (count: 16, bytes: 256 << 20)

  /// The maximum number of consecutive syncs at shutdown: the callback of one may ask for the next.
  private static let finalSyncs = 8

  private let loop: EventLoop
  private let node: Node
  /// The node's disk; nil if it has none, or if it could not be opened.
  private var disk: FileStorage?
  /// The directory of the disk as long as it lacks the node's name, which comes with the `init`.
  private var unnamedDirectory: String?
  private let needsSync: Bool
  /// Whether the node would store its data, but has no directory.
  private let lacksDirectory: Bool
  @exclusivity(unchecked) private var isStarting = true
  private let output: BufferedOutput
  private let log: LogOutput
  private var input: LineInput?
  private var signals: SourceID?

  /// The loop's timer for the node's next deadline, and that deadline.
  private var timer: (id: TimerID, deadline: Instant)?
  // Unchecked, as every line reads it and no callback runs within an access.
  @exclusivity(unchecked) private var isFlushScheduled = false
  /// The most bytes that one line of input had, or that one step wrote, as far as they matter for ``queuedSteps``.
  private var largestStep = 0
  private var isFinishing = false
  private var wasInterrupted = false
  private var hasCheckedForDataLoss = false
  private var hasFailed = false

  init(_ handler: any Handler, _ options: Daemon.Options) throws(Errno) {
    System.ignoreBrokenPipes()
    // Before any other descriptor is opened, which could get the number of a stream that is closed.
    let input = try StandardStream.input.open()
    let output = try StandardStream.output.open()
    let error = try StandardStream.error.open()
    // The null device that stands in for a closed output has that stream's own number.
    if output.number != StandardStream.output.rawValue { try System.divertStandardOutput() }
    loop = try EventLoop()
    let seed = if let seed = options.seed { seed } else { try System.entropy() }
    let run: RunEnvironment? = options.storesData && options.dataDirectory == nil ? .current : nil
    let directory: String? = options.dataDirectory ?? run?.dataDirectory
    needsSync = run?.needsSync ?? true
    lacksDirectory = options.storesData && directory == nil
    node = Node(
      handler, seed: seed, logLevel: options.logLevel, storage: directory.map { _ in NodeStorage() })
    if options.seed != nil { node.entropy = try System.entropy() }
    node.thread = NodeThread { System.currentThread }
    // The output comes first: only this order makes restoring O_NONBLOCK safe. The streams may share one open
    // file, as on a terminal. Then the first of them to make the file non-blocking makes it block again when
    // it is closed. The input is closed while output may still be queued; if the input had come first, the
    // rest of the output would be written to a blocking file, and a slow reader would stop the loop.
    self.output = try BufferedOutput(output, on: loop, highWaterMark: options.outputHighWaterMark)
    log = LogOutput(try BufferedOutput(error, on: loop))
    node.maximumLineLength = options.maximumLineLength
    self.input = try LineInput(input, on: loop, maximumLength: node.maximumLineLength) { self.receive($0) }
    self.output.onDrain = { self.resume() }
    self.output.onFailure = { self.outputFailed($0) }
    signals = try loop.onSignals([.terminate, .interrupt]) { _ in self.interrupt() }
    if let directory, directory.naming("") == directory {
      openDisk(at: directory)
    } else {
      unnamedDirectory = directory
    }
  }

  /// If that fails, the node answers its `init` with the reason.
  private func openDisk(at path: String) {
    do throws(FileStorage.Failure) {
      let opened = try FileStorage(path, syncs: needsSync)
      disk = opened
      node.storage?.recover(opened.recovered, from: path)
      guard opened.tornBytes > 0 else { return }
      node.log(.warning, "cut an interrupted write off the disk's log", ["bytes": "\(opened.tornBytes)"])
    } catch {
      storageFailed(error)
    }
    scheduleFlush()
  }

  /// Opens the disk in the directory that has the node's name, if the line is an `init` with it.
  private func openDisk(namedBy line: UnsafeRawBufferPointer) {
    guard let directory = unnamedDirectory, let message = try? Message(parsing: Array(line)),
      message.type == "init", let name = try? message.string("node_id"),
      (try? message.strings("node_ids"))?.contains(name) == true
    else { return }
    unnamedDirectory = nil
    // Else the directory could be anywhere.
    guard !name.utf8.contains(UInt8(ascii: "/")), !["", ".", ".."].contains(name) else {
      return storageFailed(
        FileStorage.Failure(
          reason: "the node name \"\(name)\" is not a valid name for the data directory \(directory)"))
    }
    openDisk(at: directory.naming(name))
  }

  /// Runs to the end, then closes the streams and so restores them. Returns whether nothing has failed.
  func run() throws(Errno) -> Bool {
    defer { close() }
    try loop.run()
    return !hasFailed
  }

  private func close() {
    input?.close()
    output.close()
    log.close()
    signals.map(loop.remove)
  }
}

// MARK: - A turn

extension NodeDriver {
  private func receive(_ event: LineInput.Event) {
    switch event {
    case .line(let bytes):
      if isStarting { receiveWhileStarting(bytes) } else { node.receive(bytes, at: loop.now) }
      if node.outputCount >= Self.drainThreshold {
        largestStep = max(largestStep, bytes.count)
        drain()
      }
    case .overlong(let length):
      node.reportLongLine(length: length, at: loop.now)
    case .end(nil):
      // No confirmation can arrive any more.
      stop()
      finish()
    case .end(let error?):
      hasFailed = true
      node.log(.error, "cannot read standard input", ["reason": "\(error)"])
      finish()
    }
    scheduleFlush()
  }

  private func receiveWhileStarting(_ line: UnsafeRawBufferPointer) {
    openDisk(namedBy: line)
    node.receive(line, at: loop.now)
    // The reply to `init` must precede the replies to the lines that were read with it.
    if node.owesInitReply { carryOutOnce() }
    isStarting = node.id.isEmpty
    if lacksDirectory, node.cluster.count > 1 {
      node.log(
        .info,
        "has no data directory, so a restart loses its data. To keep it, set \(RunVariable.dataDirectory)")
    }
  }

  private func fireTimers() {
    timer = nil
    node.fireTimers(at: loop.now)
    scheduleFlush()
  }

  private func scheduleFlush() {
    guard !isFlushScheduled else { return }
    isFlushScheduled = true
    loop.atEndOfTurn { self.flushTurn() }
  }

  private func flushTurn() {
    isFlushScheduled = false
    drain()
    carryOutStorageWork()
    log.write(node.takeLog())
    setTimer()
    if node.hasStopped { hasFailed = true }
    if node.hasRefusedInit || node.hasStopped || wasInterrupted && node.isReadyToExit { finish() }
  }

  /// Carries out the node's disk operations and at most one sync. A sync that the callbacks ask for waits for
  /// the next turn, so that it also covers what arrives until then. At shutdown there is no next turn.
  private func carryOutStorageWork() {
    for _ in 0..<(isFinishing ? Self.finalSyncs : 1) where node.hasStorageWork { carryOutOnce() }
    if node.hasStorageWork, !isFinishing { loop.schedule(after: .zero) { self.scheduleFlush() } }
  }

  private func carryOutOnce() {
    guard let disk, let work = node.takeStorageWork() else { return }
    do throws(FileStorage.Failure) {
      let error = try disk.carryOut(work)
      guard let position = work.sync else { return }
      // A sync may take long, and the loop's time is that of the start of the turn.
      let now = System.monotonicNow
      if let error {
        node.storageDidFail(error, through: position, at: now)
      } else {
        node.storageDidSync(through: position, at: now)
      }
      drain()
    } catch {
      storageFailed(error)
      finish()
    }
  }

  private func storageFailed(_ failure: FileStorage.Failure) {
    hasFailed = true
    // Nothing more is written to it, and its lock is released.
    disk = nil
    node.storageHasFailed(failure.reason, at: System.monotonicNow)
  }

  /// Writes the node's output. Pauses input while too much of the output is queued.
  private func drain() {
    // Earlier steps have left less than the threshold.
    largestStep = max(largestStep, node.outputCount - Self.drainThreshold)
    node.drainOutput { output.writeNow($0) }
    if output.isFull, output.count >= min(Self.queuedSteps.count * largestStep, Self.queuedSteps.bytes) {
      input?.pause()
    }
  }

  private func resume() {
    input?.resume()
    scheduleFlush()
  }

  /// Sets the loop's timer to the node's next deadline, or to none while input is paused: without a reader
  /// of its output, the node would queue retransmissions without bound.
  private func setTimer() {
    let isStopped = isFinishing || input?.isPaused == true
    let deadline = isStopped ? nil : node.nextDeadline
    guard deadline != timer?.deadline else { return }
    if let timer { loop.cancel(timer.id) }
    timer = deadline.map { (loop.schedule(at: $0) { self.fireTimers() }, $0) }
  }
}

// MARK: - The end

extension NodeDriver {
  /// Ends input and timers. Stops the loop once all output and then the log have been written.
  private func finish() {
    guard !isFinishing else { return }
    isFinishing = true
    input?.close()
    scheduleFlush()
    // After the flush of this turn, which queues the node's last output.
    loop.atEndOfTurn { [self, wasInterrupted] in
      // Only a stop that began with a signal has waited for confirmations.
      if wasInterrupted { checkForDataLoss() }
      output.whenEmpty {
        // The slow reader of a pipeline must get all output, so without a signal only the log has a deadline.
        self.setStopDeadline()
        self.log.whenEmpty { self.loop.stop() }
      }
    }
  }

  private func checkForDataLoss() {
    guard !hasCheckedForDataLoss else { return }
    hasCheckedForDataLoss = true
    if node.reportDataLoss() { hasFailed = true }
    log.write(node.takeLog())
  }

  /// Bounds the rest of the stop. An earlier deadline stays in force.
  private func setStopDeadline() {
    loop.schedule(after: Node.stopTimeout) { self.finishNow() }
  }

  /// Stops the loop after this turn, in which the disk is synced and the streams get what they take without blocking.
  private func finishNow() {
    finish()
    if output.count > 0 {
      node.log(.warning, "drops unread output", ["bytes": "\(output.count)"])
      // It may include the data that the node handed over at the end of its input.
      loop.atEndOfTurn { self.checkForDataLoss() }
    }
    scheduleFlush()
    loop.stop()
  }

  private func interrupt() {
    guard !wasInterrupted else { return finishNow() }
    wasInterrupted = true
    setStopDeadline()
    stop()
  }

  private func stop() {
    if !isFinishing { node.stop(at: loop.now, awaitsAnswers: wasInterrupted) }
    scheduleFlush()
  }

  private func outputFailed(_ error: Errno) {
    // A reader that closes its end needs no more output.
    if error != .brokenPipe {
      hasFailed = true
      node.log(.error, "cannot write standard output", ["reason": "\(error)"])
      // Needed if the driver is finishing already: then `finish()` flushes nothing.
      scheduleFlush()
    }
    finish()
  }
}

extension String {
  /// The path with a node's name for each ``Daemon/Options/nodeWord``.
  fileprivate func naming(_ node: String) -> String {
    var (path, rest) = ("", self[...])
    while let next = rest.first {
      if rest.hasPrefix(Daemon.Options.nodeWord) {
        path += node
        rest = rest.dropFirst(Daemon.Options.nodeWord.count)
      } else {
        path.append(next)
        rest = rest.dropFirst()
      }
    }
    return path
  }
}
