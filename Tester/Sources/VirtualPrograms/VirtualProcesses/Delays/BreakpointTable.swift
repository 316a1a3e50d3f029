import CEddyVirtualProcess
import EddyVirtualKernel

/// The known instructions of an address space, and the breakpoints on them.
///
/// A thread passes a breakpoint by removing it. The breakpoint then waits in a queue, and is armed again at a later stop. So
/// a loop runs at full speed in between, and the queues decide what the breakpoints cost.
final class BreakpointTable {
  struct Instruction {
    /// The entry of the sample that it belongs to.
    let origin: eddy_site
    let firstByte: UInt8
    /// Whether threads are delayed here.
    let isSite: Bool
    /// Whether the instructions that can follow it are known, or not needed.
    var isExplored: Bool
    var isArmed: Bool = false
    var visitCount: Int = 0
    fileprivate var isQueued: Bool = false
  }

  private static let breakpointByte: UInt8 = 0xCC
  /// The number of visits after which a breakpoint joins the slow queue. Scarce credit is kept for code that has not run yet.
  private static let eagerVisits: (usual: Int, scarce: Int) = (32, 2)
  private static let callsPerSlowTurn: Int = 128

  /// What the process adds to the addresses of its executable.
  let bias: UInt64
  let executable: SiteSelection.Executable
  /// Gives each process other lengths of delay.
  let salt: UInt64
  private let selection: SiteSelection
  private var instructions: [UInt64: Instruction] = [:]
  private var eager: ArraySlice<UInt64> = []
  /// Its sites take turns, so that a long run has delays until its end.
  private var slow: ArraySlice<UInt64> = []
  private var nextSlowTurn: Int = 0
  private var hasStarted: Bool = false

  init(_ executable: SiteSelection.Executable, bias: UInt64, salt: UInt64, _ selection: SiteSelection) {
    self.executable = executable
    self.salt = salt
    self.bias = bias
    self.selection = selection
  }

  /// The table of a forked child.
  func copy(salt: UInt64) -> BreakpointTable {
    let table = BreakpointTable(executable, bias: bias, salt: salt, selection)
    (table.instructions, table.eager, table.slow) = (instructions, eager, slow)
    return table
  }

  subscript(address: UInt64) -> Instruction? { instructions[address] }

  func key(of address: UInt64, in origin: eddy_site) -> UInt64 {
    origin.key &+ address &- bias &- origin.address
  }

  func add(_ sample: [eddy_site], in process: VirtualProcess) {
    for origin in sample where !origin.isGoLine || selection.selects(key: origin.key) {
      if discover(bias &+ origin.address, of: origin, in: process) { eager.append(bias &+ origin.address) }
    }
  }

  /// Notes that an instruction begins at an address. Returns false if that is known, or outside the function.
  func discover(_ address: UInt64, of origin: eddy_site, in process: VirtualProcess) -> Bool {
    var byte: UInt8 = 0
    guard address &- bias &- origin.address < max(1, origin.size), instructions[address] == nil,
      eddy_memory_read(process.id, address, &byte, 1) == 1, byte != Self.breakpointByte
    else { return false }
    let isLine: Bool = origin.isGoLine
    let isSite: Bool =
      isLine
      || selection.selects(key: key(of: address, in: origin))
        && eddy_instruction_is_shared(process.id, address)
    instructions[address] = Instruction(origin: origin, firstByte: byte, isSite: isSite, isExplored: isLine)
    return true
  }

  func countVisit(to address: UInt64) { instructions[address]?.visitCount += 1 }

  func arm(_ address: UInt64, in process: VirtualProcess) {
    guard let instruction = instructions[address], !instruction.isArmed else { return }
    instructions[address]?.isArmed = eddy_breakpoint_set(process.id, address, instruction.firstByte, true)
  }

  /// Lets a thread execute an instruction. Returns false if the process's memory has become inaccessible.
  func disarm(_ address: UInt64, in process: VirtualProcess) -> Bool {
    guard let instruction = instructions[address], instruction.isArmed else { return true }
    instructions[address]?.isArmed = false
    return eddy_breakpoint_set(process.id, address, instruction.firstByte, false)
  }

  /// Queues the breakpoint of an instruction that a thread passes, if it is still needed.
  func pass(_ address: UInt64, isExplored: Bool, _ budget: DelayBudget) {
    instructions[address]?.isExplored = isExplored
    guard let instruction = instructions[address], !instruction.isQueued, instruction.isSite || !isExplored
    else { return }
    instructions[address]?.isQueued = true
    let limit: Int = budget.hasSpareCredit ? Self.eagerVisits.usual : Self.eagerVisits.scarce
    if instruction.visitCount < limit { eager.append(address) } else { slow.append(address) }
  }

  /// Arms as many of the waiting breakpoints as the budget allows.
  func armWaiting(in process: VirtualProcess, _ budget: inout DelayBudget) {
    guard hasStarted || budget.mayStartProcess else { return }
    hasStarted = true
    if budget.callCount >= nextSlowTurn, let address = slow.popFirst() {
      nextSlowTurn = budget.callCount + Self.callsPerSlowTurn
      eager.append(address)
    }
    while budget.mayArm, let address = eager.popFirst() {
      budget.spend(on: .step)
      instructions[address]?.isQueued = false
      arm(address, in: process)
    }
  }
}
