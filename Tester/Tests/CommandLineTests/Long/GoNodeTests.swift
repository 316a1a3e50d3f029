import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

@Suite(.threaded) struct GoNodeTests {
  @Suite(.long) struct Long {
    private struct Entry: Decodable {
      let time: Int
      let type: String
    }

    /// The number of operations that took virtual time, with a single client.
    private func delayedCount(_ flags: String, in folder: ProjectFolder) throws -> Int {
      let run = try folder.eddy(
        "simulate -w g-counter --node-count 1 --rate 200 --time-limit 1 --seed 1 --verify \(flags) -- g-counter"
      )
      try requireEqual(run.code, 0, "\(run.text)")
      var start = 0
      var count = 0
      for line in try folder.lines("history.jsonl") {
        let entry = try JSONDecoder().decode(Entry.self, from: Data(line.utf8))
        if entry.type == "invoke" { start = entry.time }
        if entry.type == "ok", entry.time > start { count += 1 }
      }
      return count
    }

    /// The node has a goroutine per request, which makes synchronous calls to seq-kv.
    @Test(.needsPtrace, .needsNamespaces, .needs("go")) func messagesTakeNoVirtualTime() throws {
      let folder = try ProjectFolder(services: "")
      let node: String = folder.url.appending(path: "node").path
      let sources: URL = TestPath.root.appending(path: "Tester/Tests/Scripts/Starters")
      let built = try output(of: "/usr/bin/env", ["go", "build", "-o", node, "node.go"], in: sources)
      try requireEqual(built.code, 0, "\(built.text)")
      try folder.write("wrapper", "#!/bin/sh\ncat | '\(node)' \"$@\"\n")
      for flags in ["--bin ./node", "--bin ./wrapper", "--bin ./node --random-schedule"] {
        // An empty value hides the variable of the shell that runs the tests.
        let count: Int = try delayedCount("--env GOMAXPROCS= \(flags)", in: folder)
        expectEqual(count, 0, "\(flags)")
      }
      let overridden: Int = try delayedCount("--env GOMAXPROCS=1 --bin ./node", in: folder)
      expectGreater(overridden, 0, "the user's setting wins")
    }
  }
}
