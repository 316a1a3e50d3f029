extension String {
  /// Whether a word can hardly be a count, a port or a name.
  var isLongID: Bool {
    count >= 6 && count(where: \.isNumber) >= 4 || count >= 12 && count(where: \.isNumber) >= 2
  }

  /// The words of a line that look like IDs, such as `4711`, `job-7` or a UUID.
  var printedIDs: [String] {
    let line: Substring = prefix(4_000)
    let words: [Substring] = line.split {
      !$0.isASCII || !$0.isLetter && !$0.isNumber && $0 != "-" && $0 != "_"
    }
    let ids: [String] = words.filter { (word: Substring) -> Bool in
      let digits: Int = word.reversed().prefix(while: \.isNumber).count
      guard word.count <= 100, word.count >= 4, digits > 0 || String(word).isLongID else { return false }
      let before: Substring = line[..<word.startIndex].suffix(2)
      // A fraction, a port or the number of a line.
      let isSuffix: Bool = before.last == "." || before.last == ":" && before.first != "\"" && word.count <= 5
      if digits == word.count { return !isSuffix && !line[..<word.startIndex].hasSuffix("line ") }
      let isDate: Bool = word.prefix(10).map { $0.isNumber ? "0" : $0 } == Array("0000-00-00")
      return !isDate && !word.hasPrefix("0x") && word.lowercased() != "utf-8"
        && (String(word).isLongID || word.dropLast(digits).last?.isLetter == false)
    }.map(String.init)
    // A line that compares two lists has most IDs twice.
    let counts: [String: Int] = Dictionary(ids.map { ($0, 1) }, uniquingKeysWith: +)
    let unpaired: [String] = ids.filter { counts[$0] != 2 }
    return unpaired.isEmpty ? ids : unpaired
  }
}
