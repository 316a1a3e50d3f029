import Foundation
import TesterSupport
import Testing

/// The manual uses the words that readers know and search for.
@Suite(.threaded) struct WordingTests {
  /// Regular expressions for words that the manual avoids, each with the word to write instead.
  private static let retired: [(pattern: String, replacement: String)] = [
    ("judg(?:e|es|ed|ing)", "checker, check"),
    ("of one['’]s own", "Compose test, custom"),
    ("pass(?:es|ed)? over", "ignore"),
    ("workbench", "Eddy"),
    ("loss(?:es)? of power", "power loss"),
    ("Eddy['’]s own nodes?", "built-in nodes"),
    ("folders?", "directory"),
    ("set-ups?", "setup"),
    ("time-outs?", "timeout"),
    ("undecided", "unknown"),
  ]

  private static let searchedFor = [
    "deterministic simulation testing", "fault injection", "CI", "flaky", "nondeterminism", "crash",
    "network partition", "packet loss", "clock skew", "environment variable", "minimize", "debugging",
    "breakpoint", "pytest", "Dockerfile", "ignored", "unsupported", "troubleshooting",
  ]

  /// Matches whole words in any case, also across a line break.
  private func phrase(_ pattern: String) throws -> Pattern {
    let spaced = pattern.replacingOccurrences(of: " ", with: "\\s+")
    return try Pattern("(?i)\\b\(spaced)\\b")
  }

  /// Code is exempt, because identifiers and JSON keys keep their names.
  @Test func theManualHasNoRetiredWords() throws {
    let manual = try [Document("README.md")] + Document.pages()
    for document in manual {
      let prose = try document.prose()
      for word in Self.retired {
        let found = try phrase(word.pattern).matches(in: prose)
        expectEqual(found, [], "\(document.path): write \(word.replacement)")
      }
    }
  }

  @Test func theUserManualHasTheWordsThatReadersSearchFor() throws {
    let pages = try Document.pages().filter { !$0.path.hasPrefix("docs/internals/") }
    let text = pages.map(\.text).joined(separator: "\n")
    let missing = try Self.searchedFor.filter { word in try !phrase(word + "s?").isFound(in: text) }
    expectEqual(missing, [])
  }

  @Test func everyTermIsDefinedOnce() throws {
    let glossary = try SourceTree.text("docs/reference/glossary.md")
    let design = try SourceTree.text("docs/internals/design.md")
    let forUsers = [
      "node", "client", "process", "operation", "invocation", "fault", "seed", "swarm", "sweep", "history",
      "verdict",
    ]
    for term in forUsers {
      expectEqual(glossary.components(separatedBy: "\n| \(term) | ").count, 2, "\(term)")
      expectEqual(design.components(separatedBy: "\n| \(term) | ").count, 1, "\(term)")
    }
    for term in ["plan", "round", "window", "journal", "recording"] {
      expectEqual(glossary.components(separatedBy: "\n| \(term) | ").count, 1, "\(term)")
      expectEqual(design.components(separatedBy: "\n| \(term) | ").count, 2, "\(term)")
    }
  }
}
