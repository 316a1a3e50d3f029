import ArgumentParser
import EddyComposeFiles
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyImages
import EddyProcess
import EddyServices
import EddyStore

extension ImageCommand {
  struct Sync: ParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Build or pull the images of a Compose project, and import them.",
      discussion: """
        Eddy runs Docker, Podman, or Buildah and Skopeo, whichever works first. It builds each service that has a 'build' \
        section, pulls the other images unless the engine has them, and imports the images that are missing \
        or have changed. The exit code is 0 if all images are in the image store, and 255 if an image failed.

          eddy image sync
          eddy image sync -f compose.yaml -f compose.test.yaml
        """)

    @Argument(
      help: ArgumentHelp(
        "The Compose file or its directory. (default: the working directory)", valueName: "file"),
      transform: FlagValue.path)
    var path: String?

    @OptionGroup var files: ComposeFileFlags

    @Option(help: "The container engine to use. (default: the first that works)")
    var engine: ContainerEngine.Kind?

    @Flag(help: "Also pull the images that the engine has. This can replace an image that you built by hand.")
    var pull = false

    @Option(help: Self.helpOnTest("command")) var suite: String?
    @Option(name: .customLong("run"), help: Self.helpOnTest("command")) var command: String?
    @Option(help: Self.helpOnTest("service:dir")) var test: [String] = []
    @Option(help: Self.helpOnTest("service")) var until: String?

    private static func helpOnTest(_ value: String) -> ArgumentHelp {
      ArgumentHelp("Include the services that this flag of 'eddy simulate' enables.", valueName: value)
    }

    func run() throws {
      let (_, services, warnings) = try files.outline(of: path) { (file: inout ComposeFile) in
        (file.suite, file.run, file.tests, file.until) = (suite, command, test, until)
        if let command, !ComposeFile.namesService(command), path == nil, files.files.isEmpty {
          file.exists = ComposeFile.inWorkingDirectory(variables: file.variables) != nil
        }
      }
      let console = Console()
      for warning in warnings { console.print(.warning(.composeFile, warning)) }
      let requests = ImageSync.distinct(services.compactMap(\.image) + services.compactMap(\.previousImage))
      guard !requests.isEmpty else { return console.report("No service uses an image.") }
      var sync = ImageSync(store: ImageStore(variables: System.environment), engine: engine)
      sync.alwaysPulls = pull
      sync.announce = console.print
      var lateWarnings = requests.compactMap(\.build?.context).uniqued().compactMap(Self.warningOnResults)
      sync.warn = { lateWarnings.append($0) }
      // The engines print a lot, so the results come last.
      var (lines, failures) = ([String](), [(name: String, reason: String)]())
      for request in requests {
        do { lines.append(try sync.sync(request).line(for: request.name)) } catch {
          failures.append((request.name, "\(error)"))
        }
      }
      for line in lines { console.report(line) }
      for warning in lateWarnings { console.print(.warning(.imageSync, warning)) }
      for reason in failures.map(\.reason).uniqued() {
        console.print(
          .error(
            .imageNotSynced,
            "\(failures.filter { $0.reason == reason }.map(\.name).joined(separator: ", ")): \(reason)"))
      }
      guard !failures.isEmpty else { return }
      let affected: [String] = services.filter { service in
        failures.contains { $0.name == service.image?.name }
      }.map(\.name)
      if affected.count < services.count { ComposeFile.advice(omitting: affected).forEach(console.print) }
      throw ExitCode(.aborted)
    }

    /// `COPY . .` would put the results of earlier runs into the image, which would then change after every run.
    private static func warningOnResults(inContext context: String) -> String? {
      let rules = (try? FileSystem.bytes(of: context + "/.dockerignore", limit: 1 << 20)) ?? []
      let store: String = ResultsDirectory.name(in: context)
      guard FileStatus("\(context)/\(store)/latest") != nil, !rules.contains(store.utf8) else { return nil }
      return
        "Eddy's results directory is part of the build context \(context). Add the line '\(store)' to .dockerignore."
    }
  }
}

extension ContainerEngine.Kind: ExpressibleByArgument {}

extension ImageSync.Outcome {
  fileprivate func line(for name: String) -> String {
    switch self {
    case .added(let entry): "Added \(name): \(entry.summary)"
    case .updated(let entry): "Updated \(name): \(entry.summary)"
    case .upToDate: "\(name) is up to date"
    case .local: "\(name) is part of the project"
    }
  }
}
