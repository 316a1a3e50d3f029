import EddyBasics
import EddyEventLoop
import EddyProcess
import EddyServices

/// Finds the directories from which the programs of a project import Python packages.
enum PythonLibraries {
  static func isLibrary(_ name: String, in parent: String) -> Bool {
    ["site-packages", "dist-packages"].contains(name) || name.hasPrefix("python3") && parent.hasSuffix("/lib")
  }

  /// Those of the images, and those to which a command, `PATH` or `PYTHONPATH` leads.
  static func outside(of composition: Composition) -> [String] {
    composition.services.enumerated().flatMap { (number: Int, service: ServiceDefinition) -> [String] in
      let commands = composition.templates.flatMap(\.commands).filter { $0.service == number }
      return service.versions.flatMap { libraries(of: $0, arguments: commands.flatMap(\.arguments)) }
    }.uniqued()
  }

  private static func libraries(of service: ServiceDefinition, arguments: [String]) -> [String] {
    func paths(in variable: String) -> [String] {
      let value: Substring? = service.program.environment.last { $0.hasPrefix(variable + "=") }?.drop {
        $0 != "="
      }
      return (value ?? "").dropFirst().split(separator: ":").map(inRoot)
    }
    func inRoot(_ path: Substring) -> String {
      (service.files.image ?? "") + Paths.join(service.program.workingDirectory, String(path))
    }
    let words: [Substring] = (service.program.arguments + arguments).flatMap {
      $0.split { $0.isWhitespace || "'\";&|()".contains($0) }
    }
    var directories: [String] = words.filter { $0.contains("bin/") }.map { inRoot($0).parentPath }
    let path: String? = paths(in: "PATH").first { FileStatus($0 + "/python3") != nil }
    // Nearly every host has a Python, which a test in another language does not use.
    if let path,
      FileStatus(path.parentPath + "/pyvenv.cfg") != nil || words.contains(where: { $0.contains("py") })
    {
      directories.append(path)
    }
    if let image = service.files.image {
      directories += [image + "/usr/local/bin"] + [path].compactMap(\.self)
    }
    return paths(in: "PYTHONPATH") + directories.flatMap { libraries(below: $0.parentPath) }
  }

  private static func libraries(below prefix: String) -> [String] {
    let names: [String] = ((try? FileSystem.entries(of: prefix + "/lib")) ?? []).filter {
      $0.hasPrefix("python3")
    }
    return names.flatMap { name in
      ["", "/site-packages", "/dist-packages"].map { "\(prefix)/lib/\(name)\($0)" }
    }
  }

  /// As after an installation by uv, or in the official image.
  static func lacksBytecode(_ library: String) -> Bool {
    let names: [String] = (try? FileSystem.entries(of: library)) ?? []
    let packages: [String] = names.map { "\(library)/\($0)" }.filter {
      FileStatus($0 + "/__init__.py") != nil
    }
    return 2 * packages.count { FileStatus($0 + "/__pycache__") == nil } > packages.count
  }
}
