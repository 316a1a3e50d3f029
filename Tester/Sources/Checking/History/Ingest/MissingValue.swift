/// How databases, spreadsheets and programming languages print a missing value.
enum MissingValue {
  /// No program uses these as words of its own.
  private static let nulls: Set<String> = ["", "NULL", "null", "None", "nil", "\\N"]
  private static let spellings: Set<String> = nulls.union([
    "<nil>", "NA", "<NA>", "N/A", "#N/A", "NaN", "nan", "NaT",
  ])
  // Any order: the result is a set.
  private static let looseSpellings: Set<String> = Set(spellings.map { $0.lowercased() } + ["-"])

  static func isNull(_ text: String) -> Bool { text.utf8.count <= 4 && nulls.contains(text) }

  /// - Parameter isAmongWords: Whether words stand in the same place. Then `none` and `-` may be words too.
  static func matches(_ text: String, isAmongWords: Bool = false) -> Bool {
    guard text.utf8.count <= 5, text.utf8.first?.isDigit != true else { return false }
    return isAmongWords ? spellings.contains(text) : looseSpellings.contains(text.lowercased())
  }
}
