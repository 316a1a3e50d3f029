import EddyHistory

/// The files that programs mention in their last output. A program that fails on a file often says which file it is.
package struct OutputHints {
  private static let logLineCount = 30
  /// The least weight of a file that the failure mentions.
  static let failureWeight = 3

  private var inFailure: [[Substring]] = []
  private var inLogs: [[Substring]] = []

  package init() {}

  /// - Parameters:
  ///   - failure: The text of the failure, with the output that it quotes.
  ///   - logs: The log lines of each node.
  package init(failure: String, logs: [[String]]) {
    inFailure = Self.paths(in: failure.split(separator: "\n").filter { $0.hasPrefix(String.quotePrefix) })
    inLogs = Self.paths(in: logs.flatMap { $0.suffix(Self.logLineCount).map { $0.prefix(1_000) } })
  }

  /// Each word that may be a path, as its components.
  private static func paths(in lines: [Substring]) -> [[Substring]] {
    let words = lines.flatMap { $0.split { $0.isWhitespace || "\"'`()[]{}<>,;:=|\\".contains($0) } }
    return Set(words).map { word in
      (word.last == "." ? word.dropLast() : word).split(separator: "/").filter { $0 != "." }
    }.filter { !$0.isEmpty }
  }

  /// 0 if no output mentions the file. A path weighs more than a bare name, and the failure more than the logs.
  func weight(of file: String) -> Int {
    let names = file.split(separator: "/")
    func weight(in paths: [[Substring]]) -> Int {
      let matches = paths.filter { zip($0.reversed(), names.reversed()).allSatisfy(==) }
      return min(2, matches.map(\.count).max() ?? 0)
    }
    return Self.failureWeight * weight(in: inFailure) + weight(in: inLogs)
  }
}
