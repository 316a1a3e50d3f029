package import EddyComposeFiles
import EddyEventLoop
import EddyHistory
import EddyImages
import EddyProcess
import EddyRun
import EddyServices
package import EddySimulatedRuns
import EddyVirtualProcesses

/// A Compose file with its images and test commands, ready to run.
package struct ComposeProject {
  /// The path of the file or of its directory, as the user has given it.
  package let path: String
  /// The arguments that select its files and profiles.
  package let words: [String]
  package var test: ServiceTest
  /// Nil if no trial run has decided whether the test waits for a report of the setup.
  var setupTrial: SetupTrial?
  /// Whether runs start with the Python bytecode of an earlier one.
  var sharesBytecode: Bool = true
  /// The check of `eddy crash` without `--after`.
  var fileRule: FileRule?
  private(set) var scan = ProjectScan()
  /// What a run depends on in addition to its command and its files, in words. Values of variables may be secrets.
  let dependencies: [String]
  /// The same for a ``Fingerprint``. Findings files store a digest of this text, so its wording must not change.
  let inputs: [String]
  /// The images with their digests, in words.
  let images: [String]
  /// The digest of each image, by its name.
  private(set) var imageDigests: [String: String] = [:]
  private(set) var imagesByRoot: [String: (digest: String?, isBuilt: Bool)] = [:]
  /// What the project was read from.
  private(set) var source: (file: ComposeFile, environment: [String], outputs: [String])?

  /// - Parameters:
  ///   - environment: The values of `--env`.
  ///   - outputs: Files and directories that Eddy writes.
  package init(_ file: ComposeFile, environment: [String], outputs: [String]) throws(ComposeFile.Problem) {
    var file = file
    source = (file, environment, outputs)
    path = file.path
    words =
      [path]
      + ComposeFile.flags(
        files: file.overrides, environmentFiles: file.environmentFiles, profiles: file.profiles)
      + ComposeFile.flags(omitting: file.omittedServices)
    file.givenVariables = environment.map { String($0.prefix { $0 != "=" }) }
    file.machineEnvironment = ProgramLaunch.environment(inherited: file.variables, given: [])
      .filter { entry in !["HOME=", "USER=", "EDDY_"].contains(where: entry.hasPrefix) }
    let store = ImageStore(variables: file.variables)
    var (digests, hints) = ([String](), [String]())
    var imageDigests: [String: String] = [:]
    var imagesByRoot: [String: (digest: String?, isBuilt: Bool)] = [:]
    var composition: Composition
    do {
      composition = try file.read { request in
        do throws(ImageStore.Problem) {
          let image = try store.find(request)
          digests.append("the image \(request.name)" + (image.digest.map { " (\($0.prefix(19)))" } ?? ""))
          imageDigests[request.name] = image.digest ?? ""
          let isBuilt: Bool = request.build != nil || imagesByRoot[image.root]?.isBuilt == true
          imagesByRoot[image.root] = (image.digest, isBuilt)
          return image
        } catch {
          guard let found = error.hints else { throw error }
          hints += found
          throw ComposeFile.MissingImage()
        }
      }
    } catch {
      let advice = Self.advice(on: error.missingImages, of: file)
      throw ComposeFile.Problem(
        (["\(error)"] + advice + hints.uniqued().map { $0 + "." }
          + ComposeFile.advice(omitting: error.services)).joined(separator: "\n"))
    }
    if let tests = composition.hostCommand?.service ?? composition.suite?.service {
      composition.services[tests].hiddenPaths = Self.results(among: outputs)
    }
    Self.limitRestarts(in: &composition, until: file.until)
    for index in composition.services.indices {
      Self.add(environment, to: &composition.services[index].program)
      if var previous = composition.services[index].previous {
        Self.add(environment, to: &previous.program)
        composition.services[index].previous = previous
      }
    }
    composition.checkUpgrades()
    images = digests.uniqued()
    inputs = composition.variables.map { "the variable \($0)" } + images
    dependencies = composition.variables.map { "the environment variable \($0)" } + images
    test = ServiceTest(composition)
    test.workingDirectory = (try? FileSystem.workingDirectory()) ?? "."
    self.imageDigests = imageDigests
    self.imagesByRoot = imagesByRoot
    scan = ProjectScan(self)
    guard let until = file.until else { return }
    let names = composition.services.map(\.name)
    guard let service = names.firstIndex(of: until) else {
      throw ComposeFile.Problem(
        "--until: there is no service \(until). The services are \(names.joined(separator: ", "))")
    }
    guard composition.services[service].previous == nil else {
      throw ComposeFile.Problem(
        "--until: an upgrade of \(until) would restart the test. Remove previous from its x-eddy")
    }
    test.until = service
    test.composition.services[service].exitIsResult = true
  }

  /// A project without a file.
  init(_ test: ServiceTest) {
    self.test = test
    (path, words, dependencies, inputs, images) = ("", [], [], [], [])
  }

  /// The test of a plan's run, which knows what that run lacks.
  func test(of plan: SimulationPlan) -> ServiceTest {
    var test = test
    let hasInactive: Bool = plan.options.controlNeeds.contains(.profiles)
    if !hasInactive { test.obtainable.append(.profiles) }
    test.rebootsWithoutDisks = plan.programFlags.contains("--no-disk")
    let allowsDisks: Bool = test.composition.hasVolumes && !test.rebootsWithoutDisks
    if allowsDisks, plan.disks == nil { test.obtainable.append(.disk) }
    return test
  }

  /// Lines on how to get the missing images.
  private static func advice(on images: [ComposeFile.MissingImageName], of file: ComposeFile) -> [String] {
    guard !images.isEmpty else { return [] }
    let variable: String = file.profiles.isEmpty ? file.variables["COMPOSE_PROFILES"] ?? "" : ""
    let inherited: [String] = variable.split { $0 == "," || $0.isWhitespace }.map(String.init)
    let profiles: [String] = (file.profiles + inherited + images.compactMap(\.profiles.first)).uniqued()
    let words: [String] =
      [file.path]
      + ComposeFile.flags(files: file.overrides, environmentFiles: file.environmentFiles, profiles: profiles)
    let (arguments, compose): (String, String) = commandLines(selecting: words)
    var fetch: [String?] = [
      images.contains(where: \.isBuilt) ? "  \(compose) build" : nil,
      images.contains { !$0.isBuilt && $0.isKnownToCompose } ? "  \(compose) pull --ignore-buildable" : nil,
    ]
    let others: [String] = images.filter { !$0.isKnownToCompose }.map(\.name)
    for name in others.uniqued() { fetch.append("  docker pull \(name.shellQuoted)") }
    return [
      "To build or pull the missing images with Docker, Podman, or Buildah and Skopeo, run:",
      "  eddy image sync\(arguments)"
        + ComposeFile.flags(omitting: file.omittedServices).map { " " + $0.shellQuoted }.joined(),
      "Or export them on a machine that has Docker, and import the archive:",
    ] + fetch.compactMap(\.self) + [
      "  docker save -o images.tar \(images.map(\.name.shellQuoted).uniqued().joined(separator: " "))",
      "  eddy image add images.tar",
      "To use the host file system instead of an image, add 'x-eddy: {image: host}' to a service.",
    ]
  }

  /// The arguments of `eddy` and the command of Docker that select a project, given its path and its flags.
  static func commandLines(selecting words: [String]) -> (arguments: String, compose: String) {
    let isDirectory: Bool = FileSystem.info(of: words[0])?.isDirectory == true
    let arguments: String = (words[0] == "." ? words.dropFirst() : words[...]).map { " " + $0.shellQuoted }
      .joined()
    return (
      arguments,
      "docker compose" + (words[0] == "." ? "" : isDirectory ? " --project-directory" : " -f") + arguments
    )
  }

  /// The exit of the `--until` service is the result of the test, and a setup job that has succeeded is done.
  private static func limitRestarts(in composition: inout Composition, until: String?) {
    let jobs = composition.services.setupJobs
    for (index, service) in composition.services.enumerated() where service.restart != .no {
      if service.name == until {
        composition.services[index].restart = .no
        composition.notes.append(
          .fixedNote(
            .testArrangement, "ignored the restart policy of \(service.name), because its exit ends the test")
        )
      } else if service.restart == .always, jobs.contains(service.name) {
        composition.services[index].restart = .onFailure(limit: nil)
      }
    }
  }

  /// Adds the values of `--env`.
  private static func add(_ entries: [String], to program: inout ServiceProgram) {
    for entry in entries {
      let name = entry.prefix { $0 != "=" }
      program.environment.removeAll { $0.hasPrefix(name + "=") }
      program.environment.append(entry.contains("=") ? entry : "\(name)=\(System.environment[entry] ?? "")")
    }
    program.environment.sort()
  }

  /// Each service in each of its versions.
  var versions: [ServiceDefinition] { test.composition.services.flatMap(\.versions) }

  var usesHostFiles: Bool { versions.contains { $0.files.image == nil } }

  /// A service without an image can read these directories of the project without mounting them.
  var hostDirectories: [String] {
    let host: String? = hostService?.name
    guard versions.contains(where: { $0.files.image == nil && $0.name != host }) else { return [] }
    let files: [String] = test.composition.files.compactMap { Paths.real($0) }
    return files.map { Paths.folder(of: $0) }
  }
}
