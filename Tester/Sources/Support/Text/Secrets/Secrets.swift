import EddyWire

/// The filter that masks secrets in what Eddy prints and stores.
///
/// A known value becomes `${NAME}`, after its variable. An unknown value in a place for credentials, such as the password of a
/// URL, becomes `***`. Masking twice changes nothing more.
package struct Secrets {
  /// What to mask. Each scope includes those before it.
  package enum Scope: Int {
    /// The known values as they stand, so that a variable can take their place in a command.
    case command
    /// Also escaped or in base64. Different values stay different, as a checker needs them.
    case data
    /// Also their truncated ends, and the places for credentials.
    case text
    /// Also weak values in those places, and the fields of JSON bodies.
    case traffic
  }

  package struct Match: Equatable {
    package var range: Range<Int>
    /// The variable; nil if the value is not known.
    package var name: String?

    package init(_ range: Range<Int>, name: String? = nil) { (self.range, self.name) = (range, name) }

    package var mask: String { name.map { "${\($0)}" } ?? "***" }
  }

  /// The secrets of this process. Only the command line adds to them.
  nonisolated(unsafe) package static var known = Secrets()

  private var search = ValueSearch()
  private var values: [String: String] = [:]
  /// Values that are no secret even if a password equals them.
  private var names: Set<String> = CredentialName.defaultPasswords

  package init() {}

  package var hasValues: Bool { !values.isEmpty }

  /// The most bytes of a known value.
  package var longestValue: Int { search.longest }

  package func value(of name: String) -> String? { values[name] }
}

// MARK: - Adding secrets

extension Secrets {
  /// Takes any variable, and keeps what is secret in it.
  package mutating func add(variable name: String, _ value: String) {
    let isCredential: Bool = CredentialName.isCredential(variable: name)
    if !isCredential, CredentialName.isIdentity(variable: name) { spare(value) }
    if isCredential, !Setting.isPath(value[...]) { add(secret: value, named: name) }
    for password in Setting(value).passwords {
      if Self.isStrong(password) { add(secret: value, named: name) }
      add(password: password, named: "\(name)_PASSWORD")
    }
  }

  /// Takes the content of a file that is a secret, and each password in it.
  package mutating func add(file text: String, named name: String) {
    add(secret: text.last?.isNewline == true ? String(text.dropLast()) : text, named: name)
    for password in Setting(text).passwords { add(password: password, named: "\(name)_PASSWORD") }
    addAssignments(in: text)
  }

  /// A program may also use it without the escapes of a URL or of JSON.
  private mutating func add(password: String, named name: String) {
    add(secret: password, named: name)
    add(secret: Setting.unescaped(password), named: name)
  }

  /// Takes a variable as `NAME=VALUE`.
  package mutating func add(entry: String) {
    let parts: [Substring] = entry.split(separator: "=", maxSplits: 1)
    if parts.count == 2 { add(variable: String(parts[0]), String(parts[1])) }
  }

  /// Takes the words of a command. Each secret in them gets a name, so that the masked command can still run.
  package mutating func add(arguments: [String]) {
    for (flag, word) in zip([""] + arguments, arguments) {
      if flag == "--env" || word.hasPrefix("--env=") {
        add(entry: String(word.trimmingPrefix("--env=")))
      } else {
        addAssignments(in: word)
      }
    }
    let ofFlags: [String] = [false, true].flatMap { (splitsQuotes: Bool) -> [String] in
      Setting.passwords(inFlags: arguments.flatMap { Setting.words(in: $0, splitsQuotes: splitsQuotes) })
    }
    for value in ofFlags + arguments.flatMap({ Setting($0).passwords })
    where !search.has(value[...]) && !value.hasPrefix("$") && !value.contains("${") {
      if Self.isStrong(value) { add(password: value, named: "SECRET") } else { spare(value) }
    }
  }

  /// Takes each `NAME=VALUE` in a line for a shell.
  private mutating func addAssignments(in text: String) {
    for word in text.split(whereSeparator: \.isWhitespace) {
      let parts: [Substring] = word.split(separator: "=", maxSplits: 1)
      guard parts.count == 2, parts[0].allSatisfy({ $0.isUppercase || $0.isNumber || $0 == "_" }),
        let value = parts[1].split(whereSeparator: "\"';".contains).first, !value.hasPrefix("$")
      else { continue }
      add(variable: String(parts[0]), String(value))
    }
  }

