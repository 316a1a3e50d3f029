import CEddyVirtualProcess
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulation
import EddyVirtualKernel

// The programs of a node in a self-driven test: those beside its own, and the ends of all.

extension TracedNode {
  func start(_ side: SideProgram) {
    guard execution.process != nil, !hasFailed else { return reportEnd(of: side.purpose, .killed) }
    do {
      var program = try programOfNode()
      program.arguments = side.arguments
      let null = try Descriptor.null()
      let started = try SideExecution(side) { output in
        addProgram(id: try spawn(program, streams: (null.number, output, output)))
      }
      if let process = started.process { execution.sides[process.id] = started }
    } catch {
      reportEnd(of: side.purpose, .broken("not started: \(error)"))
    }
  }

  /// Kills a program that runs, with its children.
  func kill(_ purpose: SideProgram.Purpose) {
    guard let side = runningSides.first(where: { $0.purpose == purpose }) else { return }
    let processes = execution.processes.filter { execution.sides[$0.id] === side }
    kill(processes)
    for process in processes { remove(process) }
    execution.lastThread = nil
    // Others may wait for what they held.
    (execution.turns, execution.waits.hasRun) = (execution.turns + 1, true)
    conclude(side, .killed)
  }

  /// In the order of their starts.
  var runningSides: [SideExecution] {
    execution.processes.compactMap { process in
      execution.sides[process.id].flatMap { $0.process === process ? $0 : nil }
    }
  }

  /// Reports the last output and the end of a program.
  func conclude(_ side: SideExecution, _ ending: CommandRun.Ending) {
    drain(side, isLast: true)
    reportLines(of: side)
    side.process = nil
    reportEnd(of: side.purpose, ending, output: side.lastLines)
  }

  /// - Parameter purpose: Nil for the node's own program.
  func reportEnd(of purpose: SideProgram.Purpose?, _ ending: CommandRun.Ending, output: [String] = []) {
    guard setup.onExit == .report else { return }
    report(NodeEvent(.ended(purpose), bytes: Packet(ending, output: output).bytes))
  }

  /// Takes the end of the node's own program in a self-driven test. The node's other processes end with it.
  func noteEnd(_ exit: ChildProcess.Exit?) {
    guard !hasFailed else { return }
    // No thread runs until they have.
    hasFailed = true
    execution.hasGivenUp = givesUp(by: exit)
    execution.ending = execution.hasGivenUp ? nil : CommandRun.Ending(exit)
    conditions.hasCompleted =
      execution.ending == .exited(code: 0) && setup.services?.all[number].restart != .always
  }
}

extension CommandRun.Ending {
  init(_ exit: ChildProcess.Exit?) {
    self = if case .code(let code) = exit { .exited(code: Int(code)) } else { .broken("\(exit ?? .unknown)") }
  }
}

extension Packet {
  private enum EndingKind { case exited, broken, killed }

  init(_ ending: CommandRun.Ending, output: [String]) {
    self.init()
    switch ending {
    case .exited(let code): put((EndingKind.exited, code))
    case .broken(let words):
      put((EndingKind.broken, 0))
      put(bytes: Array(words.utf8))
    case .killed, .overdue, .unhealthy, .restarted, .crashLoop, .optional: put((EndingKind.killed, 0))
    }
    put(list: output) { $0.put(bytes: Array($1.utf8)) }
  }

  mutating func takeEnd() -> (CommandRun.Ending, output: [String]) {
    let (kind, code) = take((EndingKind, Int).self)
    let ending: CommandRun.Ending =
      switch kind {
      case .exited: .exited(code: code)
      case .broken: .broken(takeText())
      case .killed: .killed
      }
    return (ending, takeList { $0.takeText() })
  }
}
