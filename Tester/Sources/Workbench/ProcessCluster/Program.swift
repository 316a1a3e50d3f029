import EddyEventLoop
import EddyProcess

/// The program that each node runs.
public struct Program: Hashable, Sendable {
  /// The absolute path of the executable.
  public let path: String
  /// The arguments after the program's name.
  public let arguments: [String]
  /// The path as the user has written it.
  package let givenPath: String
  /// The programs of single nodes that run another one, by the nodes' names.
  package private(set) var others: [String: Program] = [:]
  /// Whether the nodes without another program run this one.
  private var isForAll = true

  /// Resolves `path` to an absolute one, because nodes run in another directory. A bare name that is no file here is
  /// looked up as a shell does, on `PATH`. Throws an explanation for people if the file does not exist or is not
  /// executable.
  public init(path: String, arguments: [String] = []) throws(Unusable) {
    givenPath = path
    let command = Self.command(named: path)
    do throws(Errno) {
      self.path = try FileSystem.realPath(command ?? path)
      try FileSystem.checkExecutable(self.path)
    } catch {
      throw Unusable(path: path, reason: error)
    }
    let line = Self.firstLine(of: self.path)
    if let flaw = Self.flaw(inFirstLine: line) {
      throw Unusable(path: path, reason: .executableFormat, flaw: flaw)
    }
    if let interpreter = Self.interpreterWords(in: line).first {
      do throws(Errno) {
        try FileSystem.checkExecutable(interpreter)
      } catch {
        throw Unusable(path: path, reason: error, interpreter: interpreter)
      }
    }
    self.arguments = command == nil ? arguments : arguments.map(Self.resolvingScript)
  }

  /// The program on `PATH` that a name without a slash stands for; nil if a file here has the name, or none there.
  private static func command(named name: String) -> String? {
    guard !name.contains("/"), (try? FileSystem.realPath(name)) == nil else { return nil }
    return System.environment["PATH"]?.split(separator: ":").lazy.map { "\($0)/\(name)" }.first {
      (try? FileSystem.checkExecutable($0)) != nil
    }
  }

  /// An argument of an interpreter, such as `node.py`: absolute if it names a file here. A word without an extension,
  /// such as `broadcast`, is no script.
  private static func resolvingScript(_ argument: String) -> String {
    guard !argument.hasPrefix("-"), argument.dropFirst().contains(".") else { return argument }
    return (try? FileSystem.realPath(argument)) ?? argument
  }

  /// Empty if the file cannot be read.
  private static func firstLine(of path: String) -> [UInt8] {
    // The kernel reads as much of the line.
    var line = [UInt8](repeating: 0, count: 256)
    guard let file = try? FileSystem.open(path, for: .read),
      let count = try? line.withUnsafeMutableBytes({ (room) throws(Errno) in try file.read(into: room) })
    else { return [] }
    return Array(line[..<count].prefix { $0 != UInt8(ascii: "\n") })
  }

  /// The interpreter and its arguments after `#!`; empty if there is none.
  private static func interpreterWords(in line: [UInt8]) -> [String] {
    guard line.starts(with: "#!".utf8) else { return [] }
    let words = line.dropFirst(2).split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
    return words.map { String(decoding: $0, as: UTF8.self) }
  }

  /// Why Linux cannot execute a file that comes from another system; nil if its first line shows no reason.
  private static func flaw(inFirstLine line: [UInt8]) -> String? {
    func begins(_ bytes: UInt8...) -> Bool { line.starts(with: bytes) }
    if begins(0xEF, 0xBB, 0xBF) {
      return "begins with a byte order mark (BOM). Save it as UTF-8 without a BOM"
    }
    if begins(0xFF, 0xFE) || begins(0xFE, 0xFF) {
      return "is encoded in UTF-16. Save it as UTF-8 without a BOM"
    }
    if begins(0xCF, 0xFA, 0xED, 0xFE) { return "is a program for macOS. Build it for Linux" }
    let words = interpreterWords(in: line)
    guard let interpreter = words.first, line.last == UInt8(ascii: "\r") else { return nil }
    // These ignore a carriage return after their options.
    let name: Substring = interpreter.split(separator: "/").last ?? ""
    if words.count > 1 {
      if name.hasPrefix("perl") || name.hasPrefix("ruby") { return nil }
      if name == "env", words[1].hasPrefix("-") { return nil }
    }
    return "has Windows line endings (CRLF), which break its #! line. Save it with LF line endings"
  }

