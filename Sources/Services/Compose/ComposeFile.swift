package import EddyServices

/// A Compose file, and the flags that say how it is read.
package struct ComposeFile {
  /// Why a project cannot be run, with the file and the line.
  package struct Problem: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
  }

  /// The file, or a folder with a file of one of the usual names.
  package var path: String
  /// The values of `--test`: `SERVICE:DIR`.
  package var tests: [String] = []
  /// The value of `--template`.
  package var template: String?
  /// This process's variables, for `${NAME}` and for names without a value.
  package var variables: [String: String] = [:]
  /// The variables of a service that has the machine's own files, before those of the file: `NAME=VALUE`.
  package var machineEnvironment: [String] = []

  package init(path: String) { self.path = path }

  /// The name of the Compose file that Docker Compose would use in a directory; nil if there is none.
  package static func name(in directory: String) -> String? {
    Project.fileNames.first { Paths.real("\(directory)/\($0)") != nil }
  }

  /// - Parameter findImage: Returns the image of a name, or throws a sentence. It is given the folder of the file.
  package func read(findImage: (_ name: String, _ folder: String) throws -> Image) throws(Problem)
    -> Composition
  {
    do {
      let notes = Notes()
      let project = try Project(
        path: path, variables: Variables(values: variables, budget: Budget(), notes: notes))
      let cluster = try Cluster(
        project, targets: tests.map { $0.cut(at: ":").head }, machineEnvironment: machineEnvironment,
        findImage: findImage)
      let search = try TemplateSearch(project, cluster, tests: tests)
      var composition = Composition(name: project.name, services: search.services)
      composition.templates = try search.templates(choice: template)
      composition.notes = notes.sentences
      composition.variables = notes.used.sorted().filter { variables[$0] != nil }
      return composition
    } catch {
      throw error as? Problem ?? Problem("\(path): \(error)")
    }
  }
}
