/// What a fault of `--suite` is called, such as `lose-reply api>db COMMIT of INSERT orders for POST /orders (2 of 5)`.
///
/// Unlike a seed, it still means the same fault after the project has changed.
package struct SuiteFaultName: Hashable, Sendable {
  package enum Kind: String, CaseIterable, Sendable {
    case outage, partition
    case loseRequest = "lose-request"
    case loseReply = "lose-reply"
    case closeAtRequest = "close-at-request"
    case closeAtReply = "close-at-reply"
    case closeInReply = "close-in-reply"
    case resetInReply = "reset-in-reply"
    case killBeforeRequest = "kill-before-request"
    case killAfterRequest = "kill-after-request"
    case killAfterReply = "kill-after-reply"
  }

  /// Which of the equal calls is meant, from 1 in the order of time.
  package struct Position: Hashable, Sendable {
    package let number: Int
    package let count: Int

    package init(_ number: Int, of count: Int) { (self.number, self.count) = (number, count) }
  }

  package let kind: Kind
  /// The service, or the call.
  package let target: String
  /// Nil for all such calls.
  package var position: Position?

  package init(_ kind: Kind, _ target: String) {
    self.kind = kind
    self.target = target.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  package init?(_ text: String) {
    var words: ArraySlice<Substring> = text.split(whereSeparator: \.isWhitespace)[...]
    guard let kind = Kind(rawValue: words.popFirst()?.lowercased() ?? ""), !words.isEmpty else { return nil }
    let end: [Substring] = Array(words.dropFirst().suffix(3))
    guard end.count == 3, end[0].hasPrefix("("), end[1] == "of", end[2].hasSuffix(")") else {
      self.init(kind, words.joined(separator: " "))
      return
    }
    guard let number = Int(end[0].dropFirst()), let count = Int(end[2].dropLast()), 1 <= number,
      number <= count
    else { return nil }
    self.init(kind, words.dropLast(3).joined(separator: " "))
    position = Position(number, of: count)
  }

  package var withoutPosition: SuiteFaultName { SuiteFaultName(kind, target) }

  package var text: String {
    "\(kind.rawValue) \(target)" + (position.map { " (\($0.number) of \($0.count))" } ?? "")
  }
}
