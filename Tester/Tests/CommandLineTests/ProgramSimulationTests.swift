import EddyEventLoop
import EddyProcess
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import EddyRunner

/// `eddy simulate --bin`: programs in virtual time, as their users run them.
///
/// One after another: the path of a node's directory names the first number that no other run uses.
@Suite(.threaded, .serialized) struct ProgramSimulationTests {
  /// A node for echo and broadcast in one file.
  static let example = TestPath.root.appending(path: "Examples/Nodes/Python/threads.py").path

  let directory: URL

  init() throws {
    directory = TestPath.temporary()
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
  }

  func simulate(_ workload: String, _ program: String, _ arguments: String...) throws -> (
    code: Int32, lines: [String]
  ) {
    let (code, text) = try eddy(
      ["simulate", "-w", workload, "--bin", program, "--store", directory.path] + arguments)
    return (code, text.split(separator: "\n").map(String.init))
  }

  func line(_ prefix: String, _ lines: [String]) -> String? { lines.first { $0.hasPrefix(prefix) } }

  func file(_ name: String) throws -> String {
    try String(contentsOf: directory.appending(path: "latest/\(name)"), encoding: .utf8)
  }

  func remove() { try? FileManager.default.removeItem(at: directory) }

  @Test(.needsNamespaces) func aRunSaysThatItCanBeRepeated() throws {
    defer { remove() }
    let flags = ["--node-count", "2", "--time-limit", "2", "--rate", "10", "--seed", "3"]
    let runs = try (0..<2).map { _ in
      try simulate(
        "echo", Files.node("echo"), flags[0], flags[1], flags[2], flags[3], flags[4], flags[5], flags[6],
        flags[7])
    }
    expectEqual(runs[0].code, 0, "\(runs[0].lines)")
    expectContains(runs[0].lines, "reproducible: yes")
    expectEqual(line("digest", runs[0].lines), line("digest", runs[1].lines))
    try expectContains(file("results.json"), "\"certain\": true")
    try expectContains(file("index.html"), "# reproducible: yes")
    try expectContains(require(line("replay", runs[0].lines)), "--bin \(Files.node("echo"))")
  }

  @Test(.needsPtrace, arguments: ["n0", "n4"]) func aFailureIsToldOfEachNode(_ name: String) throws {
    defer { remove() }
    let program = try write(
      "crash.sh",
      """
      #!/bin/sh
      read line
      case $line in *'"dest":"\(name)"'*) echo broken >&2; exit 3;; esac
      exec sleep 100
      """)
    let run = try simulate("echo", program, "--node-count", "5", "--time-limit", "1")
    expectNotEqual(run.code, 0, "\(run.lines)")
    expectAny(run.lines) { $0.contains("node \(name) crashed: exit status 3") }
    try expectContains(file("node-logs/\(name).log"), "broken")
  }

  /// Only the handler's thread ends; the node reads on and answers nothing.
  @Test(.needsPtrace) func theLogOfANodeThatStoppedAnsweringIsShown() throws {
    defer { remove() }
    let node = try write(
      "wrong.py",
      """
      #!/usr/bin/env python3
      import sys
      for line in sys.stdin:
          if '"init"' in line:
              print('{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}', flush=True)
          else:
              print("NameError: name 'uid' is not defined", file=sys.stderr)
      """)
    let run = try simulate("echo", node, "--node-count", "1", "--time-limit", "12", "--seed", "1")
    expectNotEqual(run.code, 0)
    expectContains(run.lines, "note: The log of n0 ends with:")
    expectContains(run.lines, "  | NameError: name 'uid' is not defined")
  }

  /// After `chroot`, whose directory is no mount, a namespace of files would lead out of it again.
  @Test func aProgramRunsInAChangedRootDirectory() throws {
    defer { remove() }
    let root = directory.appending(path: "root").path
    let script = """
      mkdir "$0" || exit 99
      for entry in /*; do
        if [ -L "$entry" ]; then cp -P "$entry" "$0"
        elif [ -d "$entry" ]; then mkdir "$0$entry" && mount --rbind "$entry" "$0$entry"
        fi || exit 99
      done
      # The program is nowhere else.
      mkdir "$0/own" && cp "$1" "$0/own/echo.py" && shift && exec chroot "$0" "$@"
      """
    let command = [
      "--mount", "sh", "-c", script, root, Self.example, Files.executable("eddy"), "simulate", "-w", "echo",
      "--bin",
      "/own/echo.py", "--node-count", "1", "--time-limit", "2", "--seed", "1", "--store", directory.path,
    ]
    let run = try output(of: "/usr/bin/unshare", command)
    // Without the right to mount there is nothing to test.
    if run.code != 99, !run.text.contains("unshare:") { expectEqual(run.code, 0, "\(run.text)") }
  }

  /// Writes a program. Returns its path.
  private func write(_ name: String, _ source: String) throws -> String {
    let program = directory.appending(path: name)
    try writeProgram(source, to: program)
    return program.path
  }

  /// A node whose answers depend on something that virtual time does not reach.
  func uncertain() throws -> String {
    try write(
      "uncertain.py",
      """
      #!/usr/bin/env python3
      import json, os, sys
      for line in sys.stdin:
          message = json.loads(line)
          body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
          if "echo" in message["body"]:
              body["echo"] = message["body"]["echo"]
              body["chance"] = os.fstat(1).st_ino
          print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
      """)
  }

  @Test(.needsNamespaces) func verificationShowsWhereTwoRunsPart() throws {
    defer { remove() }
    let program = try uncertain()
    let run = try simulate(
      "echo", program, "--node-count", "1", "--time-limit", "1", "--rate", "5", "--verify")
    let text = run.lines.joined(separator: "\n")
    expectContains(
      text, "reproducible: no: a second run with the same seed printed different output, at line 2")
    expectContains(text, "first run:  ")
    expectContains(text, "second run: ")
    expectContains(text, ", n0 after ")
  }

