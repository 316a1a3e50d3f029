import Foundation
import Testing

/// README and the documents agree with the files that they show and mention.
@Suite struct ReadmeTests {
  /// All documents for people, by their paths.
  private static let documents =
    ["README.md", "CONTRIBUTING.md", "CHANGELOG.md"]
    + [
      "adding", "assertions", "commands", "compose", "design", "disks", "figures", "grading", "hardening",
      "histories", "images", "judges", "parity", "protocols", "reading-a-run", "servers", "services", "swift",
      "testing", "tutorial/1-echo", "tutorial/2-unique-ids", "tutorial/3-broadcast", "tutorial/4-faults",
      "tutorial/5-counter", "tutorial/6-log", "tutorial/README", "verdicts", "virtual-time",
    ].map {
      "docs/\($0).md"
    }

  /// The code blocks of README in a language.
  private func blocks(_ language: String) throws -> [String] {
    try SourceTree.text("README.md").components(between: "```\(language)\n", and: "```")
  }

  @Test func theExampleNodeIsTheOneThatIsBuilt() throws {
    let example = try SourceTree.text("Examples/Greeter/Sources/Greeter/Greeter.swift")
    #expect(try blocks("swift").contains(example))
  }

  @Test(arguments: documents) func everyTargetThatIsShownCanBeMade(document: String) throws {
    let makefile = try SourceTree.text("Makefile")
    // In blocks of commands and, between backquotes, in sentences and tables.
    let shown = try SourceTree.text(document).matches(
      of: /(?:^|`)make ([a-z0-9-]+)/.anchorsMatchLineEndings())
    #expect(document != "README.md" || shown.count >= 2)
    #expect(document != "docs/commands.md" || shown.count >= 10)
    #expect(shown.map(\.1).filter { !makefile.contains("\n\($0):") } == [])
  }

  /// Within the repository: a link to another site is not followed.
  @Test(arguments: documents) func linksLeadSomewhere(document: String) throws {
    let folder = SourceTree.root.appending(path: document).deletingLastPathComponent()
    let targets = try Pattern(#"\]\(([^)#:]+)(?:#[^)]*)?\)"#).matches(in: SourceTree.text(document), group: 1)
    let missing = targets.filter { !FileManager.default.fileExists(atPath: folder.appending(path: $0).path) }
    #expect(missing == [])
  }

  /// Of paths between backquotes; `NAME` is for what somebody adds.
  @Test(arguments: documents) func pathsThatAreNamedAreThere(document: String) throws {
    let pattern = try Pattern("`((?:Sources|Tests|Examples|Fuzz|Benchmarks|docs)/[\\w/+.-]+)`")
    let paths = try pattern.matches(in: SourceTree.text(document), group: 1).filter { !$0.contains("NAME") }
    let missing = paths.filter {
      !FileManager.default.fileExists(atPath: SourceTree.root.appending(path: $0).path)
    }
    #expect(missing == [])
  }

  /// What the programs print, and what the changelog calls the newest release.
  @Test func theVersionIsThatOfTheChangelog() throws {
    let source = try SourceTree.text("Sources/Node/EddyVersion.swift")
    let version = try #require(source.firstMatch(of: /current = "([^"]+)"/)).1
    let released = try #require(try SourceTree.text("CHANGELOG.md").firstMatch(of: /## \[(\d[^\]]*)\] –/)).1
    #expect(version == released)
  }

  /// The documents of `docs` are those that are tested here, and each is found from another one.
  @Test func everyDocumentIsLinked() throws {
    let names = try ["docs/", "docs/tutorial/"].flatMap { folder in
      try SourceTree.names(in: folder).filter { $0.hasSuffix(".md") }.map { folder + $0 }
    }
    #expect(names.sorted() == Self.documents.filter { $0.hasPrefix("docs/") })
    let texts = try Self.documents.map(SourceTree.text).joined()
    let unlinked = names.filter { name in
      let file = name[name.index(after: name.lastIndex(of: "/")!)...]
      return !texts.contains("(\(file)") && !texts.contains("(\(name)")
    }
    #expect(unlinked == [])
  }

  /// A step of the walk names a type, and a function in it by its labels if there are several, and links the file.
  @Test func everyStepOfTheWalkIsThere() throws {
    let steps = try SourceTree.text("docs/design.md").matches(
      of: /\[`(\w+)\.(\w+)(?:\(([\w:]*)\))?`\]\(\.\.\/(Sources\/[\w\/+-]+\.swift)\)/)
    #expect(steps.count >= 35)
    let missing = try steps.filter { step in
      let text = try SourceTree.text(String(step.4))
      let type = try Pattern("\\b(?:struct|class|enum|protocol|extension) \(step.1)\\b")
      let labels = (step.3 ?? "").split(separator: ":").map { "\\b\($0)\\b[\\w ]*:[^{]*?" }
      let function = try Pattern("func \(step.2)\\(\\s*" + labels.joined(separator: ",\\s*"))
      return !type.isFound(in: text) || !function.isFound(in: text)
    }
    #expect(missing.map(\.0) == [])
  }

  @Test func everyTermOfTheGlossaryIsExplainedOnce() throws {
    let design = try SourceTree.text("docs/design.md")
    for term in [
      "node", "client", "process", "operation", "invocation", "fault", "seed", "plan", "swarm", "round",
      "window",
      "journal", "history", "recording", "verdict",
    ] {
      #expect(design.components(separatedBy: "\n| \(term) | ").count == 2, "\(term)")
    }
  }

  @Test func everyExampleMessageIsOne() throws {
    let lines = try SourceTree.text("docs/protocols.md").components(between: "```json\n", and: "```")
      .flatMap { $0.split(separator: "\n") }
    #expect(lines.count > 30)
    for line in lines {
      let message = try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any]
      #expect(message?["src"] is String && message?["dest"] is String, "\(line)")
      #expect((message?["body"] as? [String: Any])?["type"] is String, "\(line)")
    }
  }

  @Test func everyTargetIsInTheHelp() throws {
    let makefile = try SourceTree.text("Makefile")
    let targets = makefile.matches(of: /^\.PHONY: (.+)$/.anchorsMatchLineEndings()).map(\.1)
    #expect(targets.count > 10)
    // `runner` is only a prerequisite of other targets.
    #expect(targets.filter { $0 != "runner" && !makefile.contains("\n## \($0): ") } == [])
  }

  @Test func aChallengeSaysFirstWhoRunsIt() throws {
    let makefile = try SourceTree.text("Makefile")
    let challenges = makefile.matches(of: /^maelstrom-.+: (.*)$/.anchorsMatchLineEndings()).map(\.1)
    #expect(challenges.count >= 8)
    // A target may be a second name of another.
    #expect(challenges.filter { !$0.hasPrefix("runner ") && !$0.hasPrefix("maelstrom-") } == [])
  }

  /// A module has a folder of tests with its name, or CONTRIBUTING.md says where its tests are.
  @Test func everyModuleSaysWhereItsTestsAre() throws {
    let tests = Set(try SourceTree.names(in: "Tests"))
    let elsewhere = try #require(
      SourceTree.text("CONTRIBUTING.md").components(between: "have their tests elsewhere", and: "\n").first)
    let untested = try SourceTree.modules().map { $0.split(separator: "/").last! }.filter {
      !tests.contains("\($0)Tests") && !elsewhere.contains("`\($0)`")
    }
    #expect(untested == [])
  }

  @Test func everyModuleIsInTheLayout() throws {
    let design = try SourceTree.text("docs/design.md")
    let missing = try SourceTree.modules().filter {
      !design.contains("\n| `\($0)`") && !design.contains("\n| `\($0)/")
    }
    #expect(missing == [])
  }
}

extension String {
  /// The texts between each `opening` and the next `closing`.
  fileprivate func components(between opening: String, and closing: String) -> [String] {
    split(separator: opening).dropFirst().map {
      String($0.prefix(upTo: $0.firstRange(of: closing)!.lowerBound))
    }
  }
}
