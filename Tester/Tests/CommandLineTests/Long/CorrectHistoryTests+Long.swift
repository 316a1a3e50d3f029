import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

/// No checker accuses the simulated servers of the benchmarks, which run one operation at a time.
@Suite(.threaded) enum CorrectHistoryTests {
  @Suite(.long) struct Long {
    @Test(arguments: CheckerRegistry.names.filter { $0 != "none" })
    func `repeated values and timeouts are not anomalies`(checker: String) throws {
      let directory = TestPath.temporary()
      try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
      defer { try? FileManager.default.removeItem(at: directory) }
      let generate = "python3 '\(TestPath.root.path)/Tester/Benchmarks/Speed/operations.py' \(checker)"
      var codes: Set<Int32> = []
      for (seed, (count, values)) in [(12, 2), (40, 3), (40, 20), (300, 3), (300, 100), (300, 0)].enumerated()
      {
        let script =
          "\(generate) \(count) --seed \(seed) --values \(values) --timeouts \(seed % 2 == 0 ? 0.1 : 0) > history.jsonl && "
          + "'\(Files.executable("eddy"))' check history.jsonl $(\(generate) --flags)"
        let result = try output(of: "/bin/bash", ["-c", script], in: directory)
        expectContains([0, 2], result.code, "\(script): \(result.text)")
        codes.insert(result.code)
      }
      expectContains(codes, 0)
    }
  }
}
