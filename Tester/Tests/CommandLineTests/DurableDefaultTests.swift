import Foundation
import TesterSupport
import Testing

/// Nodes keep their data through crashes without a flag.
@Suite(.threaded) final class DurableDefaultTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  private func run(_ command: String, fault: String? = nil) throws -> (code: Int32, text: String) {
    var words = command.split(separator: " ").map(String.init)
    words.insert(contentsOf: ["--store", store.path] + (fault.map { ["--fault", $0] } ?? []), at: 1)
    let outcome = try eddy(words)
    return (outcome.code, outcome.text)
  }

  private static let cluster = "--node-count 3 --rate 20 --time-limit 2"
  private static let program = "--bin \(DaemonProcess.path)"

  @Test(arguments: ["broadcast", "g-set"], ["kill", "power-loss"])
  func `built-in nodes survive a crash of all`(workload: String, fault: String) throws {
    let command = "simulate -w \(workload) \(Self.cluster) --no-reruns"
    let kept = try run(command, fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(kept.code, 0, "\(kept.text)")
    let lost = try run(command + " --no-disk", fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(lost.code, 1, "\(lost.text)")
    expectContains(lost.text, "--no-disk")
  }

  @Test(.needsPtrace, arguments: ["kill", "power-loss"])
  func `the program needs no argument`(fault: String) throws {
    let command = "simulate -w g-set \(Self.program) \(Self.cluster) --no-reruns"
    let kept = try run(command, fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(kept.code, 0, "\(kept.text)")
    let lost = try run(command + " --no-disk", fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(lost.code, 1, "\(lost.text)")
    try expectContains(run("replay \(store.path)/latest").text, "Invalid")
  }

  @Test(.needsPtrace, arguments: [("", true), ("-- --simple", false), ("--no-disk", false)])
  func `a swarm crashes a program that writes to its directory`(flags: String, isCrashed: Bool) throws {
    let text = try run("simulate -w broadcast \(Self.program) --swarm --list-faults \(flags)").text
    expectEqual(text.contains("on fsync"), isCrashed, "\(text)")
  }

  private func script(_ text: String) throws -> String {
    try FileManager.default.createDirectory(at: store, withIntermediateDirectories: true)
    let path = store.appending(path: "node.sh").path
    _ = FileManager.default.createFile(
      atPath: path, contents: Data("#!/bin/sh\n\(text)\n".utf8), attributes: [.posixPermissions: 0o755])
    return path
  }

  /// The nodes keep their values in memory, so each crash of all loses them.
  @Test(.needsPtrace, arguments: [(1, "", 1), (99, "", 0), (99, "--disk", 1)])
  func `a swarm crashes a program that writes late, and says if it does not`(
    delay: Int, flag: String, code: Int32
  ) throws {
    let node = try script(
      "(sleep \(delay).5; echo >$EDDY_DATA_DIR/f) >/dev/null &\nEDDY_NO_DISK=1 exec \(DaemonProcess.path)")
    let outcome = try run(
      "simulate -w g-set --bin \(node) --node-count 1 --rate 20 --time-limit 5 --swarm --seeds 1..6 --until-failure \(flag)"
    )
    expectEqual(outcome.code, code, "\(outcome.text)")
    expectEqual(outcome.text.contains("Nodes are not crashed"), code == 0, "\(outcome.text)")
  }

  @Test(.needsPtrace) func `a replay needs no trial`() throws {
    _ = try run("simulate -w g-set \(Self.program) \(Self.cluster) --nemesis power-loss")
    let options = try String(contentsOf: store.appending(path: "latest/options.json"), encoding: .utf8)
    expectContains(options, " --disk")
  }

  @Test(.needsPtrace) func `a program with its own checks gets a disk`() throws {
    let node = try script("echo >$EDDY_DATA_DIR/f; sleep 1")
    let outcome = try run(
      "simulate --bin \(node) --check none --node-count 1 --disk", fault: "power-loss n0 0.5..0.6")
    expectEqual(outcome.code, 0, "\(outcome.text)")
  }

  /// Two clusters run at once, and the shell's variable would turn their storage off.
  @Test(arguments: ["exec", "exec env -i"]) func `each cluster has its own data`(start: String) throws {
    let node = try script("\(start) \(DaemonProcess.path) g-set")
    let test =
      "EDDY_NO_DISK=1 eddy test -w g-set --bin \(node) --node-count 1 --rate 50 --time-limit 0.3 --store"
    let outcome = try ProjectFolder(services: "").shell(
      "\(test) a >a.log 2>&1 & \(test) b >b.log 2>&1 && wait $! && find [ab]/latest/node-data/n0 -size +0 -type f"
    )
    expectEqual(outcome.code, 0, "\(outcome.text)")
    for name in ["a", "b"] { expectContains(outcome.text, "\(name)/latest/node-data/n0/") }
  }

  @Test func `--no-disk holds behind env -i`() throws {
    let node = try script("sleep 0.1; exec env -i \(DaemonProcess.path) g-set")
    _ = try run("test -w g-set --bin \(node) --node-count 1 --rate 50 --time-limit 0.3 --no-disk")
    let names = try FileManager.default.contentsOfDirectory(atPath: store.path + "/latest/")
    expectContains(names, "node-logs")
    expectLacks(names, "node-data")
  }

  @Test(.needsPtrace) func `a program that cannot start is reported, and not its power loss`() throws {
    let text = try run("simulate -w broadcast \(Self.program) --nemesis power-loss -- broadcast --windw 3")
      .text
    expectContains(text, "Unknown option '--windw'")
  }

  @Test(.needsPtrace) func `a wrapper that forwards EDDY_ENV keeps the data`() throws {
    let node = try script(
      #"for n in $EDDY_ENV; do a="$a $n=$(printenv $n)"; done; exec env -i $a \#(DaemonProcess.path)"#)
    let outcome = try run("simulate -w g-set --bin \(node) \(Self.cluster)", fault: "kill n0,n1,n2 1..1.5")
    expectEqual(outcome.code, 0, "\(outcome.text)")
  }

  @Test(arguments: [("", "/node-data/n0"), ("--no-disk", "[unset"), ("--env EDDY_DATA_DIR=/x", "/x")])
  func `a node in real time is told its run`(flags: String, directory: String) throws {
    let node = try script(
      #"echo "$EDDY_WORKLOAD $EDDY_FSYNC [${EDDY_DATA_DIR-unset}]" >&2; exec \#(DaemonProcess.path)"#)
    _ = try run("test -w echo --bin \(node) --node-count 1 --time-limit 0.1 \(flags)")
    let log = try String(contentsOf: store.appending(path: "latest/node-logs/n0.log"), encoding: .utf8)
    expectContains(log, "echo 0 [")
    expectContains(log, directory + "]")
  }
}