  @Test(.needsNamespaces, arguments: ["wrong", "exit"]) func aFailureOfOnlyTheSecondRunCounts(failure: String)
    throws
  {
    defer { remove() }
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let turns = TurnCounter(in: directory)
    defer { withExtendedLifetime(turns) {} }
    let program = try write(
      "twice.py",
      """
      #!/usr/bin/env python3
      import json, os, sys
      is_second = not \(turns.isFirst)
      for line in sys.stdin:
          message = json.loads(line)
          body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
          body["echo"] = "wrong" if is_second and "\(failure)" == "wrong" else message["body"].get("echo")
          print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
          if is_second and "\(failure)" == "exit" and body["type"] == "echo_ok":
              os._exit(3)
      """)
    let run = try simulate("echo", program, "--node-count", "1", "--operations", "1", "--verify")
    expectEqual(run.code, failure == "exit" ? 255 : 1)
    expectNotNil(line("reproducible: no", run.lines), "\(run.lines)")
  }

  @Test(.needsNamespaces) func aRunThatANodeEndsSaysWhetherItCanBeRepeated() throws {
    defer { remove() }
    let program = try write("ending.sh", "#!/bin/sh\nread line\nexit 3\n")
    let run = try simulate("echo", program, "--node-count", "1", "--time-limit", "1")
    expectEqual(run.code, 255)
    expectContains(run.lines, "reproducible: yes")
    expectNotNil(line("digest", run.lines), "\(run.lines)")
  }

  @Test(.needsPtrace) func aProgramThatCannotBeStartedIsExplainedInOneSentence() throws {
    defer { remove() }
    let script = try write("script", "#!/no/such/interpreter\n")
    let run = try simulate("echo", script, "--node-count", "1")
    expectEqual(
      run.lines.first, "error: \(script) is a script for /no/such/interpreter, which does not exist")
    // The kernel finds no program in it.
    let empty = try write("empty", "")
    let other = try simulate("echo", empty, "--node-count", "1")
    expectEqual(other.code, 255)
    expectEqual(line("replay", other.lines), nil, "\(other.lines)")
    expectEqual(line("digest", other.lines), nil, "\(other.lines)")
    let reason = "(ENOEXEC): the first line of a script must be #! and its interpreter"
    expectAny(other.lines) { $0.contains(reason) }
  }

  @Test func aVariableThatIsMissingIsRefused() throws {
    defer { remove() }
    for entry in ["=x", "EDDY_NO_SUCH_VARIABLE"] {
      let run = try simulate("echo", Files.node("echo"), "--env", entry)
      expectPrefix(run.lines.first, "error: --env \(entry)", "\(run.lines)")
    }
  }

  /// It uses its own prefix, because other runs on this machine take and free numbers at any time.
  @Test func aRunTakesTheFirstFreeDataDirectory() {
    defer { remove() }
    let prefix = directory.path + "/"
    func pathOfNextRun() -> String { DataDirectory(prefix: prefix).path }
    var paths: [String] = [pathOfNextRun()]
    withExtendedLifetime(DataDirectory(prefix: prefix)) { paths.append(pathOfNextRun()) }
    paths.append(pathOfNextRun())
    let expected: [String] = ["000", "001", "000"].map { prefix + $0 }
    expectEqual(paths, expected)
  }

  @Test(.needsNamespaces) func theDirectoryOfANodeDependsOnlyOnTheNumberOfItsRun() throws {
    defer { remove() }
    // The log shows it; a reply with another field is malformed.
    let program = try write(
      "place.sh", "#!/bin/sh\necho \"$1\" >&2\nexec \"\(Files.node("echo"))\"\n")
    _ = try simulate("echo", program, "--node-count", "1", "--time-limit", "1", "--", "{dir}")
    let log = try file("node-logs/n0.log")
    #expect(log.contains(/\/tmp\/eddy-data-\d{3}\/n0/), "\(log)")
  }

  @Test(.needsNamespaces, arguments: [Signal.interrupt, .terminate, .kill]) func aSignalLeavesNothingBehind(
    _ signal: Signal
  )
    throws
  {
    defer { remove() }
    let name = UUID().uuidString
    let program = try write("place.sh", "#!/bin/sh\n: > \"$1/\(name)\"\nexec \"\(Files.node("echo"))\"\n")
    let arguments = [
      "simulate", "-w", "echo", "--bin", program, "--node-count", "1", "--rate", "50", "--time-limit",
      "100000",
      "--store", directory.path, "--", "{dir}",
    ]
    // Foundation's processes inherit the signals that this one blocks.
    let input = try FileSystem.open("/dev/null", for: .read)
    let output = try FileSystem.open("/dev/null", for: .append)
    let run = try ChildProcess(
      Files.executable("eddy"), arguments, standardInput: input, standardOutput: output, standardError: output
    )
    defer { run.signalGroup(.kill) }
    var data = ""
    try eventually("the node") {
      let runs = try FileManager.default.contentsOfDirectory(atPath: "/tmp").filter {
        $0.hasPrefix("eddy-data-")
      }
      data =
        runs.map { "/tmp/\($0)" }.first { FileManager.default.fileExists(atPath: "\($0)/n0/\(name)") } ?? ""
      return !data.isEmpty
    }
    run.signal(signal)
    expectNotNil(run.wait(until: System.monotonicNow + .seconds(hangLimit)))
    let rest = [data, data + ".lock"]
    // A run of another test may take the same path as soon as it is free.
    try eventually("the removal of \(data)") { !rest.contains { FileManager.default.fileExists(atPath: $0) } }
  }
}
