import CEddyTemplates

/// A node to start from: a program of `Examples/Nodes` with a test and a README.
struct NodeTemplate {
  struct File {
    var name: String
    var text: String
    var isExecutable: Bool
  }

  private let workload: String
  private let language: TemplateLanguage
  private let sources: [(name: String, path: String)]

  /// Nil if the language has no node for the workload.
  init?(_ workload: String, in language: TemplateLanguage) {
    guard let sources = language.sources(for: workload) else { return nil }
    (self.workload, self.language, self.sources) = (workload, language, sources)
  }

  /// The files, without those that the test makes.
  var files: [File] {
    let programs = sources.map { name, path in
      // In Examples/Nodes all languages build into one folder.
      let text = Self.text(of: path).replacing("/../build/java", with: "/classes")
      return File(name: name, text: text, isExecutable: name == language.program)
    }
    return programs + [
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

  private static func text(of path: String) -> String {
    guard let text = eddy_template(path) else { preconditionFailure("\(path) is not embedded") }
    return String(cString: text)
  }

  /// The command for runs in virtual time under all faults.
  private func simulation(_ seeds: String) -> String {
    "eddy simulate \(flags) \(Self.faults) \(seeds)\(arguments)"
  }

  private var test: String {
    let seeds = "--seeds \"${1:-1..10}\""
    let availability =
      ["unique-ids", "txn-rw-register"].contains(workload)
      ? """
      # During a network partition, every request must succeed.
      eddy simulate \(flags) --nemesis partition --nemesis-interval 3 --availability total \(seeds)

      """ : ""
    let directory =
      arguments.isEmpty ? "" : "# {dir} is each node's private data directory. It survives a restart.\n"
    return """
      #!/bin/sh
      # Tests the node in virtual time with fault injection, once per seed.
      # Exits with code 0 if all runs are valid. Usage: ./test.sh [FIRST..LAST]
      set -e
      cd "$(dirname "$0")"
      \(language.build.map { "\($0)\n" } ?? "")\(availability)\(directory)exec \(simulation(seeds))

      """
  }

  private var readme: String {
    let challenge = Challenge.all.first { $0.workload == workload && $0.number != "-" }
    let trial =
      challenge.map { "eddy challenge \($0.word) --bin ./\(language.program)" }
      ?? "eddy test \(flags) \(Self.faults)\(arguments)"
    return """
      # A \(language.title) node for the \(workload) workload

      ```sh
      # \(language.build == nil ? "Run" : "Build the node, then run") 10 seeds in virtual time. For 100 \
      seeds, use ./test.sh 1..100.
      ./test.sh
      # Run one seed and open its HTML report.
      \(simulation("--seed 1")) && eddy open
      # Run in real time.
      \(trial)
      ```

      When a run fails, Eddy prints a command that replays it. Add `--shrink` to that command to minimize \
      the failing run.

      """
  }

  private static let faults = "--nemesis partition,pause,kill,loss,duplicate --nemesis-interval 2"

  /// The arguments of a node that keeps its data itself, and needs a directory to survive a kill.
  private var arguments: String {
    ["broadcast", "g-set", "txn-rw-register"].contains(workload) ? " -- '{dir}'" : ""
  }

  /// The workload, the program, and a load that it bears.
  private var flags: String {
    let load =
      switch workload {
      case "echo", "unique-ids": "--node-count 3 --concurrency 2n --rate 20 --time-limit 10"
      case "broadcast", "g-set": "--node-count 5 --concurrency 2n --rate 10 --time-limit 10 --latency 50"
      case "txn-rw-register":
        "--node-count 2 --concurrency 4n --rate 20 --time-limit 20 --latency 10 --consistency-models read-committed"
      default:
        "--node-count 3 --concurrency 4n --rate 10 --time-limit 20 --latency 10 --latency-dist exponential"
      }
    return "-w \(workload) --bin ./\(language.program) \(load)"
  }
}
