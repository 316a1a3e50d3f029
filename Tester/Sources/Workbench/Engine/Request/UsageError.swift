package import EddyStore

/// The options of a request do not fit each other or its target. The command line adds a line on usage.
package struct UsageError: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

/// A file that the arguments name cannot be read or written. It has the exit code of bad arguments, and no line on usage.
package struct FileProblem: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

extension OutputFormat {
  /// Throws if the file that a flag names must not be replaced.
  package func checkReplaceable(_ path: String, flag: String) throws(FileProblem) {
    if let objection = objection(to: path) {
      throw FileProblem("\(flag): \(objection). Choose another path, or remove the file.")
    }
  }
}
