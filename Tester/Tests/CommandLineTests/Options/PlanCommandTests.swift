import ArgumentParser
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine

/// The command that a plan is written as, and the parser that reads it.
@Suite(.threaded) struct PlanCommandTests {
  @Test func theCommandOfAPlanIsReadBackAsThePlan() throws {
    var generator = PlanGenerator(seed: 3)
    for _ in 0..<20 {
      var plan = generator.planOfOwnNodes()
      // After such a first argument, the parser does not ask the nodes about the others.
      if !plan.nodeArguments.isEmpty { plan.nodeArguments.insert("first", at: 0) }
      do {
        var flags = try SimulateCommand.parse(plan.arguments).flags
        expectEqual(flags.nodeArguments, plan.nodeArguments)
        // No node takes these arguments.
        flags.nodeArguments = []
        plan.nodeArguments = []
        try expectEqual(Planner(flags).plan(), plan, "\(plan.command)")
      } catch {
        Issue.record("\(SimulateCommand.message(for: error)) \(plan.command)")
      }
    }
  }

  /// What a shell makes of the command is what it was made of.
  @Test func aShellTakesTheCommandApartAsItWasPutTogether() throws {
    var generator = PlanGenerator(seed: 4)
    var script = ""
    var expected = ""
    for _ in 0..<100 {
      let plan = generator.plan()
      script += "set -- \(plan.command); for word; do printf '%s\\037' \"$word\"; done; echo\n"
      expected += (["eddy", "simulate"] + plan.neededArguments).map { $0 + "\u{1F}" }.joined() + "\n"
    }
    try expectEqual(output(of: "/bin/sh", ["-c", script]).text, expected)
  }

  @Test func everyOptionOfTheTableIsAFlagAndTheOtherWayRound() throws {
    let flags = Set(
      try declared(RunFlags.self) + declared(SimulationFlags.self) + declared(CheckerFlags.self))
    expectEqual(flags, Set(PlanOption.all.map(\.name)))
  }

  /// The names of a type's flags that are options of the table.
  private func declared(_ type: any ParsableArguments.Type) throws -> [String] {
    let switches = PlanOption.all.filter(\.isSwitch).map(\.name)
    return Mirror(reflecting: type.init()).children.compactMap { child -> String? in
      let name = (child.label ?? "").dropFirst().reduce(into: "") { name, character in
        name += character.isUppercase ? "-\(character.lowercased())" : String(character)
      }
      let takesText = child.value is Option<PlanArgument?> || child.value is Option<[PlanArgument]>
      return takesText || (child.value is Flag<Bool> && switches.contains(name))
        ? name : nil
    }
  }
}
