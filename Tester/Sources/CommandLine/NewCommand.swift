import ArgumentParser
import EddyComposeFiles
import EddyEngine
import EddyEventLoop
import EddyProcess
import EddyRaftLab
import EddyRun
import EddyText

/// Writes a directory with a node or with test commands to start from.
struct NewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new",
    abstract: "Create a starter node, or starter tests for a Compose project.",
    discussion: """
        eddy new broadcast
        eddy new 3a --language go my-broadcast
        eddy new 4 --language swift
        eddy new raft
        eddy new compose

      A starter node has handlers to fill in. Only the one for echo is complete. Python, Go, Rust, Ruby and \
      JavaScript have a starter for each workload, Swift for challenges 1 to 6, and the other languages for echo and \
      broadcast. The starter of the Raft lab is in Python.

      'eddy new compose' writes test commands for the Compose file in the working directory.
      """)

  @Argument(help: "A workload such as broadcast, a challenge such as 3a, raft, or compose.")
  var workload: String

  @Argument(
    help: ArgumentHelp(
      "The directory to create. (default: the workload's name, or eddy-test for compose)",
      valueName: "directory"),
    transform: FlagValue.path)
  var folder: String?

  @Option(name: [.short, .long], help: "The programming language of the node. (default: python)")
  var language: TemplateLanguage?

  @OptionGroup var files: ComposeFileFlags

  func run() throws {
    if workload.lowercased() == "compose" { return try writeComposeTests() }
    if let flag = files.options.words.first {
      throw ValidationError("\(flag) applies only to 'eddy new compose'")
    }
    let language = language ?? .python
    if !RaftStep.named(workload).isEmpty { return try writeRaftNode(in: language) }
    let workload = Challenge.named(workload).first?.workload ?? workload.lowercased()
    guard WorkloadRegistry.names.contains(workload) else {
      throw ValidationError(
        "unknown workload \(workload). Workloads: \(WorkloadRegistry.names.joined(separator: ", ")). "
          + "For the Raft lab, use 'eddy new raft'")
    }
    guard let template = NodeTemplate(self.workload, in: language) else {
      throw ValidationError(
        "there is no \(language.title) template for \(workload). Use --language python, go or rust")
    }
    let folder = folder ?? workload
    let flag: String = language == .python ? "" : " --language \(language.rawValue)"
    try create(template.files, in: folder, for: self.workload + flag)
    if language == .swift, SwiftStarter.library == nil {
      Console().report(
        "The package needs Eddy's source, which was not found. Set EDDY_SOURCE to a clone of Eddy.")
    }
    if let file = template.fileToEdit { Console().report("Fill in the handlers in \(folder)/\(file).") }
    Console().report("Next: cd \(folder.shellQuoted) && ./test.sh")
  }

  private func writeRaftNode(in language: TemplateLanguage) throws {
    let first = RaftStep.all[0]
    guard language == .python else {
      throw ValidationError(
        """
        the Raft starter node exists only in Python, but the lab accepts any language. For a \(language.title) node \
        that reads and sends messages, run 'eddy new echo --language \(language.rawValue) raft'. Then follow \
        \(first.chapterToRead)
        """)
    }
    let folder = folder ?? "raft"
    try create(NodeTemplate.raftFiles, in: folder, for: "raft")
    Console().report(
      "Read: \(first.chapterToRead)\nNext: cd \(folder.shellQuoted) && eddy challenge \(first.name) --bin ./node.py"
    )
  }

  private func writeComposeTests() throws {
    guard language == nil else { throw ValidationError("--language does not apply to 'eddy new compose'") }
    let services = try files.outline(of: nil).services
    guard let starter = ComposeStarter(services) else {
      throw FileProblem("the Compose file has no service that keeps running")
    }
    let folder = folder ?? "eddy-test"
    try create(starter.files, in: folder, for: "compose")
    let console = Console()
    if starter.addresses.isEmpty {
      console.print(
        .warning(
          .noPorts,
          "no service has a ports or expose key. List your services' ports in \(folder)/helper_lib.sh.")
      )
    }
    let flags = files.options.words.map { " " + $0.shellQuoted }.joined()
    let sync = services.contains { $0.image != nil } ? "eddy image sync\(flags) && " : ""
    console.report(
      "Next: \(sync)eddy simulate\(flags) --test \("\(starter.client):\(folder)".shellQuoted) --swarm --seeds 1..20"
    )
  }

  private func create(_ files: [NodeTemplate.File], in folder: String, for name: String) throws {
    do throws(Errno) {
      try write(files, to: folder)
    } catch .fileExists {
      throw ValidationError("\(folder) is not empty. Choose another directory: eddy new \(name) DIRECTORY")
    } catch {
      throw FileProblem("cannot write \(folder): \(error)")
    }
    Console().report("\(folder): \(files.map(\.name).joined(separator: ", "))")
  }

  private func write(_ files: [NodeTemplate.File], to folder: String) throws(Errno) {
    try FileSystem.makeDirectories(folder)
    guard try FileSystem.entries(of: folder).isEmpty else { throw .fileExists }
    for file in files {
      let path = "\(folder)/\(file.name)"
      try FileSystem.makeDirectories(folder + file.name.parentPath)
      try FileSystem.open(path, for: .replace).writeAll(file.text)
      if file.isExecutable { try FileSystem.makeExecutable(path) }
    }
  }
}