  /// The word that stands for a node's own directory in ``arguments``.
  public static let directoryWord = "{dir}"

  /// Whether an argument names the node's own directory.
  package var needsDirectory: Bool { arguments.contains { $0.contains(Self.directoryWord) } }

  /// The program of the node whose own directory is at `path`.
  package func withDirectory(_ path: String) -> Program {
    Program(
      path: self.path, given: givenPath,
      checked: arguments.map { $0.replacing(Self.directoryWord, with: path) })
  }

  /// Another program, which gets this one and its arguments as its last arguments.
  package func started(by wrapper: String, arguments first: [String]) -> Program {
    Program(path: wrapper, given: givenPath, checked: first + [path] + arguments)
  }

  /// The programs of a cluster.
  ///
  /// - Parameters:
  ///   - texts: Each is the path of a program for all nodes, or names nodes before it: `n0,n1=./mine`. Of several for
  ///     the same nodes the last one counts.
  ///   - arguments: The arguments of all programs.
  package init(ofNodes texts: [String], arguments: [String]) throws(Unusable) {
    var programs: [(nodes: [String], program: Program)] = []
    let assignments = texts.map(Self.assignment)
    let last = assignments.lastIndex(where: \.nodes.isEmpty)
    for (index, (nodes, path)) in assignments.enumerated() where !nodes.isEmpty || index == last {
      programs.append((nodes, try Program(path: path, arguments: arguments)))
    }
    guard let first = programs.first(where: \.nodes.isEmpty) ?? programs.first else {
      preconditionFailure("a cluster has a program")
    }
    self = first.program
    isForAll = first.nodes.isEmpty
    for (nodes, program) in programs { for node in nodes { others[node] = program } }
  }

  /// The nodes that a text names before a path, and the path.
  package static func assignment(_ text: String) -> (nodes: [String], path: String) {
    let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    // A path may contain the sign, too.
    guard parts.count == 2, !parts[0].isEmpty, !parts[0].contains("/"),
      (try? FileSystem.realPath(text)) == nil
    else {
      return ([], text)
    }
    return (parts[0].split(separator: ",").map(String.init), String(parts[1]))
  }

  /// The program of a node; nil if none was named for it.
  package func program(of node: String) -> Program? { others[node] ?? (isForAll ? self : nil) }

  /// A problem with the programs for these nodes, in a sentence; nil if there is none.
  package func problem(for nodes: [String]) -> String? {
    if let node = nodes.first(where: { program(of: $0) == nil }) {
      return "no program is specified for \(node)"
    }
    guard let node = others.keys.sorted().first(where: { !nodes.contains($0) }) else { return nil }
    return "there is no node \(node). The nodes are \(nodes.joined(separator: ", "))"
  }

  private init(path: String, given: String, checked arguments: [String]) {
    givenPath = given
    self.path = path
    self.arguments = arguments
  }

  /// The reason why a file cannot be executed.
  public struct Unusable: Error, CustomStringConvertible {
    let path: String
    let reason: Errno
    /// The file's interpreter, if that is what cannot be executed.
    var interpreter: String?
    /// What is wrong with the file's content, as the rest of a sentence.
    var flaw: String?

    public var description: String {
      if let flaw { return "\(path) \(flaw)" }
      if let interpreter {
        let problem = reason == .noSuchFile ? "does not exist" : "cannot be executed: \(reason)"
        return "\(path) is a script for \(interpreter), which \(problem)"
      }
      switch reason {
      case .noSuchFile where path.contains(" "):
        let words = path.split(separator: " ", maxSplits: 1)
        return "there is no program \"\(path)\". Put its arguments last: --bin \(words[0]) -- \(words[1])"
      case .noSuchFile: return "there is no program \(path)"
      case .permissionDenied: return "\(path) is not executable. Run chmod +x on it"
      default: return "cannot run \(path): \(reason)"
      }
    }
  }
}
