import ArgumentParser
import EddyCompose
import EddyEventLoop
import EddyHistory
import EddyImages
import EddyProcess
import EddyRun
import EddyServices
import EddySimulation
import EddyVirtualProcesses

/// A Compose file as it is run. It is read once in a process, however many seeds that runs.
final class Project {
  var test: ServiceTest
  /// Whether a run has shown if a program says when the set-up is complete.
  var isSetupKnown: Bool
  /// What a run depends on beside its command and its files, in words. Values of variables may be secrets.
  let inputs: [String]

  // The workbench has one thread.
  nonisolated(unsafe) private static var known: [[String]: Project] = [:]

  static func read(_ path: String, _ flags: PlanFlags) throws -> Project {
    let key = [path] + flags.project.words + flags.programs.env
    let project = try known[key] ?? Project(path, flags)
    known[key] = project
    return project
  }

  private init(_ path: String, _ flags: PlanFlags) throws {
    var file = ComposeFile(path: path)
    (file.tests, file.template, file.variables) = (
      flags.project.tests, flags.project.template, System.environment
    )
    file.machineEnvironment = ProgramLaunch.environment(inherited: System.environment, given: [])
      .filter { entry in !["HOME=", "USER=", "EDDY_"].contains(where: entry.hasPrefix) }
    let images = ImageStore(variables: System.environment)
    var composition: Composition
    var digests: [String] = []
    do throws(ComposeFile.Problem) {
      composition = try file.read { name, folder in
        let image = try images.find(name, from: folder)
        digests.append("the image \(name)" + (image.digest.map { " (\($0.prefix(19)))" } ?? ""))
        return image
      }
    } catch {
      throw FileProblem("\(error)")
    }
    for index in composition.services.indices {
      Self.add(flags.programs.env, to: &composition.services[index].program)
    }
    inputs = composition.variables.map { "the variable \($0)" } + digests.uniqued()
    test = ServiceTest(composition)
    test.until = try flags.project.until.map { try Self.service(named: $0, in: composition) }
    test.workingDirectory = (try? FileSystem.workingDirectory()) ?? "."
    test.catalogues = PythonCatalogue.programs(for: composition.services)
    // Commands may as well begin late. Services that are the whole test may be over by then.
    isSetupKnown = !composition.templates.isEmpty
  }

  private static func service(named name: String, in composition: Composition) throws -> Int {
    let names = composition.services.map(\.name)
    guard let number = names.firstIndex(of: name) else {
      throw ValidationError(
        "--until: there is no service \(name); there are \(names.joined(separator: ", "))")
    }
    return number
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

  var hasVolumes: Bool {
    test.composition.services.contains { service in
      service.files.mounts.contains { if case .volume = $0.source { true } else { false } }
    }
  }

  /// Notes on the file, and on a plan that tests less than its reader may think.
  func notes(on plan: SimulationPlan, isDrawn: Bool) -> [String] {
    guard plan.options.faults.isEmpty, plan.options.script.isEmpty, !isDrawn else {
      return test.composition.notes
    }
    return test.composition.notes + [
      "No faults were asked for. --swarm draws them; --nemesis and --fault name them."
    ]
  }
}
