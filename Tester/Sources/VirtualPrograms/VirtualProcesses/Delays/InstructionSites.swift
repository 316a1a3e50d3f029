import CEddyVirtualProcess
import EddyTiming
import EddyVirtualKernel
import EddyWire

/// The sites in the machine code of a node's programs, at which breakpoints stop its threads.
final class InstructionSites {
  /// How a thread goes on from a breakpoint.
  enum Action {
    case run
    /// The address is that of the instruction in the ELF file.
    case sleep(ThreadDelays.Delay, address: UInt64)
    /// The thread has stopped at a signal for the program.
    case deliver(Int32)
    /// The breakpoint cannot be removed, so the thread cannot pass it.
    case stuck
  }

  private unowned let delays: ThreadDelays
  private var salts: SeededGenerator
  /// By the ID of the process. A child of vfork(2) shares the table of its parent.
  private var tables: [Int32: BreakpointTable] = [:]
  /// By their prefixes: the executables that have got breakpoints, and those that have started a thread.
  private var armedPrograms: Set<UInt64> = []
  private var threadedPrograms: Set<UInt64> = []

  private var selection: SiteSelection { delays.selection }

  init(of delays: ThreadDelays, seed: UInt64) {
    self.delays = delays
    salts = SeededGenerator(seed: seed, stream: .threadDelays)
  }

  // MARK: Processes

  func didExecute(_ process: VirtualProcess) {
    forget(process)
    let executable: SiteSelection.Executable = selection.executable(of: process)
    if executable.expectsThreads { addTable(to: process, executable) }
  }

  func didFork(_ child: VirtualProcess, from parent: VirtualProcess) {
    guard let table = tables[parent.id] else { return }
    delays.budget.countProcess(isNewProgram: false)
    tables[child.id] = child.addressSpace == parent.addressSpace ? table : table.copy(salt: salts.next())
  }

  /// - Parameter hasPythonSites: Whether the process is an interpreter that gets sites in another way.
  func willAddSecondThread(to process: VirtualProcess, hasPythonSites: Bool) {
    let executable: SiteSelection.Executable =
      tables[process.id]?.executable ?? selection.executable(of: process)
    if tables[process.id] == nil { addTable(to: process, executable) }
    tables[process.id]?.armWaiting(in: process, &delays.budget)
    if !hasPythonSites, threadedPrograms.insert(executable.prefix).inserted {
      reportCoverage(of: process, named: executable.name)
    }
  }

  func forget(_ process: VirtualProcess) { tables[process.id] = nil }

  private func addTable(to process: VirtualProcess, _ executable: SiteSelection.Executable) {
    let sample: [eddy_site] = selection.sample(of: executable, in: process)
    guard !sample.isEmpty else { return }
    delays.budget.countProcess(isNewProgram: armedPrograms.insert(executable.prefix).inserted)
    let table = BreakpointTable(
      executable, bias: eddy_sites_load_bias(process.id), salt: salts.next(), selection)
    tables[process.id] = table
    table.add(sample, in: process)
    table.armWaiting(in: process, &delays.budget)
  }

  private func reportCoverage(of process: VirtualProcess, named name: String) {
    let runtime: String? = eddy_sites_runtime(process.id).map { String(cString: $0) }
    delays.report(NodeEvent(.threadedCode(hasSites: tables[process.id] != nil), runtime ?? name))
    if let runtime { return delays.report(NodeEvent(.threadedCode(hasSites: false), runtime)) }
    guard tables[process.id] != nil else { return }
    for mapping in MemoryMapping.all(of: process) where mapping.isOfFile && mapping.permissions.contains("x")
    {
      let file = String(mapping.name.split(separator: "/").last ?? "")
      let isOfSystem: Bool = mapping.name.hasPrefix("/lib") || mapping.name.hasPrefix("/usr/lib")
      if file != name, !isOfSystem { delays.report(NodeEvent(.threadedCode(hasSites: false), file)) }
    }
    guard process.isParallelGo,
      process.procFile("environ").split(separator: 0).contains(where: {
        $0.elementsEqual("GOMAXPROCS=1".utf8)
      })
    else { return }
    let text: String = "\(name) has GOMAXPROCS=1, so no goroutine can overtake a delayed one"
    delays.report(NodeEvent(warning: text, about: "GOMAXPROCS \(name)"))
  }

  // MARK: Stops

  func countCall(by thread: VirtualThread) {
    delays.budget.countCall()
    armWaiting(in: thread.process)
  }

  private func armWaiting(in process: VirtualProcess) {
    if process.threads.count > 1 { tables[process.id]?.armWaiting(in: process, &delays.budget) }
  }

  /// Handles a thread that has stopped at `SIGTRAP`. Nil if the signal is the program's own.
  func trapped(_ thread: VirtualThread, at now: Instant) -> Action? {
    guard let table = tables[thread.process.id] else { return nil }
    var registers: Ptrace.Registers = Ptrace.registers(of: thread.id)
    registers.rip &-= 1
    let address = UInt64(registers.rip)
    guard table[address] != nil, eddy_breakpoint_is_hit(thread.id) else { return nil }
    _ = eddy_trace_set_registers(thread.id, &registers)
    delays.budget.spend(on: .hit)
    // A program that patches its code may have copied the breakpoint back.
    table.arm(address, in: thread.process)
    armWaiting(in: thread.process)
    return delay(thread, at: address, table, now) ?? proceed(thread, from: address, at: now)
  }

  /// Takes a thread past a breakpoint, and steps through the instructions after it that no thread has executed yet.
  func proceed(_ thread: VirtualThread, from start: UInt64, at now: Instant) -> Action {
    let process: VirtualProcess = thread.process
    guard let table = tables[process.id] else { return .run }
    var address: UInt64 = start
    while let instruction = table[address] {
      let hasCredit: Bool = process.threads.count > 1 ? delays.budget.hasCredit : delays.budget.hasSpareCredit
      if address != start, let action = delay(thread, at: address, table, now) { return action }
      guard table.disarm(address, in: process) else { return .stuck }
      guard hasCredit, !instruction.isExplored else {
        table.pass(address, isExplored: instruction.isExplored, delays.budget)
        break
      }
      delays.budget.spend(on: .step)
      let step: eddy_step = eddy_instruction_step(thread.id)
      table.pass(address, isExplored: step.signal == 0 && !step.has_unknown_successors, delays.budget)
      if step.signal != 0 { return .deliver(step.signal) }
      let isNew: Bool = table.discover(step.next, of: instruction.origin, in: process)
      for other in [step.successors.0, step.successors.1]
      where table.discover(other, of: instruction.origin, in: process) {
        table.arm(other, in: process)
      }
      guard isNew else { break }
      address = step.next
    }
    return .run
  }

  private func delay(_ thread: VirtualThread, at address: UInt64, _ table: BreakpointTable, _ now: Instant)
    -> Action?
  {
    let process: VirtualProcess = thread.process
    guard let instruction = table[address], process.threads.count > 1 else { return nil }
    table.countVisit(to: address)
    let isSpared: Bool = selection.sparesMainThread && thread.id == process.id && !instruction.origin.isGoLine
    guard instruction.isSite, !isSpared else { return nil }
    let key: UInt64 = table.key(of: address, in: instruction.origin) ^ table.salt
    let site: UInt64 = table.executable.prefix ^ (address &- table.bias)
    guard let delay = delays.visit(code: site, key: key, number: instruction.visitCount, at: now) else {
      return nil
    }
    // Other threads that come here meanwhile are delayed too.
    table.arm(address, in: process)
    thread.delayedAt = address
    return .sleep(delay, address: address &- table.bias)
  }
}
