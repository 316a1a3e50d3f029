package import EddyEventLoop
import EddyProcess
package import EddySimulatedRuns

/// Keeps a trap in the code of built-in nodes, such as an index out of range, from ending Eddy.
///
/// These nodes are objects of the process that simulates them. So each run is carried out in a fork of this process. If
/// that ends in the code of a node, this process learns in which call, and can repeat the run, which then fails there
/// like one whose node has crashed. A call that does not end in time is made to trap.
package struct TrapGuard {
  package enum End {
    /// The fork has exited with this code.
    case exited(Int32)
    /// The fork has ended in the code of a node.
    case trapped(NodeCalls.Trap)
    /// The fork has crashed elsewhere, or was killed.
    case crashed(Signal, reason: String)
  }

  /// SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE and SIGSEGV: the signals that a program's own code causes.
  private static let traps: [Int32] = [4, 5, 6, 7, 8, 11]

  /// The number of the call that the fork makes, in memory that both share.
  private let number: UnsafeMutablePointer<Int64>? = System.sharedNumber()
  private let seedNumber: UnsafeMutablePointer<Int64>? = System.sharedNumber()

  /// 1 if the fork was ended because a step did not end.
  private let isEndless: UnsafeMutablePointer<Int64>? = System.sharedNumber()

  /// The reason of a call that did not end.
  package static let endlessStep = "its code did not return within --step-timeout"

  /// The seed that a fork runs last.
  package var seed: UInt64 {
    get { UInt64(bitPattern: seedNumber?.pointee ?? 0) }
    nonmutating set { seedNumber?.pointee = Int64(bitPattern: newValue) }
  }

  /// Prepares this process for the code of nodes. What they print becomes their log.
  func prepare() {
    StepWatch.captureOutput()
    // Whoever has started this process may have blocked the signal that ends an endless step.
    SignalQueue.unblock(Self.traps.map(Signal.init))
  }

  /// The counter for a run; nil if this process has no memory for it.
  ///
  /// - Parameters:
  ///   - trap: The call that is known to trap.
  ///   - planted: A call that is to trap.
  ///   - timeout: The seconds of real time after which a call is taken for one that traps.
  func calls(trap: NodeCalls.Trap?, planted: Int64?, timeout: Int) -> NodeCalls? {
    var calls = number.map { NodeCalls(number: $0, trap: trap, planted: planted) }
    calls?.limit = isEndless.map { StepWatch.Limit(seconds: timeout, isExceeded: $0) }
    return calls
  }

  /// Calls `body` in a fork of this process, which exits with its result, and waits for that.
  ///
  /// - Parameter isQuiet: Whether nothing of what the fork writes on standard error is shown.
  /// - Returns: Nil, without calling `body`, where a process may start no other.
  func run(isQuiet: Bool, _ body: () throws -> Int32) rethrows -> End? {
    // Without memory to share, a fork could not tell how it ended.
    guard let number, seedNumber != nil else { return nil }
    number.pointee = 0
    isEndless?.pointee = 0
    guard case .success(let fork) = Result(catching: { try System.fork(isQuiet: isQuiet) }) else {
      return nil
    }
    guard let end = fork else { System.exit(try body()) }
    switch end.exit {
    case .code(let code): return .exited(code)
    case .unknown: return .exited(255)
    case .signal(let signal):
      let reason = [Self.fatalError(in: end.errors), "signal \(signal)"].compactMap(\.self).joined(
        separator: ", ")
      let call = number.pointee
      guard call > 0, Self.traps.contains(signal.rawValue) else {
        return .crashed(signal, reason: reason)
      }
      return .trapped(NodeCalls.Trap(call: call, reason: isEndless?.pointee == 1 ? Self.endlessStep : reason))
    }
  }

  /// The runtime's message about a trap, such as `File.swift:7: Fatal error: Index out of range`; nil if there
  /// is none, as often in release builds.
  private static func fatalError(in errors: String) -> String? {
    errors.split(separator: "\n").first.map(String.init)
  }
}
