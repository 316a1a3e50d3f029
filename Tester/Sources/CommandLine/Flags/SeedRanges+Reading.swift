import ArgumentParser
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddySweeps

extension SeedList {
  static func argument(_ text: String) throws -> SeedList {
    let listed: [ClosedRange<UInt64>] = try SeedRanges.listed(in: text)
    let seeds: SeedRanges = SeedRanges(listed)
    guard !seeds.ranges.isEmpty else { throw ValidationError("lists no seeds") }
    guard seeds.count < .max else { throw ValidationError("must be a smaller range") }
    var singles: [ClosedRange<UInt64>] = listed.filter { $0.lowerBound == $0.upperBound }
    // Without a range to overtake, they can share batches.
    if singles.count == listed.count { singles = [] }
    return SeedList(seeds, singles: SeedRanges(singles), warning: ambiguity(of: text))
  }

  private static func ambiguity(of text: String) -> Diagnostic? {
    if let seed = UInt64(text), seed > 1 {
      let words: String = "--seeds \(seed) runs only one seed. To run \(seed) seeds, use --seeds 1..\(seed)."
      return Diagnostic.warning(.ambiguousSeeds, words)
    }
    let items: [Substring] = text.split(separator: ",")
    for (range, next) in zip(items, items.dropFirst()) where next.count == 3 && UInt64(next) != nil {
      let bounds: [UInt64] = range.split(separator: ".").compactMap { UInt64($0) }
      guard bounds.count == 2, bounds[1] < 1000 else { continue }
      let words: String = """
        --seeds \(range),\(next) means \(range) and the seed \(next). Write \(range)\(next) for one range, or \
        \(next),\(range) for the list.
        """
      return Diagnostic.warning(.ambiguousSeeds, words)
    }
    return nil
  }
}

extension SeedRanges {
  private static let fileLimit = 1 << 20

  /// Reads the value of `--seeds`: a comma-separated list of seeds, ranges and files.
  fileprivate static func listed(in text: String) throws -> [ClosedRange<UInt64>] {
    let isOneFile = text.contains(",") && FileSystem.info(of: text) != nil
    if FileSystem.info(of: text) == nil { try rejectThousands(in: text[...], at: "") }
    let items =
      isOneFile ? [text] : text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    return try items.flatMap { item -> [ClosedRange<UInt64>] in
      let isRange = item.allSatisfy { $0.isNumber || ".+- ".contains($0) }
      guard isRange else { return try ranges(inFile: item) }
      let words = item.split(separator: " ").map(String.init)
      return try (words.isEmpty ? [item] : words).map(SimulationFlags.range)
    }
  }

  /// Rejects `1,000` and `1 042`, which would be two seeds each. A leading zero tells them from a list, and so does a
  /// range that would descend, as in `900..1,500`.
  private static func rejectThousands(in text: Substring, at place: String) throws {
    var words: [String] = []
    var mistake: Int?
    var mayContinue = false
    for word in text.split(whereSeparator: { $0.isWhitespace || $0 == "," }) {
      let isGroup = mayContinue && word.prefix(while: \.isNumber).count == 3
      let bounds: [UInt64] = (words.last ?? "").split(separator: ".").compactMap { UInt64($0) }
      let isCutShort: Bool = word.count == 3 && bounds.count == 2 && bounds[0] > bounds[1]
      if isGroup { words[words.count - 1] += word } else { words.append(String(word)) }
      if isGroup, word.first == "0" || isCutShort, mistake == nil { mistake = words.count - 1 }
      let end: Substring = word.split(separator: ".").last ?? ""
      mayContinue = UInt64(end) != nil && end.count <= 3 && (isGroup || end.first != "0")
    }
    guard let mistake else { return }
    throw ValidationError(
      "\(place)write seeds without thousands separators, as in \(words[mistake].excerpt(limit: 50))")
  }

  /// A file has seeds and ranges, separated by white space or commas, and comments that start with `#`.
  private static func ranges(inFile path: String) throws -> [ClosedRange<UInt64>] {
    let text: String
    do {
      text = try TextDecoder.text(FileSystem.bytes(of: path, limit: fileLimit))
    } catch {
      let cause =
        error as? Errno == .fileTooLarge ? "the file is larger than \(fileLimit >> 20) MiB" : "\(error)"
      throw ValidationError(
        "must be a range such as 1..1000, a seed, or a file of seeds. Cannot read \(path): \(cause)")
    }
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    return try lines.enumerated().flatMap { index, line -> [ClosedRange<UInt64>] in
      try rejectThousands(in: line.prefix { $0 != "#" }, at: "\(path):\(index + 1): ")
      return try line.prefix { $0 != "#" }.split { $0.isWhitespace || $0 == "," }.map { word in
        guard let range = try? SimulationFlags.range(String(word)) else {
          throw ValidationError(
            "\(path):\(index + 1): '\(String(word).excerpt(limit: 40))' is not a seed or a range. Start comments with #"
          )
        }
        return range
      }
    }
  }
}
