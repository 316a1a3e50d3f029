package import EddyHistory
package import EddyWire

/// The identity of a failure. Two runs have the same failure if they have equal signatures.
package struct FailureSignature: Hashable, Sendable {
  /// What the text of a signature is.
  enum Kind: String, Sendable {
    /// A line of output, whose numbers and IDs differ between runs.
    case output
    /// The name of a test, or how a silent program ended. Their numbers count.
    case test, ending
    /// It stands for failures that were not stored, so no text identifies it.
    case overflow
  }

  private static let messageLimit = 300
  /// The name for a value that was read and then lost, but never acknowledged. Many stores do not promise to keep it.
  package static let unacknowledgedLoss: String = "lost-unacknowledged"

  /// Such as `lost`, `command X in Y`, `service db`, or the kind of an abort.
  package let name: String
  /// The exit status, or the place of an assertion.
  package let status: String
  private let kind: Kind
  private let text: String
  /// More text that a known failure may quote. It is not compared.
  private let detail: String
  private let pattern: [String]
  /// Where the program has crashed. Its output is only the line that announced the signal, if there is one.
  private var site: CrashSite?
  /// The last line before a fatal signal, which a known failure may quote. It is not compared.
  private var lineBeforeSignal: String?
  /// Those of a finding of `--suite`. They are not compared.
  private var aliases: [String] = []
  package private(set) var repeatedCommand: String?

  init(name: String, status: String = "", _ kind: Kind, _ text: String, detail: String = "") {
    self.name = name
    self.status = status
    self.kind = kind
    self.text = text
    self.detail = detail
    pattern = kind == .output ? text.messagePattern : kind == .test ? text.testWords : text.comparableWords
  }

  package init(name: String, status: String = "", message: String = "") {
    self.init(name: name, status: status, .output, message.plainLine)
  }

  init(_ finding: CommandRun.Finding) {
    self.init(name: finding.name, message: finding.detail)
    (aliases, repeatedCommand) = (finding.aliases, finding.repeatedCommand)
  }

  /// The failure of a program that did not say why it ended.
  package init(name: String, status: String, ending: String, lastLine: String = "") {
    self.init(name: name, status: status, .ending, ending, detail: lastLine.plainLine)
  }

  /// One signature for each test. Its package or target is part of its name only if it has a namesake in another.
  static func all(of tests: [FailedTest], named name: String) -> [FailureSignature] {
    tests.map { (test: FailedTest) -> FailureSignature in
      guard let target = test.target else { return FailureSignature(name: name, .test, test.name) }
      let full: String = "\(test.name) in \(target)"
      let hasNamesake: Bool = tests.contains { $0.name == test.name && $0.target != target }
      return FailureSignature(
        name: name, .test, hasNamesake ? full : test.name, detail: "test \(full) failed")
    }
  }

  /// The same failure with the place of its crash.
  package func at(_ site: CrashSite?) -> FailureSignature {
    var located: FailureSignature = self
    located.site = site
    located.site?.output = site?.output?.map(\.plainLine).filter { kind == .output && $0.hasSuffix(text) }
      .suffix(1)
    // The last line of a test command may be a known check, which must not excuse a crash.
    if FailureName.commandTitle(in: name) == nil { located.lineBeforeSignal = site?.output?.last?.plainLine }
    return located
  }

  /// What a signal handler prints says nothing about the crash.
  private var comparedWords: [String] {
    (site?.isSignal == true ? [] : pattern) + [site?.text].compactMap(\.self)
  }

  package static func == (a: FailureSignature, b: FailureSignature) -> Bool {
    a.name == b.name && a.status == b.status && a.comparedWords == b.comparedWords
  }

  /// Equal for the failures that are one finding. A crash is the same in every service, and with any exit code. So are
  /// the retries of a client in any test.
  ///
  /// Signatures themselves stay apart, because a known failure may cover only one of them.
  package var finding: FailureSignature {
    guard var site else { return repeatedCommand == nil ? self : FailureSignature(name: name) }
    site.output = []
    return FailureSignature(name: "").at(site)
  }

  package func differsOnlyInStatus(from other: FailureSignature) -> Bool {
    status != other.status && name == other.name && comparedWords == other.comparedWords
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(name)
    hasher.combine(comparedWords)
  }

  /// The name of the test that failed; nil for other failures.
  package var test: String? { kind == .test ? text : nil }

  /// The words around the name of a test keep its title from matching a longer name.
  private var wholeMessage: String { kind == .test ? "test \(text) failed" : text }

  /// One line that says what failed in this run. It may be empty.
  package var message: String {
    guard let site else { return Self.shortened(wholeMessage) }
    guard let announcement = site.output else { return "\(Self.shortened(text)) (\(site.location))" }
    return announcement.isEmpty ? site.text : "\(site.text): \(Self.shortened(text))"
  }

  private static func shortened(_ whole: String) -> String {
    guard whole.count > messageLimit else { return whole }
    let start: Substring = whole.prefix(messageLimit)
    // A known failure that is copied from it must not end within a word.
    let end: String.Index = start.lastIndex(where: { " ,".contains($0) }) ?? start.endIndex
    return "\(start[..<end])…"
  }

  package var title: String { text.isEmpty ? name : "\(name): \(message)" }

  package var isUnacknowledgedLoss: Bool { name == Self.unacknowledgedLoss }

  package func isMilderForm(of other: FailureSignature) -> Bool {
    isUnacknowledgedLoss && other.name == "lost"
  }

  /// The names by which a known failure can refer to it. Whoever accepts lost values accepts unacknowledged ones too.
  package var names: [String] {
    [name] + aliases + (isUnacknowledgedLoss ? ["lost"] : [])
      + ([name] + aliases).compactMap(FailureName.provenName(for:))
  }

  /// Whether a known failure covers it: `NAME`, or `NAME: TEXT` with whole words of the message.
  ///
  /// An entry that identifies a crash covers it under any name, as the crash is one finding.
  package func matches(known entry: String) -> Bool {
    if matchesWords(of: entry) { return true }
    guard let site, let colon = entry.firstRange(of: ": ") else { return false }
    return site.isIdentified(by: String(entry[colon.upperBound...]), message: Self.shortened(text))
      || quote(in: entry).map(site.isNamed) == true
      || FailureSignature(name: name, message: lineBeforeSignal ?? "").matchesWords(of: entry)
  }

  private func matchesWords(of entry: String) -> Bool {
    if names.contains(entry) { return true }
    guard let quote = quote(in: entry), kind != .overflow else { return false }
    func has(_ part: [String], in words: [String]) -> Bool {
      // A mask alone would match any message with an ID.
      part.contains(where: { $0 != String.mask }) && words.firstRange(of: part) != nil
    }
    let words: [String] = quote.comparableWords
    if kind == .test {
      // The entry `test_refund` must not cover every test of test_refund.py.
      let omitsFile: Bool = (text.contains(".py::") || text.hasSuffix(".py")) && !quote.contains(".py")
      let own: String = "test \(omitsFile ? text.withoutTestLocation : text) failed"
      return has(words, in: own.comparableWords) || has(quote.testWords, in: own.testWords)
        || quote.contains(" in ") && has(words, in: detail.comparableWords)
    }
    if has(words, in: wholeMessage.comparableWords) { return true }
    if kind == .ending { return !detail.isEmpty && FailureMessage.identifiesExit(quote, after: detail) }
    return has(words, in: detail.comparableWords) || has(quote.messagePattern, in: pattern)
  }

  /// The line of the program's output that a known failure quotes; nil if it quotes a test's name or Eddy's words.
  func printedLine(quotedBy entry: String) -> String? {
    if let site, quote(in: entry).map(site.isNamed) == true { return site.text }
    guard matchesWords(of: entry), !status.isEmpty else { return nil }
    if kind == .output { return text }
    return kind == .ending && !FailureSignature(name: name, .ending, text).matches(known: entry)
      ? detail : nil
  }

  /// The text of an entry `NAME: TEXT` that has its name.
  func quote(in entry: String) -> String? {
    names.first(where: { entry.hasPrefix("\($0): ") }).map { String(entry.dropFirst($0.count + 2)) }
  }

  package func isKnown(among entries: [String]) -> Bool { entries.contains { matches(known: $0) } }
}

