/// A line on the stack of a program in Python or Go.
package struct SourceFrame: Codable, Equatable, Sendable {
  /// Such as `add (cart.py:17)`.
  package let text: String
  /// The path as the program sees it. Of Go, only the name is known.
  package let file: String

  package init(text: String, file: String) { (self.text, self.file) = (text, file) }
}
