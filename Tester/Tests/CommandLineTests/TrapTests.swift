import Foundation
import TesterSupport
import Testing

/// What becomes of a trap in the code of Eddy's own nodes, such as an index out of range.
@Suite(.threaded) final class TrapTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  private func simulate(_ flags: String) throws -> (code: Int32, text: String) {
    try eddy(
      ["simulate", "--store", store.path, "-w", "echo", "--time-limit", "2"]
        + flags.split(separator: " ").map(String.init))
  }

  private static var failure: Regex<Substring> {
    // Optimized code does not say why it traps.
    /node n\d crashed: .*signal \d+ \(SIG\w+\), at \d\.\d+ s/
  }

  @Test func aTrapIsAFailureWithTheNodeTheInstantAndTheCommand() throws {
    let (code, text) = try simulate("--node-count 2 --rate 50 --seed 3 --planted-trap 60")
    expectEqual(code, 255)
    #expect(text.contains(Self.failure), "\(text)")
    #expect(text.contains(/replay: eddy simulate -w echo .*--seed 3/))
    let page = try String(contentsOf: store.appending(path: "latest/index.html"), encoding: .utf8)
    #expect(page.contains(Self.failure))
  }

  @Test func aTrapStopsASweepUntilFailure() throws {
    let (code, text) = try simulate(
      "--node-count 2 --rate 50 --seeds 1..40 --jobs 1 --until-failure --planted-trap 60")
    expectNotEqual(code, 0)
    expectContains(text, "1 of 40 seeds, 1 failing (stopped at the first failure")
  }

  @Test func aSweepGoesOnAfterATrapAndRepeatsTheFirst() throws {
    let (code, text) = try simulate("--node-count 2 --rate 50 --seeds 1..3 --jobs 1 --planted-trap 60")
    expectEqual(code, 255)
    for seed in 1...3 {
      expectContains(text, "seed \(seed): ended early (crashed): eddy simulate -w echo")
    }
    expectContains(text, "3 seeds, 3 failing")
    #expect(text.contains(Self.failure))
  }

  @Test(arguments: [(2, "--time-limit 0.3 --rate 10 --planted-trap 2 --seed 1")])
  func aRunWithATrapIsShrunk(nodes: Int, flags: String) throws {
    let (code, text) = try simulate("--node-count \(nodes) --shrink \(flags)")
    expectEqual(code, 255)
    let shrunk = text.firstMatch(
      of: /shrunk: .*ended early \(crashed\).*\n +before: (\d+) nodes, .*\n +after: +1 node,/)
    expectEqual(shrunk.flatMap { Int($0.1) }, nodes, "\(text)")
  }

  // MARK: Disks

  func replay(_ flags: String) throws -> String? {
    try eddy(
      ["simulate", "--verbose", "--store", store.path, "--time-limit", "1"]
        + flags.split(separator: " ").map(String.init)
    ).text.firstMatch(of: /all flags: (.*)/).map { String($0.1) }
  }
}
