import CEddySteps
import EddyNode
import EddyRecords
package import EddyTiming

/// Watches the code of nodes that are objects of this process, for what virtual time cannot see.
///
/// - A step that does not end is named on standard error after three seconds of real time.
/// - A `Task { … }` would run on another thread at any time. It is run right after the step that starts it, and is refused the
///   node as it is in a daemon, so that the same seed shows the same mistake.
/// - What a node prints can be taken as its log.
package final class StepWatch {
  /// When a step that does not end is given up.
  package struct Limit {
    /// In real time.
    var seconds: Int
    /// Set to 1 before the process ends by SIGABRT.
    var isExceeded: UnsafeMutablePointer<Int64>

    package init(seconds: Int, isExceeded: UnsafeMutablePointer<Int64>) {
      self.seconds = seconds
      self.isExceeded = isExceeded
    }
  }

  /// The seconds after which a step is named.
  private static let patience = 3
  /// The number of times that tasks may start others after one step. The rest are left to their threads.
  private static let roundLimit = 100
  /// The bytes that are kept of what one step prints.
  private static let printLimit = 1 << 20

  // The watching thread reads these, which do not change.
  private let seed: UInt64
  let names: [String]
  private let phases: [String]
  private let limit: Limit?

  @exclusivity(unchecked) private var steps: UnsafeMutablePointer<eddy_steps>!
  /// What the current step has handed to other threads.
  @exclusivity(unchecked) private var jobs: [UnownedJob] = []
  /// What was printed and not taken.
  @exclusivity(unchecked) private var printed: [UInt8] = []
  /// The nodes that have started tasks on other threads.
  private var nodesWithThreads: Set<Int> = []

  /// - Parameters:
  ///   - names: The nodes' names.
  ///   - phases: The names of the phases of a run, by their numbers.
  ///   - limit: Nil to let a step go on for ever.
  package init(seed: UInt64, names: [String], phases: [String] = [], limit: Limit? = nil) {
    (self.seed, self.names, self.phases, self.limit) = (seed, names, phases, limit)
    steps = eddy_steps_open(
      eddy_step_events(
        owner: Unmanaged.passUnretained(self).toOpaque(),
        stuck: { owner, place, seconds in withWatch(owner) { $0.isGivenUp(at: place, after: Int(seconds)) } },
        enqueued: { owner, job in withWatch(owner) { $0.jobs.append(unsafeBitCast(job, to: UnownedJob.self)) }
        },
        printed: { owner, bytes, count in
          withWatch(owner) { $0.keep(UnsafeRawBufferPointer(start: bytes, count: count)) }
        }))
  }

  deinit { eddy_steps_close(steps) }

  /// From now on, what nodes of this process print is their log. For a program in which one thread prints.
  package static func captureOutput() { eddy_steps_capture_output() }

  /// Writes a line on standard error.
  static func say(_ line: String) { eddy_steps_say(line + "\n") }

  /// Runs code of a node.
  @inline(__always)
  func step(of node: Node, _ index: Int, at now: Instant, _ body: () -> Void) {
    node.thread = NodeThread(current: eddy_steps_thread)
    eddy_steps_enter(steps, Int32(index), Int64(now.nanoseconds))
    body()
    if !jobs.isEmpty { runJobs(of: node, index) }
    eddy_steps_leave(steps)
    if !jobs.isEmpty { releaseJobs() }
  }

  /// Notes that a run goes on to its next event, in the phase with this number; nil if the run is over.
  package func advance(inPhase phase: Int?, at now: Instant) {
    eddy_steps_advance(steps, Int32(phase ?? -1), Int64(now.nanoseconds))
  }

  /// Removes and returns the lines that were printed.
  func takePrinted() -> [String] {
    guard !printed.isEmpty else { return [] }
    defer { printed = [] }
    return printed.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
  }

  /// A sentence on a node's work outside of virtual time, which may be why it has not answered; nil if there is none.
  func hint(on node: Node?, _ index: Int) -> String? {
    if nodesWithThreads.contains(index) {
      return
        """
        \(names[index]) has started a task on another thread, which runs outside of virtual time. Use \
        `node.task` instead.
        """
    }
    guard let count = node?.tasks?.waitingElsewhere, count > 0 else { return nil }
    return """
      \(names[index]) has \(count.counted("task")) waiting for something other than the node. Real clocks \
      and other threads run outside of virtual time. Use `node.sleep(for:)` and `node.call` instead.
      """
  }

  private func keep(_ bytes: UnsafeRawBufferPointer) {
    printed += bytes.prefix(Self.printLimit - printed.count)
  }

  private func runJobs(of node: Node, _ index: Int) {
    nodesWithThreads.insert(index)
    let thread = node.thread
    node.thread = .nobody
    for _ in 0..<Self.roundLimit where !jobs.isEmpty {
      for job in takeJobs() { job.runSynchronously(on: globalConcurrentExecutor.asUnownedTaskExecutor()) }
    }
    node.thread = thread
  }

  private func releaseJobs() { for job in takeJobs() { globalConcurrentExecutor.enqueue(job) } }

  private func takeJobs() -> [UnownedJob] { exchange(&jobs, with: []) }

  /// Called on the watching thread.
  private func isGivenUp(at place: eddy_place, after seconds: Int) -> Bool {
    if seconds == min(Self.patience, limit?.seconds ?? .max) {
      let code = place.node < 0 ? "the code of the workload" : "the code of \(names[Int(place.node)])"
      let number: Int = Int(place.phase)
      let phase: String = phases.indices.contains(number) ? ", in the phase \"\(phases[number])\"" : ""
      Self.say(
        """
        Seed \(seed): \(code) has not returned for \(seconds) s of real time, at \
        \(Instant(nanoseconds: Int(place.time)).seconds) of virtual time\(phase). Check for an infinite \
        loop or a blocking call.
        """
      )
    }
    // The signal is sent every second, because the runtime may print a backtrace for the first and resume the thread.
    guard let limit, seconds >= limit.seconds else { return false }
    limit.isExceeded.pointee = 1
    return true
  }
}

private func withWatch<Result>(_ owner: UnsafeMutableRawPointer, _ body: (StepWatch) -> Result) -> Result {
  Unmanaged<StepWatch>.fromOpaque(owner)._withUnsafeGuaranteedRef(body)
}
