import EddyHistory
import EddyTiming
import EddyWire

/// The members of the object on a line of a run's file, checked as they are read.
struct LineFields {
  struct Wrong: Error, CustomStringConvertible {
    let description: String

    init(_ key: String, _ expected: String) { description = "\"\(key)\" must be \(expected)" }
  }

  let json: JSONValue

  /// Passes each line of a file to `take`. Returns false if its end is missing. An error names the file and the line.
  static func read(_ path: String, _ take: ([UInt8]) throws -> Void) throws(StoredRunError) -> Bool {
    var splitter = FormSplitter()
    let isWhole = try ByteStream(path: path).read { (bytes) throws(StoredRunError) in
      do throws(HistoryFileError) {
        try splitter.feed(bytes) { (form) throws(HistoryFileError) in
          do { try take(Array(form.bytes)) } catch {
            throw HistoryFileError(line: form.line, reason: "\(error)")
          }
        }
      } catch {
        throw StoredRunError("\(path), line \(error.line): \(error.reason)")
      }
    }
    return isWhole && !splitter.isCut
  }

  func text(_ key: String) throws -> String {
    guard let text = json[key]?.text else { throw Wrong(key, "a string") }
    return text
  }

  func word<Word: RawRepresentable<String>>(_ key: String) throws -> Word {
    guard let word = Word(rawValue: try text(key)) else {
      throw Wrong(key, "a value that this version of Eddy recognizes")
    }
    return word
  }

  func time(_ key: String) throws -> Instant {
    guard let nanoseconds = json[key]?.integer else { throw Wrong(key, "a number of nanoseconds") }
    return try Instant(recorded: nanoseconds)
  }

  func integer(_ key: String) throws -> Int {
    guard let integer = json[key]?.integer else { throw Wrong(key, "an integer") }
    return integer
  }

  func count(_ key: String, below limit: Int) throws -> Int {
    guard let count = json[key]?.integer, count >= 0, count < limit else {
      throw Wrong(key, limit > 0 ? "an integer from 0 to \(limit - 1)" : "absent")
    }
    return count
  }
}
