import ArgumentParser
import EddyComposeFiles
import EddyEventLoop
import EddyProcess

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

  /// The words of the command line that repeat these flags.
  var words: [String] {
    ComposeFile.flags(files: files, environmentFiles: environmentFiles, profiles: profiles)
      + ComposeFile.flags(omitting: omittedServices)
  }

  /// - Parameter argument: The Compose file or directory among the arguments. It comes before the files of `-f`.
  func composeFile(_ argument: String?) throws -> ComposeFile {
    if let argument, !files.isEmpty, FileSystem.info(of: argument)?.isDirectory == true {
      throw ValidationError("-f cannot be combined with the directory \(argument). Specify each file with -f")
    }
    let paths = [argument].compactMap(\.self) + files
    var file = ComposeFile(path: paths.first ?? ".")
    file.overrides = Array(paths.dropFirst())
    file.environmentFiles = environmentFiles
    file.profiles = profiles
    file.omittedServices = omittedServices
    file.variables = System.environment
    file.addsSecrets = true
    return file
  }

  func outline(of argument: String?, adjust: (inout ComposeFile) -> Void = { _ in }) throws -> (
    file: String, services: [ComposeFile.Outline], warnings: [String]
  ) {
    var file = try composeFile(argument)
    adjust(&file)
    do { return try file.outline() } catch {
      throw FileProblem((["\(error)"] + ComposeFile.advice(omitting: error.services)).joined(separator: "\n"))
    }
  }
}
