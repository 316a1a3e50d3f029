import EddyHistory

/// Replaces the numbered and random parts of names with `*`, so that all such files are one site.
struct NamePatterns {
  /// The fewest names with a common beginning or end that show that the rest is random.
  private static let familySize: Int = 4
  /// As many characters as mkstemp(3) chooses.
  private static let randomLength: Int = 6

  private var patterns: [String: String] = [:]

  init(_ paths: [String]) {
    let all: [[String]] = paths.uniqued().map {
      $0.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    }
    var masked: [[String]] = all.map { _ in [] }
    for depth in 0..<(all.map(\.count).max() ?? 0) {
      let deep: [Int] = all.indices.filter { all[$0].count > depth }
      // Any order: each path is in one group.
      for siblings in Dictionary(grouping: deep, by: { masked[$0] }).values {
        let names: [String: String] = Self.patterns(of: siblings.map { all[$0][depth] }.uniqued())
        for index in siblings { masked[index].append(names[all[index][depth]] ?? "*") }
      }
    }
    for (path, pattern) in zip(all, masked) {
      patterns[path.joined(separator: "/")] = pattern.joined(separator: "/")
    }
  }

  /// The pattern of each name in one directory.
  private static func patterns(of names: [String]) -> [String: String] {
    var patterns: [String: String] = [:]
    // Any order: each name has its own entry.
    for name in names { patterns[name] = masked(withoutTemporaryPart(name)) }
    // A store may spread its files over directories that are named after the start of a hash.
    let shards: [String] = names.filter { (2...4).contains($0.count) && $0.allSatisfy(\.isHexDigit) }
    for name in shards where shards.count >= familySize { patterns[name] = "*" }
    // Temporary files have names of one length, with the same first or last characters.
    for end in [{ (name: [UInt8]) in name.prefix(3) }, { $0.suffix(4) }] {
      let families: [[[UInt8]]: [String]] = Dictionary(grouping: names) { (name: String) -> [[UInt8]] in
        [Array(end(Array(name.utf8))), Array("\(name.utf8.count)".utf8)]
      }
      // Any order: each name is in one family.
      for family in families.values where Set(family.map { patterns[$0] }).count >= familySize {
        guard let pattern = pattern(of: family.map { Array($0.utf8) }) else { continue }
        for name in family { patterns[name] = pattern }
      }
    }
    return patterns
  }

  /// Masks the default names of mktemp(1), of Python's tempfile and of Rust's, even if a run has only one of them.
  private static func withoutTemporaryPart(_ name: String) -> String {
    guard let prefix = ["tmp.", "tmp", ".tmp"].first(where: name.hasPrefix) else { return name }
    let rest: Substring = name.dropFirst(prefix.count)
    let random: Substring = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
    return random.count < randomLength ? name : prefix + "*" + rest.dropFirst(random.count)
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

  /// What names of one length have in common; nil if they differ too little to be random.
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
