import EddyEventLoop
public import EddyHistory
import EddyWire

/// Reads a history from a file: Eddy's `history.jsonl`, Jepsen's `history.edn`, or either compressed by gzip.
///
/// The format of each operation is detected by its first bytes, not by the file's name. The file is read as a
/// stream, so that only the history is in memory.
public struct HistoryReader {
  /// The history.
  public let history: History
  /// Sentences on what the file lacks; empty for a complete file.
  public private(set) var warnings: [String] = []

  /// Reads a file.
  ///
  /// A truncated file is read as far as it goes, with a warning. Any other damage is an error that names the
  /// file and the line.
  ///
  /// - Complexity: O(length of the file).
  public init(path: String) throws(StoredRunError) {
    var parser = HistoryParser()
    let isWhole = try ByteStream(path: path).read { (bytes) throws(StoredRunError) in
      do throws(HistoryFileError) {
        try parser.feed(bytes)
      } catch {
        throw StoredRunError("\(path), line \(error.line): \(error.reason)")
      }
    }
    let importer = parser.importer
    history = importer.history
    let count = history.count
    guard count > 0 || !parser.isCut else {
      throw StoredRunError("\(path), line \(parser.line): the first operation is not complete")
    }
    if parser.isCut || !isWhole {
      warnings.append(
        "\(path) is cut off at line \(parser.line): only the \(count) entries before it are judged")
    }
    if importer.renumberedCount > 0 {
      warnings.append(
        "\(path): \(importer.renumberedCount) entries have a different index in the file; "
          + "they are renumbered from 0 in the order of the file")
    }
    if importer.backwardsCount > 0 {
      warnings.append(
        "\(path): the times contradict the order of the lines in \(importer.backwardsCount.counted("place")); operations are "
          + "judged in the order of the lines, which must be that in which they began and ended")
    }
    if importer.orphanCount > 0 {
      warnings.append("\(path): \(importer.orphanCount) completions have no invocation before them")
    }
  }
}
