import Foundation
import TesterSupport
import Testing

/// System calls that a container refuses to Eddy, and that Eddy refuses to a program.
@Suite(.threaded, .needsPtrace) final class RefusedCallTests {
  private let directory = TestPath.temporary()
  private let simulate = ["simulate", "-w", "echo", "--node-count", "1", "--time-limit", "1"]

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// Runs `eddy` without personality, mount, unshare and setns, and without further calls.
  private func inContainer(forbidding calls: String = "", _ arguments: [String]) throws -> (
    code: Int32, text: String
  ) {
    try output(
      of: Files.node("forbid"),
      ["135,165,272,308" + calls, Files.executable("eddy")] + arguments + ["--bin", Files.node("echo")],
      in: directory)
  }

  @Test func aForbiddenCallIsNamedBeforeTheFirstRun() throws {
    try Data(#"{"challenges": [{"challenge": "1", "points": 1}]}"#.utf8).write(
      to: directory.appending(path: "plan.json"))
    for (arguments, way) in [
      (simulate, "'eddy test'"), (simulate + ["--seeds", "1..3"], "'eddy test'"),
      (["challenge", "--all", "--simulate"], "without --simulate"),
      (["grade", "plan.json"], "with --real-time"),
    ] {
      let (code, text) = try inContainer(forbidding: ",101", arguments)
      expectEqual(code, 255, "\(text)")
      expectEqual(text.split(separator: "\n").count, 1, "\(text)")
      expectContains(text, "requires ptrace")
      expectContains(text, "--cap-add SYS_PTRACE")
      expectContains(text.lowercased(), way, "\(text)")
    }
    try expectEqual(
      FileManager.default.contentsOfDirectory(atPath: directory.path).sorted(), ["grades", "plan.json"])
    let results = try String(
      contentsOf: directory.appending(path: "grades/submission/results.json"), encoding: .utf8)
    expectContains(results, "requires ptrace")
  }

  /// The daemon uses epoll, a timerfd and a signalfd, none of which can be opened through /proc.
  @Test(arguments: ["135,165,272,308,312,438"], [1])
  func aRunIsTheSameWithoutPidfdGetfd(_ calls: String, nodes: Int) throws {
    let flags = "simulate -w broadcast --node-count \(nodes) --time-limit 1 --rate 20 --seed 1 --bin"
    let words: [String] = flags.split(separator: " ").map(String.init) + [Files.executable("eddy-node")]
    let free = try output(of: Files.executable("eddy"), words, in: directory).text
    let digest = try require(free.split(separator: "\n").first { $0.hasPrefix("digest:") })
    let (code, text) = try output(
      of: Files.node("forbid"), [calls, Files.executable("eddy")] + words, in: directory)
    expectEqual(code, 0, "\(text)")
    expectContains(text, String(digest))
    expectLacks(text, "bug in Eddy")
  }

  @Test func nodesWithoutNamespacesListenOnTheSamePort() throws {
    let script = """
      import os, socket, sys
      server = socket.create_server(("127.0.0.1", 7000))
      server.set_inheritable(True)
      os.execv(sys.argv[1], sys.argv[1:])
      """
    let flags = "simulate -w echo --node-count 2 --time-limit 1 --seed 1 --bin python3 -- -c"
    var words: [String] = ["272,438", Files.executable("eddy")]
    words += flags.split(separator: " ").map(String.init)
    words += [script, Files.executable("eddy-node"), "echo"]
    let (code, text) = try output(of: Files.node("forbid"), words, in: directory)
    expectEqual(code, 0, "\(text)")
  }

  @Test func theDoctorAnswersForProgramsAndForComposeTests() throws {
    func doctor(_ calls: String, _ flags: String...) throws -> (code: Int32, text: String) {
      // No container engine is on this PATH.
      let words: [String] = [
        calls, "/usr/bin/env", "PATH=\(directory.path)", Files.executable("eddy"), "doctor",
      ]
      return try output(of: Files.node("forbid"), words + flags, in: directory)
    }
    let (code, text) = try doctor("272,438")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "can run programs")
    expectContains(text, "cannot run Compose")
    try expectEqual(doctor("272,438", "--bin").code, 0)
    try expectEqual(doctor("101", "--bin").code, 1)
  }

  @Test func aProgramRunsWithRandomAddressesWhereNoOthersArePermitted() throws {
    let (code, text) = try inContainer(simulate + ["--seed", "1"])
    expectEqual(code, 0, "\(text)")
    expectContains(text, "memory addresses are randomized")
  }

  @Test(arguments: [["--seed", "1"], ["--seeds", "1..1"]])
  func aCrashIsShownWithTheCallThatWasRefused(_ seeds: [String]) throws {
    let program = [
      "--bin", "python3", "--", "-c", "import ctypes; assert ctypes.CDLL(None).syscall(206, 1, 0) == 0",
    ]
    let (_, text) = try output(of: Files.executable("eddy"), simulate + seeds + program, in: directory)
    expectContains(text, "is not supported, so io_setup failed")
  }
}
