import CEddyVirtualProcess
import EddyTiming
import EddyVirtualKernel
import EddyWire

/// Delays the threads of a node at breakpoints: `--delay-threads`.
///
/// **Invariant.** A breakpoint that delays no thread leaves the run unchanged. So a rerun with only the sites that came
/// first is the same run up to the next site, and a bisection can find the sites that matter.
final class ThreadDelays {
  /// How a thread goes on from a breakpoint.
  enum Action {
    case run
    case sleep(Duration)
    /// The thread has stopped at a signal for the program.
    case deliver(Int32)
    /// The breakpoint cannot be removed, so the thread cannot pass it.
    case stuck
  }

  /// Looking up a line is slow, so only a run with at most this many `--delay-sites` names them.
  private static let namedLimit: Int = 16
  /// Calls take no virtual time, so without a limit, any number of them would fit into the shortest delay.
  private static let callsPerDelay: Int = 256

  private let selection: SiteSelection
  private let keptSites: Set<UInt64>?
  private var salts: SeededGenerator
  private let report: (NodeEvent) -> Void
  private var budget = DelayBudget()
  /// By the ID of the process. A child of vfork(2) shares the table of its parent.
  private var tables: [Int32: BreakpointTable] = [:]
  private var lastDelayEnd: Instant = .zero
  private var callsDuringDelay: (count: Int, time: Instant) = (0, .zero)
  /// By their prefixes: the executables that have got breakpoints, and those that have started a thread.
  private var armedPrograms: Set<UInt64> = []
  private var threadedPrograms: Set<UInt64> = []
  private var reportedSites: Set<UInt64> = []

  init(
    _ selection: SiteSelection, keeping keptSites: Set<UInt64>?, seed: UInt64,
    report: @escaping (NodeEvent) -> Void
  ) {
    self.selection = selection
    self.keptSites = keptSites
    salts = SeededGenerator(seed: seed, stream: .threadDelays)
    self.report = report
  }

  // MARK: Processes

  func didExecute(_ process: VirtualProcess) {
    forget(process)
    let executable: SiteSelection.Executable = selection.executable(of: process)
    if executable.expectsThreads { addTable(to: process, executable) }
  }

  func didFork(_ child: VirtualProcess, from parent: VirtualProcess) {
    guard let table = tables[parent.id] else { return }
    budget.countProcess(isNewProgram: false)
    tables[child.id] = child.addressSpace == parent.addressSpace ? table : table.copy(salt: salts.next())
  }

  func willAddSecondThread(to process: VirtualProcess) {
    let executable: SiteSelection.Executable =
      tables[process.id]?.executable ?? selection.executable(of: process)
    if tables[process.id] == nil { addTable(to: process, executable) }
    tables[process.id]?.armWaiting(in: process, &budget)
    if threadedPrograms.insert(executable.prefix).inserted {
      reportCoverage(of: process, named: executable.name)
    }
  }

  func forget(_ process: VirtualProcess) { tables[process.id] = nil }

  private func addTable(to process: VirtualProcess, _ executable: SiteSelection.Executable) {
    let sample: [eddy_site] = selection.sample(of: executable, in: process)
    guard !sample.isEmpty else { return }
    budget.countProcess(isNewProgram: armedPrograms.insert(executable.prefix).inserted)
    let table = BreakpointTable(
      executable, bias: eddy_sites_load_bias(process.id), salt: salts.next(), selection)
    tables[process.id] = table
    table.add(sample, in: process)
    table.armWaiting(in: process, &budget)
  }

  private func reportCoverage(of process: VirtualProcess, named name: String) {
    report(NodeEvent(.threadedCode(hasSites: tables[process.id] != nil), name))
    guard tables[process.id] != nil else { return }
    for mapping in MemoryMapping.all(of: process) where mapping.isOfFile && mapping.permissions.contains("x")
    {
      let file = String(mapping.name.split(separator: "/").last ?? "")
      let isOfSystem: Bool = mapping.name.hasPrefix("/lib") || mapping.name.hasPrefix("/usr/lib")
      if file != name, !isOfSystem { report(NodeEvent(.threadedCode(hasSites: false), file)) }
    }
    guard process.isParallelGo,
      process.procFile("environ").split(separator: 0).contains(where: {
        $0.elementsEqual("GOMAXPROCS=1".utf8)
      })
    else { return }
    let text: String = "\(name) has GOMAXPROCS=1, so no goroutine can overtake a delayed one"
    report(NodeEvent(warning: text, about: "GOMAXPROCS \(name)"))
  }

