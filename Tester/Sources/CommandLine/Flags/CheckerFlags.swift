import ArgumentParser
import EddyRun

/// The flags that select the checker of a custom history, and its parameters.
final class CheckerFlags: ParsableArguments {
  @Option(.check) var check: PlanArgument?
  @Option(.initialValue, without: "null, or the empty string") var initialValue: PlanArgument?
  @Option(.initialValues) var initialValues: PlanArgument?
  @Option(.total) var total: PlanArgument?
  @Option(.initialBalances) var initialBalances: PlanArgument?
  @Flag(help: ArgumentHelp(PlanOption.negativeBalances.help)) var negativeBalances = false
  @Flag(help: ArgumentHelp(PlanOption.freshReads.help)) var freshReads = false
  @Option(.leaseDuration) var leaseDuration: PlanArgument?
  @Flag(help: ArgumentHelp(PlanOption.fifo.help)) var fifo = false

  /// The texts of the given flags by the options' names.
  var texts: [String: String] { PlanArgument.texts(of: self) }

  /// Rejects parameters that a checker does not have.
  func refuseOthers(than checker: String?) throws {
    if let conflict = CheckerRegistry.conflict(of: texts.keys, with: checker) {
      throw ValidationError(conflict)
    }
  }
}
