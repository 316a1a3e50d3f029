import EddyEventLoop
import EddyHistory
import EddyProcess
public import EddyWire

/// The results of a stored run.
public enum ResultsReader {
  /// Reads the results as JSON with Maelstrom's keys: Eddy's `results.json`, or else Maelstrom's
  /// `results.edn`.
  ///
  /// - Returns: Nil if the directory has neither, or does not exist, or if the file cannot be read: then the run counts as
  ///   not checked.
  public static func read(_ directory: String) throws(StoredRunError) -> JSONValue? { try? load(directory) }

  /// Like ``read(_:)``, but throws what is wrong with a file.
  static func load(_ directory: String) throws(StoredRunError) -> JSONValue? {
    if let bytes = try? FileSystem.contents(of: "\(directory)/results.json") {
      return try parse("\(directory)/results.json") {
        try JSONValue(parsing: String(decoding: bytes, as: UTF8.self))
      }
    }
    if let bytes = try? FileSystem.contents(of: "\(directory)/results.edn") {
      return try parse("\(directory)/results.edn") { try EDNReader.read(bytes) }
    }
    return nil
  }

  private static func parse(
    _ path: String, _ body: () throws -> JSONValue
  ) throws(StoredRunError) -> JSONValue {
    do {
      return try body()
    } catch {
      throw StoredRunError("\(path): \(error)")
    }
  }
}

@available(*, deprecated, renamed: "ResultsReader")
public typealias StoredResults = ResultsReader
