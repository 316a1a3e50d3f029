import EddyHistory

extension CrashSite {
  /// Whether the text of a known failure is the message of the same crash, or begins as ``text`` does, with the kind and
  /// the innermost frame.
  ///
  /// - Parameter message: The line that names the exception.
  func isIdentified(by quote: String, message: String) -> Bool {
    let words: [String] = quote.comparableWords
    let innermost: String = frames[0].function.isEmpty ? "at \(frames[0].place)" : "in \(frames[0].function)"
    if words.starts(with: "\(kind) \(innermost)".comparableWords), text.comparableWords.starts(with: words) {
      return true
    }
    // One line may fail for many reasons, so a quoted message must be this one.
    let (start, end): (String, String) = isSignal ? ("\(text): ", "") : ("", " (\(location))")
    return quote.hasPrefix(start) && quote.hasSuffix(end)
      && String(quote.dropFirst(start.count).dropLast(end.count)).messagePattern == message.messagePattern
  }

  /// Whether that text is the function or the place of a frame. A known test does not excuse a crash in its function.
  func isNamed(by quote: String) -> Bool {
    !quote.isEmpty && !quote.lowercased().contains("test")
      && frames.contains { [$0.function, $0.place, $0.text].contains(quote) }
  }
}
