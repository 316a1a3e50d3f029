/// A file and a line in a program's output, such as a frame of a stack trace.
package struct PrintedPlace {
  private static let libraries: [String] = [
    "-packages/", "node_modules/", "/gems/", "/pkg/mod/", "/.cargo/registry/", "/lib/python", "/lib/ruby",
    "/usr/lib/", "/usr/share/", "/usr/local/go/", "/src/runtime/panic", "/src/testing/testing.go", "/rustc/",
    "node:", "java.base/", "org.junit.", "org.apache.maven.", "org.gradle.",
  ]

  package let file: String
  /// 0 if only the file is known.
  package let line: Int
  private let frame: String

  init(file: String) { (self.file, line, frame) = (file, 0, "") }

  /// Reads `File "a.py", line 3`, or the first word such as `a.js:3:9`.
  init?(in frame: String) {
    self.frame = frame
    if let rest = frame.withoutMargins.following("File \"") {
      guard let number = Int(rest.after("\", line ")?.upTo(",") ?? "") else { return nil }
      (file, line) = (rest.upTo("\", line "), number)
      return
    }
    for word in frame.split(whereSeparator: { " \t()[]'".contains($0) }) {
      let parts: [Substring] = word.trimmingPrefix("file://").trimmingPrefix("./").split(separator: ":")
      guard parts.count > 1, parts[0].contains("."), parts[0].last?.isLetter == true,
        let number = Int(parts[1]), number > 0
      else { continue }
      (file, line) = (String(parts[0]), number)
      return
    }
    return nil
  }

  /// Nil unless the line begins with the place, as in `a.py:3: message`.
  init?(startOf line: String) {
    let start: String = line.upTo(": ")
    guard !start.contains(" ") else { return nil }
    self.init(in: start)
  }

  var isInLibrary: Bool { file.hasPrefix("<") || Self.libraries.contains { frame.contains($0) } }

  /// The frame of the test's function, or else the innermost one in the test's file.
  ///
  /// - Parameter stack: From the inside out.
  static func ofTest(_ function: String?, in stack: [PrintedPlace]) -> PrintedPlace? {
    let own: [PrintedPlace] = stack.filter { !$0.isInLibrary }
    let named: PrintedPlace? = function.flatMap { (name: String) -> PrintedPlace? in
      own.first { $0.frame.hasSuffix(" in \(name)") || $0.frame.containsAny(".\(name)(", "\(name)'") }
    }
    let inTest: PrintedPlace? = own.last {
      $0.file.split(separator: "/").last?.lowercased().containsAny("test", "spec") == true
    }
    return named ?? own.first { $0.file == (inTest ?? own.last)?.file }
  }
}
