import EddyEventLoop
import EddyProcess

/// The package `Examples/Starters/Swift`, reduced to the handler and the test of one workload.
enum SwiftStarter {
  private static let handlers = [
    "echo": "EchoNode", "unique-ids": "UniqueIDNode", "broadcast": "BroadcastNode",
    "g-counter": "CounterNode",
    "kafka": "KafkaNode", "txn-rw-register": "TransactionNode",
  ]

  /// The directory of Eddy's source; nil if it is not found. EDDY_SOURCE takes precedence, as it does in the package.
  static var library: String? {
    if let chosen = System.environment["EDDY_SOURCE"] {
      return Paths.isFolder(chosen + "/Sources/Eddy") ? Paths.real(chosen) : nil
    }
    return findLibrary(of: Paths.real("/proc/self/exe") ?? "", builtFrom: #filePath)
  }

  /// Looks in the program's installation, then in the clone that contains it, then in the clone that built it.
  static func findLibrary(of program: String, builtFrom file: String) -> String? {
    func parent(of name: String, in path: String) -> String? {
      let names = path.pathNames
      guard let index = names.lastIndex(of: name) else { return nil }
      return "/" + names[..<index].joined(separator: "/")
    }
    let installed: String = program.parentPath.parentPath + "/share/eddy-swift"
    let candidates: [String?] = [
      installed, parent(of: ".build", in: program), parent(of: "Tester", in: file),
    ]
    for case let directory? in candidates where Paths.isFolder(directory + "/Sources/Eddy") {
      return directory
    }
    return nil
  }

  /// The file with the handlers comes first. Nil if the challenge has no Swift starter.
  static func files(for challenge: Challenge, library: String?) -> [NodeTemplate.File]? {
    guard let handler = handlers[challenge.workload] else { return nil }
    let literal: String = (library ?? "../eddy").debugDescription
    let names = [
      "Sources/Starter/\(handler).swift", "Sources/Starter/Main.swift",
      "Tests/StarterTests/\(handler)Tests.swift",
      "Package.swift",
    ]
    return names.map { (name: String) -> NodeTemplate.File in
      var text: String = NodeTemplate.text(of: "Starters/Swift/\(name)").replacing("EchoNode", with: handler)
      if challenge.word == "3a" { text = text.replacing(#"reader = "n1""#, with: #"reader = "n0""#) }
      return NodeTemplate.File(
        name: name, text: text.replacing("\"../../..\"", with: literal), isExecutable: false)
    }
  }

  /// The README's paragraph for Swift.
  static let instructions = """

    `swift test` simulates a cluster in a unit test. If the test fails, it draws a Lamport diagram in `diagrams`. \
    To send messages, set timers and use the key-value services, see docs/guides/swift-nodes.md in the directory \
    that Package.swift names.

    """
}
