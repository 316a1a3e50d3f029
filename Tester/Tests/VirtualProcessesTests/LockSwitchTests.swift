import EddySimulatedRuns
import EddyVirtualKernel
import EddyVirtualProcesses
import TesterSupport
import Testing

extension ProgramTests {
  /// `--switch-at-locks`, with the scenes of the probe's locks.c.
  @Suite(.needsNamespaces) struct LockSwitchTests {
    private func count(_ scene: String, switches: Bool = true, notifiesAfter: Int32 = 256) throws -> Int {
      let run = ProgramRun(ConformanceTests.path, ["locks", scene], seed: 1)
      run.host.switchesAtLocks = switches
      run.host.callsBeforeNotifications = notifiesAfter
      run.runToEnd()
      expectEqual(run.host.hasHookedLocks, switches)
      expectEqual(run.host.reproducibility?.isCertain, true)
      let number: Int? = run.lines.last.flatMap { Int($0) }
      return try require(number)
    }

    @Test func oppositeLockOrdersDeadlock() throws {
      try expectEqual(count("invert", switches: false), 0)
      try expectGreater(count("invert"), 0)
    }

    @Test func aHotLockSwitchesRarelyAndReproducibly() throws {
      // Without the flag, the 400,000 locks switch only when their countdown ends.
      try expectContains((19...25), count("alternate", switches: false))
      let switches = try count("alternate")
      expectContains((100...2_500), switches)
      try expectEqual(count("alternate", notifiesAfter: 0), switches)
    }

    @Test func aLoopThatOnlyTakesLocksLetsTimeAdvance() throws {
      try expectEqual(count("poll"), 1)
    }
  }
}
