/// Finds the lines of a crashed program's log that say why it crashed.
///
/// A runtime writes them before, after or amid the stacks of its threads, which may be thousands of lines. Known are those
/// of Go, Python, Node.js, Deno, Java and other languages of its machine, Rust, Ruby, PHP, C, C++, Swift, C#, OCaml and
/// Elixir.
package struct CrashLogLines {
  /// One line, or two if the second continues the first; empty if no line says why.
  package private(set) var lines: [String] = []
  /// The number of the first of them, from 0.
  package private(set) var number: Int?

  private var count = 0
  private var isInTraceback = false
  private var isContinued = false
  private var previous = ""
  /// Whether the next stack frame of Node.js belongs to ``lines``, whose message may have more lines.
  private var awaitsStack = false

  /// Whether exceptions count. A program that a signal has killed may have caught them long before.
  private let countsExceptions: Bool

  package init(isKilled: Bool = false) { countsExceptions = !isKilled }

  /// Takes the next line of the log. Of several reasons the last counts: exceptions that a program has caught come before
  /// the one that ended it, and those of Java before their causes.
  package mutating func take(_ line: String) {
    defer { (count, previous) = (count + 1, line) }
    if isContinued, !line.isEmpty {
      lines.append(line)
      isContinued = false
      return
    }
    if line.hasPrefix("Traceback (most recent call last)") {
      isInTraceback = true
      return
    }
    if line.hasPrefix("    at ") {
      // An error of Node.js may have any name, as in `Locked [Error]: …`.
      if countsExceptions, !awaitsStack, previous.first?.isLetter == true,
        !previous.upTo(": ").upTo(" [").contains(" ")
      {
        (lines, number) = ([previous], count - 1)
      }
      awaitsStack = false
    }
    guard let first = line.utf8.first, first != UInt8(ascii: " "), first != UInt8(ascii: "\t") else { return }
    // The first line after a traceback of Python that is not indented has the exception, whatever its name.
    let endsTraceback = isInTraceback
    isInTraceback = false
    guard countsExceptions && (endsTraceback || Self.namesException(line)) || Self.saysWhy(line) else {
      return
    }
    (lines, number, awaitsStack) = ([line], count, true)
    isContinued = Self.isFirstOfTwo(line)
  }

  private static let beginnings: Phrases = Phrases([
    "fatal error: ", "panic: ", "runtime: out of memory", "Fatal Python error: ", "FATAL ERROR: ",
    "Fatal error: ",
    "Exception in thread ", "Caused by: ", "terminate called", "Unhandled exception", "Uncaught ",
    "error: Uncaught ",
    "** (", "Error: ", "memory allocation of ", "Fatal glibc error: ", "PHP Fatal error: ",
  ])
  private static let parts: Phrases = Phrases([
    ": Fatal error: ", ": Assertion ", "Assertion failed", "panicked at ", "has overflowed its stack",
    "stack smashing detected", "buffer overflow detected", "ERROR: AddressSanitizer", ": runtime error: ",
    "free(): ",
    "malloc(): ", "double free or corruption", "corrupted size vs. prev_size", "Precondition failed",
    "java.lang.OutOfMemoryError",
  ])
  /// A line that names an exception has one of these.
  private static let exceptionSigns: Phrases = Phrases(["Error", "Exception", ":in"])

  /// Whether a line names an exception, or another reason for a crash.
  static func explains(_ line: String) -> Bool { namesException(line) || saysWhy(line) }

  private static func saysWhy(_ line: String) -> Bool {
    beginnings.begin(line) || parts.occur(in: line)
  }

  /// Whether the line begins with the name of an exception, as in `json.JSONDecodeError: …` or `TypeError [CODE]: …`, or
  /// ends with it in parentheses, as in Ruby.
  private static func namesException(_ line: String) -> Bool {
    guard exceptionSigns.occur(in: line) else { return false }
    func isName(_ text: Substring) -> Bool {
      (text.hasSuffix("Error") || text.hasSuffix("Exception"))
        && text.allSatisfy { $0.isLetter || $0.isNumber || $0 == "." || $0 == "_" || $0 == "$" || $0 == ":" }
    }
    let name = line.prefix { $0 != " " }
    if isName(name.last == ":" ? name.dropLast() : name) { return true }
    // Node.js puts an error without a stack in brackets.
    if name.first == "[", name.last == ":", isName(name.dropFirst().dropLast()) { return true }
    guard line.last == ")", let start = line.lastIndex(of: "(") else { return false }
    let type: Substring = line[line.index(after: start)...].dropLast()
    return isName(type) || name.hasSuffix(":in") && type.first?.isUppercase == true
  }

  /// Rust and C++ write the message on a line of its own.
  static func isFirstOfTwo(_ line: String) -> Bool {
    line.contains("panicked at ") && line.last == ":" || line.hasPrefix("terminate called after throwing")
  }

  /// The few lines of a quote that say most: the panic or exception with its innermost frames, or else the end. A line `…`
  /// stands for those before or after them.
  package static func core(of quote: [String], limit: Int) -> [String] {
    // Python underlines the code with `~~^^`.
    let lines: [String] = quote.filter { !$0.contains("^") || !$0.allSatisfy(" ^~".contains) }
    guard lines.count > limit else { return lines }
    let index: Int? = reason(inQuote: lines)?.first.flatMap { lines.lastIndex(of: $0) }
    // Python prints the frames first.
    let start: Int = min(index ?? .max, lines.count - limit)
    var kept: [String] = Array(lines[start...].prefix(limit))
    if start > 0 { kept.insert("…", at: 0) }
    if start + limit < lines.count { kept.append("…") }
    return kept
  }

  /// The panic or exception in a quote. A program can handle an exception, so an exception counts only if it ends the quote
  /// or if a stack trace follows it.
  package static func reason(inQuote lines: [String]) -> [String]? {
    var reason = CrashLogLines()
    for line in lines { reason.take(line) }
    // ThreadSanitizer changes the exit code of a program that ran to its end.
    if lines.last?.hasPrefix("ThreadSanitizer: reported") == true,
      let summary = lines.dropFirst(reason.number ?? 0).last(where: {
        $0.hasPrefix("SUMMARY: ThreadSanitizer")
      })
    {
      return [summary]
    }
    guard let number = reason.number else { return nil }
    let rest = lines.dropFirst(number + reason.lines.count).filter { !$0.hasPrefix("note: ") }
    if 3 * rest.count(where: { $0.first?.isWhitespace == true }) >= rest.count { return reason.lines }
    // A runtime prints these lines only when it ends the program.
    let fatal = ["panic: ", "fatal error: ", "Fatal Python error: "]
    return lines.last { line in fatal.contains(where: line.hasPrefix) }.map { [$0] }
  }
}
