import EddyTiming
import EddyVirtualKernel

/// Decides which thread of a node runs, and for how long.
///
/// **Design.** A thread runs for one *turn*: until it blocks, exits or has used up its time slice. A time slice is counted
/// in stops, never in real time. Stops count only while another thread is runnable, and file accesses do not count. So the
/// order of threads does not depend on the number of files that a program reads when it starts or loads a module.
///
/// **Invariant.** Between turns, each thread is in exactly one state: runnable, sleeping here, blocked in the kernel model,
/// waiting for a vfork child, or opening a FIFO. ``TracedNode`` checks this in tests.
final class Scheduler {
  /// What a thread does after a stop.
  enum Step {
    case runs
    /// The thread's turn is over.
    case waits
  }

  /// The number of file accesses in a turn that do not count against the time slice.
  private static let freeFileAccessLimit = 1_000

  /// The number of calls that a thread can make between two delays. A thread that makes few calls is rarely delayed.
  private static let callsPerBill = 64

  unowned var handler: (any SyscallHandler)!
  private(set) var now = Instant.zero
  /// How far ``now``, which all parts of the node go by, is behind the run's time.
  var lag = Duration.zero
  private var queue: RunQueue
  /// The runnable threads of a paused node. Nil while the node is not paused.
  private var paused: [VirtualThread]?
  /// The runnable threads of the processes that a signal has stopped.
  private var held: [VirtualThread] = []
  /// No thread gets a turn before this time.
  private var haltEnd: Instant = .zero
  private var wakeUps = TimerQueue<VirtualThread>()
  private var sleepers: [Int32: VirtualThread] = [:]
  /// The thread that runs, or that ran last.
  private(set) var current: VirtualThread?
  private var freeFileAccesses = 0
  var backoff = PreemptionBackoff()
  private var budget = CPUBudget()
  /// The call at which a thread last had to sleep because the node is busy.
  private var lastDelayedCall: SyscallNumber?

  init(_ order: RunQueue.Order, seed: UInt64) { queue = RunQueue(order, seed: seed) }

  var hasRunnableThreads: Bool { !queue.isEmpty }

  var isPaused: Bool { paused != nil }

  /// The time at which a thread can run next.
  var nextDeadline: Instant? { queue.isEmpty ? wakeUps.nextDeadline : max(now, haltEnd) }

  func isSleeping(_ thread: VirtualThread) -> Bool { sleepers[thread.id] === thread }

  func setTime(_ now: Instant) { self.now = now }

  /// Makes the threads runnable whose sleep has ended.
  func wakeSleepers() {
    while let thread = wakeUps.popDue(at: now)?.element {
      guard isSleeping(thread) else { continue }
      sleepers[thread.id] = nil
      enqueue(thread)
    }
  }

  // MARK: Threads

  func enqueue(_ thread: VirtualThread) {
    thread.isQueued = true
    if thread.process.isStopped { return held.append(thread) }
    if paused != nil { paused?.append(thread) } else { queue.add(thread) }
  }

  /// Ends the turn of the running thread, which stays runnable.
  func requeue(_ thread: VirtualThread, _ resumption: Resumption?) -> Step {
    thread.resumption = resumption
    enqueue(thread)
    return .waits
  }

  /// Like ``requeue(_:_:)``, but all other runnable threads run first, whatever their priorities.
  func yield(_ thread: VirtualThread, _ resumption: Resumption?) -> Step {
    queue.yielded(thread)
    return requeue(thread, resumption)
  }

  /// Ends the turn of the running thread, which sleeps. No signal interrupts this sleep.
  @discardableResult
  func sleep(_ thread: VirtualThread, _ resumption: Resumption?, for duration: Duration) -> Step {
    thread.resumption = resumption
    sleepers[thread.id] = thread
    wakeUps.insert(thread, at: now + duration)
    return .waits
  }

  /// Removes the threads of a process that has exited or called exec.
  func remove(_ process: VirtualProcess) {
    queue.remove(process)
    paused?.removeAll { $0.process === process }
    held.removeAll { $0.process === process }
    // The timers stay. A thread that was killed in fsync still wakes the node when the disk finishes that fsync.
    sleepers = sleepers.filter { $0.value.process !== process }
  }

  /// Takes the threads of a process that stops out of the queue.
  func hold(_ process: VirtualProcess) {
    for thread in queue.threads where thread.process === process { held.append(thread) }
    queue.remove(process)
  }

