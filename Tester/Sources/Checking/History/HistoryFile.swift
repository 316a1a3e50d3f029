import EddyTiming
import EddyWire

/// The format of `history.jsonl`: one entry of the history per line.
///
///     {"index":0,"time":12000000,"process":0,"type":"invoke","f":"broadcast","value":7,"node":"n0","client":"c3"}
///
/// `time` is in nanoseconds since the start of operations. `process` is a number or `"nemesis"`. `error` is
/// an array of a name and an optional text. `value`, `error`, `final?`, `node` and `client` may be absent.
package enum HistoryFile {
  /// The text of `history.jsonl`. O(length of the history).
  package static func encode(_ history: History) -> [UInt8] {
    var bytes: [UInt8] = []
    encode(history) { bytes += $0 }
    return bytes
  }

  /// Passes the text of `history.jsonl` to `take` line by line, since all of it may exceed the memory.
  package static func encode(_ history: History, _ take: (UnsafeRawBufferPointer) -> Void) {
    var writer = JSONWriter()
    for operation in history {
      writer.removeAll(keepingCapacity: true)
      operation.encode(into: &writer)
      writer.endLine()
      writer.withUnsafeBytes(take)
    }
  }

  /// Reads what ``encode(_:)`` wrote. Unknown members and empty lines are ignored. O(length).
  ///
  /// Throws ``HistoryFileError`` for the first line that is not the next entry of a history.
  package static func decode(_ bytes: [UInt8]) throws(HistoryFileError) -> History {
    var importer = HistoryImporter(isStored: true)
    let parser: OperationLineParser = OperationLineParser(readsFiles: true)
    let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    for (number, line) in zip(1..., lines) where !line.isEmpty {
      do {
        try parser.load(json: line)
        let fields: ParsedLine = try parser.loadedLine()
        let index = importer.history.count
        guard fields.index == index else {
          throw MalformedEntry(reason: "expected index \(index)")
        }
        try importer.append(fields)
      } catch {
        throw HistoryFileError(line: number, reason: "\(error)")
      }
    }
    return importer.history
  }
}

/// Why a text is not a history.
public struct HistoryFileError: Error, Hashable, CustomStringConvertible {
  /// The number of the line, from 1.
  public var line: Int
  /// The defect of the line.
  public var reason: String
  package var kind = Kind.other

  /// The defects that help to tell a history from a log.
  package enum Kind: Hashable, Sendable {
    /// The file has too much white space before an operation.
    case blanks
    case missingField
    case other
  }

  package init(line: Int, reason: String) {
    self.line = line
    self.reason = reason
  }

  public var description: String { "history.jsonl, line \(line): \(reason)" }
}
