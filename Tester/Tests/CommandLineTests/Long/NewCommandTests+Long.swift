import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine

extension NewCommandTests {
  @Suite(.long) struct Long {
    private let suite = NewCommandTests()

    /// Sends `init` and then each body to the node, and returns its output.
    private func answers(of language: TemplateLanguage, to bodies: [String]) throws -> String {
      let start = #""type":"init","node_id":"n0","node_ids":["n0"]"#
      let lines: [String] = ([start] + bodies).map { #"{"src":"c1","dest":"n0","body":{"msg_id":1,\#($0)}}"# }
      let script = "set -e\n\(language.build ?? "")\nprintf '%s\\n' \"$@\" | ./\(language.program)"
      let result = try output(of: "/bin/sh", ["-c", script, "sh"] + lines, in: suite.folder)
      expectEqual(result.code, 0, "\(result.text)")
      return result.text
    }

    /// rustc links with cc.
    private func canRun(_ tool: String) -> Bool {
      isInstalled(tool) && (tool != "rustc" || isInstalled("cc"))
    }

    @Test(
      arguments: [
        ("rb", "ruby"), ("js", "node"), ("Go", "go"), ("rust", "rustc"), ("java", "javac"), ("C", "cc"),
        ("shell", "sh"),
      ])
    func eachLanguageAnswersOnlyEcho(name: String, tool: String) throws {
      guard canRun(tool) else { return try skip("\(tool) is not installed") }
      let language = try require(TemplateLanguage(argument: name))
      try expectEqual(suite.new("1", "-l", name).code, 0)
      if language == .go {
        // The build must include the files that a user adds.
        let main = suite.folder.appending(path: "node.go")
        let source = try String(contentsOf: main, encoding: .utf8) + "\nvar _ = added\n"
        try Data(source.utf8).write(to: main)
        try Data("package main\n\nconst added = 1\n".utf8).write(to: suite.folder.appending(path: "added.go"))
      }
      let hasRuntime = language == .go || language == .rust
      let sent = hasRuntime ? #"[-1, 2.5, {"a": null}, [], "\"\\\ud83d\ude00é"]"# : #""a b""#
      let expected = hasRuntime ? #"[-1,2.5,{"a":null},[],"\"\\😀é"]"# : sent
      let echoed = try answers(of: language, to: [#""type":"echo","echo":"# + sent])
      expectContains(echoed, "\"echo\":\(expected)")
      try FileManager.default.removeItem(at: suite.folder)
      try expectEqual(suite.new("3a", "-l", name).code, 0)
      let types = ["topology", "broadcast", "read"]
      let rejected = try answers(of: language, to: types.map { "\"type\":\"\($0)\"" })
      for type in types { expectContains(rejected, "\"text\":\"\(type) is not implemented") }
    }

    @Test(
      .needsPtrace,
      arguments: [("go", "build -o", "node.go"), ("rustc", "--edition 2021 -o", "node.rs")])
    func aRuntimeSufficesForChallenges3cAnd4(tool: String, flags: String, file: String) throws {
      guard canRun(tool) else { return try skip("\(tool) is not installed") }
      try FileManager.default.createDirectory(at: suite.folder, withIntermediateDirectories: true)
      let program = suite.folder.appending(path: "node").path
      let sources = TestPath.root.appending(path: "Tester/Tests/Scripts/Starters")
      let built = try output(of: "/bin/sh", ["-c", "\(tool) \(flags) \"$0\" \(file)", program], in: sources)
      try requireEqual(built.code, 0, "\(built.text)")
      for challenge in ["3c", "4"] {
        let words = [
          "challenge", challenge, "--bin", program, "--simulate", "--seeds", "1..1", "--", "{workload}",
        ]
        let result = try output(of: Files.executable("eddy"), words, in: suite.folder)
        expectEqual(result.code, 0, "\(result.text)")
      }
    }

    @Test(.needsPtrace, arguments: [("3c", false)])
    func theScriptRunsTheChallenge(name: String, isSolved: Bool) throws {
      try suite.theScriptRunsTheChallenge(name: name, isSolved: isSolved)
    }
  }
}
