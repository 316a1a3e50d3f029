import Foundation
import TesterSupport
import Testing

/// The daemon's storage as a program in virtual time, on disks that lose data.
@Suite(.threaded, .needsPtrace) final class DaemonPowerLossTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  func simulate(_ rule: String, _ flags: String, _ more: String...) throws -> (
    code: Int32, text: String
  ) {
    let words = "simulate -w g-set --node-count 1 \(flags)".split(separator: " ").map(String.init)
    return try eddy(
      words + more + ["--store", store.path, "--bin", Files.executable("DurableNode"), "--", rule, "{dir}"])
  }

  @Test(arguments: ["tear,fail,full"])
  func whatItHasAcknowledgedSurvivesEveryFaultOfItsDisk(faults: String) throws {
    let (code, text) = try simulate(
      "durable", "--concurrency 60 --time-limit 12 --rate 15 --nemesis power-loss --nemesis-interval 0.7",
      "--disk-latency", "10", "--disk-faults", faults, "--seed", "3")
    expectEqual(code, 0, "\(text)")
    let history = try String(contentsOf: store.appending(path: "latest/history.jsonl"), encoding: .utf8)
    expectContains(history, "cut-power")
    expectContains(history, "give-up")
  }
}