  /// Queues the runnable threads of a process that is no longer stopped.
  func release(_ process: VirtualProcess) {
    let threads = held.filter { $0.process === process }
    held.removeAll { $0.process === process }
    for thread in threads { enqueue(thread) }
  }

  /// Unlike a pause, this leaves no trace in the threads or in their order.
  func halt(for duration: Duration) { haltEnd = now + duration }

  func pause() { paused = (paused ?? []) + queue.removeAll() }

  func unpause() { for thread in paused.take() ?? [] { enqueue(thread) } }

  /// Forgets the last thread, whose process was killed.
  func forgetCurrent() { current = nil }

  /// Forgets the state of an incarnation whose processes have all been removed.
  func reset() {
    current = nil
    paused = nil
    haltEnd = .zero
    backoff = PreemptionBackoff()
    budget = CPUBudget()
  }

  // MARK: CPU time

  /// A system call that the node makes all the time. Nil if the node is not busy.
  var busyCall: SyscallNumber? { budget.isBusy(at: now) ? lastDelayedCall : nil }

  var slowdown: Int { budget.slowdown(at: now) }

  func charge(_ nanoseconds: Int) { budget.charge(nanoseconds, at: now) }

  /// Charges a call. Returns how long the thread must sleep before the call, if the node is busy.
  func charge(_ call: SyscallNumber, to thread: VirtualThread) -> Duration? {
    charge(call.traits.cost)
    thread.unbilledCallCount += 1
    guard thread.unbilledCallCount >= Self.callsPerBill else { return nil }
    thread.unbilledCallCount = 0
    guard let delay = budget.takeDelay(at: now) else { return nil }
    lastDelayedCall = call
    return delay
  }

  // MARK: Turns

  /// Returns whether a file access is exempt from the time slice. With a random order no access is exempt, because
  /// threads can race through files.
  func exemptFileAccess() -> Bool {
    guard queue.order == .fair, freeFileAccesses < Self.freeFileAccessLimit else { return false }
    freeFileAccesses += 1
    return true
  }

  /// Returns whether the running thread's turn ends at a lock, before its time slice does.
  func switchesAtLock() -> Bool { queue.switchesAtLock() }

  func switchesAfterWakeup(by thread: VirtualThread) -> Bool { queue.switchesAfterWakeup(by: thread) }

  /// Exempts a directory listing from the time slice.
  func exemptListing() { freeFileAccesses += 1 }

  /// Gives the next runnable thread a turn. Returns false if no thread is runnable.
  func runNextTurn() -> Bool {
    guard now >= haltEnd, let thread = queue.next() else { return false }
    thread.isQueued = false
    current = thread
    freeFileAccesses = 0
    charge(CPUBudget.threadSwitchCost)
    var quantum: Int?
    var stopsAlone = 0
    var step = handler.beginTurn(of: thread)
    while step == .runs, handler.mayRun, let stop = handler.nextStop(of: thread) {
      guard !queue.isEmpty else {
        stopsAlone += 1
        // The thread's output may make other threads runnable.
        if stopsAlone % RunQueue.defaultQuantum == 0 { handler.endTurn() }
        if handler.mayRun { step = handler.handle(stop, of: thread, isPreempted: false) }
        continue
      }
      let remaining = (quantum ?? queue.quantum()) - 1
      let isOutranked = queue.isOutranked(atStopOf: thread)
      let accessesBefore = freeFileAccesses
      step = handler.handle(stop, of: thread, isPreempted: remaining <= 0 || isOutranked)
      quantum = freeFileAccesses > accessesBefore ? remaining + 1 : remaining
    }
    handler.endTurn()
    return true
  }
}

/// What the scheduler needs to run a thread.
protocol SyscallHandler: AnyObject {
  /// False once the node has failed or its main program has exited.
  var mayRun: Bool { get }

  /// Continues a thread as its ``VirtualThread/resumption`` says.
  func beginTurn(of thread: VirtualThread) -> Scheduler.Step

  /// Waits for the next stop of a running thread that counts against its time slice. Nil if the turn is over.
  func nextStop(of thread: VirtualThread) -> Ptrace.Stop?

  /// - Parameter isPreempted: Whether other threads should run before this thread continues.
  func handle(_ stop: Ptrace.Stop, of thread: VirtualThread, isPreempted: Bool) -> Scheduler.Step

  func endTurn()
}
