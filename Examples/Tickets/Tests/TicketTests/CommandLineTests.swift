import Foundation
import Testing

/// Runs `tickets`, which lies beside the test bundle, in a directory of its own.
private func tickets(_ arguments: [String]) throws -> (code: Int32, text: String) {
  let products = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent()
  let directory = FileManager.default.temporaryDirectory.appending(path: "tickets-\(UUID().uuidString)")
  try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
  defer { try? FileManager.default.removeItem(at: directory) }
  let (process, pipe) = (Process(), Pipe())
  process.executableURL = products.appending(path: "tickets")
  process.arguments = arguments
  process.currentDirectoryURL = directory
  process.standardOutput = pipe
  try process.run()
  let text = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
  process.waitUntilExit()
  return (process.terminationStatus, text)
}

@Test func theWorkloadHasTheFlagsOfEddy() throws {
  let right = try tickets(["--seeds", "1..20", "--rate", "50", "--nemesis", "partition", "--time-limit", "5"])
  #expect(right.code == 0)
  #expect(right.text.hasPrefix("20 seeds, 0 failing\nValid: "))
}

@Test func aFailingSeedIsShrunkAndItsLineRepeatsTheRun() throws {
  let wrong = try tickets([
    "--seeds", "1..20", "--rate", "50", "--time-limit", "5", "--shrink", "--", "--blocks",
  ])
  #expect(wrong.code == 1)
  #expect(wrong.text.contains("shrunk: "))
  let findings = wrong.text.split(separator: "\n").filter { $0.hasPrefix("seed ") }
  #expect(!findings.isEmpty && findings.allSatisfy { $0.contains("/tickets simulate ") })
  let replay = try #require(wrong.text.split(separator: "\n").first { $0.hasPrefix("replay: ") })
  let words = replay.split(separator: " ").dropFirst().map(String.init)
  #expect(words.first?.hasSuffix("/tickets") == true)
  let digest = try #require(wrong.text.split(separator: "\n").first { $0.hasPrefix("digest: ") })
  // Without the program's name: as typed.
  let again = try tickets(Array(words.dropFirst()))
  #expect(again.code == 1)
  #expect(again.text.contains(digest))
}
