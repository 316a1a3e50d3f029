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
