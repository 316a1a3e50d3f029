import EddyEventLoop
import EddyProcess
import EddyServices
import EddyText

/// The part of a test template that one service has.
struct TemplateFolder {
  static let root = "/opt/antithesis/test/v1"

  var name: String
  var service: Int
  /// Among the service's files.
  var path: String

  /// The names in a folder that stand for commands or templates.
  static func entries(of path: String, in view: FileView) throws -> [String]? {
    try view.entries(of: path)?.filter {
      !$0.hasPrefix("helper_") && !$0.hasPrefix(".") && $0 != "__pycache__"
    }
  }

  /// The templates in a folder.
  static func all(in path: String, of service: Int, view: FileView) throws -> [TemplateFolder] {
    try (entries(of: path, in: view) ?? []).compactMap { name in
      let folder = TemplateFolder(name: name, service: service, path: Paths.join(path, name))
      if try view.entries(of: folder.path) != nil { return folder }
      guard kind(of: name) != nil else { return nil }
      throw Problem(
        """
        \(view.location(of: folder.path) ?? folder.path): a test command must be inside a template \
        directory, such as \(path)/main
        """
      )
    }
  }

  static func kind(of name: String) -> CommandKind? {
    CommandKind.allCases.first { name.hasPrefix($0.rawValue) }
  }

  /// Its commands. Throws for a file that is none, or that cannot be started.
  func commands(in view: FileView, serviceName: String, notes: Notes) throws -> [TestTemplate.Command] {
    try (Self.entries(of: path, in: view) ?? []).compactMap { name in
      let command = Paths.join(path, name)
      guard let file = view.location(of: command) else {
        throw Problem(
          """
          \(command) in service \(serviceName): the target of this symbolic link does not exist in the \
          service
          """
        )
      }
      func problem(_ sentence: String) -> Problem {
        Problem("\(file) (\(command) in service \(serviceName)): \(sentence)")
      }
      if Paths.isFolder(file), Self.kind(of: name) == nil {
        notes.add(
          """
          ignored directory \(name) in template \(self.name): subdirectories are not searched for test \
          commands
          """
        )
        return nil
      }
      guard let kind = Self.kind(of: name) else {
        let prefixes = CommandKind.allCases.map(\.rawValue)
        let advice = prefixes.lazy.map { Spelling.advice(for: String(name.prefix($0.count)), among: [$0]) }
        throw problem(
          """
          the file name must start with one of \(prefixes.listed), or with helper_ if the file is not a test \
          command
          """
            + (advice.first { !$0.isEmpty } ?? ""))
      }
      if let obstacle = Self.obstacle(toStarting: file) { throw problem(obstacle) }
      return TestTemplate.Command(kind, service: service, path: command)
    }
  }

  private static func obstacle(toStarting file: String) -> String? {
    guard (try? FileSystem.checkExecutable(file)) != nil else {
      return "a test command must be an executable file. Run chmod +x on it"
    }
    var head = [UInt8](repeating: 0, count: 256)
    let count = try? head.withUnsafeMutableBytes { try FileSystem.open(file, for: .read).read(into: $0) }
    // A program may be executable and not readable.
    guard let count else { return nil }
    let line = head.prefix(count).prefix { $0 != 10 }
    if [[0xEF, 0xBB, 0xBF], [0xFF, 0xFE], [0xFE, 0xFF]].contains(where: { line.starts(with: $0) }) {
      return
        """
        the script starts with a byte-order mark (BOM), which breaks its #! line. Save it as UTF-8 without a \
        BOM
        """
    }
    guard line.starts(with: "#!".utf8) else {
      return line.starts(with: "\u{7F}ELF".utf8)
        ? nil : "a script must start with a shebang line, such as #!/bin/sh"
    }
    return line.contains(13)
      ? "the script has CRLF line endings, which break its #! line. Save it with LF line endings" : nil
  }
}
