import ArgumentParser
import EddyEventLoop
import EddyProcess
import EddyRun

/// Writes a folder with a node to start from.
struct NewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new",
    abstract: "Writes a small node that works, with a test, to start from.",
    discussion: """
        eddy new broadcast
        eddy new 3a --language go my-broadcast

      In Python there is a node for each workload; in the other languages there is one for echo and broadcast.
      """)

  @Argument(help: "A workload, such as broadcast, or a challenge, such as 3a.")
  var workload: String

  @Argument(
    help: ArgumentHelp("The folder to write (default: the workload's name).", valueName: "folder"),
    transform: FlagValue.path)
  var folder: String?

  @Option(name: [.short, .long], help: "The node's language.")
  var language = TemplateLanguage.python

  func run() throws {
    let workload = Challenge.named(workload).first?.workload ?? workload.lowercased()
    guard WorkloadRegistry.names.contains(workload) else {
      throw ValidationError(
        "there is no workload \(workload); there are \(WorkloadRegistry.names.joined(separator: ", "))")
    }
    guard let template = NodeTemplate(workload, in: language) else {
      throw ValidationError(
        "there is no node for \(workload) in \(language.title); there is one in Python, and in \(language.title) for "
          + "echo and broadcast")
    }
    let folder = folder ?? workload
    do throws(Errno) {
      try write(template.files, to: folder)
    } catch .fileExists {
      throw ValidationError(
        "\(folder) has files already; name another folder, as in: eddy new \(workload) FOLDER")
    } catch {
      throw FileProblem("\(folder) could not be written: \(error)")
    }
    let console = Console()
    console.report("\(folder): \(template.files.map(\.name).joined(separator: ", "))")
    console.report("Next: cd \(folder.shellQuoted) && ./test.sh")
  }

  private func write(_ files: [NodeTemplate.File], to folder: String) throws(Errno) {
    try FileSystem.makeDirectories(folder)
    guard try FileSystem.entries(of: folder).isEmpty else { throw .fileExists }
    for file in files {
      let path = "\(folder)/\(file.name)"
      try FileSystem.open(path, for: .replace).writeAll(file.text)
      if file.isExecutable { try FileSystem.makeExecutable(path) }
    }
  }
}
