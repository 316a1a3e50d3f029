import EddyEventLoop
import EddyHistory
package import EddyProcess
import EddyTiming
import EddyVirtualProcesses

/// Work that runs in a child process, and reports in lines of JSON.
package struct Job {
  /// What a job may use of the machine.
  package struct Bounds {
    /// The seconds of CPU time, and of time in which all its processes sleep, for each run of its nodes: see ``RunStage``.
    package var time = 300.0
    /// In bytes.
    package var memory = 4_000_000_000
    package var processes = 500
    /// In bytes, for the files of its nodes: see ``JobFiles``.
    package var disk = 1_000_000_000
    /// The variables that it gets instead of this process's. Nil removes one.
    package var variables: [String: String?] = [:]

    package init() {}
  }

  /// A bound that a job has exceeded, with its value.
  package enum Excess: Equatable, Sendable {
    case time(Double)
    case processes(Int)
    case memory(Int)
    /// The memory of the job's own process, which holds the messages of a run.
    case output
    case disk(Int)

    package var sentence: String {
      let start = "The run was stopped because its nodes"
      return switch self {
      case .time(let seconds): "The run was stopped after \(seconds.shortest) s."
      case .processes(let count): "\(start) had more than \(count) processes."
      case .memory(let bytes): "\(start) used more than \(bytes / 1_000_000) MB of memory."
      case .output: "\(start) printed more than Eddy can keep in memory."
      case .disk(let bytes): "\(start) used more than \((Double(bytes) / 1e6).shortest) MB of disk space."
      }
    }
  }

  package struct End: Sendable {
    package var exit = ChildProcess.Exit.unknown
    /// Whether it was made to end.
    var wasStopped = false
    /// Nil if the job stayed within its bounds.
    package var excess: Excess?
    /// What was known of its run before it was repeated; nil if it was not.
    package var finding: RunStage.Finding?
    /// What it printed for people.
    package var lines: [String] = []
    package var duration = Duration.zero
    /// See ``RunStage/notStarted``.
    var hasFailedAtStart = false
    /// The nodes that took the last slices of real time.
    var busyNodes: [RunStage.BusyNode] = []

    /// The bound that it has exceeded, and the node that has caused a timeout.
    var excessExplanation: String? {
      guard let sentence = excess?.sentence else { return nil }
      func share(_ node: RunStage.BusyNode) -> Int { busyNodes.count(where: { $0.name == node.name }) }
      let largest: Int? = busyNodes.map(share).max()
      guard isTimedOut, let node = busyNodes.last(where: { share($0) == largest }) else { return sentence }
      let start = "\(sentence) The busiest node was \(node.name)"
      guard let message = node.lastMessage else { return "\(start), which had read no message." }
      return "\(start). The last message that it read: \(message.shortened(to: 300))"
    }

    /// Whether it was stopped for a reason that says nothing about its nodes.
    package var wasCanceled: Bool { wasStopped && excess == nil }

    package var isTimedOut: Bool { if case .time? = excess { true } else { false } }
  }

  /// What a fork does with the arguments of `eddy simulate` or `eddy test`. Returns its exit code.
  package typealias TestRunner = (_ arguments: [String]) -> Int32

  enum Work {
    /// A test that a fork of this process runs.
    case test([String], run: TestRunner)
    /// The path and the arguments of another program, whose output is only text.
    case program(String, [String])
    /// Seeds that a fork of this process runs.
    case batch(SeedSweep.Batch, run: (SeedSweep.Batch) -> Int32)

    var reports: Bool { if case .program = self { false } else { true } }
  }

  let work: Work
  /// With bounds, standard error is kept in ``End/lines`` instead of shown.
  var bounds: Bounds?
  /// Asked whenever another job ends. A job that is no longer needed is stopped.
  package var isNeeded: () -> Bool
  var reported: (JobMessage) -> Void
  var ended: (End) -> Void

  init(
    _ work: Work, bounds: Bounds? = nil, isNeeded: @escaping () -> Bool = { true },
    reported: @escaping (JobMessage) -> Void, ended: @escaping (End) -> Void
  ) {
    self.work = work
    self.bounds = bounds
    self.isNeeded = isNeeded
    self.reported = reported
    self.ended = ended
  }
}

extension Job {
  /// Sends a message to the process whose job this process is. That process masks what it shows.
  package static func send(_ message: JobMessage) {
    try? Descriptor(duplicating: 1).writeAll(message.json + "\n")
  }
}

/// The process of a job.
final class RunningJob {
  /// The time between two looks at what it uses.
  private static let interval = Duration.milliseconds(100)
  /// The time that it has to end its nodes, and that its descendants have to close its output.
  private static let grace = Duration.seconds(5)
  /// The bytes of memory that its own process may use, however low the bound for its nodes is.
  private static let ownMemoryLimit = 2_000_000_000
  /// The most lines in ``Job/End/lines``.
  private static let lineLimit = 1_000
  /// The most entries in ``Job/End/busyNodes``.
  private static let busyLimit = 15

  private unowned let loop: EventLoop
  private let job: Job
  private let child: ChildProcess
  private let start = System.monotonicNow
  /// The time that counts for its bound; nil while no nodes run.
  private var usedTime: Duration? = .zero
  /// When its processes were last looked at, and their CPU time then.
  private var lastLook: (time: Instant, cpuTime: Duration) = (System.monotonicNow, .zero)
  private var end = Job.End()
  private var files = JobFiles()
  private var nextMeasurement = System.monotonicNow
  /// Nil once all is read.
  private var output: LineInput?
  private var timer: TimerID?
  private var then: (() -> Void)?

