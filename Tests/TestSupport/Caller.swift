import Glibc
import Testing

/// The place of an expectation that has failed.
struct Caller {
  let location: SourceLocation

  init(_ fileID: String, _ filePath: String, _ line: Int) {
    location = SourceLocation(fileID: fileID, filePath: filePath, line: line, column: 1)
  }

  func fail(_ reason: String, _ comment: Comment?) {
    Issue.record(description(reason, comment), sourceLocation: location)
  }

  /// Only `#require` can throw an error that is not recorded a second time.
  func stop(_ reason: String, _ comment: Comment?) throws -> Never {
    let isMet: Bool = false
    try #require(isMet, description(reason, comment), sourceLocation: location)
    preconditionFailure("#require has not thrown")
  }

  private func description(_ reason: String, _ comment: Comment?) -> Comment {
    "\(sourceLine): \(reason)\(comment.map { "\n\($0)" } ?? "")"
  }

  /// Empty if the file is gone.
  private var sourceLine: Substring {
    guard let file = fopen(location.filePath, "r") else { return "" }
    var (text, capacity): (UnsafeMutablePointer<CChar>?, Int) = (nil, 0)
    defer {
      free(text)
      fclose(file)
    }
    guard (0..<location.line).allSatisfy({ _ in getline(&text, &capacity, file) > 0 }), let text else {
      return ""
    }
    return String(cString: text).dropLast().drop(while: \.isWhitespace)
  }
}
