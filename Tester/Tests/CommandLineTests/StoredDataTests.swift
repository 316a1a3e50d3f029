import Foundation
import TesterSupport
import Testing

/// Runs, findings and an image store that f4a7f49 wrote. Every later version must open them. Do not regenerate them.
@Suite(.threaded) final class StoredDataTests {
  private let directory = TestPath.temporary()

  init() throws {
    let samples = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Stored-f4a7f49")
    try FileManager.default.copyItem(at: samples, to: directory)
  }

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func run(_ arguments: String...) throws -> (code: Int32, text: String) {
    try output(
      of: "/usr/bin/env", ["EDDY_IMAGES=images", Files.executable("eddy")] + arguments, in: directory)
  }

  private func text(_ path: String) throws -> String {
    try String(contentsOf: directory.appending(path: path), encoding: .utf8)
  }

  @Test(arguments: ["broadcast", "kafka", "lin-kv-power-loss"]) func aValidRunStaysValid(name: String) throws
  {
    let history = try text("runs/\(name)/history.jsonl")
    let result = try run("check", "runs/\(name)")
    expectEqual(result.code, 0, "\(result.text)")
    try expectEqual(text("runs/\(name)/history.jsonl"), history)
  }

  @Test func theComposeRunFailsByItsCommand() throws {
    let result = try run("check", "runs/compose")
    expectEqual(result.code, 1)
    #expect(result.text.contains(/Invalid: .*eventually_all_there/), "\(result.text)")
    // Only the stored results know what the reruns showed, and their explanation has the wording of that version.
    expectContains(result.text, "without fault 3 does not fail")
  }

  @Test(arguments: ["broadcast", "compose", "kafka", "lin-kv-power-loss"]) func aRunIsDrawn(name: String)
    throws
  {
    let result = try run("diagram", "runs/\(name)")
    expectEqual(result.code, 0)
    #expect(result.text.contains(/messages.svg: [1-9]\d* messages/), "\(result.text)")
    try expectContains(text("runs/\(name)/messages.svg"), "</svg>")
  }

  @Test(arguments: [
    "eddy check .; eddy check .; grep reproducible results.json; test ! -e earlier/2",
    "eddy check . --edn; eddy check . --edn; grep reproducible results.edn",
    "echo mine > messages.svg; eddy check .; grep mine earlier/1/messages.svg",
    "gzip results.json; eddy check .; gunzip earlier/1/results.json.gz",
    "eddy check ../kafka --output .; tail -2 results.json | grep true; eddy check . | grep 'without fault 3'",
    "touch earlier; eddy check . | grep incomplete; cmp results.json ../before; rm earlier; eddy check .",
    "eddy check ../kafka --output . | grep '^Earlier results: .*changed from Invalid to Valid'",
    "mkdir messages.svg; eddy check . | grep incomplete",
  ])
  func aCheckLosesNothing(script: String) throws {
    let whole: String = """
      set -ex; eddy() { '\(Files.executable("eddy"))' "$@" --store ../store 2>&1 || true; }
      cd runs/compose; cp results.json ../before; \(script); cmp ../before earlier/1/results.json
      """
    let result = try output(of: "/bin/sh", ["-c", whole], in: directory)
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func theFindingsAreSummarized() throws {
    let result = try run("summary", "findings.jsonl")
    expectEqual(result.code, 1)
    expectContains(result.text, "12 seeds, 3 failing")
  }

  @Test func theImageStoreIsListed() throws {
    try requireEqual(output(of: "/usr/bin/env", ["tar", "xzf", "images.tar.gz"], in: directory).code, 0)
    let result = try run("image", "list")
    expectEqual(result.code, 0)
    #expect(result.text.contains(/small:1 +0a240af0e469\b/), "\(result.text)")
  }
}
