import EddyHistory

/// A frame of a logged stack trace, such as `File "/a/node.py", line 14, in f` or `at f (/a/node.js:14:5)`.
struct StackFrame: Hashable {
  enum Origin: Comparable { case program, library, runtime }

  let origin: Origin
  /// Such as "f at node.py:14".
  let text: String
  /// The components of its file's directory, or the first two of its Java package.
  private let directory: [Substring]

  private static let limit: Int = 3
  private static let libraries: [String] = [
    "-packages/", "node_modules", "/gems/", "/pkg/mod/", "/.cargo/registry/",
  ]
  private static let runtimes: [String] = [
    "/lib/python", "/lib/ruby", "/usr/lib/", "/go/src/", "/rustc/", "node:", "java.base/", "<frozen",
  ]

  /// - Parameter next: The line below, where Python shows the code.
  init?(_ line: String, next: String?) {
    let line: String = line.shortened(to: 500)
    let words: [Substring] = line.replacing("\", line ", with: ":").split { " \t()\",".contains($0) }
    guard let index = words.firstIndex(where: { Self.place(in: $0) != nil }),
      let place = Self.place(in: words[index])
    else { return nil }
    var function: Substring?
    var code: String = ""
    var directory: [Substring] = words[index].split(separator: "/").dropLast()
    if words[0] == "File" {
      function = words.dropFirst(index + 2).first
      if let next, next.hasPrefix("    ") {
        code = " (`\(String(next.drop { $0 == " " }).visible(limit: 60))`)"
      }
    } else if words[0] == "at", let name = words[1..<index].first(where: { $0 != "async" && $0 != "new" }) {
      let parts: [Substring] = name.split(separator: ".")
      function = parts.last
      if directory.isEmpty { directory = Array(parts.dropLast(2).prefix(2)) }
    }
    self.directory = directory
    text = (function.map { "\($0) at " } ?? "") + place + code
    if Self.libraries.contains(where: line.contains) {
      origin = .library
    } else {
      origin = Self.runtimes.contains(where: line.contains) ? .runtime : .program
    }
  }

  private static func place(in word: Substring) -> String? {
    let parts: [Substring] = word.split(separator: "/").last?.split(separator: ":") ?? []
    guard parts.count > 1, parts[0].contains("."), parts[0].last?.isLetter == true, Int(parts[1]) != nil
    else { return nil }
    return "\(parts[0]):\(parts[1])"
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
