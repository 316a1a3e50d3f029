import EddyReport
import EddyRun
import EddyWire
import TesterSupport
import Testing

@testable import EddyStore

/// What earlier versions stored in other forms.
@Suite(.threaded) struct MigrationTests {
  @Test func oldOptionsGiveTheSamePlan() throws {
    var stored: JSONObject = try SimulationPlan(["seed": "1"]).json
    (stored["program"], stored["sluggishness"]) = (["--bin", "node", "--thread-priorities"], 7)
    let plan = try SimulationPlan(json: StoredRun.upgraded(options: stored))
    expectEqual(plan.conditions.threadOrder, .priorities)
    expectEqual(plan.conditions.processingDelay, 7)
    expectEqual(plan.programFlags, ["--bin", "node"])
  }

  @Test(
    arguments: [
      ("killed by signal 11 (SIGSEGV)", nil, 11), ("exit status 139", 139, nil),
    ] as [(String, Int?, Int?)])
  func anOldRunHasItsCauseInItsReason(exit: String, code: Int?, signal: Int?) {
    expectEqual(
      StoredRun.abortCause(inReason: "node n1 crashed: \(exit)", nodes: ["n0", "n1"]),
      AbortCause(node: "n1", code: code, signal: signal))
  }
}
