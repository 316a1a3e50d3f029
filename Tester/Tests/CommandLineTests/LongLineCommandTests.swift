import Foundation
import TesterSupport
import Testing

/// `--max-line` and `--value-size`.
@Suite(.threaded) final class LongLineCommandTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  /// Some long values are between the limit for values and the longest line.
  @Test func aSimulatedNodeRefusesWhatWouldNotFit() throws {
    let (code, text) = try eddy([
      "simulate", "-w", "g-set", "--max-line", "1024", "--value-size", "900", "--time-limit", "5", "--rate",
      "100",
      "--store", store.path, "--log-stderr",
    ])
    expectEqual(code, 0)
    expectContains(text, "more than the limit of 696")
  }

  @Test(.needsPtrace, arguments: ["simulate", "test"]) func theLimitIsNotForOtherPrograms(command: String)
    throws
  {
    let (code, text) = try eddy([command, "-w", "echo", "--bin", "/bin/cat", "--max-line", "4096"])
    expectEqual(code, 254)
    expectContains(text, "--max-line applies only to built-in nodes")
  }
}
