package import EddyServices

/// A Compose file, and the flags that say how it is read.
package struct ComposeFile {
  /// Why a project cannot be run, with the file and the line.
  package struct Problem: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
  }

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

  /// - Parameter findImage: Returns the image of a name, or throws a sentence. It is given the folder of the file.
  package func read(findImage: (_ name: String, _ folder: String) throws -> Image) throws(Problem)
    -> Composition
  {
    throw Problem("\(path): not read")
  }
}
