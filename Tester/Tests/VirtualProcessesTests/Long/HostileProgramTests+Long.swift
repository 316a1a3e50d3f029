import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.HostileProgramTests {
  @Suite(.long) struct Long {
    private let suite = ProgramTests.HostileProgramTests()

    @Test func timePassesForAProgramThatComputesWithoutEnd() {
      let run = ProgramRun("/bin/sh", ["-c", "while :; do :; done"], computation: .milliseconds(500))
      run.run(until: .seconds(1))
      expectEqual(run.failure, nil)
      expectEqual(run.host.reproducibility?.isCertain, false)
    }

    @Test(.needsNamespaces) func aProgramThatStartsProcessesWithoutEndIsReported() {
      expectEqual(suite.shell("while :; do sleep 1000 & done").failure, .processes(count: 1000))
    }

    @Test(.needs("/usr/bin/python3"))
    func aProgramThatNeverAsksForItsEndedChildrenIsReported() {
      let run = suite.python(
        """
        import os
        while True:
          if os.fork() == 0: os._exit(0)
        """)
      expectEqual(run.failure, .processes(count: 1000))
    }

    @Test(.needsNamespaces) func aLineWithoutEndIsReported() {
      let limit = 64 << 20
      let output = suite.shell("exec head -c 70000000 /dev/zero")
      guard case .overlongLine(let length, limit) = output.failure else {
        Issue.record("\(String(describing: output.failure))")
        return
      }
      expectGreater(length, limit)
      expectLess(length, limit + limit / 10)
      let log = suite.shell("head -c 70000000 /dev/zero >&2; echo >&2; sleep 5; echo end; sleep 100")
      expectEqual(log.failure, nil)
      expectEqual(log.lines, ["end"])
      expectEqual(log.host.log.map(\.text), ["… a line of 70000000 bytes is left out here."])
    }
  }
}
