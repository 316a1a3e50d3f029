import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ForeignHistoryTests {
  private static let runs = TestPath.root.appending(path: "Tester/Tests/ParityTests/Runs")

  @Suite(.long) struct Long {
    private let suite: ForeignHistoryTests

    init() throws { suite = try ForeignHistoryTests() }

    /// Maelstrom logs the options both as arguments and as members of the test.
    @Test(
      arguments: [
        "Command line:\nlein run test -w txn-rw-register --consistency-models read-committed --availability total\n",
        "Running test:\n{:name \"txn-rw-register\",\n :workload :txn-rw-register,\n :consistency-models\n [:read-committed],\n :availability :total}\n",
      ])
    func aRunOfMaelstromsIsJudgedByItsOwnOptions(log: String) throws {
      let run = suite.directory.appending(path: "run")
      try FileManager.default.createDirectory(at: run, withIntermediateDirectories: true)
      try FileManager.default.copyItem(
        at: ForeignHistoryTests.runs.appending(path: "txn-rw-register-hat-clj.edn.gz"),
        to: run.appending(path: "history.edn.gz"))
      let arguments = ["check", run.path, "--output", suite.directory.appending(path: "out").path]
      try expectEqual(eddy(arguments + ["-w", "txn-rw-register"]).code, 1)
      try Data("2026-01-01 INFO [main] jepsen.core: \(log)".utf8).write(to: run.appending(path: "jepsen.log"))
      let result = try eddy(arguments)
      expectEqual(result.code, 0, "\(result.text)")
      try expectEqual(eddy(arguments + ["--consistency-models", "strict-serializable"]).code, 1)
    }
  }
}
