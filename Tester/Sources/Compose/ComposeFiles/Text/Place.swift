import EddyEventLoop
import EddyProcess
import EddyText

/// A line of a file.
struct Place {
  /// The file's path as messages have it.
  var file: String
  /// Where the relative paths in the file begin.
  var folder: String
  var line = 1

  func at(line: Int) -> Place { Place(file: file, folder: folder, line: line) }

  func problem(_ sentence: String) -> Problem {
    var problem = Problem("\(self): \(sentence)")
    problem.place = self
    return problem
  }
}

extension Place: CustomStringConvertible {
  var description: String { "\(file):\(line)" }
}

/// What the files of a project may take together, so that none that repeats itself fills the memory.
final class Budget {
  static let fileBytes = 1 << 20
  static let files = 2000
  /// Of all text, with aliases and variables replaced. A value counts as ``valueBytes`` more.
  static let bytes = 16 << 20
  static let valueBytes = 32
  /// Of lists and maps, of variables in defaults, and of `extends` and `include`.
  static let depth = 32
  static let services = 250

  private var spent = 0
  private var filesRead = 0

  func spend(_ bytes: Int, at place: Place) throws {
    spent += bytes
    guard spent <= Self.bytes else {
      throw place.problem(
        "the project exceeds \(Self.bytes >> 20) MiB after expanding aliases, variables and included files"
      ).fatal
    }
  }

  /// The text of a file in UTF-8. `origin` is the line that names the file.
  func text(of path: String, namedAt origin: Place?) throws -> [UInt8] {
    func problem(_ cause: String) -> Problem {
      origin?.problem("cannot read \(path): \(cause)") ?? Problem("cannot read \(path): \(cause)")
    }
    filesRead += 1
    guard filesRead <= Self.files else {
      throw problem("the project reads more than \(Self.files) files").fatal
    }
    let text: [UInt8]
    do {
      text = try TextDecoder.utf8(FileSystem.bytes(of: path, limit: Self.fileBytes))
    } catch {
      throw problem(
        error as? Errno == .fileTooLarge ? "the file is larger than \(Self.fileBytes >> 20) MiB" : "\(error)")
    }
    let start = Place(file: path, folder: "")
    try spend(text.count, at: origin ?? start)
    for (index, line) in text.split(separator: 10, omittingEmptySubsequences: false).enumerated()
    where line.contains(0) || String(validating: line, as: UTF8.self) == nil {
      throw start.at(line: index + 1).problem(
        "this line is not valid UTF-8 text. Save the file as UTF-8")
    }
    return text
  }
}
