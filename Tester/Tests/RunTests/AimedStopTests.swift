import EddyHistory
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyRun

@Suite(.threaded) struct AimedStopTests {
  @Test(arguments: [true, false])
  func `a random stop waits for packets of its service, but not forever`(isBusy: Bool) throws {
    var options = SimulationPlan.selfDrivenDefaults.options
    options.nodes = ["spared", "worker"]
    options.faults = [.stop]
    options.spared.byStops = ["spared"]
    var injector = FaultInjector(options, profile: .services)
    let drawn = try require(injector.nextDeadline)
    injector.step(at: drawn)
    expectEmpty(injector.activeFaults)
    for _ in 0..<16 { _ = injector.notePacket(from: isBusy ? 1 : 0, at: drawn) }
    let due = try require(injector.nextDeadline)
    expectEqual(due == drawn, isBusy)
    injector.step(at: due)
    expectAny(injector.table.activeRows) { row in row.state.stopped.contains(1) }
    expectNone(injector.table.activeRows) { row in row.state.stopped.contains(0) }
  }
}
