import EddyText

/// What the first failed test has said, and where.
///
/// Only the runner's report on that test is read, because programs also log the exceptions that they handle.
package struct TestMessage {
  static let lineLimit: Int = 6
  /// The most lines of one report that are read.
  static let reach: Int = 2_000

  /// Nil for a script.
  package private(set) var test: String?
  package internal(set) var place: StackFrame?
  /// False if a script went on after this assertion, so that it may have failed for another reason.
  package private(set) var isCertain: Bool = true
  var text: [String] = []
  /// The exceptions that have led to the last one.
  var causes: [String] = []
  /// The lines of the failure itself, if ``text`` may have logs.
  var failure: [String]?

  /// - Parameters:
  ///   - output: All that the command has printed.
  ///   - excerpt: The part that names the failed tests.
  package init(output: [String], excerpt: [String]) {
    let all: Lines = output.map(\.plainLine)[...]
    self =
      FailedTests(excerpt).tests.first.map { TestMessage(of: $0, in: all) }
      ?? TestMessage(ofUnknownRunner: all)
  }

  private init(of failed: FailedTest, in all: Lines) {
    test = failed.name
    failed.runner.type.read(TestReport(of: failed, in: all), into: &self)
  }

  private init(ofUnknownRunner all: Lines) { if !readNumberedReport(all) { readCrash(all) } }

  /// Whether one of the first failed tests, or a script, has failed with the error of a connection.
  ///
  /// - Parameter usual: The tests that fail anyway.
  package static func namesBrokenConnection(in output: [String], excerpt: [String], besides usual: [String])
    -> Bool
  {
    let all: Lines = output.map(\.plainLine)[...]
    let failed: [FailedTest] = FailedTests(excerpt).tests
    var lines: [String] = failed.filter { !usual.contains($0.name) }.prefix(8).flatMap {
      (test: FailedTest) -> [String] in
      let message = TestMessage(of: test, in: all)
      return message.failure ?? message.text + message.causes
    }
    if failed.isEmpty {
      let message = TestMessage(ofUnknownRunner: all)
      lines = message.text.isEmpty ? all.filter { !$0.isEmpty }.suffix(1) : message.text + message.causes
    }
    return lines.contains { $0.reportsConnectionError || $0.containsAny(" EOF", "EOFError", "EOFException") }
  }

  /// The beginning of the message, without its indentation.
  package var lines: [String] {
    let filled: [String] = text.filter { !$0.allSatisfy(\.isWhitespace) }
    let margin: Int = filled.map(\.indentation).min() ?? 0
    let shown: [String] = filled.prefix(Self.lineLimit).map {
      String($0.dropFirst(margin)).replacing("\t", with: " ").visible(limit: 300)
    }
    return filled.count > Self.lineLimit ? shown.dropLast() + ["\(shown[Self.lineLimit - 1]) …"] : shown
  }

  /// The name of the test's function, if its runner names tests so.
  package var function: String? {
    guard let name = test?.upTo("[").upTo("(") else { return nil }
    return (name.after(".py::") ?? name).upTo("/").split { ".:# ".contains($0) }.last.map { String($0) }
  }

  /// Reads the report of minitest or of JUnit's own runners, whose tests are no part of signatures.
  private mutating func readNumberedReport(_ all: Lines) -> Bool {
    let minitest: Lines = all.below {
      ["1) Failure:", "1) Error:", "Failure:", "Error:"].contains($0.withoutMargins)
    }
    if let title = minitest.first, title.contains("#"), title.hasSuffix(":") {
      test = String(title.dropLast()).upToLast(" [")
      readStack(minitest.dropFirst().prefix { !$0.isEmpty && !$0.contains(" assertions, ") })
      place = title.after(" [").flatMap { StackFrame($0) } ?? place
      return true
    }
    let junit4: Lines = all.below { $0.hasPrefix("There w") && $0.contains(" failure") }
    let junit5: Lines = all.below { $0.hasPrefix("Failures (") }
    if let name = junit4.first?.following("1) ") {
      test = name
      readStack(junit4.dropFirst())
    } else if let name = junit5.first?.withoutMargins, name.hasPrefix("JUnit ") {
      test = name.after(":")
      readStack(junit5.drop { !$0.hasPrefix("    => ") }.indented(beyond: 2))
    }
    return test != nil
  }

  /// The exception that has ended a script.
  private mutating func readCrash(_ all: Lines) {
    let reason: String = FailureMessage(all.suffix(200), isKilled: false).ofCommand ?? ""
    if let start = StackFrame(startOf: reason.upTo(":in ")), start.origin == .program {
      (place, text) = (start, [reason])
      return
    }
    readException(in: all) { $0.indentation == 0 && !$0.isEmpty && reason.hasPrefix($0.withoutMargins) }
    guard text.isEmpty else { return }
    isCertain = false
    readException(in: all) { $0.hasPrefix("AssertionError") }
  }

  private mutating func readException(in all: Lines, isStart: (String) -> Bool) {
    guard let index = all.lastIndex(where: isStart) else { return }
    if all[..<index].last(where: { $0.indentation == 0 }) == Self.tracebackTitle {
      readTraceback(all[...index])
    } else if all[index...].prefix(100).contains(where: \.isFrame) {
      readStack(all[index...])
    }
  }
}