// MARK: - JSON

extension FailureSignature {
  package var json: JSONValue {
    var object: JSONObject = ["name": .string(name)]
    if !status.isEmpty { object["status"] = .string(status) }
    if !text.isEmpty { object["message"] = .string(text) }
    if kind != .output { object["kind"] = .string(kind.rawValue) }
    if !detail.isEmpty { object["detail"] = .string(detail) }
    if let site { object["crash"] = site.json }
    if let lineBeforeSignal { object["last-line"] = .string(lineBeforeSignal) }
    if !aliases.isEmpty { object["aliases"] = JSONValue(strings: aliases) }
    if let repeatedCommand { object["repeated"] = .string(repeatedCommand) }
    return .object(object)
  }

  package init?(json: JSONValue) {
    guard let name = json["name"]?.text else { return nil }
    func field(_ key: String) -> String { json[key]?.text ?? "" }
    let kind: Kind = Kind(rawValue: field("kind")) ?? .output
    self.init(name: name, status: field("status"), kind, field("message"), detail: field("detail"))
    site = CrashSite(json: json["crash"])
    lineBeforeSignal = json["last-line"]?.text
    (aliases, repeatedCommand) = (json["aliases"]?.strings ?? [], json["repeated"]?.text)
  }
}

extension Assertion {
  package var failureName: String { FailureName.assertion(title: title).text }

  package func signature(named name: String) -> FailureSignature {
    let place: String = file.isEmpty ? "" : "\(file):\(line)"
    return FailureSignature(name: name, status: place, .output, "", detail: place)
  }
}

extension Results {
  /// The distinct failures, in the order of the anomalies.
  package var signatures: [FailureSignature] {
    var all: [FailureSignature] = anomalies.flatMap(\.signatures)
    var results = self
    results.mapParts { (part: inout CheckResult) in
      if part.validity == .invalid, part.anomalies.isEmpty { all.append(FailureSignature(name: "invalid")) }
    }
    return all.uniqued()
  }
}
