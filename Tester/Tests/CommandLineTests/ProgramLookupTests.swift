import Foundation
import TesterSupport
import Testing

/// How `--bin` finds a program.
@Suite(.threaded) struct ProgramLookupTests {
  private static let run =
    ["-w", "echo", "--node-count", "1", "--rate", "20", "--time-limit", "0.3"] + patientFlags

  private static let echo = """
    import json, sys
    for line in sys.stdin:
      message = json.loads(line)
      body = message["body"]
      body.update(type=body["type"] + "_ok", in_reply_to=body.pop("msg_id"))
      print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
    """

  /// Runs `eddy test` in a directory that has an echo node, `node.py`.
  private func test(_ arguments: [String]) throws -> (code: Int32, text: String) {
    let directory = TestPath.temporary("eddy-lookup-")
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: directory) }
    try Self.echo.write(to: directory.appending(path: "node.py"), atomically: true, encoding: .utf8)
    return try output(of: Files.executable("eddy"), ["test"] + Self.run + arguments, in: directory)
  }

  @Test func aNameIsLookedUpOnPathAndItsScriptIsTheFileHere() throws {
    let (code, text) = try test(["--bin", "python3", "--", "node.py"])
    expectEqual(code, 0, "\(text)")
  }

  @Test func argumentsWithinTheNameAreExplained() throws {
    let (code, text) = try test(["--bin", "python3 node.py"])
    expectEqual(code, 254)
    expectContains(text, "Put its arguments last: --bin python3 -- node.py")
  }
}
