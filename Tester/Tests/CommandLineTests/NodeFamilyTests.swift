import EddyHistory
import Foundation
import TesterSupport
import Testing

/// Faults and the end of `eddy test` reach every process of a node.
@Suite(.threaded) final class NodeFamilyTests {
  let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  static let hostFlags = [[], ["--hosts"]]

  private func family(_ flags: [String], _ arguments: [String] = []) throws -> WorkbenchRun {
    try WorkbenchRun(
      ["-w", "echo", "--bin", Files.node("family"), "--node-count", "1", "--rate", "20"] + flags,
      nodeArguments: [directory.path] + arguments)
  }

  /// Whether every process of the node has ended.
  private var isGone: Bool {
    let lock = open(directory.appending(path: "lock").path, O_RDONLY | O_CLOEXEC)
    defer { close(lock) }
    return flock(lock, LOCK_SH | LOCK_NB) == 0
  }

  /// For each of the four processes that stay, whether it is stopped.
  private func areStopped() throws -> [Bool] {
    try FileManager.default.contentsOfDirectory(atPath: directory.path).filter { $0.hasPrefix("pid-") }.map {
      (try? String(contentsOfFile: "/proc/\($0.dropFirst(4))/stat", encoding: .utf8))?.contains(") T ")
        == true
    }
  }

  private var hops: Int { (try? Data(contentsOf: directory.appending(path: "hops")).count) ?? 0 }

  @Test(arguments: hostFlags, [SIGINT, SIGKILL])
  func aPauseStopsAllAndNoneOutlivesTheWorkbench(flags: [String], signal: Int32) throws {
    guard flags.isEmpty || hasHosts else { return try skip(withoutHosts) }
    let run = try family(flags + ["--time-limit", "6000", "--fault", "pause n0 0.1..6000"])
    try run.start()
    try eventually("the pause") { try areStopped() == [true, true, true, true] }
    var counts: [Int] = []
    try eventually("the end of forks") {
      counts.append(hops)
      return counts.count > 10 && Set(counts.suffix(10)).count == 1
    }
    expectTrue(!isGone)
    kill(run.process.processIdentifier, signal)
    run.end()
    if signal == SIGINT { expectTrue(isGone) }
    try eventually("the end of all processes") { isGone }
  }

  @Test func allGoOnAfterAPause() throws {
    let run = try family(["--time-limit", "6000", "--fault", "pause n0 0.1..0.2"])
    try run.start()
    expectTrue(holdsSoon { run.stored("history.jsonl").contains("resume") })
    let before = hops
    expectTrue(try holdsSoon { try areStopped() == [false, false, false, false] && hops > before + 1 })
    kill(run.process.processIdentifier, SIGKILL)
    try eventually("the end of all processes") { isGone }
  }

  /// A new life ends the run if a process of the last one has the lock.
  @Test(arguments: hostFlags.prefix(1))
  func aNodeStartsAgainWhenAllOfItHasEndedAndNothingOutlivesTheRun(flags: [String]) throws {
    guard flags.isEmpty || hasHosts else { return try skip(withoutHosts) }
    let run = try family(flags + ["--time-limit", "0.5", "--fault", "kill n0 at 0.2, restart at 0.201"])
    let stranger = Process()
    (stranger.executableURL, stranger.arguments) = (URL(filePath: "/bin/sleep"), ["6000"])
    try stranger.run()
    defer { kill(stranger.processIdentifier, SIGKILL) }
    try expectAtMost(run.exitCode(), 2, "\(run.errors)")
    try expectAny(run.history()) { $0.function == "start" }
    expectTrue(isGone)
    expectTrue(isRunning(stranger.processIdentifier))
  }

  @Test func childrenEndWithANodeThatEndsByItself() throws {
    let run = try family([], ["ends"])
    try expectEqual(run.exitCode(), 255)
    expectContains(run.errors, "exit status 3")
    expectTrue(isGone)
  }
}
