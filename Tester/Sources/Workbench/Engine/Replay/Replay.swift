import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
package import EddyRunner
import EddySimulatedRuns
package import EddyStore
import EddyWire

/// A stored simulation that is about to run again.
package final class Replay {
  package let stored: StoredRun
  /// Nil for a run of an earlier version.
  package let inputs: RunInputs?
  let plan: SimulationPlan
  /// The absolute paths of the stored run, and of the results directory.
  package let path: String
  package let store: String

  package init(_ stored: StoredRun, in directory: String, store: String) throws {
    self.stored = stored
    guard stored.options["replay"] != nil else {
      throw FileProblem("\(directory) cannot be replayed, because it is not a run of 'eddy simulate'")
    }
    let options: JSONObject = try Self.restoringSecrets(in: stored.options)
    do throws(OptionError) { plan = try SimulationPlan(json: options) } catch {
      throw FileProblem("\(directory)/options.json: \(error)")
    }
    if let word = Self.unexpectedWord(in: plan.programFlags) {
      throw FileProblem(
        "\(directory)/options.json: unexpected \(word.visible(limit: 80)) in the field \"program\"")
    }
    path = try FileSystem.realPath(directory)
    self.store = Paths.join(try FileSystem.workingDirectory(), store)
    guard let file = StoredFile("\(directory)/\(RunInputs.fileName)") else {
      inputs = nil
      return
    }
    inputs = (try? file.json()).flatMap(RunInputs.init)
    guard inputs != nil else {
      throw FileProblem("\(file.path) is damaged. To replay without its checks, remove the file")
    }
  }

  /// The field of `options.json` with the variables that stand for secrets in ``commandFields``.
  static let secretsOption: String = "secrets"
  static let commandFields: [String] = ["program", "arguments"]

  private static func restoringSecrets(in stored: JSONObject) throws -> JSONObject {
    var options: JSONObject = stored
    for name in stored[secretsOption]?.strings ?? [] {
      guard let value = System.environment[name] ?? Secrets.known.value(of: name) else {
        throw FileProblem(
          "the run's command had a secret, which is not stored. Set the environment variable \(name.visible(limit: 80)) to it"
        )
      }
      Secrets.known.add(secret: value, named: name)
      for field in commandFields {
        guard let words = options[field]?.strings else { continue }
        options[field] = JSONValue(strings: words.map { $0.replacing("${\(name)}", with: value) })
      }
    }
    return options
  }

  /// The first word that no run stores as part of its target. A run may come from someone else, and must not choose where
  /// Eddy writes.
  private static func unexpectedWord(in words: [String]) -> String? {
    let options = [
      "--bin", "--env", "--exec", "--date", "-f", "--env-file", "--run", "--suite", "--test", "--template",
      "--until", "--profile", "--known-failure", "--without-service", "--setup", "--after", "--ignore",
    ]
    var rest = words.first?.hasPrefix("-") == false ? words.dropFirst() : words[...]
    while let word = rest.popFirst() {
      if ["--no-disk", "--as-given", "--crash"].contains(word) { continue }
      guard options.contains(word), rest.popFirst()?.hasPrefix("-") == false else { return word }
    }
    return nil
  }

  /// Changes to the project's directory, and reports the stored command.
  ///
  /// - Parameter given: The project's directory, if the user has named it.
  /// - Returns: The arguments of `eddy simulate` for the stored plan, and whether the working directory has changed.
  package func enterProject(_ given: String?, isVerbose: Bool, _ observer: any TestObserver) throws -> (
    arguments: [String], isElsewhere: Bool
  ) {
    let directory: String = try projectDirectory(given)
    let isElsewhere = directory != (try? FileSystem.workingDirectory())
    if isElsewhere {
      do throws(Errno) { try System.changeDirectory(to: directory) } catch {
        throw FileProblem("cannot enter \(directory): \(error)")
      }
    }
    let arguments = plan.neededArguments.map { relocated($0, to: directory) }
    let place: String = isElsewhere ? " (in \(directory))" : ""
    let typed: String? = isElsewhere || isVerbose ? nil : stored.replay
    observer.print("Stored command\(place): \(typed ?? ThisProgram.command(["simulate"] + arguments))")
    return (arguments, isElsewhere)
  }

  /// Loads the project for the stored plan.
  func planner(for request: TestRequest) throws -> Planner {
    do {
      return withStoredServices(try Planner.resolve(request))
    } catch let error as UsageError {
      throw rejection(because: error.description)
    }
  }

  /// The error for a stored command that is not valid in the working directory. The user has not typed it.
  package func rejection(because reason: String) -> FileProblem {
    FileProblem("cannot replay the run in \((try? FileSystem.workingDirectory()) ?? "."): \(reason)")
  }

  /// The Compose file, or the programs and scripts in the project's directory, as the command has named them.
  private var targetPaths: [String] {
    if let path = plan.composePath { return [path] }
    let bins = zip(plan.programFlags, plan.programFlags.dropFirst()).filter { $0.0 == "--bin" }
      .map { String($0.1.split(separator: "=").last ?? "") }
    guard let inputs else { return bins }
    let arguments = plan.programFlags.drop { $0 != "--" }
    return bins.filter { inputs.hasProjectFile($0) || $0.contains("/") && !$0.hasPrefix("/") }
      + arguments.filter(inputs.hasProjectFile)
  }

  /// An argument with an absolute path into the original directory, for a project that has moved.
  private func relocated(_ argument: String, to directory: String) -> String {
    guard let original = inputs?.directory, original != "/" else { return argument }
    if argument == original { return directory }
    guard let range = argument.firstRange(of: original + "/"),
      argument[..<range.lowerBound].last.map(":=".contains) ?? true
    else { return argument }
    return "\(argument[..<range.lowerBound])\(directory)/\(argument[range.upperBound...])"
  }

  private func projectDirectory(_ given: String?) throws -> String {
    if let given {
      guard Paths.isFolder(given), let real = Paths.real(given) else {
        throw FileProblem("--directory: \(given) is not a directory")
      }
      return real
    }
    let current = try FileSystem.workingDirectory()
    let ancestors = path.pathNames.indices.reversed().map {
      "/" + path.pathNames[..<$0].joined(separator: "/")
    }
    let original = [inputs?.directory].compactMap(\.self)
    // A run that has moved may have moved together with its project.
    let candidates = (inputs?.storedAt == path ? original + ancestors : ancestors + original) + [current]
    let fitting: [String] = candidates.filter { Paths.isFolder($0) && inputs?.mayHaveRun(in: $0) != false }
    if plan.programFlags.contains("--as-given") {
      if let found = fitting.first { return found }
      throw FileProblem("cannot find the directory in which the command ran. Pass it with --directory")
    }
    if let found = (fitting + candidates).first(where: hasTarget) { return found }
    if targetPaths.isEmpty, let directory = original.first(where: Paths.isFolder) { return directory }
    // A program may be in PATH.
    guard let missing = targetPaths.first(where: { plan.composePath != nil || $0.contains("/") }) else {
      return current
    }
    throw FileProblem(
      "cannot find the run's \(missing == "." ? "Compose file" : missing). A stored run does not contain the project. "
        + "Pass the project's directory with --directory")
  }

  private func hasTarget(in directory: String) -> Bool {
    let names = ["compose", "docker-compose"].flatMap { [$0 + ".yaml", $0 + ".yml"] }
    return Paths.isFolder(directory) && !targetPaths.isEmpty
      && targetPaths.allSatisfy { target in
        let path = Paths.join(directory, relocated(target, to: directory))
        return Paths.isFolder(path)
          ? names.contains { Paths.real("\(path)/\($0)") != nil } : Paths.real(path) != nil
      }
  }

  /// Whether a plan has more commands of `--exec` than the stored run.
  func addsCommands(to other: SimulationPlan) -> Bool { other.programFlags.count > plan.programFlags.count }
}
