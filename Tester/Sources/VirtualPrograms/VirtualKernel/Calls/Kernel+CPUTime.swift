// CPU time is fictitious, because real values would differ between runs. It passes while a process polls a clock.

/// `ITIMER_VIRTUAL` or `ITIMER_PROF`, in nanoseconds of CPU time.
struct CPUTimer {
  var deadline: Int
  let interval: Int
}

extension Kernel {
  /// The CPU time in nanoseconds. Each query adds its own unit, so that no duration is zero.
  func queryCPUTime(of process: VirtualProcess, step: Int = 1_000) -> Int {
    meet(.cpuTime)
    spendCPUTime(step, in: process)
    return process.cpuTime
  }

  func spendCPUTime(_ nanoseconds: Int, in process: VirtualProcess) {
    process.cpuTime += nanoseconds
    for signal in [SIGVTALRM, SIGPROF] {
      guard let timer = process.cpuTimers[signal], timer.deadline <= process.cpuTime else { continue }
      process.cpuTimers[signal] =
        timer.interval == 0
        ? nil : CPUTimer(deadline: process.cpuTime + timer.interval, interval: timer.interval)
      host.send(TimerSignal(number: signal), to: process)
      didSignal()
    }
  }
}
