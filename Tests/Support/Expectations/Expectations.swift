package import Testing

// The two most common forms of `#expect`, as functions. A call compiles several times as fast as the macro. They take the
// caller's location in parts, because `#_sourceLocation` is a macro too.

/// Like `#expect(actual == expected)`. A failure shows both values, and for arrays their difference.
package func expectEqual<Value: Equatable>(
  _ actual: Value, _ expected: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line, column: Int = #column
) {
  if actual == expected { return }
  let caller = SourceLocation(fileID: fileID, filePath: filePath, line: line, column: column)
  if let array = actual as? any EquatableArray, array.reportDifference(from: expected, comment(), at: caller)
  {
    return
  }
  #expect(actual == expected, comment(), sourceLocation: caller)
}

/// Like `#expect(text.contains(part))`. A failure shows both texts.
package func expectContains(
  _ text: String, _ part: String, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line, column: Int = #column
) {
  let caller = SourceLocation(fileID: fileID, filePath: filePath, line: line, column: column)
  #expect(!part.isEmpty, "every text contains the empty text", sourceLocation: caller)
  #expect(text.contains(part), comment(), sourceLocation: caller)
}

/// `#expect` shows a difference only where it knows that the values are collections.
private protocol EquatableArray {
  /// Returns whether it has recorded a failure.
  func reportDifference(from expected: Any, _ comment: Comment?, at caller: SourceLocation) -> Bool
}

extension Array: EquatableArray where Element: Equatable {
  fileprivate func reportDifference(from expected: Any, _ comment: Comment?, at caller: SourceLocation)
    -> Bool
  {
    let actual: Self = self
    guard let expected = expected as? Self, actual != expected else { return false }
    #expect(actual == expected, comment, sourceLocation: caller)
    return true
  }
}
