import ArgumentParser
import EddyEngine

extension TestVerdict {
  /// Ends a command that has not passed, in the way that the parser expects.
  func exitUnlessValid() throws { if self != .valid { throw ExitCode(self) } }
}

extension ExitCode {
  init(_ verdict: TestVerdict) { self.init(verdict.exitCode) }
}
