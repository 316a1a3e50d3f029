import CEddyVirtualProcess
import EddyNetwork
import EddyRun
import EddyText
import EddyTiming
import EddyVirtualKernel

// Threads that run without system calls. A spin wait is ended deterministically (see eddy_spins.h). Anything else is preempted.

/// Watches a thread that runs without a stop. Times are nanoseconds of CPU time.
struct Computation {
  enum Action {
    case probe(steps: Int32)
    case preempt
  }

  /// The time that a thread computes for each step of a later probe, so that the probes cost little.
  private static let timePerStep = 40_000

  private let process: Int32
  private let firstUserTime: Int64
  private var start: Int
  private var memory: Int
  private var nextProbe = 0
  private var steps: Int32 = 32
  private var probeStart = 0

  init(of process: VirtualProcess, memory: Int) {
    self.process = process.id
    self.memory = memory
    firstUserTime = eddy_user_time(process.id)
    start = Int(eddy_processor_time(process.id))
  }

  mutating func check(memory current: Int, limit: Duration, mayProbe: Bool) -> Action? {
    let time = Int(eddy_processor_time(process))
    // A thread that touches its heap makes progress, and the memory limit ends that.
    if current > memory + (16 << 20) {
      memory = current
      start = time
    }
    if time - start > limit.nanoseconds { return .preempt }
    // Time in user mode proves that the thread has left its last intercepted call.
    guard mayProbe, time >= nextProbe, eddy_user_time(process) > firstUserTime else { return nil }
    probeStart = time
    return .probe(steps: steps)
  }

  /// The single steps do not count as the thread's computation. The probes start over after the longest one.
  mutating func noteFailedProbe() {
    let time = Int(eddy_processor_time(process))
    start += time - probeStart
    let wasLongest = steps == EDDY_LONGEST_SPIN
    steps = wasLongest ? 32 : 4 * steps
    nextProbe = time + Int(wasLongest ? 2 * EDDY_LONGEST_SPIN : steps) * Self.timePerStep
  }
}

extension StopHandler {
  enum ProbeResult {
    /// The thread's turn is over.
    case spins
    case computes
    case signal(Int32)
  }

  /// Single-steps a stopped thread, and ends its turn if it is in a spin wait.
  func probe(_ thread: VirtualThread, steps: Int32) -> ProbeResult {
    let result = eddy_spin_probe(thread.id, steps, thread.spinWait.totalCount)
    countRealTime(BusyWatch.stopTime * Int(5 + (result > 0 ? result : steps)))
    guard result > 0 else { return result == 0 ? .computes : .signal(-result) }
    if thread.spinWait.count == 0 { scheduler.charge(CPUBudget.spinCost) }
    let pause = thread.spinWait.countCycle(of: result, canYield: scheduler.hasRunnableThreads)
    if let delay = scheduler.charge(.sched_yield, to: thread) ?? table.delays?.pauseInSpinWait(
      at: scheduler.now) ?? pause
    {
      scheduler.sleep(thread, nil, for: delay)
    } else {
      _ = scheduler.yield(thread, nil)
    }
    return .spins
  }

  /// Checks at once whether a thread is still in its cycle, instead of waiting for a tick. Nil if it is not.
  func continueSpinWait(of thread: VirtualThread) -> Step? {
    guard let length = thread.spinWait.cycleLength.take() else { return nil }
    var result = probe(thread, steps: length)
    if case .computes = result {
      thread.spinWait.reset()
      // Two threads that take turns soon wait again.
      for _ in 0..<2 {
        if case .computes = result { result = probe(thread, steps: length + 16) }
      }
    }
    switch result {
    case .spins: return .waits
    case .computes: return nil
    case .signal(let signal): return handle(.signal(signal), of: thread, isPreempted: false)
    }
  }

  /// The CPU time after which a thread is preempted. Once a run is not reproducible, waiting longer gains nothing.
  var computationLimit: Duration {
    sharedHost.firstPreemption == nil
      ? setup.limits.computation : scheduler.backoff.computationLimit(at: scheduler.now)
  }

  func preempt(_ thread: VirtualThread) -> Ptrace.Stop? {
    if let other = Ptrace.stop(thread.id) { return other }
    scheduler.sleep(thread, nil, for: notePreemption(of: thread, in: function(of: thread)))
    return nil
  }

  /// Returns how long the thread sleeps: about as long as it has computed, unless it may only wait for a runnable thread.
  func notePreemption(of thread: VirtualThread, in function: @autoclosure () -> String) -> Duration {
    let place =
      sharedHost.firstPreemption
      ?? "\(node.name), \((scheduler.now - .zero).short) after the run began, in \(function())"
    sharedHost.firstPreemption = place
    kernel.didFindNondeterminism(
      "a thread was preempted because it ran for too long without a system call, first in \(place)")
    let mayWait = scheduler.hasRunnableThreads && !thread.spinWait.wasPreempted
    thread.spinWait.wasPreempted = true
    return scheduler.backoff.countComputation(at: scheduler.now, mayWait: mayWait)
  }

  /// A write that does not stop returns early if a probe interrupts it just as it fills its pipe.
  func checkForShortWrite(by thread: VirtualThread) {
    let registers = Ptrace.registers(of: thread.id)
    guard let call = Syscall(registers), call.number.isOutput, Int64(bitPattern: registers.rax) >= 4096,
      call.number == .writev || registers.rax < registers.rdx
    else { return }
    kernel.didFindNondeterminism(
      "Eddy interrupted a long write of \(node.name) while it looked for a spin wait")
  }

  func function(of thread: VirtualThread) -> String {
    var text = [UInt8](repeating: 0, count: 256)
    let address = UInt64(Ptrace.registers(of: thread.id).rip)
    guard eddy_describe_code(thread.process.id, address, &text, text.count) else { return "generated code" }
    return String(decoding: text.prefix { $0 != 0 }, as: UTF8.self)
  }
}
