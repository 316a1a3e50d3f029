import EddyComposeFiles
import EddyEventLoop
import EddyProcess
import EddyProcessCluster
import EddyRun
import EddyServices
import EddySimulatedRuns

// Finds the host's files on which the results of a target depend, for its fingerprint.

extension Target {
  /// The number of directory entries that are searched in each package that a script mentions.
  private static let packageEntryLimit = 20_000

  /// The host's files and directories that the target runs or mounts.
  var inputPaths: [String] {
    if let program {
      let words = ([program] + program.others.values).flatMap { [$0.path] + $0.arguments }
      let files = words.filter(Self.isFile).sorted()
      return files + files.flatMap(Self.modules)
    }
    guard let project else {
      // Eddy's version stands for its own nodes.
      return ThisProgram.workloads.isEmpty ? [] : ["/proc/self/exe"]
    }
    let versions: [ServiceDefinition] = project.versions
    var ofCommand: [String] = []
    if var host = project.hostService, let command = project.test.composition.hostCommand {
      // As in `pytest a.py::test`. The command may write other files that it names.
      host.program.arguments = command.arguments.map { $0.replacing(":", with: " ") }
      ofCommand = Self.hostFiles(namedBy: host).filter { FileSystem.info(of: $0)?.isCode(named: $0) == true }
    }
    return project.test.composition.files + ofCommand
      + versions.flatMap { service in
        let mounted = service.files.mounts.compactMap {
          if case .path(let path) = $0.source { path } else { nil }
        }
        let programs = service.files.image == nil ? Self.hostFiles(namedBy: service) : []
        return mounted + programs + programs.flatMap(Self.modules)
      }
  }

  private static func isFile(_ word: String) -> Bool {
    word.hasPrefix("/") && FileSystem.info(of: word)?.isRegular == true
  }

  /// The files that the words of a service's command and health check name, directly or through its `PATH`.
  private static func hostFiles(namedBy service: ServiceDefinition) -> [String] {
    let path = service.program.environment.first { $0.hasPrefix("PATH=") }?.dropFirst("PATH=".count) ?? ""
    let words = (service.program.arguments + (service.healthCheck?.arguments ?? [])).flatMap {
      $0.split { $0.isWhitespace || ";&|()<>'\"".contains($0) }
    }
    return words.flatMap { word -> [String] in
      if word.hasPrefix("/") { return [String(word)] }
      let installed = path.split(separator: ":").lazy.map { "\($0)/\(word)" }.first(where: isFile)
      return ["\(service.program.workingDirectory)/\(word)"] + [installed].compactMap(\.self)
    }
    .filter(isFile)
  }

  /// The files that a script may import: those with its extension next to it, and in the subdirectories that they mention.
  private static func modules(of script: String) -> [String] {
    guard let slash = script.lastIndex(of: "/"), let dot = script[slash...].lastIndex(of: "."),
      [".py", ".js", ".mjs", ".rb", ".sh"].contains(script[dot...])
    else { return [] }
    let (directory, suffix) = (String(script[...slash]), script[dot...])
    let names = ((try? FileSystem.entries(of: directory)) ?? []).sorted()
    let siblings = names.filter { $0.hasSuffix(suffix) }.map { directory + $0 }.filter(isFile)
    let directories = names.filter {
      $0 != "__pycache__" && FileSystem.info(of: directory + $0)?.isDirectory == true
    }
    guard !directories.isEmpty else { return siblings }
    let words = Set(
      siblings.flatMap { path in
        String(decoding: (try? FileSystem.bytes(of: path, limit: 1 << 20)) ?? [], as: UTF8.self).split {
          !$0.isLetter && !$0.isNumber && !"_-".contains($0)
        }
      })
    let packages = directories.filter { words.contains($0[...]) }.flatMap { name in
      FileSystem.files(below: directory + name, limit: packageEntryLimit) { name, _ in name.hasPrefix(".") }
        .files
    }
    return siblings + packages.map(\.path).filter { $0.hasSuffix(suffix) }
  }
}
