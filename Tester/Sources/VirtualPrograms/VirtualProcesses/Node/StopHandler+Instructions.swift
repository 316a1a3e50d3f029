import CEddyVirtualProcess
import EddyProcess
import EddyTiming
import EddyVirtualKernel

// The instructions rdtsc, rdtscp and cpuid would show the host. In a traced program they raise SIGSEGV, and are emulated.

extension StopHandler {
  /// Answers a trapped `cpuid`, and returns true. Only some machines can trap it, so the models must not see the stop.
  func answersCPUID(at stop: Ptrace.Stop, of thread: VirtualThread) -> Bool {
    guard case .signal(let signal) = stop, signal == Ptrace.segmentationFault else { return false }
    var registers = Ptrace.registers(of: thread.id)
    guard eddy_instruction_at(thread.process.id, registers.rip) == EDDY_INSTRUCTION_CPUID else {
      return false
    }
    eddy_answer_cpuid(&registers)
    registers.rip += 2
    _ = eddy_trace_set_registers(thread.id, &registers)
    restoreAction(for: signal, of: thread)
    Ptrace.resume(thread.id)
    return true
  }

  /// Passes a signal on to a thread, unless a read of the time stamp counter has raised it.
  func deliver(_ signal: Int32, to thread: VirtualThread) -> Step {
    guard signal == Ptrace.segmentationFault else { return pass(signal, to: thread) }
    var registers = Ptrace.registers(of: thread.id)
    let instruction = eddy_instruction_at(thread.process.id, registers.rip)
    let delay: Duration?
    switch instruction {
    case EDDY_INSTRUCTION_RDTSC, EDDY_INSTRUCTION_RDTSC_SHIFT, EDDY_INSTRUCTION_RDTSCP:
      let reading = kernel.readTimeStampCounter(by: thread)
      let counter = UInt64(reading.value)
      delay = reading.delay
      registers.rax = counter & 0xFFFF_FFFF
      registers.rdx = counter >> 32
      if instruction == EDDY_INSTRUCTION_RDTSCP { registers.rcx = 0 }
    default: return pass(signal, to: thread)
    }
    if instruction == EDDY_INSTRUCTION_RDTSC_SHIFT {
      redirectCounterIfFrequent(at: UInt64(registers.rip), thread)
      // No thread may stop between two instructions that a jump can replace.
      registers.rdx <<= 32
      registers.rip += 4
    }
    registers.rip += instruction == EDDY_INSTRUCTION_RDTSCP ? 3 : 2
    _ = eddy_trace_set_registers(thread.id, &registers)
    restoreAction(for: signal, of: thread)
    return delay.map { scheduler.sleep(thread, nil, for: $0) } ?? run(thread)
  }

  private func redirectCounterIfFrequent(at site: UInt64, _ thread: VirtualThread) {
    thread.process.counterFaultCount += 1
    guard thread.process.hasClockPage, thread.process.counterFaultCount.isMultiple(of: 200) else { return }
    eddy_trace_redirect_counter(thread.id, site)
  }

  private func pass(_ signal: Int32, to thread: VirtualThread) -> Step {
    if breaks(atSignal: signal, to: thread) { return .waits }
    watchForCrash(signal, of: thread)
    guard kernel.isStopped(thread, by: signal) else { return run(thread, signal: signal) }
    stopProcess(of: thread, by: signal)
    return scheduler.requeue(thread, nil)
  }

  /// Linux resets the action of a signal if an instruction raises it while the thread blocks or ignores it.
  func restoreAction(for signal: Int32, of thread: VirtualThread) {
    guard var action = thread.process.faultActions[signal], !action.isDefault else { return }
    let sets: SignalSets = host.signals(of: thread)
    guard (sets.caught | sets.ignored) & SignalSets.bit(signal) == 0 else { return }
    _ = eddy_trace_restore_fault_action(thread.id, signal, &action)
  }

  /// Makes `cpuid` deny `rdrand` and `rdseed`, so that the program uses getrandom(2) instead.
  ///
  /// The C library has queried the CPU before it calls set_tid_address(2). Its many queries would be slow to emulate, and it
  /// does not use the two instructions.
  func hideRandomInstructions(from thread: VirtualThread) {
    if thread.process.hasClockPage, eddy_trace_refuse_cpuid(thread.id) == 0 { return }
    guard eddy_program_asks_processor(thread.process.id), !eddy_replace_random_device(thread.process.id)
    else { return }
    kernel.didFindNondeterminism(
      "std::random_device may read random numbers from the CPU, which Eddy cannot prevent on this machine")
  }
}
