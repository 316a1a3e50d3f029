import EddyProcess
package import EddyServices
import EddyText

/// A Compose file, and the flags that say how it is read.
package struct ComposeFile {
  /// Thrown by the image lookup of ``read(findImage:)`` for an image that `eddy image sync` could provide.
  package struct MissingImage: Error {
    package init() {}
  }

  /// What a project says about a service, without looking at the service's image.
  package struct Outline {
    package var name: String
    /// Nil if the service uses the host file system.
    package var image: ImageRequest?
    /// The image from which the service is upgraded, if it declares one.
    package var previousImage: ImageRequest?
    /// The TCP ports of `ports` and `expose`, as the service listens on them.
    package var ports: [Int]
    /// False if another service waits for this service to exit, or if it has no replicas.
    package var keepsRunning: Bool
  }

  /// The file, or a directory with a file of one of the default names.
  package var path: String
  /// Further files of `-f`, which are merged over the first file.
  package var overrides: [String] = []
  /// The values of `--env-file`.
  package var environmentFiles: [String] = []
  /// The values of `--profile`.
  package var profiles: [String] = []
  /// The values of `--without-service`.
  package var omittedServices: [String] = []
  /// The values of `--known-failure`.
  package var knownFailures: [String] = []
  /// The values of `--test`: `SERVICE:DIR`.
  package var tests: [String] = []
  /// The value of `--template`.
  package var template: String?
  /// The value of `--run`: `[SERVICE:] COMMAND`.
  package var run: String?
  /// The value of `--suite`, in the same form.
  package var suite: String?
  /// Nil unless ``run`` is the command of `eddy crash`.
  package var crash: CrashOptions?
  /// The value of `--until`.
  package var until: String?
  /// This process's variables, for `${NAME}` and for names without a value.
  package var variables: [String: String] = [:]
  /// The variables of a service that has the machine's own files, before those of the file: `NAME=VALUE`.
  package var machineEnvironment: [String] = []
  /// The names in `--env`.
  package var givenVariables: [String] = []
  /// Where a command without a service runs.
  package var workingDirectory: String = "."
  /// False if there is no file to read, so that the command of `--run` is the whole test.
  package var exists: Bool = true
  /// Whether to add the services of inactive profiles, which only `eddy-ctl` starts.
  package var readsInactiveServices = false

  /// Whether reading the project adds to ``EddyText/Secrets/known``.
  package var addsSecrets: Bool = false

  package init(path: String) { self.path = path }

  /// The flags that select a project, which are the same for Eddy and Docker Compose.
  package static func flags(files: [String], environmentFiles: [String], profiles: [String]) -> [String] {
    func pairs(_ flag: String, _ values: [String]) -> [String] { values.flatMap { [flag, $0] } }
    return pairs("-f", files) + pairs("--env-file", environmentFiles) + pairs("--profile", profiles)
  }

  /// The flags that leave these services out.
  package static func flags(omitting services: [String]) -> [String] {
    services.flatMap { ["--without-service", $0] }
  }

  /// A line on how to leave out services that Eddy cannot run; none if there are none.
  package static func advice(omitting services: [String]) -> [String] {
    let words: String = flags(omitting: services).joined(separator: " ")
    return services.isEmpty
      ? [] : ["If your test does not need \(services.enumerated(limit: 12)), add: \(words)"]
  }

  /// Whether a value of `--run` or `--suite` begins with a service.
  package static func namesService(_ command: String) -> Bool {
    (try? SuiteCommand(command, flag: ""))?.service != nil
  }

  /// The Compose file that Eddy would read for the working directory; nil if there is none.
  package static func inWorkingDirectory(variables: [String: String]) -> String? {
    let variables = Variables(values: variables, budget: Budget(), notes: Notes())
    if let files = try? ProjectFiles(ComposeFile(path: "."), variables: variables) { return files.paths[0] }
    // Reading the project will report what is wrong.
    let settings = (try? variables.budget.text(of: ".env", namedAt: nil)) ?? []
    return ProjectFiles.defaultFiles(in: ".").first ?? variables.values["COMPOSE_FILE"].flatMap {
      $0.isEmpty ? nil : $0
    }
      ?? (settings.contains("COMPOSE_FILE".utf8) ? "the COMPOSE_FILE of .env" : nil)
  }

  /// The nearest file in or above the working directory that is named like a Compose file, and the argument that selects it.
  package static func nearWorkingDirectory() -> (path: String, argument: String)? {
    for depth in 0...(Paths.real(".") ?? "/").pathNames.count {
      let directory: String = Paths.join(".", String(repeating: "../", count: depth))
      // The directory selects the override file too.
      if let path = ProjectFiles.defaultFiles(in: directory).first { return (path, directory) }
      for name in (try? FileSystem.entries(of: directory)) ?? [] where isYAML(name) {
        let words: [Substring] = name.lowercased().split(whereSeparator: { !$0.isLetter })
        let path: String = Paths.join(directory, name)
        if words.contains("compose") || words.contains("dockercompose") { return (path, path) }
      }
    }
    return nil
  }

  package static func isYAML(_ path: String) -> Bool {
    [".yaml", ".yml"].contains { path.lowercased().hasSuffix($0) }
  }

  /// Reads everything that a run needs. The error lists all problems that were found.
  ///
  /// - Parameter findImage: Returns a service's image. Throws ``MissingImage``, or a sentence.
  package func read(findImage: (ImageRequest) throws -> Image) throws(Problem) -> Composition {
    var composition = try read(onDemand: [], findImage: findImage)
    guard readsInactiveServices else { return composition }
    let inactive: [String] = composition.inactiveGroups.map(\.name)
    var problems: [String: String] = [:]
    // A service with a problem, such as a missing image, only fails the test that starts it. A service that depends on a
    // later one is added in a later round.
    var added: [String] = []
    var isGrowing = true
    while isGrowing {
      isGrowing = false
      for name in inactive where !added.contains(name) {
        do throws(Problem) {
          composition = try read(onDemand: added + [name], findImage: findImage)
          added.append(name)
          problems[name] = nil
          isGrowing = true
        } catch {
          let advice = ". Run eddy image sync with its --profile"
          problems[name] = error.missingImages.isEmpty ? error.description : error.description + advice
        }
      }
    }
    for (index, group) in composition.groups.enumerated() {
      composition.groups[index].problem = problems[group.name]
    }
    return composition
  }

  private func read(onDemand: [String], findImage: (ImageRequest) throws -> Image) throws(Problem)
    -> Composition
  {
    try withProject { project, notes in
      let run: SuiteCommand? = try self.run.map {
        try SuiteCommand($0, flag: crash == nil ? "--run" : "eddy crash", isOnHost: crash != nil)
      }
      let suite: SuiteCommand? = try self.suite.map { try SuiteCommand($0, flag: "--suite") }
      var project: Project = project
      project.suiteService = suite?.service
      project.hasHostCommand = (suite ?? run).map { $0.service == nil } ?? false
      project.needsServices = !project.hasHostCommand
      let targets: [String] = try self.targets()
      try project.require(targets + [suite?.service].compactMap(\.self))
      let cluster = try Cluster(
        project, targets: targets, onDemand: onDemand, machineEnvironment: machineEnvironment,
        findImage: findImage)
      // Test commands are searched for in the services' files, which may be missing.
      try notes.problems.throwAll()
      var composition = Composition(name: project.name, services: cluster.definitions)
      (composition.files, composition.places) = (project.files, cluster.places)
      (composition.groups, composition.onDemand) = (cluster.groups, cluster.onDemandNumbers)
      if let suite, let service = suite.service {
        try SuiteService(suite, service: service, in: cluster).add(to: &composition)
      } else if let suite {
        let host: Int = try HostService(command: suite, file: self, notes: notes).add(to: &composition)
        suite.addAsSuite(to: &composition, in: host)
      } else if let run, let crash {
        try HostService(command: run, file: self, notes: notes).add(crashing: crash, to: &composition)
      } else {
        let search = try TemplateSearch(project, cluster, tests: tests)
        composition.services = search.services
        composition.templates = try search.templates(choice: template, hasSuite: run != nil)
        if let run {
          let number: Int =
            try run.service.map { try run.number(of: $0, in: cluster) }
            ?? HostService(command: run, file: self, notes: notes).add(to: &composition)
          try run.addAsDriver(to: &composition, in: number, notes: notes)
        }
      }
      if addsSecrets { addSecrets(notes, of: composition) }
      composition.assignBindMounts()
      composition.lossGroups = try project.lossGroups(in: composition, until: until)
      (composition.notes, composition.warnings) = (notes.diagnostics, notes.warnings)
      composition.variables = notes.used.sorted().filter { variables[$0] != nil }
      composition.knownFailures = project.knownFailures + knownFailures
      return composition
    }
  }

  /// Lists the enabled services, each after the services that it depends on. Keys that Eddy cannot run are no error here.
  package func outline() throws(Problem) -> (file: String, services: [Outline], warnings: [String]) {
    try withProject { project, notes in
      var project: Project = project
      project.suiteService = try suite.flatMap { try SuiteCommand($0, flag: "--suite").service }
      let services = try project.outline(targets: targets())
      try notes.problems.throwAll()
      return (project.files.first ?? path, services, notes.warnings + notes.unsetVariables)
    }
  }

  /// The services that `--test`, `--run` and `--until` name.
  private func targets() throws -> [String] {
    let ofRun: String? = try (crash == nil ? run : nil).flatMap {
      try SuiteCommand($0, flag: "--run").service
    }
    return tests.map { $0.cut(at: ":").head } + [ofRun, until].compactMap(\.self)
  }

  private func addSecrets(_ notes: Notes, of composition: Composition?) {
    let services: [ServiceDefinition] = composition?.services.flatMap(\.versions) ?? []
    let names: [String] = (composition?.groups.map(\.name) ?? []) + services.flatMap(\.host.aliases)
    for name in names + [composition?.name ?? ""] { Secrets.known.spare(name) }
    for (name, value) in notes.variables { Secrets.known.add(variable: name, value) }
    for (name, value) in notes.secrets { Secrets.known.add(file: value, named: name) }
    for entry in services.flatMap(\.program.environment) { Secrets.known.add(entry: entry) }
    for service in services {
      Secrets.known.add(arguments: service.program.arguments)
      Secrets.known.add(arguments: service.healthCheck?.arguments ?? [])
    }
  }

  private func withProject<Result>(_ body: (Project, Notes) throws -> Result) throws(Problem) -> Result {
    let notes = Notes()
    // An error may quote a value.
    defer { if addsSecrets { addSecrets(notes, of: nil) } }
    do {
      let shell = Variables(values: variables, budget: Budget(), notes: notes)
      guard exists else { return try body(Project(emptyIn: workingDirectory, variables: shell), notes) }
      let files = try ProjectFiles(self, variables: shell)
      return try body(Project(files, profiles: profiles, omitting: omittedServices), notes)
    } catch is Problems.Recorded {
      throw notes.problems.combined
    } catch {
      notes.problems.add(error as? Problem ?? Problem("\(path): \(error)"))
      throw notes.problems.combined
    }
  }
}
