import ArgumentParser
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine
@testable import EddyEngine

/// The command that a plan is written as, and the parser that reads it.
@Suite(.threaded) struct PlanCommandTests {
  @Test func theCommandOfAPlanIsReadBackAsThePlan() throws {
    var generator = PlanGenerator(seed: 3)
    for _ in 0..<20 {
      var plan = generator.planOfOwnNodes()
      do {
        var request = try SimulateCommand.parse(plan.arguments).request(arguments: [])
        expectEqual(request.nodeArguments, plan.nodeArguments)
        // No node takes these arguments.
        request.nodeArguments = []
        plan.nodeArguments = []
        try expectEqual(Planner(request).plan(), plan, "\(plan.command)")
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

extension Planner {
  /// The planner for the flags of `eddy simulate`.
  init(simulating flags: [String]) throws {
    self = try Planner.resolve(TestRequest(parsing: ["simulate"] + flags, origin: .user))
  }
}
