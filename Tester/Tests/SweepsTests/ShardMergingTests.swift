import EddyRunner
import Foundation
import TesterSupport
import Testing

@testable import EddySweeps

@Suite(.threaded) struct ShardMergingTests {
  /// Merges shards of the seeds 1 and 2, each given as its seed and the digest of one input.
  private func merge(_ input: String, _ shards: [(Int, String)], field: String = "identity") throws
    -> [SweepSummary]
  {
    var files: [SweepFile] = []
    for (seed, digest) in shards {
      let path: String = TestPath.temporary().path
      defer { try? FileManager.default.removeItem(atPath: path) }
      let text = """
        {"sweep":"eddy","version":"1","seeds":[1,2],"part":[\(seed),\(seed)],"\(field)":{"\(input)":"\(digest)"}}
        {"done":[\(seed),\(seed)]}
        """
      try text.write(toFile: path, atomically: true, encoding: .utf8)
      files.append(try SweepFile(path: path))
    }
    return SweepSummary.summaries(of: files)
  }

  @Test(arguments: ["the image of db", "the command"])
  func shardsThatDifferAreRejectedButWholeSweepsAreNot(input: String) throws {
    let rejection: String = try merge(input, [(1, "a"), (2, "b")])[0].rejection ?? ""
    expectContains(rejection, "differ in \(input).")
    let whole: [SweepSummary] = try merge(input, [(1, "a"), (2, "b"), (1, "b"), (2, "a"), (2, "a")])
    let areAccepted: [Bool] = whole.map { $0.isComplete && $0.rejection == nil }
    expectEqual(areAccepted, [true, true])
  }

  @Test(arguments: [("the built image of db", "identity"), ("./compose.yaml", "inputs")])
  func builtImagesAndEarlierVersionsOnlyCauseAWarning(input: String, field: String) throws {
    let summary: SweepSummary = try merge(input, [(1, "a"), (2, "b")], field: field)[0]
    expectTrue(summary.isComplete)
    expectNil(summary.rejection)
    expectEqual(summary.warningsOnFiles.count, 1)
  }
}