  // MARK: Stops

  func countCall(by thread: VirtualThread) {
    budget.countCall()
    armWaiting(in: thread.process)
  }

  /// Returns how long a spinning thread must sleep, if a thread is delayed. A yield would not let that delay end.
  func pauseInSpinWait(at now: Instant) -> Duration? {
    guard lastDelayEnd > now else { return nil }
    budget.spend(on: .spinProbe)
    return lastDelayEnd - now
  }

  /// The same for a thread that is about to make a call, in a loop that may wait for a delayed thread.
  func pauseBeforeCall(at now: Instant) -> Duration? {
    guard lastDelayEnd > now else { return nil }
    callsDuringDelay = (callsDuringDelay.time == now ? callsDuringDelay.count + 1 : 1, now)
    return callsDuringDelay.count > Self.callsPerDelay ? pauseInSpinWait(at: now) : nil
  }

  private func armWaiting(in process: VirtualProcess) {
    if process.threads.count > 1 { tables[process.id]?.armWaiting(in: process, &budget) }
  }

  /// Handles a thread that has stopped at `SIGTRAP`. Nil if the signal is the program's own.
  func trapped(_ thread: VirtualThread, at now: Instant) -> Action? {
    guard let table = tables[thread.process.id] else { return nil }
    var registers: Ptrace.Registers = Ptrace.registers(of: thread.id)
    registers.rip &-= 1
    let address = UInt64(registers.rip)
    guard table[address] != nil, eddy_breakpoint_is_hit(thread.id) else { return nil }
    _ = eddy_trace_set_registers(thread.id, &registers)
    budget.spend(on: .hit)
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
      let hasCredit: Bool = process.threads.count > 1 ? budget.hasCredit : budget.hasSpareCredit
      if address != start, let action = delay(thread, at: address, table, now) { return action }
      guard table.disarm(address, in: process) else { return .stuck }
      guard hasCredit, !instruction.isExplored else {
        table.pass(address, isExplored: instruction.isExplored, budget)
        break
      }
      budget.spend(on: .step)
      let step: eddy_step = eddy_instruction_step(thread.id)
      table.pass(address, isExplored: step.signal == 0 && !step.has_unknown_successors, budget)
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
    var ofSite = SeededGenerator(seed: key)
    var ofVisit = SeededGenerator(seed: key ^ UInt64(instruction.visitCount + 1) << 40)
    // Half of the sites hold all threads equally long, for races that need many threads in the same place.
    let scale: UInt64 = ofSite.chance(0.5) ? ofSite.next() : ofVisit.next()
    let site: UInt64 = table.executable.prefix ^ (address &- table.bias)
    // A site that is left out still takes its time, so that the others keep their lengths.
    let length: Duration = budget.takeDelay(scale: scale, jitter: ofVisit.next(), at: now)
    guard keptSites?.contains(site) ?? true else { return nil }
    if reportedSites.insert(site).inserted {
      report(NodeEvent(.delayed(site: site), bytes: name(of: address &- table.bias, in: process)))
    }
    // Other threads that come here meanwhile are delayed too.
    table.arm(address, in: process)
    thread.delayedAt = address
    lastDelayEnd = max(lastDelayEnd, now + length)
    return .sleep(length)
  }

  private func name(of address: UInt64, in process: VirtualProcess) -> [UInt8] {
    guard let keptSites, keptSites.count <= Self.namedLimit else { return [] }
    var text = [UInt8](repeating: 0, count: 256)
    eddy_sites_describe(process.id, address, &text, text.count)
    return Array(text.prefix { $0 != 0 })
  }
}
