import Foundation
import TesterSupport
import Testing

/// The documents agree with the files that they show and mention.
@Suite(.threaded) struct DocumentTests {
  @Test func theExampleNodeIsTheOneThatIsBuilt() throws {
    let example = try SourceTree.text("Examples/Greeter/Sources/Greeter/Greeter.swift")
    let blocks = try Document("docs/guides/swift-nodes.md").blocks("swift")
    expectContains(blocks, example)
  }

  /// Targets are shown in blocks of commands, and between backquotes in sentences and tables.
  @Test func everyTargetThatIsShownCanBeMade() throws {
    let makefile = try SourceTree.makefiles()
    let target = try Pattern("(?m)(?:^|`)make ([a-z0-9][a-z0-9-]*)")
    let tutorial = try SourceTree.text("docs/tutorials/run-the-daemon.md")
    expectAtLeast(target.matches(in: tutorial).count, 10)
    for document in try Document.all() {
      // The README of an example may show the targets of the Makefile next to it.
      let neighbor = Link(destination: "Makefile", from: document.path).path
      let rules = makefile + ((try? SourceTree.text(neighbor)) ?? "")
      // A line of prose may begin with the verb "make".
      let code = try document.blocks("sh") + Pattern("`make [^`]*`").matches(in: document.text)
      let shown = target.matches(in: code.joined(separator: "\n"), group: 1)
      let missing = shown.filter { !rules.contains("\n\($0):") }
      expectEqual(missing, [], "\(document.path)")
    }
  }

  /// Paths are shown between backquotes. The reader adds a file that has `NAME` in its path, or follows "Write".
  @Test func pathsThatAreShownExist() throws {
    let pattern = try Pattern("`((?:Sources|Tests|Tester|Examples|Fuzz|Benchmarks|docs)/[\\w/+.-]+)`")
    for document in try Document.all() {
      let paths = pattern.matches(in: document.text, group: 1).filter {
        !$0.contains("NAME") && !document.text.contains("\nWrite `\($0)`")
      }
      let missing = paths.filter {
        !FileManager.default.fileExists(atPath: SourceTree.root.appending(path: $0).path)
      }
      expectEqual(missing, [], "\(document.path)")
    }
  }

  /// A build has the version of the changelog's newest release only if nothing has changed since.
  @Test func theVersionFollowsTheChangelog() throws {
    let source = try SourceTree.text("Sources/Node/EddyVersion.swift")
    let version = try require(source.firstMatch(of: /current = "([\d.]+)(-dev)?"/))
    let changelog = try SourceTree.text("CHANGELOG.md")
    let released = try require(changelog.firstMatch(of: /## \[([\d.]+)\] –/)).1
    let isReleased = !changelog.contains("## [Unreleased]")
    expectEqual(version.2 == nil, isReleased)
    expectEqual(
      version.1.compare(released, options: .numeric), isReleased ? .orderedSame : .orderedDescending)
  }

  /// Each step of "The path of a message" links `Type.function` to its file. Labels distinguish overloads.
  @Test func everyFunctionOnThePathOfAMessageExists() throws {
    let steps = try SourceTree.text("docs/internals/design.md").matches(
      of: /\[`(\w+)\.(\w+)(?:\(([\w:]*)\))?`\]\(\.\.\/\.\.\/((?:Tester\/)?Sources\/[\w\/+-]+\.swift)\)/)
    expectAtLeast(steps.count, 35)
    let missing = try steps.filter { step in
      let text = try SourceTree.text(String(step.4))
      let type = try Pattern("\\b(?:struct|class|enum|protocol|extension) \(step.1)\\b")
      let labels = (step.3 ?? "").split(separator: ":").map { "\\b\($0)\\b[\\w ]*:[^{]*?" }
      let function = try Pattern("func \(step.2)\\(\\s*" + labels.joined(separator: ",\\s*"))
      return !type.isFound(in: text) || !function.isFound(in: text)
    }
    expectEqual(missing.map(\.0), [])
  }

  @Test(arguments: ["docs/reference/workloads.md", "docs/internals/node-protocols.md"])
  func everyExampleMessageIsOne(path: String) throws {
    let lines = try Document(path).blocks("json").flatMap { $0.split(separator: "\n") }
    expectAtLeast(lines.count, 10)
    for line in lines {
      let message = try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any]
      #expect(message?["src"] is String, "\(line)")
      #expect(message?["dest"] is String, "\(line)")
      #expect((message?["body"] as? [String: Any])?["type"] is String, "\(line)")
    }
  }

  @Test func thePictureOfTheLayersNamesEveryDirectory() throws {
    let pictures = try Document("docs/internals/design.md").blocks("text")
    let picture: String = try require(pictures.first)
    let rows: [[String]] = picture.components(separatedBy: "\n").map { $0.components(separatedBy: " ") }
    for module in try SourceTree.modules() {
      let names = Array(module.components(separatedBy: "/").drop { $0 != "Sources" }.dropFirst())
      let words: [String] = [names[0] + "/"] + Array(names.dropFirst())
      let isShown = rows.contains { Set(words).isSubset(of: $0) }
      expectTrue(isShown, "\(module)")
    }
  }
}
