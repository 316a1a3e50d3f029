import EddyEventLoop
import EddyNetwork
import EddyProcess
import EddyProcessCluster
import EddyRun
import EddyRunner
import EddyStore
import EddyTiming

/// A run of `eddy test` with its processes and its console output.
final class TestSession {
  /// The interval between updates of the progress line.
  private static let progressInterval = Duration.milliseconds(200)
  /// The number of updates per plain line with `--verbose` and no terminal: one line every five seconds.
  private static let ticksPerPlainLine = 25

  private let loop: EventLoop
  private let cluster: ProcessCluster
  private let directory: RunDirectory
  private let observer: any TestObserver
  private let logs: LogOptions
  private let packets: PacketLog
  private let messages: MessageWriter
  private let history: HistoryWriter
  /// Nil unless operations are shown.
  private var operations: OperationLog?
  private var progress = ProgressReport()
  private var ticks = 0
  private var printedPhase = ""
  private var signals: SourceID?
  private var interruption: Signal?

  init(
    _ run: TestRun, program: Program, directory: RunDirectory, messages: MessageWriter,
    history: HistoryWriter, observer: any TestObserver, logs: LogOptions, givesHosts: Bool,
    variables: [String: String]
  ) throws(Errno) {
    loop = try EventLoop()
    self.directory = directory
    self.observer = observer
    self.logs = logs
    operations = logs.operations ? OperationLog() : nil
    packets = PacketLog(logsSent: logs.sentMessages, logsReceived: logs.receivedMessages)
    self.messages = messages
    self.history = history
    run.streamMessages(keepsRecentEvents: packets.isOn)
    cluster = ProcessCluster(
      run, program: program, logDirectory: directory.nodeLogs, dataDirectory: directory.nodeData, on: loop,
      onLogLine: logs.standardError
        ? { node, line in observer.print("\(node): \(String(decoding: line, as: UTF8.self))") } : nil)
    cluster.givesHosts = givesHosts
    cluster.givenVariables = variables
    Confinement.ofThisProcess?.confine(cluster)
  }

  /// Runs to the end. No process of a node is left.
  func run() throws(Errno) -> RunConclusion.Ending {
    System.raiseDescriptorLimit()  // Each node takes three.
    signals = try loop.onSignals([.interrupt, .terminate, .hangUp]) { [unowned self] in interrupt($0) }
    loop.schedule(every: Self.progressInterval) { [unowned self] in
      // Whatever ends this process, the files lack no more than this interval.
      messages.flush()
      history.flush()
      showProgress()
    }
    cluster.onProgress = { [unowned self] in
      messages.append(newRecordsOf: cluster.run)
      history.append(newEntriesOf: cluster.run)
      if packets.isOn { packets.print(cluster.run.takeRecentEvents(), on: observer) }
      operations?.update(cluster.run.history, on: observer)
      if cluster.run.phase.name != printedPhase { showProgress() }
    }
    cluster.onEnd = { [unowned self] in loop.stop() }
    cluster.begin()
    try loop.run()
    maskFiles()
    observer.clear()
    if let remark = cluster.remark { observer.print(remark) }
    if let interruption { return .interrupted(interruption) }
    return cluster.failure.map { .aborted(reason: $0.description) } ?? .finished
  }

  /// The nodes have written these files themselves.
  private func maskFiles() {
    func files(below path: String) -> [String] {
      FileSystem.files(below: path, limit: .max) { _, _ in false }.files.map(\.path).filter {
        FileStatus($0)?.isRegular == true
      }
    }
    for path in files(below: directory.nodeLogs) { MaskedFile.mask(log: path) }
    for path in files(below: directory.nodeData) { MaskedFile.mask(data: path) }
  }

  private func interrupt(_ signal: Signal) {
    // From now on signals have their default effect: a second one also ends the analysis.
    signals.map(loop.remove)
    interruption = signal
    cluster.killAll()
    loop.stop()
  }

  private func showProgress() {
    guard !logs.quiet else { return }
    progress.update(cluster.run, unread: cluster.unreadCount, now: loop.now)
    ticks += 1
    let isPlainLineDue = progress.phase != printedPhase || ticks % Self.ticksPerPlainLine == 0
    printedPhase = progress.phase
    if observer.isTerminal {
      observer.show(progress.text(fitting: observer.width))
    } else if isPlainLineDue {
      observer.progress(progress.text(), isVerbose: logs.verbose)
    }
  }
}
