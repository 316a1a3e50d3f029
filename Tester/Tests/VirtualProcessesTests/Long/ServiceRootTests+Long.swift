import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.ServiceRootTests {
  private static var mayBeNobody: Bool {
    let trial = ["unshare", "-Urmpf", "--mount-proc", "test", "-x", tests]
    return ServiceRun.isRoot && (try? ServiceRun.status(of: asNobody + trial)) == 0
  }

  @Suite(.long) struct Long {
    @Test(
      .enabled(if: mayBeNobody, "cannot run the tests as the user nobody"),
      arguments: ["ServiceRootTests", "StatusCacheTests"])
    func aSuitePassesWithoutRoot(_ suite: String) throws {
      let log = try FilledFolder(by: "true")
      let command = [
        ProgramTests.ServiceRootTests.tests, "--testing-library", "swift-testing", "--filter", suite,
        "--skip",
        "IsExplained",
      ]
      let status = try ServiceRun.status(
        of: ["/bin/sh", "-c", #""$@" > "$0/log" 2>&1"#, log.path] + ProgramTests.ServiceRootTests.asNobody
          + command)
      let text = try require(log.text("log"))
      expectEqual(status, 0, "\(text)")
      expectContains(text, "Suite \(suite) passed")
    }
  }
}
