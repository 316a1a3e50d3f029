import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

/// A run that a crash has aborted gets reruns and a cause.
@Suite(.threaded) struct CrashCauseTests {
  @Suite(.long, .needsPtrace) struct Long {
    private func simulate(_ flags: String, bug: String) throws -> String {
      let node: String = "\(TestPath.root.path)/Tester/Tests/CommandLineTests/Nodes/crashing.py"
      let (code, text) = try ProjectFolder(services: "").shell(
        "rm compose.yaml; eddy simulate -w echo --node-count 2 --time-limit 3 --bin '\(node)' \(flags) -- {dir} \(bug)"
      )
      expectEqual(code, 255, "\(text)")
      return text
    }

    @Test func theKillIsNamedInsteadOfAHarmlessPowerLoss() throws {
      let faults: String = "--fault 'power-loss n0 1..1.2; kill n1 2..2.2'"
      let text: String = try simulate(faults, bug: "lock")
      expectContains(text, "Cause: n1 was down (killed) from 2.000 s to 2.200 s (fault 1).")
      expectLacks(text, "power was lost")
      try expectContains(simulate("\(faults) --no-reruns", bug: "lock"), "On n0, power was lost at 1.000 s")
    }

    @Test func theFileThatAPowerLossHasDamagedIsNamed() throws {
      let text: String = try simulate("--fault 'kill n0 1..1.2; power-loss n1 2..2.2'", bug: "empty")
      expectContains(text, "Cause: n1 did not fsync `log` before the power loss at 2.000 s (fault 1).")
    }

    @Test func aTrapOfABuiltInNodeIsRerun() throws {
      let (code, text) = try ProjectFolder(services: "").shell(
        "rm compose.yaml; eddy simulate -w echo --time-limit 2 --rate 50 --fault 'pause n1 0.1..0.2' --planted-trap 60"
      )
      expectEqual(code, 255, "\(text)")
      expectContains(text, "Cause: The failure needs no fault.")
    }
  }
}
