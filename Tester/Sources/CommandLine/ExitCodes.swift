import ArgumentParser
import EddyCheckers
import EddyEventLoop

/// The exit codes of the workbench: Maelstrom's, and for a signal the shell's.
extension ExitCode {
  static let badArguments = ExitCode(254)
  /// The run could not be carried out: a node crashed, a file could not be written.
  static let notCarriedOut = ExitCode(255)

  /// 0 for a valid run, 1 for an invalid one, 2 if the validity is unknown.
  init(_ validity: Validity) { self.init(validity.exitCode) }

  init(_ verdict: RunVerdict) {
    self.init(ofSweep: verdict.validity, isComplete: true, isAborted: verdict.abort != nil)
  }

  /// - Parameters:
  ///   - isComplete: Whether all seeds have run.
  ///   - isAborted: Whether the failure is an abort. `eddy summary` counts that like any other failure.
  init(ofSweep verdict: Validity, isComplete: Bool, isAborted: Bool = false) {
    self =
      switch verdict {
      case .valid where !isComplete, .invalid where isAborted: .notCarriedOut
      default: ExitCode(verdict)
      }
  }

  /// The code of a run that was interrupted by a signal.
  init(interruptedBy signal: Signal) { self.init(128 + signal.rawValue) }
}

extension Validity {
  /// Maelstrom's exit code.
  var exitCode: Int32 {
    switch self {
    case .valid: 0
    case .invalid: 1
    case .unknown: 2
    }
  }
}