  /// - Parameter then: Called after ``Job/ended``.
  init(_ job: Job, on loop: EventLoop, then: @escaping () -> Void) throws(Errno) {
    (self.loop, self.job, self.then) = (loop, job, then)
    let pipe = try Pipe()
    child = try Self.start(job, output: pipe.writeEnd)
    output = try LineInput(pipe.readEnd, on: loop) { self.take($0) }
    try child.onExit(on: loop) { _ in
      if self.output == nil { self.finish() } else { self.after(Self.grace, self.finish) }
    }
    if let bounds = job.bounds { watch(bounds) }
  }

  private static func start(_ job: Job, output: borrowing Descriptor) throws(Errno) -> ChildProcess {
    let input = try FileSystem.open("/dev/null", for: .read)
    let errors = try Descriptor(duplicating: job.bounds == nil ? 2 : output.number)
    let body: () -> Int32
    switch job.work {
    case .test(let arguments, let run): body = { run(arguments) }
    case .batch(let batch, let run): body = { run(batch) }
    case .program(let path, let arguments):
      let launch = Launch(path, arguments, variables: job.bounds?.variables ?? [:])
      return try ChildProcess(launch, standardInput: input, standardOutput: output, standardError: errors)
    }
    return try ChildProcess(standardInput: input, standardOutput: output, standardError: errors) {
      do { try job.bounds.map(enter) } catch {
        System.writeToStandardError("error: cannot set the variables of the job: \(error)\n")
        return 255
      }
      return body()
    }
  }

  /// Gives the fork of a job its variables, and makes it report the nodes that take its time.
  private static func enter(_ bounds: Job.Bounds) throws {
    for (name, value) in bounds.variables.sorted(by: { $0.key < $1.key }) {
      if let value { try System.setVariable(name, to: value) } else { System.removeVariable(name) }
    }
    BusyWatch.observer = { node, message in
      Job.send(.stage(.busy(RunStage.BusyNode(name: node, lastMessage: message))))
    }
  }

  /// Ends it, and its nodes. A job with bounds may store its run first.
  func stop() {
    guard child.exit == nil else { return }
    end.wasStopped = true
    guard job.bounds != nil else { return child.signalGroup(.kill) }
    child.signal(.terminate)
    after(Self.grace) { self.child.signalGroup(.kill) }
  }

  func stopIfUnneeded() { if !end.wasStopped, !job.isNeeded() { stop() } }

  private func take(_ event: LineInput.Event) {
    switch event {
    case .line(let bytes):
      // What it quotes of a node is indented.
      if job.work.reports, bytes.first == UInt8(ascii: "{"), let fields = JSONFields(bytes) {
        return take(fields)
      }
      if job.bounds != nil, end.lines.count < Self.lineLimit {
        end.lines.append(String(decoding: bytes, as: UTF8.self))
      }
    case .overlong: break
    case .end:
      output = nil
      if child.exit != nil { finish() }
    }
  }

  private func take(_ fields: JSONFields) {
    guard let message = JobMessage(fields) else { return }
    switch message {
    case .stage(.nodesStarted): usedTime = .zero
    case .stage(.nodesEnded): usedTime = nil
    case .stage(.repeating(let finding)): end.finding = finding
    case .stage(.notStarted): end.hasFailedAtStart = true
    case .stage(.busy(let node)):
      end.busyNodes.append(node)
      if end.busyNodes.count > Self.busyLimit { end.busyNodes.removeFirst() }
    default: job.reported(message)
    }
  }

  private func finish() {
    if let timer = timer.take() { loop.cancel(timer) }
    output.take()?.close()
    (end.exit, end.duration) = (child.exit ?? .unknown, System.monotonicNow - start)
    job.ended(end)
    then.take()?()
  }

  /// Replaces the timer.
  private func after(_ delay: Duration, _ action: @escaping () -> Void) {
    if let timer { loop.cancel(timer) }
    timer = loop.schedule(after: delay, action)
  }

  private func watch(_ bounds: Job.Bounds) {
    after(Self.interval) { [self] in
      end.excess = excess(over: bounds)
      if end.excess == nil { watch(bounds) } else { stop() }
    }
  }

  /// The wait for a CPU is nearly free, so that a busy machine stops no job. It is not quite free, because the CPU time of an
  /// orphan is lost when it ends.
  private func charge(_ tree: ProcessTree) {
    let now: Instant = System.monotonicNow
    let elapsed: Duration = now - lastLook.time
    let used: Duration = max(tree.cpuTime - lastLook.cpuTime, tree.isAsleep ? elapsed : elapsed / 50)
    usedTime = usedTime.map { $0 + used }
    lastLook = (now, tree.cpuTime)
  }

  private func excess(over bounds: Job.Bounds) -> Job.Excess? {
    guard let tree = try? ProcessTree(below: child.id) else { return nil }
    charge(tree)
    if let usedTime, usedTime > .nanoseconds(Int(bounds.time * 1e9)) { return .time(bounds.time) }
    if tree.count > bounds.processes { return .processes(bounds.processes) }
    if tree.residentMemory > bounds.memory { return .memory(bounds.memory) }
    if usedTime != nil, System.residentMemory(of: child.id) > max(bounds.memory, Self.ownMemoryLimit) {
      return .output
    }
    let now = System.monotonicNow
    guard now >= nextMeasurement else { return nil }
    let size = files.measure(job: child.id, nodes: tree.ids)
    // A job with many files must leave time to watch the other jobs.
    nextMeasurement = now + (System.monotonicNow - now) * 5
    return size > bounds.disk ? .disk(bounds.disk) : nil
  }
}
