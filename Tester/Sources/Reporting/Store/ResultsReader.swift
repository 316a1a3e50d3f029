import EddyHistory
package import EddyWire

/// The results of a stored run.
package enum ResultsReader {
  /// Reads the results as JSON with Maelstrom's keys: Eddy's `results.json`, or else Maelstrom's
  /// `results.edn`.
  ///
  /// - Returns: Nil if the directory has neither, or does not exist, or if the file cannot be read: then the run counts as
  ///   not checked.
  package static func read(_ directory: String) throws(StoredRunError) -> JSONValue? { try? load(directory) }

  /// Like ``read(_:)``, but throws what is wrong with a file.
  static func load(_ directory: String) throws(StoredRunError) -> JSONValue? {
    if let file = StoredFile("\(directory)/results.json") { return try file.json() }
    return try StoredFile("\(directory)/results.edn")?.json { try EDNReader.read($0) }
  }
}
