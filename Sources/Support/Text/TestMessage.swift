/// What the first failed test has said, and where.
///
/// Only the runner's report on that test is read, because programs also log the exceptions that they handle.
package struct TestMessage {
  typealias Lines = ArraySlice<String>

  private static let lineLimit: Int = 6
  /// The most lines of one report that are read.
  static let reach: Int = 2_000

  /// Nil for a script.
  package private(set) var test: String?
  package internal(set) var place: PrintedPlace?
  /// False if a script went on after this assertion, so that it may have failed for another reason.
  package private(set) var isCertain: Bool = true
  var text: [String] = []

  /// - Parameters:
  ///   - output: All that the command has printed.
  ///   - excerpt: The part that names the failed tests.
  package init(output: [String], excerpt: [String]) {
    let all: Lines = output.map(\.plainLine)[...]
    guard let failed = FailedTests(excerpt).tests.first else {
      if !readNumberedReport(all) { readCrash(all) }
      return
    }
    test = failed.name
    if failed.runner == .pytest { readPytest(failed, all) } else { read(failed, all) }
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

  private mutating func read(_ failed: FailedTests.Test, _ all: Lines) {
    guard let index = all.firstIndex(where: { $0.withoutMargins == failed.line }) else { return }
    let rest: Lines = all[(index + 1)...].prefix(Self.reach)
    let block: Lines = rest.indented(beyond: all[index].indentation)
    switch failed.runner {
    case .unittest:
      readTraceback(
        rest.below { $0.hasPrefix("-----") }.prefix { !$0.hasPrefix("-----") && !$0.hasPrefix("=====") })
    case .go: readGo(failed.name, before: all[..<index], block, after: rest[block.endIndex...])
    case .cargo: readPanic(all.below { $0 == "---- \(failed.name) stdout ----" }, of: failed.name, all)
    case .tap: readTAP(block)
    case .rspec:
      readStack(all.below { $0 == "Failures:" }.below { $0.hasPrefix("  1) ") }.indented(beyond: 2))
      place = place ?? PrintedPlace(in: failed.line)
    case .maven: readStack(rest.prefix { !$0.hasPrefix("[INFO]") && !$0.hasPrefix("[ERROR]") })
    case .mocha: readStack(rest.indented(beyond: 2))
    case .vitest: readStack(rest.prefix { !$0.hasPrefix("⎯") })
    case .gradle:
      readStack(block)
      place = place ?? text.first?.after(" at ").flatMap { PrintedPlace(in: $0) }
    default:
      // Newer versions of Node.js have the details only in their summary.
      let summary: Lines = all[(index + 1)...].below { $0 == failed.line }
      readStack(summary.isEmpty ? block : summary.indented(beyond: 0))
    }
  }

  /// A message, and then frames from the inside out.
  private mutating func readStack(_ block: Lines) {
    // Jest shows the code between the two.
    text = block.prefix {
      !$0.isFrame && !($0.contains(" |") && Int($0.upTo(" |").drop { " >".contains($0) }) != nil)
    }
    let frames: Lines = block.drop { !$0.isFrame }.prefix { $0.isFrame }
    place = .ofTest(function, in: frames.compactMap { PrintedPlace(in: $0) })
  }

  private mutating func readTAP(_ block: Lines) {
    func field(_ key: String) -> [String] {
      guard let index = block.firstIndex(where: { $0.withoutMargins.hasPrefix("\(key): ") }) else {
        return []
      }
      let value: String = block[index].after(": ") ?? ""
      return value.hasPrefix("|")
        ? Array(block[(index + 1)...].indented(beyond: block[index].indentation)) : [value]
    }
    guard block.first?.withoutMargins == "---" else { return readStack(block) }
    text = field("error")
    place = .ofTest(nil, in: (field("stack") + field("location")).compactMap { PrintedPlace(in: $0) })
  }

  /// Go prints `t.Log` like `t.Error`, so the last few entries are shown, each with its own place.
  private mutating func readGo(_ name: String, before: Lines, _ block: Lines, after: Lines) {
    if let panic = after.first, panic.hasPrefix("panic: ") {
      text = [panic]
      place = after.lazy.compactMap { PrintedPlace(in: $0) }.first { $0.file.hasSuffix("_test.go") }
      return
    }
    // With -v, they come first, between those of other tests.
    var own: [String] = []
    var isOwn: Bool = false
    for line in before {
      if line.hasPrefix("=== ") { isOwn = line.hasSuffix(" \(name)") }
      if isOwn, line.hasPrefix("    "), !line.contains("--- ") { own.append(line) }
    }
    own += block
    let starts: [Int] = own.indices.filter { PrintedPlace(startOf: own[$0].withoutMargins) != nil }
    guard let last = starts.last else { return }
    place = PrintedPlace(in: own[last])
    text = Array(own[(starts.first { own.count - $0 <= Self.lineLimit } ?? last)...])
  }

  private mutating func readPanic(_ captured: Lines, of name: String, _ all: Lines) {
    guard let index = all.lastIndex(where: { $0.hasPrefix("thread '\(name)'") }),
      let rest = all[index].after(" panicked at ")
    else {
      text = captured.prefix { !$0.hasPrefix("---- ") }.filter { $0.hasPrefix("Error: ") }.suffix(1)
      return
    }
    let message: Lines = all[(index + 1)...].prefix {
      !$0.isEmpty && !$0.hasPrefix("note: ") && !$0.hasPrefix("---- ")
        && !["stack backtrace:", "failures:"].contains($0)
    }
    // Before Rust 1.73, the place followed the message.
    let isOld: Bool = rest.hasPrefix("'")
    text = (isOld ? [rest] : []) + message
    place = .ofTest(
      nil, in: [PrintedPlace(in: isOld ? text.last?.after("', ") ?? "" : rest)].compactMap(\.self))
  }

  /// Reads the report of minitest or of JUnit's own runners, whose tests are no part of signatures.
  private mutating func readNumberedReport(_ all: Lines) -> Bool {
    let minitest: Lines = all.below {
      ["1) Failure:", "1) Error:", "Failure:", "Error:"].contains($0.withoutMargins)
    }
    if let title = minitest.first, title.contains("#"), title.hasSuffix(":") {
      test = String(title.dropLast()).upToLast(" [")
      readStack(minitest.dropFirst().prefix { !$0.isEmpty && !$0.contains(" assertions, ") })
      place = title.after(" [").flatMap { PrintedPlace(in: $0) } ?? place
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
    if let start = PrintedPlace(startOf: reason.upTo(":in ")), !start.isInLibrary {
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

extension String {
  var indentation: Int { utf8.prefix { $0 == 0x20 || $0 == 0x09 }.count }

  fileprivate var isFrame: Bool {
    guard indentation > 0 else { return false }
    let line: String = withoutMargins
    if line.hasPrefix("at ") { return true }
    let isLikely: Bool =
      line.hasPrefix("❯ ") || line.contains(":in ") || line.hasSuffix(")") && !line.contains(" ")
    return isLikely && PrintedPlace(in: line) != nil
  }
}

extension ArraySlice<String> {
  /// The lines after the first title.
  func below(_ isTitle: (String) -> Bool) -> Self {
    drop { !isTitle($0) }.dropFirst().prefix(TestMessage.reach)
  }

  fileprivate func indented(beyond depth: Int) -> Self {
    prefix { $0.indentation > depth || $0.allSatisfy(\.isWhitespace) }
  }
}
