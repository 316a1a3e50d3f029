import EddyText

extension String {
  /// The text with `#` for each number and its unit of time, so that `12 ms` and `1.5 s` are equal. Digits in a name such as
  /// `n0` stay.
  package var withoutQuantities: String {
    let words = split(separator: " ", omittingEmptySubsequences: false)
    var result: [Substring] = []
    for word in words {
      let isUnit = ["s", "ms", "µs"].contains(word.prefix { $0.isLetter })
      if result.last == "#", isUnit { continue }
      let isNumber = word.first(where: { $0.isLetter || $0.isNumber })?.isNumber == true
      // The noun after a count has a plural.
      let isCounted = result.last == "#" && word.last == "s"
      result.append(isNumber ? "#" : isCounted ? word.dropLast() : word)
    }
    return result.joined(separator: " ")
  }

  /// The text with `#` for each run of letters and digits that contains a digit: counts, times, ids and addresses.
  package var withoutIdentifiers: String {
    var result = ""
    var rest = self[...]
    while let first = rest.first {
      let word = rest.prefix { $0.isLetter || $0.isNumber }
      result += word.isEmpty ? String(first) : word.contains(where: \.isNumber) ? "#" : String(word)
      rest = word.isEmpty ? rest.dropFirst() : rest[word.endIndex...]
    }
    return result
  }
}

// MARK: - Messages of programs

extension String {
  /// The word that stands for a number or an ID.
  package static let mask = "#"
  /// After a number: its unit, or the rest of a list.
  private static let numberSuffixes: [String] = ["s", "ms", "µs", "us", "ns", "and", "more", "others"]
  private static let dateWords: [Substring] =
    "Mon Tue Wed Thu Fri Sat Sun Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
  private static let singulars: [String: String] = ["are": "is", "were": "was", "have": "has"]
  /// The patterns of the words before an HTTP status, which is neither a count nor an ID.
  private static let statusLabels: [[String]] = [
    "status", "status code", "status_code", "statuscode", "http", "http #", "http error", "returned error",
  ].map { (label: String) -> [String] in label.comparableWords.map { $0.wordPattern } }
  /// The most words in an item of a list.
  private static let itemLength = 8

  /// The beginning of a line of output, without colors and control characters other than tabs.
  package var plainLine: String {
    if withBytes({ $0.count <= 2_000 && $0.allSatisfy { $0 >= 0x20 || $0 == 0x09 } }) { return self }
    let bytes: [UInt8] = utf8.prefix(2_000).withoutEscapeSequences.filter { $0 >= 0x20 || $0 == 0x09 }
    return String(decoding: bytes, as: UTF8.self)
  }

  var withoutMargins: String {
    var text: Substring = drop(while: \.isWhitespace)
    while text.last?.isWhitespace == true { text.removeLast() }
    return String(text)
  }

  /// The words and other characters, without spaces, and with ``mask`` for UUIDs, long hex IDs and temporary paths.
  package var comparableWords: [String] { words(masksNumbers: true) }

  /// The same for the name of a test, in which a long number is a parameter.
  package var testWords: [String] { words(masksNumbers: false) }

  private func words(masksNumbers: Bool) -> [String] {
    var words: [String] = []
    var rest: Substring = self[...]
    while let first = rest.first {
      var word: Substring = rest.prefix(while: \.isInWord)
      var isMasked = true
      if rest.hasPrefix("/tmp/") {
        word = rest.prefix(while: { !" :,'\")]".contains($0) })
      } else if word.count == 8, Self.isUUID(rest.prefix(36)) {
        word = rest.prefix(36)
      } else {
        isMasked =
          word.count >= 8 && word.allSatisfy(\.isHexDigit) && (masksNumbers || !word.allSatisfy(\.isNumber))
        if word.isEmpty { word = rest.prefix(1) }
      }
      if !first.isWhitespace { words.append(isMasked ? Self.mask : String(word)) }
      rest = rest[word.endIndex...]
    }
    return words
  }

  private static func isUUID(_ text: Substring) -> Bool {
    let groups: [Substring] = text.split(separator: "-")
    return groups.map(\.count) == [8, 4, 4, 4, 12] && text.allSatisfy { $0.isHexDigit || $0 == "-" }
  }

  /// What stays of a message in other runs: its words without numbers, IDs and plurals, and one item of each list.
  package var messagePattern: [String] {
    var words: [String] = []
    var item: Range<Int> = 0..<0
    for word in comparableWords {
      guard word.contains(where: { $0.isLetter || $0.isNumber || "#<>=".contains($0) }) else { continue }
      if words.last?.hasSuffix(Self.mask) == true, Self.numberSuffixes.contains(word) { continue }
      words.append(word.isHTTPStatus(after: words) ? word : word.wordPattern)
      for length in 1...Self.itemLength where 2 * length <= words.count {
        let previous: Range<Int> = (words.count - 2 * length)..<(words.count - length)
        guard words[previous] == words[previous.upperBound...],
          words[previous].contains(where: { $0.hasSuffix(Self.mask) })
        else { continue }
        words.removeLast(length)
        item = previous
        break
      }
    }
    // A long list may be cut off within an item.
    return words[item].starts(with: words[item.upperBound...]) ? Array(words[..<item.upperBound]) : words
  }

  private func isHTTPStatus(after words: [String]) -> Bool {
    guard let number = Int(self), (100...599).contains(number) else { return false }
    let before: [String] = words.suffix(3).filter { $0 != "=" }.map { $0.lowercased().wordPattern }
    return Self.statusLabels.contains { (label: [String]) -> Bool in
      Array(before.suffix(label.count)) == label
    }
  }

  private var wordPattern: String {
    if lowercased().hasPrefix("test"), self != "tests" { return self }
    if Self.dateWords.contains(self[...]) || (count >= 6 && allSatisfy(\.isHexDigit)) { return Self.mask }
    let parts: [Substring] = split(separator: "_")
    if parts.count > 1 || contains(where: \.isNumber) {
      let masked: [String] = parts.map { $0.contains(where: \.isNumber) ? Self.mask : String($0) }
      return masked.joined(separator: "_")
    }
    // A noun and its plural have one stem: job(s), batch(es), process(es), entr(y, ies).
    var stem: String = Self.singulars[self] ?? self
    while stem.count > 2, let last = stem.last, "seiy".contains(last) { stem.removeLast() }
    return stem
  }
}

extension Character {
  /// Chinese and Japanese have no spaces, so each of their characters is a word.
  fileprivate var isInWord: Bool { self == "_" || ((isLetter || isNumber) && self < "\u{2E80}") }
}
