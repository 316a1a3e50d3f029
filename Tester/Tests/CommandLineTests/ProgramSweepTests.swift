import Foundation
import TesterSupport
import Testing

/// `eddy simulate --seeds --bin`: what a sweep says of runs that are neither valid nor wrong each time.
@Suite(.threaded, .needsPtrace) struct ProgramSweepTests {
  private let directory: URL

  init() throws {
    directory = TestPath.temporary()
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
  }

  /// Sweeps two seeds of a node of the workload echo, whose first lines these are.
  private func sweep(_ beginning: String) throws -> (code: Int32, text: String) {
    defer { try? FileManager.default.removeItem(at: directory) }
    let program = directory.appending(path: "node.py").path
    let text = """
      #!/usr/bin/python3
      import json, os, sys, time
      \(beginning)
      for line in sys.stdin:
          message = json.loads(line)
          body = message["body"]
          if is_silent():
              continue
          reply = dict(body, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
          print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
      """
    try writeProgram(text, to: URL(filePath: program))
    return try eddy([
      "simulate", "-w", "echo", "--bin", program, "--node-count", "1", "--rate", "10", "--time-limit", "9",
      "--seeds", "1..2", "--jobs", "1", "--store", directory.path,
    ])
  }

  /// Nobody knows whether they are right. A single run says so too, and ends in the same way.
  @Test func silentNodesAreNoSuccess() throws {
    let (code, text) = try sweep("start = time.monotonic()\nis_silent = lambda: time.monotonic() > start + 2")
    expectEqual(code, 2)
    #expect(
      text.contains(/unknown seed 2: n0 has not responded since 1\.\d+ s\. Replay: eddy simulate .*--seed 2/),
      "\(text)")
    expectContains(text, "2 seeds, 0 failing, 2 unknown")
    #expect(text.contains(/Unknown: in .*n0 has not responded since/))
  }

  @Test func aFailureThatDoesNotRepeatIsNoSuccess() throws {
    let turns = TurnCounter(in: directory)
    defer { withExtendedLifetime(turns) {} }
    let (code, text) = try sweep(
      """
      is_silent = lambda: False
      if \(turns.isFirst):
          sys.exit(1)
      """)
    expectEqual(code, 1)
    expectContains(text, "2 seeds, 1 failing")
    expectContains(text, "warning: seed 1 failed in the sweep, but passed when it was replayed.")
  }
}
