import ArgumentParser
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddySweeps

extension SeedRanges {
  private static let fileLimit = 1 << 20

  /// Reads the value of `--seeds`: a comma-separated list of seeds, ranges and files.
  static func argument(_ text: String) throws -> SeedRanges {
    let isOneFile = text.contains(",") && FileSystem.info(of: text) != nil
    let items =
      isOneFile ? [text] : text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    let seeds = try SeedRanges(
      items.flatMap { item -> [ClosedRange<UInt64>] in
        let isRange = item.allSatisfy { $0.isNumber || ".+- ".contains($0) }
        guard isRange else { return try ranges(inFile: item) }
        let words = item.split(separator: " ").map(String.init)
        return try (words.isEmpty ? [item] : words).map(SimulationFlags.range)
      })
    guard !seeds.ranges.isEmpty else { throw ValidationError("lists no seeds") }
    guard seeds.count < .max else { throw ValidationError("must be a smaller range") }
    return seeds
  }

  /// A file has seeds and ranges, separated by white space or commas, and comments that start with `#`.
  private static func ranges(inFile path: String) throws -> [ClosedRange<UInt64>] {
    let text: String
    do throws(Errno) {
      text = String(
        decoding: TextDecoder.utf8(try FileSystem.bytes(of: path, limit: fileLimit)), as: UTF8.self)
    } catch {
      let cause = error == .fileTooLarge ? "the file is larger than \(fileLimit >> 20) MiB" : "\(error)"
      throw ValidationError(
        "must be a range such as 1..1000, a seed, or a file of seeds. Cannot read \(path): \(cause)")
    }
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    return try lines.enumerated().flatMap { index, line in
      try line.prefix { $0 != "#" }.split { $0.isWhitespace || $0 == "," }.map { word in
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
