import EddyHistory
import EddyWire

/// `sources.json`: the clients' names, and the file and line of each entry of `history.jsonl`.
///
///     {"files": ["a.jsonl"], "clients": {"0": "alice"}, "file": [0, 0], "line": [1, 2], "assumed-time-unit": "s"}
struct SourceFile: JSONEncodable {
  static let name = "sources.json"

  private(set) var source = HistorySource()

  init(_ source: HistorySource) { self.source = source }

  /// - Parameter entryCount: The length of the history. The places are dropped if they cannot belong to it.
  init(_ file: StoredFile, entryCount: Int) throws(StoredRunError) {
    var reader = JSONReader(try file.contents())
    var (files, lines) = ([Int](), [Int]())
    do throws(JSONError) {
      try reader.beginObject()
      while let key = try reader.nextKey() {
        switch key {
        case "files": source.files = try [String](reading: &reader)
        case "file": files = try [Int](reading: &reader)
        case "line": lines = try [Int](reading: &reader)
        case "assumed-time-unit": source.assumedTimeUnit = TimeUnit(rawValue: try reader.readString())
        case "clients":
          try reader.beginObject()
          while let number = try reader.nextKey() {
            source.clientNames[Int(number) ?? -1] = try reader.readString()
          }
        default: try reader.skip()
        }
      }
    } catch {
      throw StoredRunError("\(file.path): \(error)")
    }
    guard files.count <= entryCount, files.allSatisfy(source.files.indices.contains) else { return }
    source.places = zip(files, lines).map { HistorySource.Place(file: $0, line: $1) }
  }

  func encode(into writer: inout JSONWriter) {
    writer.beginObject()
    writer.field("files", source.files)
    let names = source.clientNames.sorted { $0.key < $1.key }.map {
      (String($0.key), JSONValue.string($0.value))
    }
    writer.field("clients", JSONValue.object(JSONObject(names)))
    writer.field("file", source.places.map { Int($0.file) })
    writer.field("line", source.places.map { Int($0.line) })
    if let unit = source.assumedTimeUnit { writer.field("assumed-time-unit", unit.rawValue) }
    writer.endObject()
  }
}
