package import EddyCheckers
package import EddyEventLoop
import EddyProcess

/// How a test has ended: with one of the three verdicts, or without one.
package enum TestVerdict: Equatable {
  case valid, invalid, unknown
  /// The options or their files are wrong. A test in this process throws the error instead.
  case rejected
  /// The test could not be carried out: a node crashed, or a file could not be written.
  case aborted
  case interrupted(Signal)
  /// The code of a built-in node has called `exit` with a code that means nothing to Eddy.
  case exited(Int32)

  /// Maelstrom's exit codes, and for a signal the shell's.
  package var exitCode: Int32 {
    switch self {
    case .valid: 0
    case .invalid: 1
    case .unknown: 2
    case .rejected: 254
    case .aborted: 255
    case .interrupted(let signal): 128 + signal.rawValue
    case .exited(let code): code
    }
  }

  /// - Parameters:
  ///   - isComplete: Whether all seeds have run.
  ///   - isAborted: Whether the failure is an abort. `eddy summary` counts that like any other failure.
  package init(_ validity: Validity, isComplete: Bool = true, isAborted: Bool = false) {
    switch validity {
    case .valid: self = isComplete ? .valid : .aborted
    case .invalid: self = isAborted ? .aborted : .invalid
    case .unknown: self = .unknown
    }
  }

  init(_ verdict: RunVerdict) { self.init(verdict.validity, isAborted: verdict.abort != nil) }

  /// The verdict of a fork.
  init(_ exit: ChildProcess.Exit) {
    switch exit {
    case .code(let code) where (129...192).contains(code): self = .interrupted(Signal(rawValue: code - 128))
    case .code(let code):
      let named: [TestVerdict] = [.valid, .invalid, .unknown, .rejected, .aborted]
      self = named.first { $0.exitCode == code } ?? .exited(code)
    case .signal(let signal): self = .interrupted(signal)
    case .unknown: self = .aborted
    }
  }
}
