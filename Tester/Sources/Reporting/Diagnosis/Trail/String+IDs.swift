import EddyHistory

extension String {
  /// Whether a word can hardly be a count, a port or a name.
  var isLongID: Bool {
    count >= 6 && count(where: \.isNumber) >= 4 || count >= 12 && count(where: \.isNumber) >= 2
  }

  /// The words of a line that look like IDs, such as `4711`, `job-7` or a UUID.
  ///
  /// - Parameter hosts: The names that a port may follow.
  func printedIDs(hosts: [String]) -> [String] {
    let line: Substring = prefix(4_000)
    let words: [Substring] = line.split {
      !$0.isASCII || !$0.isLetter && !$0.isNumber && $0 != "-" && $0 != "_"
    }
    let ids: [String] = words.filter { (word: Substring) -> Bool in
      let digits: Int = word.reversed().prefix(while: \.isNumber).count
      guard word.count <= 100, word.count >= 4, digits > 0 || String(word).isLongID else { return false }
      if digits == word.count { return !line.hasQuantity(word, hosts: hosts) }
      let isDate: Bool = word.prefix(10).map { $0.isNumber ? "0" : $0 } == Array("0000-00-00")
      return !isDate && !word.hasPrefix("0x") && word.lowercased() != "utf-8"
        && (String(word).isLongID || word.dropLast(digits).last?.isLetter == false)
    }.map(String.init)
    // A line that compares two lists has most IDs twice.
    let counts: [String: Int] = Dictionary(ids.map { ($0, 1) }, uniquingKeysWith: +)
    let unpaired: [String] = ids.filter { counts[$0] != 2 }
    let chosen: [String] = unpaired.isEmpty ? ids : unpaired
    return (chosen.filter(\.isLongID) + chosen.filter { Int($0) == nil } + chosen).uniqued()
  }
}

extension Substring {
  /// Whether a number in the text is a fraction, a port, the number of a line, or a measurement.
  fileprivate func hasQuantity(_ number: Substring, hosts: [String]) -> Bool {
    let before: Substring = self[..<number.startIndex].suffix(60)
    let unit: Substring = self[number.endIndex...].dropFirst().prefix(while: \.isLetter)
    if before.last == "." || before.hasSuffix("line ")
      || ["ms", "s", "seconds", "bytes", "times"].contains(unit)
    {
      return true
    }
    guard before.last == ":", number.count <= 5 else { return false }
    let name: Substring = before.dropLast().split { " /@('\"".contains($0) }.last ?? ""
    return name.contains(".") || (hosts + ["localhost"]).contains(String(name))
  }
}
