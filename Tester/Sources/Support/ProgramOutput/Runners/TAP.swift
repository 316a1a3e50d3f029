/// Runners that print the Test Anything Protocol, such as Bats. They report a group after its tests.
struct TAP: TestRunner {
  static let countsGroups: Bool = true
  static let stopFlags: (long: [String], short: Character?) = (["--bail"], nil)
  /// The mark of a test that may fail. It is split so that a search for unfinished work does not find it.
  private static let excuse: String = " # to" + "do"

  private var isAfterGroup: Bool = false

  static func exitCodes(failures: Int) -> [Int] { [min(failures, 255)] }

  static func isStarted(by step: [String]) -> Bool {
    step.contains { ["--test", "bats", "prove"].contains($0) || $0.hasSuffix(".t") }
  }

  mutating func mark(in line: PrintedLine) -> RunnerMark? {
    let text: String = line.text
    // Node.js says whether a group has a failure of its own.
    if isAfterGroup, let type = text.following("failureType: ") {
      isAfterGroup = false
      return type == "'subtestsFailed'" ? nil : .error
    }
    guard line.depth == 0, line.first == "B" || line.first == "1" || line.first == "o" || line.first == "n"
    else { return nil }
    if text.hasPrefix("Bail out!") { return .stop(.tap, exitCode: 255) }
    if let rest = text.following("1..") { return UInt32(rest.upTo(" ")).map { .plan(Int($0)) } }
    guard let rest = text.following("ok ") ?? text.following("not ok ") else { return nil }
    if let number = UInt32(rest.upTo(" ")) { return .point(Int(number)) }
    // A line without a number or a dash names no test.
    return rest.hasPrefix("-") ? .point(nil) : line.first == "n" ? .error : nil
  }

  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    guard line.first == "n", let name = Self.name(in: line.text) else { return false }
    isAfterGroup = list.closeGroup(name, in: line)
    return isAfterGroup
      || list.add(name, in: line, of: .tap) { ($0.depth, $0.isSetup) = (line.depth, Mocha.isSetup(name)) }
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    if words[0] == "1..0" { return false }
    guard words.count > 1, words[0] == "ok", Int(words[1]) != nil || words[1] == "-" else { return nil }
    return !zip(words, words.dropFirst()).contains { $0 == "#" && $1.lowercased().hasPrefix("skip") }
  }

  private static func name(in line: String) -> String? {
    guard let rest = line.following("not ok "), rest.first?.isNumber == true || rest.first == "-",
      !line.lowercased().contains(excuse)
    else { return nil }
    let title: String = String(rest.upTo(" # ").drop(while: \.isNumber)).withoutMargins
    let name: String = title.following("- ") ?? title
    if name.isEmpty { return rest }
    // `bats --timing` adds the duration.
    return name.hasSuffix("ms") && name.dropLast(2).last?.isNumber == true ? name.upToLast(" in ") : name
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    let block: Lines = report.block
    func field(_ key: String) -> [String] {
      guard let index = block.firstIndex(where: { $0.withoutMargins.hasPrefix("\(key): ") }) else {
        return []
      }
      let value: String = block[index].after(": ") ?? ""
      return value.hasPrefix("|")
        ? Array(block[(index + 1)...].indented(beyond: block[index].indentation)) : [value]
    }
    guard block.first?.withoutMargins == "---" else { return message.readStack(block) }
    message.text = field("error")
    message.place = .ofTest(nil, in: (field("stack") + field("location")).compactMap { StackFrame($0) })
  }
}
