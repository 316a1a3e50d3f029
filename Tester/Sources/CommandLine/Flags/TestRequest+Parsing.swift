import ArgumentParser
import EddyEngine

extension TestRequest {
  /// Reads the arguments of `eddy simulate` or `eddy test` that a challenge or a grading plan has made.
  init(parsing words: [String], origin: Origin) throws {
    let arguments: [String] = CanonicalArguments.of(words)
    precondition(["simulate", "test"].contains(arguments.first), "only these commands run a test")
    let flags: [String] = Array(arguments.dropFirst())
    do {
      self =
        arguments.first == "test"
        ? try TestCommand.parse(flags).request(arguments: arguments)
        : try SimulateCommand.parse(flags).request(arguments: arguments)
    } catch {
      throw UsageError(SimulateCommand.message(for: error))
    }
    self.origin = origin
  }
}
