import ArgumentParser
import EddyEngine
import EddyHistory
import EddyReport
import EddyStore

/// The arguments that select a stored run.
struct StoredRunFlags: ParsableArguments {
  @Argument(
    help: ArgumentHelp(
      "The path or name of a stored run. The name of a workload or project selects its latest run.",
      valueName: "run"))
  var name = "latest"

  @Option(
    help: ArgumentHelp("The results directory. (default: store)", valueName: "directory"),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  /// The run's directory and its contents.
  func load() throws(FileProblem) -> (directory: String, run: StoredRun) {
    do throws(StoredRunError) {
      let directory = try RunName.directory(of: name, in: store)
      return (directory, try StoredRun(directory: directory))
    } catch {
      throw FileProblem("\(error)")
    }
  }
}

extension StoredRun {
  var failurePoint: FailurePoint? {
    recording.failurePoint(operations: anomalies.first ?? [], moment: proof?.moment)
  }

  /// The index of a node or service that a flag specifies.
  func node(named name: String, flag: String) throws(FileProblem) -> Int {
    guard let node = recording.nodes.firstIndex(of: name) else {
      let noun = recording.nodeNoun
      throw FileProblem(
        "\(flag): the run has no \(noun) \(name). Its \(noun)s are \(recording.nodes.enumerated(limit: 30))")
    }
    return node
  }
}
