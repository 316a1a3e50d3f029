package import EddyComposeFiles
import EddyEventLoop
import EddyProcess

/// Selects the files of a Compose project, as the flags of Docker Compose do.
package struct ComposeFileOptions {
  package var files: [String] = []
  package var environmentFiles: [String] = []
  package var profiles: [String] = []
  package var omittedServices: [String] = []

  package init() {}

  /// The words of the command line that repeat these flags.
  package var words: [String] {
    ComposeFile.flags(files: files, environmentFiles: environmentFiles, profiles: profiles)
      + ComposeFile.flags(omitting: omittedServices)
  }

  /// - Parameter argument: The Compose file or directory among the arguments. It comes before the files of `-f`.
  package func composeFile(_ argument: String?) throws -> ComposeFile {
    if let argument, !files.isEmpty, FileSystem.info(of: argument)?.isDirectory == true {
      throw UsageError("-f cannot be combined with the directory \(argument). Specify each file with -f")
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
}
