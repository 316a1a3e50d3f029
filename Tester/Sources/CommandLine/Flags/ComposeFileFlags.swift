import ArgumentParser
import EddyComposeFiles
import EddyEngine

/// The flags that select the files of a Compose project, as in Docker Compose.
struct ComposeFileFlags: ParsableArguments {
  @Option(
    name: [.customShort("f"), .customLong("file")],
    help: ArgumentHelp(
      "A Compose file. Repeat -f to merge several files, as in Docker Compose.", valueName: "file"),
    transform: FlagValue.path)
  var files: [String] = []

  @Option(
    name: .customLong("env-file"),
    help: ArgumentHelp(
      "Read the variables for the Compose file from this file instead of .env. Can be repeated.",
      valueName: "file"),
    transform: FlagValue.path)
  var environmentFiles: [String] = []

  @Option(
    name: .customLong("profile"),
    help: ArgumentHelp(
      "Enable a Compose profile. Can be repeated. Overrides COMPOSE_PROFILES.", valueName: "name"))
  var profiles: [String] = []

  @Option(
    name: .customLong("without-service"),
    help: ArgumentHelp(
      "Leave out a service, or all with '*'. Services that depend on it start without it. Can be repeated.",
      valueName: "name"))
  var omittedServices: [String] = []

  var options: ComposeFileOptions {
    var options = ComposeFileOptions()
    options.files = files
    options.environmentFiles = environmentFiles
    options.profiles = profiles
    options.omittedServices = omittedServices
    return options
  }

  func outline(of argument: String?, adjust: (inout ComposeFile) -> Void = { _ in }) throws -> (
    file: String, services: [ComposeFile.Outline], warnings: [String]
  ) {
    var file = try options.composeFile(argument)
    adjust(&file)
    do { return try file.outline() } catch {
      throw FileProblem((["\(error)"] + ComposeFile.advice(omitting: error.services)).joined(separator: "\n"))
    }
  }
}
