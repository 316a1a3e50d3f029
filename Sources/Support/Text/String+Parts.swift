extension String {
  /// The text after a prefix; nil without that prefix.
  func following(_ start: String) -> String? {
    utf8.starts(with: start.utf8) ? String(dropFirst(start.count)).withoutMargins : nil
  }

  func upTo(_ separator: String) -> String {
    guard let range = firstRange(of: separator) else { return self }
    return String(self[..<range.lowerBound])
  }

  func upToLast(_ separator: String) -> String {
    guard let range = ranges(of: separator).last else { return self }
    return String(self[..<range.lowerBound])
  }

  /// The text after the first separator; nil without one.
  func after(_ separator: String) -> String? {
    firstRange(of: separator).map { String(self[$0.upperBound...]) }
  }

  func containsAny(_ parts: String...) -> Bool { parts.contains(where: { contains($0) }) }

  /// The title of a line such as `=== title ===`.
  var banner: String? { hasPrefix("=") && hasSuffix("=") ? after("= ")?.upToLast(" =") : nil }
}
