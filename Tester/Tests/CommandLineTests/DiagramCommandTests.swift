import Foundation
import TesterSupport
import Testing

/// `eddy diagram` on the files of a simulated run.
@Suite(.threaded) final class DiagramCommandTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  var run: String { store.appending(path: "latest").path }

  func simulate(rate: String = "10", _ flags: [String] = []) throws {
    let result = try eddy(
      [
        "simulate", "-w", "broadcast", "--node-count", "3", "--rate", rate, "--time-limit", "2", "--latency",
        "50", "--seed", "1", "--store", store.path,
      ] + flags)
    try requireEqual(result.code, 0, "\(result.text)")
  }

  private func svg(_ name: String) throws -> String {
    try String(contentsOf: store.appending(path: "latest/\(name)"), encoding: .utf8)
  }

  @Test(arguments: [false, true])
  func itDrawsWhatTheRunItselfDrew(hasRoute: Bool) throws {
    try simulate(rate: "30", hasRoute ? [] : ["-w", "g-counter"])
    let drawn = try svg("messages.svg")
    expectEqual(drawn.contains("reached all nodes"), hasRoute)
    try expectContains(svg("index.html"), "eddy simulate")
    let result = try eddy(["diagram", run])
    expectEqual(result.code, 0)
    expectContains(result.text, "messages.svg: ")
    try expectEqual(svg("messages.svg"), drawn)
  }

  @Test func flagsNarrowThePictureAndItSaysWhatIsMissing() throws {
    try simulate()
    let output = store.appending(path: "latest/few.svg").path
    let result = try eddy([
      "diagram", run, "--around", "3", "--from", "0.1", "--to", "1.5", "--nodes", "n0,n1", "--types",
      "gossip,read", "--output", output,
    ])
    expectEqual(result.code, 0)
    expectContains(result.text, "outside the selected time")
    expectContains(result.text, "of types that were not selected")
    let drawn = try svg("few.svg")
    expectContains(drawn, "gossip")
    expectLacks(drawn, "read_ok")
  }

  @Test func otherFormatsAreWrittenBesideThePicture() throws {
    try simulate()
    let mermaid = try eddy([
      "diagram", "broadcast", "--store", store.path, "--format", "mermaid", "--limit", "20",
    ])
    expectEqual(mermaid.code, 0, "\(mermaid.text)")
    expectContains(mermaid.text, "messages.mmd: 20 messages")
    let text = try svg("messages.mmd")
    expectPrefix(text, "sequenceDiagram\n")
    expectContains(text, "Note over p0,p")
    expectEqual(text.matches(of: /p\d+->>p\d+:/).count, 20)
    let large = try eddy(["diagram", run, "--format", "mermaid", "--limit", "5000", "-o", "/dev/null"])
    expectEqual(large.code, 0)
    let perfetto = try eddy(["diagram", run, "--format", "perfetto"])
    expectEqual(perfetto.code, 0)
    expectContains(perfetto.text, "trace.json: ")
    let object = try JSONSerialization.jsonObject(
      with: Data(contentsOf: store.appending(path: "latest/trace.json")))
    let events = try require((object as? [String: Any])?["traceEvents"] as? [[String: Any]])
    expectGreater(events.count { $0["cat"] as? String == "operation" }, 10)
    try expectEqual(eddy(["diagram", run, "--format", "png"]).code, 254)
  }

  @Test func aDiagramGoesToStandardOutput() throws {
    try simulate()
    let result = try output(
      of: "/bin/sh",
      [
        "-c", #""$0" diagram "$1" --format mermaid --limit 1 -o - 2>/dev/null"#, Files.executable("eddy"),
        run,
      ],
      in: store)
    expectEqual(result.code, 0, "\(result.text)")
    expectPrefix(result.text, "sequenceDiagram\n")
    expectLacks(result.text, "standard output")
    expectNoFile(store.appending(path: "-").path)
    try expectContains(
      eddy(["diagram", run, "--format", "mermaid", "--limit", "1", "-o", "-"]).text,
      "standard output: 1 message\n")
  }

  @Test func aDirectoryWithoutARunIsNamed() throws {
    let result = try eddy(["diagram", "/nowhere"])
    expectNotEqual(result.code, 0)
    expectContains(
      result.text, "cannot find the run /nowhere, either as a path or in the results directory store")
  }
}
