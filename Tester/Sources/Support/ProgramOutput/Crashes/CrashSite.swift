/// Where a program crashed: its first fatal signal or its exception, and the innermost frames of its own code.
package struct CrashSite: Equatable, Sendable {
  /// At least one of its texts is not empty.
  package struct Frame: Hashable, Sendable {
    package var function: String
    /// Such as `server.c:12`, or `server+0x11a9` without debug information.
    package var place: String

    package init(function: String, place: String) { (self.function, self.place) = (function, place) }

    package var text: String { [function, place].filter { !$0.isEmpty }.joined(separator: " at ") }

    private var name: String { (function.split { ".:".contains($0) }.last ?? "").lowercased() }

    /// Whether its name says that it only reports the errors of its callers, as `_serverPanic` does.
    package var reportsErrors: Bool {
      name == "die" || name == "fail"
        || !name.hasPrefix("test") && name.containsAny("panic", "assert", "fatal")
    }

    /// Whether it may do so, as `check_equal` and `must` do.
    var mayReportErrors: Bool {
      reportsErrors
        || ["check", "ensure", "expect", "fail", "must", "require", "verify"].contains(where: name.hasPrefix)
    }
  }

  /// Such as `SIGSEGV`, `KeyError` or `panic`.
  package let kind: String
  /// From the inside out, and never empty.
  package let frames: [Frame]
  /// The last lines before a signal, without the program's report on it. Nil for an exception.
  package var output: [String]?

  package init?(kind: String, frames: [Frame], output: [String]? = nil) {
    guard !frames.isEmpty else { return nil }
    (self.kind, self.frames, self.output) = (kind, frames, output)
  }

  package var isSignal: Bool { output != nil }

  /// Such as `in load at server.c:12, called from main`.
  package var location: String {
    (frames[0].function.isEmpty ? "at " : "in ") + frames.map(\.text).joined(separator: ", called from ")
  }

  /// Such as `SIGSEGV in load at server.c:12`.
  package var text: String { "\(kind) \(location)" }

  package var sentence: String { isSignal ? "It got \(text)." : "The error was raised \(location)." }
}
