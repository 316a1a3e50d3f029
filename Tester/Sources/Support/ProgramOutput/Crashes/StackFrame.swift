import EddyText

/// A file and a line in a program's output, such as `File "/a/node.py", line 14, in f` or `at f (/a/node.js:14:5)`.
package struct StackFrame: Hashable {
  package enum Origin: Comparable { case program, library, runtime }

  private static let limit: Int = 3
  private static let libraries: [String] = [
    "-packages/", "node_modules/", "/gems/", "/vendor/", "/pkg/mod/", "/.cargo/registry/", "/usr/share/",
    "org.junit.",
    "org.apache.maven.", "org.gradle.",
  ]
  private static let runtimes: [String] = [
    "/lib/python", "/lib/ruby", "/usr/lib/", "/usr/local/go/", "/go/src/", "/src/runtime/panic",
    "/src/testing/testing.go", "/rustc/", "node:", "java.base/",
  ]

  package let file: String
  /// 0 if only the file is known.
  package let line: Int
  package private(set) var origin: Origin = .program
  private(set) var function: String?
  /// The source line, if the trace shows it.
  private var code: String?
  /// The components of its file's directory, or the first two of its Java package.
  private var directory: [Substring] = []

  init(file: String, line: Int = 0) { (self.file, self.line) = (file, line) }

  /// Reads `File "a.py", line 3`, or the first word such as `a.js:3:9`.
  ///
  /// - Parameter next: The line below, where Python shows the code.
  init?(_ printed: String, next: String? = nil) {
    let frame: String = printed.shortened(to: 2_000).withoutMargins
    var name: [Substring] = []
    if let rest = frame.following("File \"") {
      guard let place = rest.after("\", line "), let number = Int(place.upTo(",")) else { return nil }
      (file, line, function) = (rest.upTo("\", line "), number, place.after(", in "))
      if let next, next.hasPrefix("    ") { code = next.withoutMargins.visible(limit: 60) }
    } else {
      let words: [Substring] = frame.split { " \t()[]'\",".contains($0) }
      guard let index = words.firstIndex(where: { Self.place(in: $0) != nil }),
        let place = Self.place(in: words[index])
      else { return nil }
      (file, line) = place
      if words[0] == "at" {
        name = words[1..<index].first { $0 != "async" && $0 != "new" }?.split(separator: ".") ?? []
      } else if let method = frame.after(":in ")?.dropFirst().prefix(while: { $0 != "'" }) {
        // Ruby.
        name = method.split { "#.".contains($0) }.suffix(1)
      }
      function = name.last.map { String($0) }
    }
    directory = file.split(separator: "/").dropLast()
    if directory.isEmpty { directory = Array(name.dropLast(2).prefix(2)) }
    if Self.libraries.contains(where: { frame.contains($0) }) {
      origin = .library
    } else if file.hasPrefix("<") || Self.runtimes.contains(where: { frame.contains($0) }) {
      origin = .runtime
    }
  }

  /// A frame of Go, such as `shop/db.(*Log).Get` and `\t/app/db/log.go:14 +0x1d`.
  init?(goFunction: String, file: String) {
    self.init(file)
    function = goFunction.split(separator: "/").last.map { String($0) }
    // The official image builds programs in its GOPATH.
    if origin == .runtime, self.file.hasPrefix("/go/src/") { origin = .program }
  }

  /// Nil unless the line begins with the place, as in `a.py:3: message`.
  init?(startOf line: String) {
    let start: String = line.upTo(": ")
    guard !start.contains(" ") else { return nil }
    self.init(start)
  }

  private static func place(in word: Substring) -> (file: String, line: Int)? {
    let parts: [Substring] = word.trimmingPrefix("file://").trimmingPrefix("./").split(separator: ":")
    guard parts.count > 1, parts[0].contains("."), parts[0].last?.isLetter == true,
      let number = Int(parts[1]),
      number > 0
    else { return nil }
    return (String(parts[0]), number)
  }

  /// Such as "node.py:14".
  var place: String { "\(file.split(separator: "/").last ?? ""):\(line)" }

  /// Such as "f at node.py:14".
  package var text: String {
    (function.map { "\($0) at " } ?? "") + place + (code.map { " (`\($0)`)" } ?? "")
  }

  /// The frame of the test's function, or else the innermost one in the test's file.
  ///
  /// - Parameter stack: From the inside out.
  static func ofTest(_ function: String?, in stack: [StackFrame]) -> StackFrame? {
    let own: [StackFrame] = stack.filter { $0.origin == .program }
    if let function, let named = own.first(where: { $0.function == function }) { return named }
    let inTest: StackFrame? = own.last {
      $0.file.split(separator: "/").last?.lowercased().containsAny("test", "spec") == true
    }
    return own.first { $0.file == (inTest ?? own.last)?.file }
  }

  /// The frames worth quoting, of the origin closest to the program. Both lists begin with the innermost frame.
  ///
  /// A deep stack often ends in a package that only reports the error, such as a database client. It gets one frame, so
  /// that there is room for the callers that did not handle the error.
  static func excerpt(of stack: [StackFrame]) -> [StackFrame] {
    let origin: Origin? = stack.map(\.origin).min()
    let frames: [StackFrame] = stack.filter { $0.origin == origin }.uniqued()
    guard frames.count > limit else { return frames }
    var root: [Substring] = frames[0].directory
    let caller: Int? = frames.firstIndex { frame in
      if root.starts(with: frame.directory) { root = frame.directory }
      return !frame.directory.starts(with: root)
    }
    return [frames[0]] + frames.dropFirst(caller ?? 1).prefix(limit - 1)
  }
}