  package mutating func add(secret text: String, named given: String) {
    let value: Substring = text[...]
    guard value.utf8.count >= 4, !names.contains(String(value)), !search.has(value) else { return }
    let stem = String(given.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" })
    // Each value needs a variable of its own.
    let name: String =
      ([stem] + (2...values.count + 2).map { "\(stem)_\($0)" }).first { values[$0] == nil } ?? stem
    values[name] = text
    guard Self.isStrong(value) else { return search.add(weak: value, named: name, after: given) }
    search.add(value, named: name)
    // Logs are read line by line. The short lines of a file are rarely its secret.
    let lines: [Substring] = value.split(whereSeparator: \.isNewline)
    for line in lines
    where line != value && !line.hasPrefix("-----")
      && (lines.count == 1 ? Self.isStrong(line) : line.count >= 16)
    {
      search.add(line, named: name)
    }
  }

  /// Keeps a name readable, even if it is also a password.
  package mutating func spare(_ name: String) {
    if names.insert(name).inserted { search.remove(name) }
  }

  /// Whether a value is unlikely to occur by chance. A short word or number is masked only beside its name.
  static func isStrong(_ value: some StringProtocol) -> Bool {
    guard value.count < 12 else { return true }
    let isWord: Bool = value.dropFirst().allSatisfy(\.isLowercase) || value.allSatisfy(\.isUppercase)
    return value.count >= 6 && !isWord && !value.utf8.allSatisfy(isInNumber)
  }

  private static func isInNumber(_ byte: UInt8) -> Bool { "0123456789.-".utf8.contains(byte) }
}

// MARK: - Masking

extension Secrets {
  /// The parts to mask, in order and without overlaps. O(length).
  package func matches(in bytes: UnsafeRawBufferPointer, _ scope: Scope) -> [Match] {
    var found: [Match] = []
    search.forEachCandidate(in: bytes, scope) { index in
      search.find(at: index, in: bytes, scope, into: &found)
      guard scope.rawValue >= Scope.text.rawValue,
        let range = CredentialPlace(bytes, isTraffic: scope == .traffic).value(at: index),
        scope == .traffic || !names.contains(String(decoding: bytes[range], as: UTF8.self))
      else { return }
      found.append(Match(range))
    }
    return Self.merged(found)
  }

  /// Joins the matches that overlap. Of two equal ones, the one with a name stays.
  package static func merged(_ matches: [Match]) -> [Match] {
    func rank(_ match: Match) -> (Int, Int, Int) {
      (match.range.lowerBound, -match.range.upperBound, match.name == nil ? 1 : 0)
    }
    var merged: [Match] = []
    for match in matches.sorted(by: { rank($0) < rank($1) }) {
      guard let last = merged.last?.range, match.range.lowerBound < last.upperBound else {
        merged.append(match)
        continue
      }
      if match.range.upperBound > last.upperBound {
        merged[merged.count - 1] = Match(last.lowerBound..<match.range.upperBound)
      }
    }
    return merged
  }

  /// Nil if there is nothing to mask.
  package func mask(_ bytes: UnsafeRawBufferPointer, _ scope: Scope = .text) -> [UInt8]? {
    let found: [Match] = matches(in: bytes, scope)
    return found.isEmpty ? nil : Self.replace(found, in: bytes, scope)
  }

  package static func replace(_ matches: [Match], in bytes: UnsafeRawBufferPointer, _ scope: Scope) -> [UInt8]
  {
    var masked: [UInt8] = []
    var start: Int = 0
    for match in matches {
      // A long number may stand in JSON without quotes.
      let isNumber: Bool =
        scope != .command && match.range.count >= 12 && bytes[match.range].allSatisfy(isInNumber)
      masked += bytes[start..<match.range.lowerBound]
      masked += (isNumber ? "0" : match.mask).utf8
      start = match.range.upperBound
    }
    return masked + bytes[start...]
  }

  /// The variables that stand for the secrets in the word of a command.
  package func variables(in word: String) -> [String] {
    word.withBytes { matches(in: UnsafeRawBufferPointer($0), .command) }.compactMap(\.name)
  }

  package func mask(_ text: String, _ scope: Scope = .text) -> String {
    text.withBytes { mask(UnsafeRawBufferPointer($0), scope) }.map { String(decoding: $0, as: UTF8.self) }
      ?? text
  }
}

extension String {
  /// The text without the secrets that this process knows.
  package var masked: String { Secrets.known.mask(self) }
}
