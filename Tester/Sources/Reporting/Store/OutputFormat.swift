import EddyEventLoop
import EddyHistory
import EddyProcess

/// A kind of file that Eddy writes to a path of the user's choice. Such a file replaces only an earlier one of Eddy: the name
/// after a flag is easily forgotten, and then the next argument takes its place.
package enum OutputFormat: String {
  case junit = "a JUnit report that Eddy wrote"
  case sarif = "a SARIF report that Eddy wrote"
  case page = "an HTML report that Eddy wrote"
  case results = "a results file"
  case edn = "a history or results in Jepsen's format"
  case svg = "a diagram that Eddy wrote"
  case mermaid = "a Mermaid diagram that Eddy wrote"
  case trace = "a trace file that Eddy wrote"
  case gradeSummary = "a grade summary"
  case gradeTable = "a table of grades that Eddy wrote"
  case gradescope = "a Gradescope file that Eddy wrote"

  /// The number of bytes that are read at each end of a file.
  private static let sampleLength = 4_096

  /// Whether writing to a path would destroy nothing but an earlier file of this kind.
  package func mayReplace(_ path: String) -> Bool {
    // Standard output may be a file that already has lines of this run.
    if ["/dev/stdout", "/dev/stderr"].contains(path)
      || ["/dev/fd/", "/proc/self/fd/"].contains(where: path.hasPrefix)
    {
      return true
    }
    guard let info = FileSystem.info(of: path), info.isRegular, info.size > 0 else { return true }
    guard let (start, end) = try? Self.sample(of: path) else { return false }
    let text = start.drop(while: \.isWhitespace)
    return switch self {
    case _ where text.isEmpty: info.size <= Self.sampleLength
    case .junit:
      text.hasPrefix("<") && ["eddy", "eddy grade"].contains { text.contains("<testsuites name=\"\($0)\"") }
    case .sarif:
      text.hasPrefix("{") && (text + end).contains("\"2.1.0\"") && text.contains(#""name": "eddy""#)
    case .page:
      text.hasPrefix("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=")
        && text.contains("Content-Security-Policy")
    case .results: text.hasPrefix("{") && (text + end).contains("\"valid?\"")
    case .svg:
      text.hasPrefix(#"<svg xmlns="http://www.w3.org/2000/svg" class=""#)
        && text.contains(#"role="img"><title>"#)
    case .edn: text.hasPrefix("{") && [":process", ":valid?"].contains { (text + end).contains($0) }
    case .mermaid: text.hasPrefix("sequenceDiagram\n  participant p0 as ") || text == "sequenceDiagram\n"
    case .trace:
      text.hasPrefix(#"{"displayTimeUnit":"ms","otherData":{"start of operations"#)
    case .gradeSummary: text.hasPrefix("| submission | points")
    case .gradeTable:
      // A long heading may end beyond the sample.
      text.hasPrefix("submission,points,possible,")
        && text.firstIndex(where: \.isNewline).map { text[..<$0].hasSuffix(",note") } ?? true
    case .gradescope: text.hasPrefix("{") && text.contains(#""generator": "eddy grade""#)
    }
  }

  /// Why a path must not be written, in a sentence; nil if it may.
  package func objection(to path: String) -> String? {
    mayReplace(path) ? nil : "\(path) exists and is not \(rawValue), so Eddy does not overwrite it"
  }

  private static func sample(of path: String) throws(Errno) -> (start: String, end: String) {
    let file = try FileSystem.open(path, for: .read)
    var bytes = [UInt8](repeating: 0, count: sampleLength)
    var counts = (start: 0, end: 0)
    bytes.withUnsafeMutableBytes { counts.start = (try? file.read(into: $0)) ?? 0 }
    let start = (try? TextDecoder.utf8(Array(bytes.prefix(counts.start)))) ?? []
    try file.seek(backFromEnd: sampleLength)
    bytes.withUnsafeMutableBytes { counts.end = (try? file.read(into: $0)) ?? 0 }
    return (String(decoding: start, as: UTF8.self), String(decoding: bytes.prefix(counts.end), as: UTF8.self))
  }
}
