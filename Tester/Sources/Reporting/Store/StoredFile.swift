import EddyHistory
import EddyProcess
package import EddyWire

/// A file of a stored run. It may have been compressed since, by `gzip`, and then has `.gz` behind its name.
package struct StoredFile {
  /// The path of the file that is there.
  package let path: String
  private let isCompressed: Bool

  /// Nil if the file is there in neither form. If it is there in both, the plain one counts: Eddy has written it later.
  package init?(_ plain: String) {
    guard let path = [plain, "\(plain).gz"].first(where: { (try? FileSystem.realPath($0)) != nil }) else {
      return nil
    }
    (self.path, isCompressed) = (path, path != plain)
  }

  /// The history in a run's directory; nil if there is none.
  package static func history(in directory: String) -> StoredFile? {
    StoredFile("\(directory)/history.jsonl") ?? StoredFile("\(directory)/history.edn")
  }

  /// Passes all bytes to `take`, chunk by chunk. Returns false if the compressed data are truncated or damaged.
  func read(_ take: (UnsafeRawBufferPointer) -> Void) throws(StoredRunError) -> Bool {
    try ByteStream(path: path).readBytes(isGzip: isCompressed, take)
  }

  /// The whole text, as UTF-8; see `TextDecoder`.
  func contents() throws(StoredRunError) -> [UInt8] {
    var bytes: [UInt8] = []
    guard try read({ bytes += $0 }) else { throw StoredRunError("\(path) is truncated or corrupt") }
    do { return try TextDecoder.utf8(bytes) } catch { throw StoredRunError("\(path): \(error)") }
  }

  /// The value that `parse` makes of the text; by default it reads JSON. An error names the file.
  package func json(
    _ parse: ([UInt8]) throws -> JSONValue = { try JSONValue(parsing: String(decoding: $0, as: UTF8.self)) }
  ) throws(StoredRunError) -> JSONValue {
    let bytes = try contents()
    do { return try parse(bytes) } catch { throw StoredRunError("\(path): \(error)") }
  }
}
