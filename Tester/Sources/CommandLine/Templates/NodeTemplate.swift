import CEddyTemplates

/// A node to start from: handlers to fill in, a script that runs the challenge, and a README.
struct NodeTemplate {
  struct File {
    var name: String
    var text: String
    var isExecutable: Bool
  }

  private let challenge: Challenge
  private let language: TemplateLanguage
  private let sources: [File]

  /// Takes a challenge, or a workload for its first challenge. Nil if the language has no node for it.
  init?(_ name: String, in language: TemplateLanguage) {
    let first = Challenge.all.first { $0.workload == name.lowercased() }
    guard let challenge = Challenge.named(name).first ?? first,
      let sources = language.sources(for: challenge)
    else { return nil }
    (self.challenge, self.language, self.sources) = (challenge, language, sources)
  }

  /// The file with the handlers to fill in; nil for echo, which is complete.
  var fileToEdit: String? { challenge.workload == "echo" ? nil : sources[0].name }

  /// The files, without those that the test makes.
  var files: [File] {
    sources + [
      File(name: "test.sh", text: test, isExecutable: true),
      File(name: "README.md", text: readme, isExecutable: false),
    ]
  }

  /// The starter node of the Raft lab, from `Examples/Raft`.
  static var raftFiles: [File] {
    ["node.py", "runtime.py", "README.md"].map {
      File(name: $0, text: text(of: "Raft/\($0)"), isExecutable: $0 == "node.py")
    }
  }

  /// The text of an embedded file of `Examples`.
  static func text(of path: String) -> String {
    guard let text = eddy_template(path) else { preconditionFailure("\(path) is not embedded") }
    return String(cString: text)
  }

  private var test: String {
    let build: String = language.build.map { "\($0)\n" } ?? ""
    return """
      #!/bin/sh
      # Runs a challenge in virtual time, and exits with code 0 if the node solves it.
      # Usage: ./test.sh [FIRST..LAST] [CHALLENGE]
      set -e
      cd "$(dirname "$0")"
      case $#:$1 in 1:*..*) ;; 1:*) set -- 1..10 "$1" ;; esac
      \(build)exec eddy challenge "${2:-\(challenge.word)}" --bin ./\(language.program) --simulate --seeds "${1:-1..10}"

      """
  }

  private var readme: String {
    let task: String =
      fileToEdit.map {
        "Fill in the handlers in `\($0)`. Until you do, they reply with error 10 and the test fails."
      }
      ?? "This node is complete. Its handler is in `\(sources[0].name)`."
    return """
      # A \(language.title) node for the \(challenge.workload) workload

      \(task)

      ```sh
      # \(language.build == nil ? "Run" : "Build the node, then run") the challenge in virtual time.
      ./test.sh
      # Choose the seeds and the challenge.
      ./test.sh 1..100 \(challenge.word)
      # Run in real time, and open the HTML report.
      eddy challenge \(challenge.word) --bin ./\(language.program)
      eddy open
      ```

      When a run fails, Eddy prints a command that replays it. Add `--shrink` to that command to minimize \
      the failing run.
      \(language == .swift ? SwiftStarter.instructions : language == .python ? Self.pythonInstructions : "")
      """
  }

  private static let pythonInstructions: String = """

    `maelstrom.send("n1", {"type": "gossip", "value": 7})` sends a message to another node, and
    `maelstrom.call("n1", "gossip", value=7)` also waits for the reply. After `init`, `maelstrom.node_id` is this node's
    name, and `maelstrom.node_ids` lists all nodes. Eddy's manual has a tutorial in docs/tutorials/maelstrom.

    """
}
