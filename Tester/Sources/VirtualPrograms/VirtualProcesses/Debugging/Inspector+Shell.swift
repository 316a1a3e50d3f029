import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyServices
import EddyVirtualKernel

extension Inspector {
  /// Where a command finds the host's programs, if the service lacks them.
  private static let toolDirectory = "/dev/shm/.eddy-tools"
  private static let hostToolDirectory = "/usr/bin"

  /// Runs a command, or a shell if `command` is empty, in the node's namespaces. Returns the exit code.
  func runInNode(_ command: [String]) throws(Problem) -> Int32 {
    let choices = command.isEmpty ? [["bash", "--norc"], ["sh"]] : [command]
    var program = try !node.setup.hasRoots ? hostProgram(choices) : serviceProgram(choices)
    let terminal = System.environment["TERM"].map { ["TERM=\($0)"] } ?? []
    let name = node.name.filter { $0.isLetter || $0.isNumber || "._-".contains($0) }
    program.environment += terminal + ["PS1=[\(name) at \(inspection.timeLabel)] $ "]
    program.joinsWorld = true
    program.takesTerminal = inspection.takesTerminal
    let code = node.namespaces.map { $0.enter(program.run) } ?? program.run()
    guard code >= 0 else { throw Problem("cannot start \(program.arguments[0]): \(Errno(code: -code))") }
    return code
  }

  private func mainProgram() throws(Problem) -> ServiceProgram {
    do { return try node.setup.program(of: node.number) } catch { throw Problem(error.reason) }
  }

  /// A node of `--bin` sees the host's files.
  private func hostProgram(_ choices: [[String]]) throws(Problem) -> UntracedProgram {
    let environment = try mainProgram().environment
    let searchPath = System.environment["PATH"] ?? Self.hostToolDirectory
    for words in choices {
      guard let path = words[0].contains("/") ? words[0] : FileSystem.executable(words[0], in: searchPath)
      else {
        continue
      }
      var program = UntracedProgram(path: path, arguments: words, environment: environment)
      program.workingDirectory = node.table.workingDirectory
      if let run = inspection.storedRun, node.namespaces?.hasOwnMounts == true {
        program.mounts = [(run, run)]
      }
      print(
        Diagnostic.note(
          .hostFiles, "unlike the node, the command can change the host's files. The node's arguments are:"
        ).line, to: 2)
      print("  \(try mainProgram().arguments.joined(separator: " ").visible(limit: 300))", to: 2)
      return program
    }
    throw Problem("cannot find the program \(choices[0][0]) in PATH")
  }

  /// Like `docker exec`: the program has the user, the environment and the working directory of the service.
  private func serviceProgram(_ choices: [[String]]) throws(Problem) -> UntracedProgram {
    guard let namespaces = node.namespaces, let root = try? namespaces.root?.get() else {
      throw Problem("\(node.name) has no file system, because it could not be started")
    }
    let main = try mainProgram()
    func launch(_ words: [String]) throws(ContainerError) -> ServiceLaunch {
      var program = main
      program.arguments = words
      let host = node.setup.hosts.hostName(of: node.number)
      return try ServiceLaunch(program, in: namespaces.files, host: host, of: root)
    }
    for words in choices {
      guard let service = try? launch(words),
        !service.path.isAbsolute || namespaces.files.status(of: service.path) != nil
      else { continue }
      return UntracedProgram(
        path: service.path, arguments: words, environment: service.environment, service: service)
    }
    for words in choices {
      let name = words[0].pathNames.last ?? ""
      guard FileSystem.executable(name, in: Self.hostToolDirectory) != nil else { continue }
      let path = "\(Self.toolDirectory)/\(name)"
      let service: ServiceLaunch
      do { service = try launch([path]) } catch { throw Problem("\(error)") }
      print(
        Diagnostic.note(
          .hostPrograms, "\(node.name) has no \(name), so the command uses the host's programs and libraries."
        ).line, to: 2)
      let environment = service.environment.map { $0.hasPrefix("PATH=") ? "\($0):\(Self.toolDirectory)" : $0 }
      var program = UntracedProgram(path: path, arguments: words, environment: environment, service: service)
      program.mounts = Self.hostLibraries + [(Self.hostToolDirectory, Self.toolDirectory)]
      return program
    }
    throw Problem(
      "cannot find the program \(choices[0][0]) in \(node.name) or in the host's \(Self.hostToolDirectory)")
  }

  /// The directories in which the host's dynamic loader looks for libraries.
  private static var hostLibraries: [(source: String, target: String)] {
    let usual = ["/lib64", "/usr/lib64", "/lib/x86_64-linux-gnu", "/usr/lib/x86_64-linux-gnu"]
    let flat = Paths.real("/lib64") == "/usr/lib" ? ["/usr/lib"] : []
    return (flat + usual).compactMap { target in Paths.real(target).map { ($0, target) } }
  }
}
