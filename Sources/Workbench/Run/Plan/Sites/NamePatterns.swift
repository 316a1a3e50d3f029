import EddyHistory

/// Replaces the numbered and random parts of names with `*`, so that all such files are one site.
struct NamePatterns {
  /// The fewest names with a common beginning or end that show that the rest is random.
  private static let familySize: Int = 4
  /// As many characters as mkstemp(3) chooses.
  private static let randomLength: Int = 6

  private var patterns: [String: String] = [:]

  init(_ paths: [String]) {
    let all: [String] = paths.uniqued()
    for path in all { patterns[path] = Self.masked(path) }
    // Temporary files have names of one length, with the same first or last characters.
    for end in [{ (name: [UInt8]) in name.prefix(3) }, { $0.suffix(4) }] {
      func key(of path: String) -> [[UInt8]] {
        let start: Int = Array(path.utf8).lastIndex(of: UInt8(ascii: "/")).map { $0 + 1 } ?? 0
        let name: [UInt8] = Array(path.utf8.dropFirst(start))
        return [Array(path.utf8.prefix(start)), Array(end(name)), Array("\(name.count)".utf8)]
      }
      let families: [[[UInt8]]: [String]] = Dictionary(grouping: all, by: key)
      for family in all.map(key).uniqued().compactMap({ families[$0] })
      where Set(family.map { patterns[$0] }).count >= Self.familySize {
        guard let pattern = Self.pattern(of: family.map { Array($0.utf8) }) else { continue }
        for path in family { patterns[path] = pattern }
      }
    }
  }

  subscript(site: CallSite) -> CallSite {
    guard case .call(let previous) = site.previous else {
      return CallSite(self[site.call], following: site.previous)
    }
    return CallSite(self[site.call], following: .call(self[previous]))
  }

  private subscript(call: NamedCall) -> NamedCall {
    NamedCall(call.kind, file: patterns[call.file] ?? call.file, target: patterns[call.target] ?? call.target)
  }

  /// What paths of one length have in common; nil if they differ too little to be random.
  private static func pattern(of paths: [[UInt8]]) -> String? {
    let first: [UInt8] = paths[0]
    let varying: [Int] = first.indices.filter { index in paths.contains { $0[index] != first[index] } }
    guard varying.count >= randomLength, let start = varying.first, let end = varying.last else { return nil }
    return masked(
      String(decoding: first[..<start] + [UInt8(ascii: "*")] + first[(end + 1)...], as: UTF8.self))
  }

  /// Masks numbers, hexadecimal IDs, and the characters that `--fault` cannot take in a name.
  static func masked(_ name: String) -> String {
    var result: String = ""
    var rest: Substring = name[...]
    while let first = rest.first {
      let hex: Substring = rest.prefix { $0.isHexDigit || $0 == "-" && first != "-" }
      let isID: Bool = hex.count >= 8 && hex.contains(where: \.isNumber)
      rest = rest.dropFirst(isID ? hex.count : 1)
      let isMasked: Bool =
        isID || first.isNumber || first.isWhitespace || ":;*\u{FFFD}".contains(first)
        || first.asciiValue ?? 32 < 32
      if !isMasked || result.last != "*" { result.append(isMasked ? "*" : first) }
    }
    return result
  }
}
