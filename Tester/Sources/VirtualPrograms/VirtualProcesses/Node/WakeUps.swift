import CEddyVirtualProcess
import EddyTiming
import EddyVirtualKernel

/// Wakes the blocked threads of a node after other threads have run.
///
/// The model does not see every call that makes a descriptor ready or releases a lock. So blocked calls are checked again
/// after a batch of turns. Checking after every turn would be slow, because threads that wake each other have many turns.
final class WakeUps {
  /// The number of turns after which blocked calls are checked even though threads are still runnable.
  private static let turnsPerBatch = 32
  /// The interval at which calls are retried although no simulated thread has run. A process of the host may hold a lock.
  private static let retryInterval = Duration.milliseconds(50)

  /// After this many writes, only one in as many is checked at once.
  private static let checkedWrites: Int = 64

  private let kernel: Kernel
  private let scheduler: Scheduler
  private let table: ProcessTable
  private let output: OutputCollector

  /// The number of turns since the last check.
  private(set) var turnCount = 0
  /// Whether the node has done something that nodes with shared files may wait for.
  var hasNewsForPeers = false
  /// Whether a thread has made progress, or has sent a signal, since the last check.
  private var hasRun = false
  var hasSignalled = false
  private var writeCount: Int = 0
  private var hasUncheckedWrite: Bool = false
  /// The threads that sleep in Linux until the other end of a FIFO is opened.
  var fifoOpeners: [VirtualThread] = []
  private(set) var nextRetry: Instant?

  init(_ kernel: Kernel, _ scheduler: Scheduler, _ table: ProcessTable, _ output: OutputCollector) {
    self.kernel = kernel
    self.scheduler = scheduler
    self.table = table
    self.output = output
  }

  func reset() {
    turnCount = 0
    hasRun = false
    hasSignalled = false
    hasNewsForPeers = true
    fifoOpeners = []
    nextRetry = nil
  }

  func countTurn(mayRun: Bool) {
    turnCount += 1
    if turnCount == Self.turnsPerBatch { check(mayRun: mayRun) }
  }

  /// Requests a check because processes were killed, which releases their locks and closes their descriptors.
  func noteKill() {
    turnCount += 1
    noteProgress()
  }

  func noteProgress() {
    hasRun = true
    hasNewsForPeers = true
  }

  /// Notes a write whose reader should be able to overtake the writer's next call.
  func noteWrite() {
    guard table.processes.count > 1 || table.processes.first?.threads.count != 1 else { return }
    writeCount += 1
    hasUncheckedWrite = writeCount <= Self.checkedWrites || writeCount.isMultiple(of: Self.checkedWrites)
  }

  func checkAfterWrite() {
    guard hasUncheckedWrite else { return }
    hasUncheckedWrite = false
    checkDescriptors()
  }

  /// Resumes the threads that wait for something that another node may have done through a shared file.
  func checkAfterPeer() {
    checkDescriptors()
    kernel.retryBlockedCalls(isUnprompted: false)
    kernel.wakeAbandonedFutexes()
    _ = wakeFIFOOpeners()
  }

  /// Resumes the threads that wait for something that the threads of the last turns may have done.
  func check(mayRun: Bool) {
    turnCount = 0
    guard mayRun, let streams = output.streams else { return }
    let hasInput = streams.unwrittenCount > 0
    streams.flush()
    if hasSignalled {
      hasSignalled = false
      for process in table.processes { kernel.deliverSignals(to: process) }
    }
    checkDescriptors(besides: hasInput || kernel.hasMovedData ? nil : scheduler.current)
    kernel.hasMovedData = false
    retryBlockedCalls()
  }

  /// - Parameter last: A thread that has polled its descriptors since the last change.
  func checkDescriptors(besides last: VirtualThread? = nil) {
    kernel.recheck(table.processes, besides: last)
  }

  private func retryBlockedCalls() {
    if hasRun { kernel.retryBlockedCalls(isUnprompted: false) }
    hasRun = false
    _ = wakeFIFOOpeners()
    if nextRetry == nil, kernel.hasRetryWaiters || !fifoOpeners.isEmpty {
      nextRetry = scheduler.now + Self.retryInterval
    }
  }

  func retryIfDue() {
    guard let due = nextRetry, due <= scheduler.now else { return }
    nextRetry = nil
    kernel.retryBlockedCalls(isUnprompted: true)
    retryBlockedCalls()
  }

  /// Resumes the threads whose FIFO has opened, or that a signal has interrupted. Returns whether there were any.
  func wakeFIFOOpeners() -> Bool {
    guard !fifoOpeners.isEmpty else { return false }
    let alive = fifoOpeners.filter { thread in thread.process.threads.contains { $0 === thread } }
    let woken = alive.filter { !eddy_thread_is_asleep($0.process.id, $0.id) }
    fifoOpeners = alive.filter { thread in !woken.contains { $0 === thread } }
    for thread in woken { scheduler.enqueue(thread) }
    return !woken.isEmpty
  }

  /// Resumes and reports the threads that stayed blocked past their deadlines. Returns whether there were any.
  func wakeOverdueThreads() -> Bool {
    var hasWoken = false
    for process in table.processes {
      while let thread = kernel.overdueThread(of: process), let call = thread.blocked?.call.number {
        kernel.didFindNondeterminism(
          "a thread stayed blocked in \(call) past its timeout, which is a bug in Eddy")
        kernel.timeOut(thread)
        hasWoken = true
      }
    }
    return hasWoken
  }
}
