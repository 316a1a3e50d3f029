extension String {
  /// The text on one line, at most `limit` characters long, with U+FFFD in place of control characters and of those
  /// that change the direction of writing: a reader sees the characters in their order.
  package func visible(limit: Int) -> String {
    var scalars = String.UnicodeScalarView()
    // A character may be a letter with any number of accents.
    for scalar in shortened(to: limit).unicodeScalars.prefix(4 * limit) {
      scalars.append(scalar.isInvisible ? "\u{FFFD}" : scalar)
    }
    return String(scalars)
  }

  /// Like ``visible(limit:)``, but a long text is cut so that its first difference from another one shows.
  package func visible(limit: Int, beside other: String?) -> String {
    guard let other, other != self, Swift.max(count, other.count) > limit else {
      return visible(limit: limit)
    }
    let common: Int = zip(self, other).prefix(while: { $0.0 == $0.1 }).count
    let part: String = common < limit * 2 / 3 ? self : "…\(dropFirst(common - limit / 3))"
    return part.visible(limit: limit)
  }
}

extension Unicode.Scalar {
  /// Whether it shows nothing itself and changes how others are shown: controls, line separators, formats such as
  /// U+202E, and noncharacters.
  fileprivate var isInvisible: Bool {
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator, .privateUse, .unassigned: true
    default: false
    }
  }
}
