extension Unicode.Scalar {
  private static let directional: Set<UInt32> = Set([0x061C, 0x200E, 0x200F]).union(0x202A...0x202E).union(
    0x2066...0x2069)

  /// Whether it marks, embeds, overrides or isolates a direction of writing, and so can show what stands beside it in
  /// another order (Unicode Standard Annex 9).
  package var changesDirection: Bool { Self.directional.contains(value) }
}

extension Array where Element: Hashable {
  /// The distinct elements, in the order of first occurrence.
  @inlinable
  package func uniqued() -> [Element] {
    guard count > 8 else { return indices.filter { !self[..<$0].contains(self[$0]) }.map { self[$0] } }
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}

extension [String] {
  /// The strings as an enumeration, such as "n0, n1 and n2". If there are more than `limit`, the last ones
  /// are counted: "n0, n1 and 5 others".
  package func enumerated(limit: Int, conjunction: String = "and") -> String {
    guard count > 1 else { return joined() }
    let shown = count > limit ? Array(prefix(limit - 1)) : Array(dropLast())
    let last = count > limit ? "\(count - shown.count) others" : self[count - 1]
    return shown.joined(separator: ", ") + " \(conjunction) " + last
  }
}

extension String {
  /// The text, truncated to at most `limit` characters with "…" at the end if it is longer.
  package func shortened(to limit: Int) -> String {
    // A character has at least one byte, and `count` would traverse all of a long payload.
    utf8.count <= limit || index(startIndex, offsetBy: limit + 1, limitedBy: endIndex) == nil
      ? self : prefix(limit - 1) + "…"
  }

  /// The text; if it has more than `limit` characters, its beginning and its length.
  package func excerpt(limit: Int) -> String {
    let cut = shortened(to: limit)
    return cut.utf8.elementsEqual(utf8) ? self : "\(cut) (\(utf8.count.grouped) bytes)"
  }
}
