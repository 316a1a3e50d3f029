/// Finds the lines of a crashed program's log that say why it crashed.
///
/// A runtime writes them before, after or amid the stacks of its threads, which may be thousands of lines. Known are those
/// of Go, Python, Node.js, Deno, Java and other languages of its machine, Rust, Ruby, C, C++, Swift, C#, OCaml and Elixir.
package struct CrashLogLines {
  /// One line, or two if the second continues the first; empty if no line says why.
  package private(set) var lines: [String] = []
  /// The number of the first of them, from 0.
  package private(set) var number: Int?

  private var count = 0
  private var isInTraceback = false
  private var isContinued = false

  /// Whether exceptions count. A program that a signal has killed may have caught them long before.
  private let countsExceptions: Bool

  package init(isKilled: Bool = false) { countsExceptions = !isKilled }

  /// Takes the next line of the log. Of several reasons the last counts: exceptions that a program has caught come before
  /// the one that ended it, and those of Java before their causes.
  package mutating func take(_ line: String) {
    defer { count += 1 }
    if isContinued, !line.isEmpty {
      lines.append(line)
      isContinued = false
      return
    }
    if line.hasPrefix("Traceback (most recent call last)") {
      isInTraceback = true
      return
    }
    guard let first = line.utf8.first, first != UInt8(ascii: " "), first != UInt8(ascii: "\t") else { return }
    // The first line after a traceback of Python that is not indented has the exception, whatever its name.
    let endsTraceback = isInTraceback
    isInTraceback = false
    guard countsExceptions && (endsTraceback || Self.namesException(line)) || Self.saysWhy(line) else {
      return
    }
    (lines, number) = ([line], count)
    isContinued = Self.isFirstOfTwo(line)
  }

  private static let beginnings = [
    "fatal error: ", "panic: ", "runtime: out of memory", "Fatal Python error: ", "FATAL ERROR: ",
    "Fatal error: ",
    "Exception in thread ", "Caused by: ", "terminate called", "Unhandled exception", "Uncaught ",
    "error: Uncaught ",
    "** (", "Error: ", "memory allocation of ", "Fatal glibc error: ",
  ]
  private static let parts = [
    ": Fatal error: ", ": Assertion ", "Assertion failed", "panicked at ", "has overflowed its stack",
    "stack smashing detected", "buffer overflow detected", "ERROR: AddressSanitizer", ": runtime error: ",
    "free(): ",
    "malloc(): ", "double free or corruption", "corrupted size vs. prev_size", "Precondition failed",
    "java.lang.OutOfMemoryError",
  ]

  /// Whether a line names an exception, or another reason for a crash.
  package static func explains(_ line: String) -> Bool { namesException(line) || saysWhy(line) }

  private static func saysWhy(_ line: String) -> Bool {
    beginnings.contains(where: line.hasPrefix) || parts.contains(where: line.contains)
  }

  /// Whether the line begins with the name of an exception, as in `json.JSONDecodeError: …` or `TypeError [CODE]: …`, or
  /// ends with it in parentheses, as in Ruby.
  private static func namesException(_ line: String) -> Bool {
    func isName(_ text: Substring) -> Bool {
      (text.hasSuffix("Error") || text.hasSuffix("Exception"))
        && text.allSatisfy { $0.isLetter || $0.isNumber || $0 == "." || $0 == "_" || $0 == "$" || $0 == ":" }
    }
    let name = line.prefix { $0 != " " }
    if isName(name.last == ":" ? name.dropLast() : name) { return true }
    guard line.last == ")", let start = line.lastIndex(of: "(") else { return false }
    return isName(line[line.index(after: start)...].dropLast())
  }

  /// Rust and C++ write the message on a line of its own.
  package static func isFirstOfTwo(_ line: String) -> Bool {
    line.contains("panicked at ") && line.last == ":" || line.hasPrefix("terminate called after throwing")
  }
}
