import EddyText

extension String {
  /// Shadows the standard library's search, which takes microseconds. This module reads each line that a command prints.
  func contains(_ part: String) -> Bool { range(ofBytes: part) != nil }

  private func range(ofBytes part: String) -> Range<Index>? {
    guard let first = part.utf8.first else { return startIndex..<startIndex }
    let offset: Int? = withBytes { bytes in
      bytes.indices.first { bytes[$0] == first && bytes[$0...].starts(with: part.utf8) }
    }
    guard let offset else { return nil }
    let start: Index = utf8.index(startIndex, offsetBy: offset)
    return start..<utf8.index(start, offsetBy: part.utf8.count)
  }

  /// The text after a prefix; nil without that prefix.
  func following(_ start: String) -> String? {
    utf8.starts(with: start.utf8) ? String(dropFirst(start.count)).withoutMargins : nil
  }

  func upTo(_ separator: String) -> String {
    guard let range = range(ofBytes: separator) else { return self }
    return String(self[..<range.lowerBound])
  }

  func upToLast(_ separator: String) -> String {
    guard let range = ranges(of: separator).last else { return self }
    return String(self[..<range.lowerBound])
  }

  /// The text after the first separator; nil without one.
  func after(_ separator: String) -> String? {
    range(ofBytes: separator).map { String(self[$0.upperBound...]) }
  }

  func containsAny(_ parts: String...) -> Bool { parts.contains(where: { contains($0) }) }

  /// The title of a line such as `=== title ===`.
  var banner: String? { hasPrefix("=") && hasSuffix("=") ? after("= ")?.upToLast(" =") : nil }
}

extension [String] {
  func containsAny(_ words: String...) -> Bool { words.contains(where: { contains($0) }) }
}
