import Foundation

/// A Markdown file that is written for people. Articles of DocC are not documents.
struct Document {
  private static let codeBlock = "(?ms)^ *```.*?^ *```$"
  private static let codeSpan = "`[^`]*`"
  private static let linkDestination = #"\]\([^)\s]*\)"#
  /// The characters of a heading that GitHub leaves out of its anchor.
  private static let punctuation = #"[^\p{L}\p{M}\p{N}_\- ]"#

  /// The path relative to the root of the repository.
  let path: String
  let text: String

  init(_ path: String) throws {
    self.path = path
    text = try SourceTree.text(path)
  }

  /// The Markdown files in the root and in `docs`, the READMEs of the examples and
  /// the tests, and the benchmarks' results.
  static func all() throws -> [Document] {
    let top = try SourceTree.names(in: ".").filter { $0.hasSuffix(".md") }
    let results = try SourceTree.files(["Benchmarks", "Tester/Benchmarks"], extensions: ["md"]).map(\.path)
    let readmes = try SourceTree.files(["Examples"] + SourceTree.tests, extensions: ["md"]).map(\.path)
      .filter { $0.hasSuffix("/README.md") }
    return try (top + readmes + results).map { try Document($0) } + pages()
  }

  /// The Markdown files in `docs` and below.
  static func pages() throws -> [Document] {
    try SourceTree.files(["docs"], extensions: ["md"]).map { try Document($0.path) }
  }

  /// The contents of the code blocks in a language.
  func blocks(_ language: String) throws -> [String] {
    try Pattern("(?ms)^```\(language)\n(.*?)^```$").matches(in: text, group: 1)
  }

  /// The text without code blocks, code spans and the destinations of links.
  func prose() throws -> String {
    try textWithoutBlocks().removing(Self.codeSpan).removing(Self.linkDestination)
  }

  /// The links to files of the repository.
  func links() throws -> [Link] {
    let withoutCode = try textWithoutBlocks().removing(Self.codeSpan)
    let destinations = try Pattern(#"\]\(([^):\s]+)\)"#).matches(in: withoutCode, group: 1)
    return destinations.map { Link(destination: $0, from: path) }
  }

  /// The anchors that GitHub generates for the headings. A repeated heading gets the suffix -1, -2 and so on.
  func anchors() throws -> Set<String> {
    let headings = try Pattern("(?m)^#{1,6} +(.*?) *$").matches(in: textWithoutBlocks(), group: 1)
    var slugs: [String] = []
    var anchors: Set<String> = []
    for heading in headings {
      let words = try heading.removing(Self.linkDestination).removing(Self.punctuation)
      let slug = words.lowercased().replacingOccurrences(of: " ", with: "-")
      let earlier = slugs.filter { $0 == slug }.count
      slugs.append(slug)
      anchors.insert(earlier == 0 ? slug : "\(slug)-\(earlier)")
    }
    return anchors
  }

  private func textWithoutBlocks() throws -> String {
    try text.removing(Self.codeBlock)
  }
}

/// A relative link in a document.
struct Link {
  /// The linked file, relative to the root of the repository.
  let path: String
  /// The text after `#`.
  let anchor: String?

  /// Resolves `destination`, as it is written in the document at the path `document`.
  init(destination: String, from document: String) {
    let parts = destination.components(separatedBy: "#")
    anchor = parts.count > 1 ? parts[1] : nil
    var names = document.components(separatedBy: "/")
    if !parts[0].isEmpty { names.removeLast() }
    for name in parts[0].split(separator: "/") where name != "." {
      if name == "..", !names.isEmpty {
        names.removeLast()
      } else {
        names.append(String(name))
      }
    }
    path = names.joined(separator: "/")
  }
}

extension String {
  /// The text without the matches of a regular expression.
  fileprivate func removing(_ pattern: String) throws -> String {
    let range = NSRange(location: 0, length: utf16.count)
    return try NSRegularExpression(pattern: pattern).stringByReplacingMatches(
      in: self, options: [], range: range, withTemplate: "")
  }
}
